// SPDX-License-Identifier: Apache-2.0
// Makes RetroArch safe to try keys in, and lets the left stick steer. The player's own settings win.

import { basename, join } from 'node:path'
import { MAX_GAMEPADS } from '@nestri/protocol'
import { messageOf } from '@nestri/runtime'
import { TemporarySettings } from '../../home/temporary-settings.ts'
import type { GameDefaults } from '../../home/temporary-settings.ts'
import { RetroArchConfig } from './config-file.ts'
import { flatpakRetroArchConfig, isFlatpakRetroArch } from './flatpak.ts'
import { setGamepadHotkeysOff } from './gamepad-hotkeys.ts'

const UNBOUND = 'nul'
/**
 * RetroArch's default hotkeys that lose progress, change the game's speed, or leave a guest with a game that seems
 * broken. F1 stays: its menu can do all that they do. So does Scroll Lock, which gives the keyboard to a home computer.
 */
const HOTKEYS: GameDefaults = {
  input_reset: ['h'],
  input_exit_emulator: ['escape'],
  input_save_state: ['f2'],
  input_load_state: ['f4'],
  input_state_slot_decrease: ['f6'],
  input_state_slot_increase: ['f7'],
  input_rewind: ['r'],
  input_toggle_fast_forward: ['space'],
  input_hold_fast_forward: ['l'],
  input_hold_slowmotion: ['e'],
  input_frame_advance: ['k'],
  input_pause_toggle: ['p'],
  input_cheat_index_minus: ['t'],
  input_cheat_index_plus: ['y'],
  input_cheat_toggle: ['u'],
  input_movie_record_toggle: ['o'],
  input_netplay_game_watch: ['i'],
  input_netplay_player_chat: ['tilde'],
  input_shader_next: ['m'],
  input_shader_prev: ['n'],
  input_shader_toggle: ['comma'],
  input_toggle_fullscreen: ['f'],
  input_desktop_menu_toggle: ['f5'],
  input_fps_toggle: ['f3'],
  input_screenshot: ['f8'],
  input_audio_mute: ['f9'],
  input_grab_mouse_toggle: ['f11'],
  input_volume_down: ['subtract'],
  input_volume_up: ['add'],
}
const STICK_MODES: GameDefaults = Object.fromEntries(
  Array.from({ length: MAX_GAMEPADS }, (_, player) => [`input_player${player + 1}_analog_dpad_mode`, ['0']]),
)
/** "Left Analog". RetroArch suspends it for a core that reads the sticks itself. */
const STICK_AS_DPAD = '1'

const KEY_F1 = 59

/** Changes the settings for one run, if the command runs RetroArch. Call the result once it has ended. Neither throws. */
export function fitRetroArchInput(
  command: readonly string[],
  env: Readonly<Record<string, string>>,
  warn: (message: string) => void,
  flavor = '',
): () => void {
  const apply = (change: (config: RetroArchConfig) => void): void => {
    try {
      const config = isNative(command, flavor)
        ? new RetroArchConfig(env)
        : flatpakRetroArchConfig(command, env['HOME'] ?? '')
      if (config?.exists === true) change(config)
    } catch (error) {
      warn(`some of RetroArch's hotkeys cannot be changed: ${messageOf(error)}`)
    }
  }
  // Without the menu's key, the gamepad's own hotkeys are the only way to the menu.
  const hasMenuKey = retroArchMenuKey(command, flavor) !== undefined
  apply((config) => {
    if (hasMenuKey && !opensMenuByF1(config))
      warn("a gamepad cannot open RetroArch's menu. Put the menu on F1, and leave Hotkey Enable without a key")
    setGamepadHotkeysOff(config, hasMenuKey)
  })
  apply((config) => temporarySettings(config).apply(safeSettings(config)))
  return () => {
    apply((config) => temporarySettings(config).apply({}))
    apply((config) => setGamepadHotkeysOff(config, false))
  }
}

/** The evdev code of the menu's key, if the command runs RetroArch with the settings that `fitRetroArchInput` changes. */
export function retroArchMenuKey(command: readonly string[], flavor = ''): number | undefined {
  return (isNative(command, flavor) || isFlatpakRetroArch(command)) && !namesSettings(command) ? KEY_F1 : undefined
}

/** A wrapper before RetroArch may have the same option, a shell has RetroArch's in one word, and a ROM's path is text. */
function namesSettings(command: readonly string[]): boolean {
  const at = command.findIndex((word) => /retroarch/i.test(word))
  const [program = '', ...words] = at < 0 ? [] : command.slice(at)
  return /retroarch.* (-c|--config)\b/is.test(program) || words.some((word) => /^(-c|--config)\b/.test(word))
}

function opensMenuByF1(config: RetroArchConfig): boolean {
  return (config.get('input_menu_toggle') ?? 'f1') === 'f1' && !hasHotkeyGuard(config)
}

/** With such a key, hotkeys work only while the player holds it. */
function hasHotkeyGuard(config: RetroArchConfig): boolean {
  return (config.get('input_enable_hotkey') ?? UNBOUND) !== UNBOUND
}

/** With its flavor, the command may be any wrapper. */
function isNative(command: readonly string[], flavor: string): boolean {
  return (
    command.some((word) => basename(word) === 'retroarch') || (flavor === 'retroarch' && !isFlatpakRetroArch(command))
  )
}

function safeSettings(config: RetroArchConfig): Record<string, string> {
  return { ...all(STICK_MODES, STICK_AS_DPAD), ...(!hasHotkeyGuard(config) && all(HOTKEYS, UNBOUND)) }
}

function all(settings: GameDefaults, value: string): Record<string, string> {
  return Object.fromEntries(Object.keys(settings).map((key) => [key, value]))
}

function temporarySettings(config: RetroArchConfig): TemporarySettings {
  const record = join(config.folder, 'nestri-input.json')
  return new TemporarySettings(config, { ...HOTKEYS, ...STICK_MODES }, config.filesAt(record), record)
}
