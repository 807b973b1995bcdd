// SPDX-License-Identifier: Apache-2.0
// chocolate-doom, the demo game, uses a gamepad only if its settings name one. This writes default settings for our
// virtual gamepad and keeps existing ones.

import { existsSync, realpathSync } from 'node:fs'
import { machine } from 'node:os'
import { basename, join } from 'node:path'
import { UntrustedFolder } from '../home/untrusted-folder.ts'

/** The pad as SDL numbers it: bus, a checksum of its name, maker, product, version. */
const GAMEPAD_GUID = '030081b85e0400008e02000010010000'
/** Before 2.30, SDL took the checksum of its own name for the pad, and not of the device's. */
const OLD_SDL_GUID = '030003f05e0400008e02000010010000'
const FIRST_NEW_SDL_MINOR = 30
/** With SDL 2.26.5, one of them leads to libSDL2-2.0.so.0.2600.5. */
const SDL_LINKS = ['lib', 'lib64', `lib/${machine()}-linux-gnu`].map((folder) => `/usr/${folder}/libSDL2-2.0.so.0`)

/** Doom's own settings, and those that chocolate-doom adds. The left stick walks, the right one turns. */
const SETTINGS = {
  'default.cfg': { use_joystick: 1, joyb_fire: 0, joyb_use: 1, joyb_speed: 4, joyb_strafe: -1 },
  'chocolate-doom.cfg': {
    joystick_guid: `"${GAMEPAD_GUID}"`,
    joystick_index: 0,
    joystick_x_axis: 3,
    joystick_y_axis: 1,
    joystick_strafe_axis: 0,
    joyb_prevweapon: 2,
    joyb_nextweapon: 3,
    joyb_toggle_automap: 6,
    joyb_menu_activate: 7,
    // The sound server's own rate, which it need not resample, in small buffers.
    snd_samplerate: 48_000,
    snd_maxslicetime_ms: 11,
  },
} as const

/**
 * Writes the settings that the home lacks, where `command` is chocolate-doom.
 * @param sdlLinks where the system may have SDL 2
 */
export function prepareDoom(
  command: readonly string[],
  env: Readonly<Record<string, string>>,
  sdlLinks: readonly string[] = SDL_LINKS,
): void {
  if (basename(command[0] ?? '') !== 'chocolate-doom') return
  const data = env['XDG_DATA_HOME'] ?? join(env['HOME'] ?? '', '.local', 'share')
  const folder = join(data, 'chocolate-doom')
  const files = UntrustedFolder.around(data, env['HOME'] ?? '')
  try {
    if (!Object.keys(SETTINGS).some((name) => files.has(join(folder, name)))) writeSettings(files, folder)
    skipExitScreen(files, join(folder, 'chocolate-doom.cfg'))
    const libraries = sdlLinks.flatMap((link) => (existsSync(link) ? realpathSync(link) : []))
    updateGuid(files, join(folder, 'chocolate-doom.cfg'), libraries)
  } catch {
    // A home that cannot be written is the game's to complain of; it plays with keys.
  }
}

function writeSettings(files: UntrustedFolder, folder: string): void {
  for (const [name, settings] of Object.entries(SETTINGS)) {
    const lines = Object.entries(settings).map(([key, value]) => `${key.padEnd(30)}${value}\n`)
    files.write(join(folder, name), lines.join(''))
  }
}

/** That screen opens a window of its own and waits for a key, which adds a second to the end of the room. */
function skipExitScreen(files: UntrustedFolder, file: string): void {
  const text = files.read(file)?.toString('latin1')
  if (text !== undefined && !/^show_endoom\s/m.test(text))
    files.write(file, Buffer.from(`${text}\nshow_endoom 0\n`, 'latin1'))
}

/** Doom ignores a pad with another GUID, and a home may come from a system with another SDL. */
function updateGuid(files: UntrustedFolder, file: string, libraries: readonly string[]): void {
  const isOld = libraries.some((path) => Number(/\.so\.0\.(\d+)/.exec(path)?.[1]) < FIRST_NEW_SDL_MINOR * 100)
  const [right, wrong] = isOld ? [OLD_SDL_GUID, GAMEPAD_GUID] : [GAMEPAD_GUID, OLD_SDL_GUID]
  const text = files.read(file)?.toString('latin1')
  if (text?.includes(wrong) === true) files.write(file, Buffer.from(text.replaceAll(wrong, right), 'latin1'))
}
