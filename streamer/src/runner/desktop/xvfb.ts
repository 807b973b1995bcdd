// SPDX-License-Identifier: Apache-2.0
// The software-rendered desktop: Xvfb on a free display number, protected by an authentication cookie.

import { randomBytes } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Resolution } from '@nestri/protocol'
import { findProgram, messageOf, withDeadline } from '@nestri/runtime'
import type { DesktopOptions } from './options.ts'
import { makeScreenFolder, unusedDisplayNumber, removeDisplay, removeScreenFolder } from './display-files.ts'
import { layoutParts } from './keyboard-layout.ts'
import { startProcesses } from '../steps/process-step.ts'
import type { Offers, Step } from '../steps/step.ts'
import { outputOf } from '../../system/output-of.ts'
import { startWindowManager } from './window-manager.ts'
import type { WindowManager } from './window-manager.ts'
import { probeDisplay, authorityFile } from './x11-probe.ts'

const READY_MS = 15_000
/** A window manager that takes longer is not waited for. */
const MANAGED_MS = 3_000

/** Xvfb; offers DISPLAY and XAUTHORITY. */
export function xvfbStep(options: DesktopOptions): Pick<Step, 'start'> {
  const { resolution, folder, env, onDisplay, onRenderer, log } = options
  return {
    start: () => {
      const authority = join(folder, 'Xauthority')
      writeFileSync(authority, authorityFile(randomBytes(16)), { mode: 0o600 })
      const number = Promise.withResolvers<string>()
      let chosen: string | undefined
      let manager: WindowManager | undefined
      const running = startProcesses({
        programs: [
          {
            name: 'Xvfb',
            command: 'Xvfb',
            args: xvfbArgs(resolution, {
              authority,
              screenFolder: makeScreenFolder(folder, resolution),
              number: unusedDisplayNumber(),
            }),
            env,
            onStdout: number.resolve,
            onStderr: (line) => log.debug({ line }, 'desktop says'),
          },
        ],
        readyMs: READY_MS,
        ready: async () => {
          chosen = await number.promise
          onDisplay(chosen)
          onRenderer('software')
          const offers = { DISPLAY: `:${chosen}`, XAUTHORITY: authority }
          ;(await probeDisplay(offers.DISPLAY, readFileSync(authority)))[Symbol.dispose]()
          await setLayout(options, offers)
          if (findProgram('openbox', env['PATH'] ?? '') === undefined) {
            log.warn('openbox is not installed: dialogs and second windows of the game may get no keys')
          } else {
            manager = startWindowManager({ folder, env: { ...env, ...offers }, log })
            await withDeadline(manager.ready, MANAGED_MS, 'the start of the window manager').catch((error: unknown) =>
              log.warn(messageOf(error)),
            )
          }
          return offers
        },
        cleanUp: async () => {
          await manager?.[Symbol.asyncDispose]()
          // With -displayfd it makes no lock, and a server that was killed leaves its socket behind.
          if (chosen !== undefined) await removeDisplay(chosen)
          await removeScreenFolder(folder)
        },
      })
      return {
        ...running,
        // Before its server, whose end it would complain about.
        stop: async (graceMs) => {
          await manager?.[Symbol.asyncDispose]()
          await running.stop(graceMs)
        },
      }
    },
  }
}

/** Gives the keyboard its layout; the server begins with `us`. */
async function setLayout({ keyboardLayout, env, log }: DesktopOptions, offers: Offers): Promise<void> {
  if (keyboardLayout === 'us') return
  const { layout, variant } = layoutParts(keyboardLayout)
  const args = ['-layout', layout, ...(variant === '' ? [] : ['-variant', variant])]
  if ((await outputOf('setxkbmap', args, { ...env, ...offers })) === undefined) {
    log.warn(`setxkbmap does not know the keyboard layout ${keyboardLayout}; the game has an American keyboard`)
  }
}

interface ScreenPlace {
  authority: string
  screenFolder: string | undefined
  /** Number of the display; undefined = any. */
  number: number | undefined
}

/** Arguments of Xvfb. Pure. */
function xvfbArgs({ widthPx, heightPx }: Resolution, { authority, screenFolder, number }: ScreenPlace): string[] {
  return [
    ...(screenFolder === undefined ? [] : ['-fbdir', screenFolder]),
    ...(number === undefined ? [] : [`:${number}`]),
    // The server writes its number to its standard output when it accepts connections, and chooses one where it has none.
    ...['-displayfd', '1'],
    ...['-screen', '0', `${widthPx}x${heightPx}x24`],
    ...['-nolisten', 'tcp'],
    ...['-auth', authority],
    // The desktop must outlive its last window, and must not go dark.
    ...['-noreset', '-s', '0', '-dpi', '96'],
  ]
}
