// SPDX-License-Identifier: Apache-2.0
// Creates the folder for the players' gamepads, and the environment that shows it to the game as /dev/input
// (native/preload). This needs no privileges and hides the machine's own devices. uinput gamepads are linked into the
// same folder.

import { existsSync, mkdirSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Environment, StreamSettings } from '@nestri/protocol'
import { isInDist } from '@nestri/runtime'
import type { NativeGamepads } from '../../addon/options.ts'

const LIBRARY = 'libnestri-pads.so'
const BUILT = fileURLToPath(
  new URL(`${isInDist(import.meta.url) ? '../../../..' : '../../..'}/native/build/preload/`, import.meta.url),
)
/** What the system's loader puts for `$LIB`, by the library that programs of that kind take. */
const LIB_FOLDERS = {
  [LIBRARY]: ['lib/x86_64-linux-gnu', 'lib/aarch64-linux-gnu', 'lib64'],
  'libnestri-pads-32.so': ['lib/i386-linux-gnu', 'lib32'],
} as const
/** Room for the name of a node behind the folder: a socket's path has 107 bytes. */
const LONGEST_FOLDER = 95

export interface Gamepads {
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

/** Makes the folders within the run's private one. */
export function openGamepads(privateFolder: string): Gamepads {
  const none = (reason: string): Gamepads => ({ ofStream: {}, folder: '', env: {}, reason })
  if (!existsSync(join(BUILT, LIBRARY))) return none(`${join(BUILT, LIBRARY)} is not built`)
  // The loader takes both for the end of a path (ld.so(8)).
  if (/[\s:]/.test(privateFolder)) return none(`${privateFolder} has a space or a colon in its name`)
  const folder = join(privateFolder, 'input')
  if (Buffer.byteLength(folder) > LONGEST_FOLDER) return none(`the name of ${privateFolder} is too long`)
  mkdirSync(folder, { mode: 0o700 })
  const libraries = join(privateFolder, 'pads')
  for (const [name, subfolders] of Object.entries(LIB_FOLDERS)) {
    if (!existsSync(join(BUILT, name))) continue
    for (const subfolder of subfolders) {
      const path = join(libraries, subfolder, LIBRARY)
      mkdirSync(dirname(path), { recursive: true })
      symlinkSync(join(BUILT, name), path)
    }
  }
  const env = {
    NESTRI_PADS: folder,
    LD_PRELOAD: join(libraries, '$LIB', LIBRARY),
    // SDL asks udev else, which knows the machine's own pads alone.
    SDL_JOYSTICK_DISABLE_UDEV: '1',
  }
  return { ofStream: { gamepads: { socket: join(privateFolder, 'pads.sock') } }, folder, env, reason: '' }
}

/** The environment of a game that finds its pads. What its owner has set stays; other libraries are loaded too. Pure. */
export function withGamepads(
  game: Readonly<Record<string, string>>,
  { env }: Pick<Gamepads, 'env'>,
): Record<string, string> {
  const preloaded = [env['LD_PRELOAD'], game['LD_PRELOAD']].filter((path) => path !== undefined && path !== '')
  return { ...env, ...game, ...(preloaded.length === 0 ? {} : { LD_PRELOAD: preloaded.join(':') }) }
}
