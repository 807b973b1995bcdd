// SPDX-License-Identifier: Apache-2.0
// Switches RetroArch's gamepad hotkeys off for one run. They obey player 1, who may be a guest. The encoder process turns
// the buttons of a player with the keyboard into the menu's key instead (native/input/emulator_chord.h).

import { join } from 'node:path'
import { TemporarySettings } from '../../home/temporary-settings.ts'
import type { SettingsFile } from '../../home/temporary-settings.ts'
import { settingIn, withSettings } from './config-file.ts'
import type { RetroArchConfig } from './config-file.ts'
import { overridesOf } from './overrides.ts'
import { gamepadProfiles } from './retroarch.ts'

/** A binding that is not one of a player's buttons or sticks. A profile names those without `playerN`. */
const HOTKEY =
  /^input_(?!player\d|(?:[abxy]|[lr][23]?|select|start|up|down|left|right|turbo|hold|[lr]_[xy]_\w+)_(?:btn|axis)\b|gun_)\w+_(?:btn|axis)(?=[ \t]*=)/gm
/** Our gamepads have neither. RetroArch would replace `nul` by the binding of the gamepad's profile. */
const UNREACHABLE = { btn: '31', axis: '+31' }
const SWITCHED_OFF: Readonly<Record<string, string>> = {
  input_menu_toggle_gamepad_combo: '0',
  input_quit_gamepad_combo: '0',
  all_users_control_menu: 'false',
}

interface ConfigFile extends SettingsFile {
  text: string
  /** Where the player's values wait. */
  record: string
}

/**
 * Changes the main settings and the overrides of cores and games.
 * @param isOff false gives the player's values back
 * @throws {Error} if a file cannot be read or written
 */
export function setGamepadHotkeysOff(config: RetroArchConfig, isOff: boolean): void {
  const ofProfiles = ['input_menu_toggle_btn', ...gamepadProfiles(config).flatMap(boundHotkeys)]
  const main = { ...settingsOf(config), record: join(config.folder, 'nestri-hotkeys.json') }
  const change = (file: ConfigFile): void => {
    const present = [...(file.text.match(HOTKEY) ?? []), ...Object.keys(SWITCHED_OFF)].filter(
      (key) => file.get(key) !== undefined,
    )
    // An override's `nul` also brings the profile's binding back.
    const inherited = ofProfiles.filter((key) => file === main || present.includes(key))
    const enabled = present.filter((key) => key in SWITCHED_OFF)
    const keys = [...boundHotkeys(file.text), ...inherited, ...enabled]
    const defaults = Object.fromEntries(
      [...present, ...keys].map((key) => [key, [SWITCHED_OFF[key] ?? 'nul'] as const]),
    )
    const wanted = isOff ? Object.fromEntries(keys.map((key) => [key, valueFor(key)])) : {}
    new TemporarySettings(file, defaults, config.filesAt(file.record), file.record).apply(wanted, isOff ? keys : [])
  }
  // The main file comes first, so that a broken override costs only its own part.
  change(main)
  const failures = overridesOf(config).flatMap((path) => {
    try {
      change(overrideAt(config, path))
      return []
    } catch (error) {
      return [error]
    }
  })
  if (failures.length > 0) throw failures[0]
}

function valueFor(key: string): string {
  // If nobody could press it, RetroArch 1.14 would ignore the keyboard's hotkeys too.
  if (key.startsWith('input_enable_hotkey')) return 'nul'
  return SWITCHED_OFF[key] ?? (key.endsWith('_btn') ? UNREACHABLE.btn : UNREACHABLE.axis)
}

function boundHotkeys(text: string): string[] {
  return (text.match(HOTKEY) ?? []).filter((key) => settingIn(text, key) !== 'nul')
}

function settingsOf(config: RetroArchConfig): Omit<ConfigFile, 'record'> {
  return { text: config.text, get: (key) => config.get(key), set: (values) => config.set(values) }
}

function overrideAt(config: RetroArchConfig, path: string): ConfigFile {
  const files = config.filesAt(path)
  const text = String(files.read(path))
  const set: ConfigFile['set'] = (values) => files.write(path, withSettings(text, values))
  return { text, get: (key) => settingIn(text, key), set, record: `${path}.nestri-hotkeys.json` }
}
