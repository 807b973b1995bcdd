// SPDX-License-Identifier: Apache-2.0
// Runs openbox without menus, decorations or key bindings. Without a window manager, no window on Xvfb gets the
// keyboard focus.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { SupervisedProcess } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'

export interface WindowManagerOptions {
  /** The run's private folder. */
  folder: string
  env: Readonly<Record<string, string>>
  log: Logger
}

export interface WindowManager extends AsyncDisposable {
  /** Resolves when it takes care of windows: one that is opened while it starts would never be shown. */
  ready: Promise<void>
}

/** Starts it, and again where it ends before it is disposed of. Windows outlive it. */
export function startWindowManager({ folder, env, log }: WindowManagerOptions): WindowManager {
  const configuration = join(folder, 'openbox.xml')
  writeFileSync(configuration, OPENBOX)
  const ready = Promise.withResolvers<void>()
  const kept = new SupervisedProcess({
    start: () => ({
      name: 'openbox',
      command: 'openbox',
      // It runs the command when it is ready; by its properties on the screen it is so too early.
      args: ['--config-file', configuration, '--sm-disable', '--startup', 'echo ready'],
      env,
      stdin: 'ignore',
      onStdout: () => ready.resolve(),
      onStderr: (line) => log.debug({ line }, 'window manager output'),
    }),
    graceMs: 200,
  })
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
