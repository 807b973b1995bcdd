// SPDX-License-Identifier: Apache-2.0
// Tries whether a GPU draws, in a process of its own: a driver that hangs or crashes costs a few seconds and nothing else.

import { execFile } from 'node:child_process'
import type { ExecFileException } from 'node:child_process'
import { printable } from '@nestri/runtime'
import type { ChildOptions } from '@nestri/runtime'
import * as v from 'valibot'
import { encoderEntry } from '../encoder/encoder-process.ts'
import type { RenderTrial } from '../addon/addon.ts'
import { confined } from '../system/confined.ts'
import { outputOf } from '../system/output-of.ts'

/** The first context of a driver may compile its own parts, and a machine may be slow. */
const TRIAL_MS = 60_000
/** Shorter, because a room may wait for two of these. */
export const DISPLAY_TRIAL_MS = 20_000

type Env = Readonly<Record<string, string>>

const answer = v.pipe(v.string(), v.parseJson(), v.object({ renderer: v.string(), reason: v.string() }))

/** Makes an OpenGL ES context on a render node, e.g. `/dev/dri/renderD128`. */
export async function tryRenderNode(node: string, env: Env): Promise<RenderTrial> {
  return await runTrial(trialProgram(`--try-render-node=${node}`, env), TRIAL_MS)
}

/** Draws on the X display of `env` as a game with these variables would, and inside the game's sandbox. */
export async function tryDisplay(env: Env, signal: AbortSignal): Promise<RenderTrial> {
  return await runTrial(confined(trialProgram(`--try-display=${env['DISPLAY'] ?? ''}`, env)), DISPLAY_TRIAL_MS, signal)
}

/** Whether a VA-API driver works on a render node, whatever codecs it has. */
export async function tryVaDriver(node: string, env: Env): Promise<boolean> {
  const output = await outputOf(process.execPath, [...encoderEntry(), `--try-va-driver=${node}`], env, TRIAL_MS)
  return /^true$/m.test(output ?? '')
}

function trialProgram(option: string, env: Env): ChildOptions {
  return {
    name: 'trial',
    command: process.execPath,
    args: [...encoderEntry(), option],
    env: { ...env, ...WITHOUT_PLUGINS },
  }
}

async function runTrial(
  { command, args, env }: ChildOptions,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<RenderTrial> {
  return await new Promise((resolve) => {
    execFile(command, args, { env, timeout: timeoutMs, killSignal: 'SIGKILL', signal }, (error, stdout, stderr) => {
      const result = v.safeParse(answer, /^\{"renderer".*/m.exec(stdout)?.[0])
      resolve(
        error === null && result.success
          ? result.output
          : { renderer: '', reason: failureOf(error, stderr, timeoutMs) },
      )
    })
  })
}

function failureOf(error: ExecFileException | null, stderr: string, timeoutMs: number): string {
  if (error?.killed === true) return `its driver did not answer within ${timeoutMs / 1000} s`
  if (error?.signal) return `its driver ended the process by ${error.signal}`
  return printable(/^.*error\b.*: .*/im.exec(stderr)?.[0] ?? `the trial ended with exit code ${error?.code ?? 0}`)
}

/**
 * The addon starts GStreamer, whose plugins would ask every GPU what it can do. GST_REGISTRY_UPDATE does not keep it from
 * that where it finds no list of them.
 */
const WITHOUT_PLUGINS = { GST_REGISTRY_DISABLE: 'yes' }
