// SPDX-License-Identifier: Apache-2.0
// `nestri view` as its user sees it, and rooms that tell what reaches them.

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { waitFor } from '@nestri/runtime'
import { type Program, startOurs } from '@nestri/testing'
import { ROOT, X11_CLOCK } from './config.ts'
import { descendants } from './launcher.ts'
import { openRunner, type Relay, type StreamerOptions } from './programs.ts'

export const VIEW = 'view/src/main.ts'
/** With it the machine seems to have decoders of GPUs, which fail (view/native/tests). */
export const FAULTY_DECODERS: { GST_PLUGIN_PATH: string } = {
  GST_PLUGIN_PATH: `${ROOT}view/native/build/tests`,
}

export interface View extends Program {
  /** Waits for a line, after the one that was waited for before. */
  says: (pattern: RegExp) => Promise<string>
  /** Waits until input has its way. */
  canPlay: () => Promise<void>
  killWindow: () => void
}

/** In full screen. */
export function startView(args: readonly string[], env: Readonly<Record<string, string>>): View {
  const program = startOurs(VIEW, env, ['--fullscreen', '--verbose', ...args])
  const reader = (): View['says'] => {
    let at = -1
    return async (pattern) => {
      const find = (): number => program.lines.findIndex((line, i) => i > at && pattern.test(line))
      await waitFor(() => find() >= 0, { what: String(pattern), deadlineMs: 40_000 }).catch((error: unknown) => {
        throw new Error(
          `${String(error)}\n${program.lines
            .filter((line) => !/"(stats|candidate)"/.test(line))
            .slice(-30)
            .join('\n')}`,
        )
      })
      at = find()
      return program.lines[at] ?? ''
    }
  }
  const logs = reader()
  return {
    ...program,
    says: reader(),
    canPlay: async () => void (await logs(/"input-ready"/)),
    killWindow: () => {
      for (const pid of descendants(program.child.pid ?? 0, /window\/main/)) process.kill(pid, 'SIGKILL')
    },
  }
}

export interface ListeningRoom extends Program {
  /** Of its game: other programs find desktop, sound and gamepads with it. */
  env: Readonly<Record<string, string>>
  /** Waits for lines of `nestri-x11-clock --events`, after the last that were waited for. `again` is done until then. */
  hears: (pattern: RegExp, again?: () => Promise<void>) => Promise<string>
}

/** A room with the clock as its game, at 20 frames a second. */
export async function openListeningRoom(
  relay: Relay,
  folder: string,
  options: StreamerOptions,
): Promise<ListeningRoom> {
  const file = join(folder, options.room)
  writeFileSync(file, '')
  const game = `sh -c 'env -0 > ${file}.env; exec ${X11_CLOCK} --static --fps 20 --events > ${file}'`
  const runner = await openRunner(relay, { ...options, game })
  let at = 0
  const hears: ListeningRoom['hears'] = async (pattern, again) => {
    const rest = (): string => readFileSync(file, 'utf8').slice(at)
    const look = async (): Promise<RegExpExecArray | undefined> => {
      await again?.()
      return pattern.exec(rest()) ?? undefined
    }
    const found = await waitFor(look, {
      what: String(pattern),
      deadlineMs: 15_000,
    }).catch((error: unknown) => {
      throw new Error(`${String(error)}\n${rest()}`)
    })
    at += found.index + found[0].length
    return found[0]
  }
  await hears(/ready/)
  const pairs = [...readFileSync(`${file}.env`, 'utf8').matchAll(/(\w+)=(\P{Cc}*)/gu)]
  return { ...runner, hears, env: Object.fromEntries(pairs.map(([, name = '', value = '']) => [name, value])) }
}
