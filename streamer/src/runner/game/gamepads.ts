// SPDX-License-Identifier: Apache-2.0
// Creates the folder for the players' gamepads, and the environment that shows it to the game as /dev/input
// (native/preload). This needs no privileges and hides the machine's own devices. uinput gamepads are linked into the
// same folder.

import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Environment, StreamSettings } from '@nestri/protocol'
import { messageOf } from '@nestri/runtime'
import type { NativeGamepads } from '../../addon/options.ts'
import { GamepadHotplug } from './gamepad-hotplug.ts'
import { ROOT } from './gamepad-sysfs.ts'
import { installGamepadLibrary } from '../../system/gamepad-library.ts'

/** Leaves room for the names of the sockets below the folder: their paths may have 107 bytes. */
const LONGEST_FOLDER = 95

export interface Gamepads extends Disposable {
  /** What the stream is told; nothing where games can have none. */
  ofStream: { gamepads?: NativeGamepads }
  /** Where the gamepad server puts the devices; empty if games can have none. */
  folder: string
  /** What the game's environment needs. */
  env: Readonly<Record<string, string>>
  /** Why games have no pads; empty where they have. */
  reason: string
}

/** The device by which the kernel makes others. */
const UINPUT = '/dev/uinput'

/** Whether players' gamepads are to be devices of the machine. A pod has the device only where its owner gave it one. */
export function wantsKernelGamepads(
  { uinput }: Pick<StreamSettings, 'uinput'>,
  env: Environment,
  hasDevice: () => boolean = () => existsSync(UINPUT),
): boolean {
  return uinput === 'allow' || (uinput === 'auto' && env['KUBERNETES_SERVICE_HOST'] !== undefined && hasDevice())
}

/** Makes the folder within the run's private one. It holds all that a game needs, so a sandbox has to share only it. */
export function openGamepads(privateFolder: string): Gamepads {
  const none = (reason: string): Gamepads => ({
    ofStream: {},
    folder: '',
    env: {},
    reason,
    [Symbol.dispose]: () => undefined,
  })
  // The loader takes both for the end of a path (ld.so(8)).
  if (/[\s:]/.test(privateFolder)) return none(`${privateFolder} has a space or a colon in its name`)
  const folder = join(privateFolder, 'input')
  if (Buffer.byteLength(folder) > LONGEST_FOLDER) return none(`the name of ${privateFolder} is too long`)
  mkdirSync(folder, { mode: 0o700 })
  let library: string
  try {
    library = installGamepadLibrary(join(folder, ROOT, 'lib'))
  } catch (error) {
    // After the card's trial, the room makes this folder again.
    rmSync(folder, { recursive: true, force: true })
    return none(messageOf(error))
  }
  const hotplug = new GamepadHotplug(folder, (error) => process.emitWarning(`gamepads: ${messageOf(error)}`))
  const env = {
    NESTRI_PADS: folder,
    LD_PRELOAD: library,
    // Since version 251, libudev ignores devices whose folder is not on sysfs.
    SYSTEMD_DEVICE_VERIFY_SYSFS: '0',
    // SDL then watches /dev/input itself, which also works on machines without /sys/class/input.
    SDL_JOYSTICK_DISABLE_UDEV: '1',
  }
  const ofStream = { gamepads: { socket: join(privateFolder, 'pads.sock') } }
  return { ofStream, folder, env, reason: '', [Symbol.dispose]: () => hotplug[Symbol.dispose]() }
}

/** The environment of a game that finds its pads. What its owner has set stays; other libraries are loaded too. Pure. */
export function withGamepads(
  game: Readonly<Record<string, string>>,
  { env }: Pick<Gamepads, 'env'>,
): Record<string, string> {
  const preloaded = [env['LD_PRELOAD'], game['LD_PRELOAD']].filter((path) => path !== undefined && path !== '')
  return { ...env, ...game, ...(preloaded.length === 0 ? {} : { LD_PRELOAD: preloaded.join(':') }) }
}
