// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { RetroArchConfig } from './config-file.ts'
import { fitRetroArchInput } from './input.ts'

const RELEASED_HOME = '../../../../../e2e/released/eb24aa4/library/data/nestri/homes/ada'
const RELEASED = readFileSync(join(import.meta.dirname, RELEASED_HOME, '.config/retroarch/retroarch.cfg'), 'utf8')

function openHome(t: TestContext, own = {}, folder = '.config') {
  const HOME = mkdtempSync(join(tmpdir(), 'nestri-input-'))
  t.after(() => rmSync(HOME, { recursive: true }))
  const config = () => new RetroArchConfig({ HOME, XDG_CONFIG_HOME: join(HOME, folder) })
  config().set(own, RELEASED)
  const read = (...names: string[]) => names.map((name) => config().get(`input_${name}`))
  return { config, read, start: (command = ['retroarch']) => fitRetroArchInput(command, { HOME }, assert.fail) }
}

test('unbinds the default hotkeys of a released home for one run, and leaves the file as it was', (t) => {
  const { config, read, start } = openHome(t)
  const end = start()
  assert.deepEqual(read('reset', 'exit_emulator', 'menu_toggle', 'player2_analog_dpad_mode'), ['nul', 'nul', 'f1', '1'])
  end()
  assert.equal(readFileSync(join(config().folder, 'retroarch.cfg'), 'utf8'), RELEASED)
})

test("keeps a player's bindings, also a default key that is bound again before a crash", (t) => {
  const { config, read, start } = openHome(t, { input_reset: 'f12', input_player1_analog_dpad_mode: 2 })
  start()
  config().set({ input_load_state: 'f4' })
  start()()
  start()
  assert.deepEqual(read('reset', 'player1_analog_dpad_mode', 'load_state', 'save_state'), ['f12', '2', 'f4', 'nul'])
})

test('keeps all hotkeys behind a key that enables them', (t) => {
  const { read, start } = openHome(t, { input_enable_hotkey: 'alt' })
  start()
  assert.deepEqual(read('reset'), ['h'])
})

test('unbinds the hotkeys of the Flatpak', (t) => {
  const { read, start } = openHome(t, {}, '.var/app/org.libretro.RetroArch/config')
  start(['flatpak', 'run', 'org.libretro.RetroArch'])
  assert.deepEqual(read('reset'), ['nul'])
})
