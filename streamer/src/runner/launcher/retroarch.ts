// SPDX-License-Identifier: Apache-2.0
// Prepares RetroArch's settings in the game's home. RetroArch ignores a gamepad for which it has no autoconfig profile,
// and Debian ships none.

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

type Settings = Readonly<Record<string, string | number>>

const GAMEPAD_NAME = 'Microsoft X-Box 360 pad'
/** What RetroArch itself starts a new configuration from. It names the folders of cores and assets. */
const SKELETON = '/etc/retroarch.cfg'

/**
 * The udev driver numbers buttons and axes in the order of their evdev codes (native/gamepad/gamepad_model.h). The names
 * are those of a SNES gamepad, whose B is at the bottom.
 */
const BUTTONS = ['b', 'a', 'y', 'x', 'l', 'r', 'select', 'start', 'menu_toggle', 'l3', 'r3']
const STICK_AXES = { l_x: 0, l_y: 1, r_x: 3, r_y: 4 }
const PROFILE: Settings = {
  input_driver: 'udev',
  input_device: GAMEPAD_NAME,
  input_vendor_id: 0x045e,
  input_product_id: 0x028e,
  ...Object.fromEntries(BUTTONS.map((name, index) => [`input_${name}_btn`, index])),
  ...Object.fromEntries(['up', 'down', 'left', 'right'].map((way) => [`input_${way}_btn`, `h0${way}`])),
  ...Object.fromEntries(
    Object.entries(STICK_AXES).flatMap(([name, axis]) => [
      [`input_${name}_minus_axis`, `-${axis}`],
      [`input_${name}_plus_axis`, `+${axis}`],
    ]),
  ),
  input_l2_axis: '+2',
  input_r2_axis: '+5',
}

const FIRST_SETTINGS: Settings = {
  // Start and Select open the menu: phones have no guide button, and desktops often keep it for themselves.
  input_menu_toggle_gamepad_combo: 4,
  // In seconds. Otherwise a cartridge's saves reach the disk only at a clean exit.
  autosave_interval: 10,
}

/**
 * Adds the gamepad's profile and first settings if the home lacks them, and makes the file browser open `romFolder`.
 * @param env of the game
 * @param romFolder empty leaves the file browser as it is
 * @throws {Error} if the home cannot be written
 */
export function prepareRetroArch(env: Readonly<Record<string, string>>, romFolder: string): void {
  const home = env['HOME'] ?? ''
  const folder = join(env['XDG_CONFIG_HOME'] || join(home, '.config'), 'retroarch')
  const usual = join(folder, 'retroarch.cfg')
  const file = [usual, join(home, '.retroarch.cfg')].find((path) => existsSync(path)) ?? usual
  const before = textOf(file)
  const start = before ?? withSettings(textOf(SKELETON) ?? '', FIRST_SETTINGS)
  const text = withSettings(start, romFolder === '' ? {} : { rgui_browser_directory: romFolder })
  mkdirSync(folder, { recursive: true })
  if (text !== before) writeFileSync(file, text)
  const profiles = /^joypad_autoconfig_dir\s*=\s*"([~/].*)"/m.exec(text)?.[1]?.replace(/^~/, () => home)
  addProfile(profiles ?? join(folder, 'autoconfig'))
}

/** RetroArch reads the driver's subfolder if that has any profile, and otherwise the folder itself. */
function addProfile(base: string): void {
  const ofDriver = join(base, 'udev')
  const folder = profilesIn(ofDriver).length > 0 ? ofDriver : base
  if (profilesIn(folder).some((file) => textOf(file)?.includes(`"${GAMEPAD_NAME}"`) === true)) return
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'nestri-gamepad.cfg'), withSettings('', PROFILE))
}

function profilesIn(folder: string): string[] {
  const names = existsSync(folder) ? readdirSync(folder) : []
  return names.filter((name) => name.endsWith('.cfg')).map((name) => join(folder, name))
}

/** The text of a configuration file with these settings changed or added. */
function withSettings(text: string, settings: Settings): string {
  return Object.entries(settings).reduce((result, [key, value]) => {
    const [line, existing] = [`${key} = "${value}"`, new RegExp(String.raw`^${key}\s*=.*$`, 'm')]
    if (existing.test(result)) return result.replace(existing, () => line)
    return `${result}${result === '' || result.endsWith('\n') ? '' : '\n'}${line}\n`
  }, text)
}

function textOf(file: string): string | undefined {
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined
}
