// SPDX-License-Identifier: Apache-2.0
// Runs openbox without menus, decorations or key bindings. Without a window manager, no window on Xvfb gets the
// keyboard focus.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeExit, SupervisedProcess } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { confined } from '../../system/confined.ts'
import { fewFontsEnv } from './few-fonts.ts'

export interface WindowManagerOptions {
  /** The run's private folder. */
  folder: string
  env: Readonly<Record<string, string>>
  log: Logger
}

export interface WindowManager extends AsyncDisposable {
  /** Resolves when it manages windows: one that is opened while it starts is never shown. Rejects if it cannot start. */
  ready: Promise<void>
}

/** Starts it, and again where it ends before it is disposed of. Windows outlive it. */
export function startWindowManager({ folder, env, log }: WindowManagerOptions): WindowManager {
  const configuration = join(folder, 'openbox.xml')
  writeFileSync(configuration, OPENBOX)
  const fonts = fewFontsEnv(folder)
  const ready = Promise.withResolvers<void>()
  let hasStarted = false
  let lastLine = ''
  const onLine = (line: string): void => {
    log.debug({ line }, 'window manager output')
    // openbox prints its errors on standard output too.
    if (line === 'ready') {
      hasStarted = true
      ready.resolve()
    } else if (line.trim() !== '') lastLine = line
  }
  const kept = new SupervisedProcess({
    start: () =>
      confined({
        name: 'openbox',
        command: 'openbox',
        // It runs the command when it is ready; by its properties on the screen it is so too early.
        args: ['--config-file', configuration, '--sm-disable', '--startup', 'echo ready'],
        env: { ...env, ...fonts },
        stdin: 'ignore',
        onStdout: onLine,
        onStderr: onLine,
      }),
    onEnd: (status) => {
      // Each failing start may swallow a game's request to show its window, and the game would wait forever.
      if (!hasStarted) throw new Error(`the window manager did not start (${describeExit(status)}): ${lastLine}`)
    },
    graceMs: 200,
  })
  kept.failed.catch(ready.reject)
  return { ready: ready.promise, [Symbol.asyncDispose]: async () => await kept[Symbol.asyncDispose]() }
}

/**
 * Windows without frames, in the middle, the newest in front with the keyboard. No button of the mouse is the manager's: it
 * would hold back every click, and the X server loses fast ones meanwhile. That a click gives its window the keyboard is seen
 * to by whoever plays it (x11_focus.h).
 */
const OPENBOX = `<?xml version="1.0"?>
<openbox_config xmlns="http://openbox.org/3.4/rc">
  <theme><keepBorder>no</keepBorder></theme>
  <focus><focusNew>yes</focusNew><focusLast>yes</focusLast></focus>
  <placement><policy>Smart</policy><center>yes</center></placement>
  <desktops><number>1</number><popupTime>0</popupTime></desktops>
  <keyboard><keybind key="A-Tab"><action name="NextWindow"/></keybind></keyboard>
  <mouse/>
  <applications>
    <application class="*"><decor>no</decor><focus>yes</focus></application>
  </applications>
</openbox_config>
`
