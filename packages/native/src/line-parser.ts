// SPDX-License-Identifier: Apache-2.0
// Parses the lines between a program and its child: checks the size, then the JSON, then the schema. Never throws.

import { MAX_SDP_CHARS } from '@nestri/protocol'
import * as v from 'valibot'
import { MAX_LINE_BYTES } from './contract.ts'
import type { BrokenCommand, Reply } from './contract.ts'

export type CommandParser<Command> = (line: string) => { command: Command } | { broken: BrokenCommand }
/** Undefined = the line is none of ours: a library has printed something. */
export type OutputParser<Event> = (line: string) => Reply | Event | undefined

export const count: v.GenericSchema<number> = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
export const name: v.GenericSchema<string> = v.pipe(v.string(), v.maxLength(200))
export const longText: v.GenericSchema<string> = v.pipe(v.string(), v.maxLength(8000))
export const sdp: v.GenericSchema<string> = v.pipe(v.string(), v.maxLength(MAX_SDP_CHARS))
const id = count

const reply: v.GenericSchema<unknown, Reply> = v.variant('ok', [
  v.object({ type: v.literal('reply'), id, ok: v.literal(true), result: v.optional(v.unknown()) }),
  v.object({
    type: v.literal('reply'),
    id: v.nullable(id),
    ok: v.literal(false),
    error: v.object({ code: name, message: longText }),
  }),
])

/** @param command a variant by `type` */
export function commandParser<Command>(command: v.GenericSchema<unknown, Command>): CommandParser<Command> {
  return (line) => parseCommand(command, line)
}

function parseCommand<Command>(
  command: v.GenericSchema<unknown, Command>,
  line: string,
): ReturnType<CommandParser<Command>> {
  if (line.length > MAX_LINE_BYTES) return { broken: lineTooLong() }
  let value: unknown
  try {
    value = JSON.parse(line)
  } catch {
    return broken(null, 'invalid-json', 'the line is not JSON')
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return broken(null, 'invalid-command', 'the line is not a JSON object')
  }
  const raw: { id?: unknown; type?: unknown } = value
  const lineId = v.is(id, raw.id) ? raw.id : null
  if (typeof raw.type !== 'string') return broken(lineId, 'missing-field', 'type is missing')
  const parsed = v.safeParse(command, value, { abortEarly: true })
  if (parsed.success) return { command: parsed.output }
  const [issue] = parsed.issues
  const path = v.getDotPath(issue) ?? 'command'
  if (path === 'type') return broken(lineId, 'unknown-command', `${raw.type.slice(0, 100)} is not known here`)
  return issue.received === 'undefined'
    ? broken(lineId, 'missing-field', `${path} is missing`)
    : broken(lineId, 'invalid-command', `${path}: ${issue.message}`.slice(0, 300))
}

/** The answer to a line that was never read to its end. */
export function lineTooLong(): BrokenCommand {
  return { id: null, code: 'line-too-long', message: `a line has at most ${MAX_LINE_BYTES} bytes` }
}

function broken(lineId: number | null, code: BrokenCommand['code'], message: string): { broken: BrokenCommand } {
  return { broken: { id: lineId, code, message } }
}

export function outputParser<Event>(event: v.GenericSchema<unknown, Event>): OutputParser<Event> {
  const output = v.union([reply, event])
  return (line) => {
    if (line.length > MAX_LINE_BYTES || !line.startsWith('{')) return undefined
    try {
      const parsed = v.safeParse(output, JSON.parse(line), { abortEarly: true })
      return parsed.success ? parsed.output : undefined
    } catch {
      return undefined
    }
  }
}
