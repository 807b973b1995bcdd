// SPDX-License-Identifier: Apache-2.0
// The parent's side of the encoder process.

import { entryOf, NativeProcess, type NativeProcessOptions } from '@nestri/native'
import { RUNNER_V8_FLAGS } from '@nestri/runtime'
import * as v from 'valibot'
import {
  capabilitiesResult,
  ENCODER_CONTRACT_VERSION,
  parseOutputLine,
  probedResult,
  startedResult,
} from './contract.ts'
import type { Capabilities, CommandBody, EncoderEvent, ProbedEncoder, SessionRequest, Started } from './contract.ts'
import { registryEnv } from './encoder-registry.ts'

/** Longest times that are waited, in ms. Before its greeting each GPU's driver is asked what it encodes. */
const ENCODER_TIMEOUTS = { hello: 30_000, start: 45_000, probe: 120_000 } as const

/** Its thirty threads allocate little: with an arena each, glibc keeps 5 MiB more. */
const MEMORY = { MALLOC_ARENA_MAX: '2' }

export interface EncoderProcessOptions extends Omit<NativeProcessOptions<EncoderEvent>, 'name' | 'parse' | 'args'> {
  /** Arguments of the encoder process, for tests. */
  args?: readonly string[]
}

export class EncoderProcess extends NativeProcess<CommandBody, EncoderEvent> {
  constructor(options: EncoderProcessOptions) {
    super({
      ...options,
      name: 'encoder process',
      parse: parseOutputLine,
      args: [...RUNNER_V8_FLAGS, ...encoderEntry(), ...(options.args ?? [])],
      env: { ...MEMORY, ...registryEnv(options.env), ...options.env },
    })
  }

  /** Greets it. @throws {CommandError} when it speaks another version or is gone */
  async hello(): Promise<Capabilities> {
    const result = await this.request({ type: 'hello', version: ENCODER_CONTRACT_VERSION }, ENCODER_TIMEOUTS.hello)
    return v.parse(capabilitiesResult, result)
  }

  /** Starts the session. @throws {CommandError} with the code of its refusal */
  async start(session: SessionRequest): Promise<Started> {
    const result = await this.request({ type: 'start', session }, ENCODER_TIMEOUTS.start)
    this.expectEvents()
    return v.parse(startedResult, result)
  }

  /** Probes every known encoder. */
  async probe(request: Omit<Extract<CommandBody, { type: 'probe' }>, 'type'>): Promise<ProbedEncoder[]> {
    return v.parse(probedResult, await this.request({ type: 'probe', ...request }, ENCODER_TIMEOUTS.probe))
  }
}

export function encoderEntry(): string[] {
  return entryOf('./main', import.meta.url)
}
