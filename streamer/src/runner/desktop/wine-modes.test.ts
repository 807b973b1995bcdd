// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { wineModeEnv, wineModeReader, wineModeSettings } from './wine-modes.ts'

const real = (size: string): string =>
  `00ec:trace:system:add_modes current ${size} 32bits 60Hz rotated 0 degrees unstretched non-interlaced at (0,0)`
const change = (size: string): string =>
  `00ec:trace:win:desktop_window_proc desktop 0x1f0028 change from (-2147483648,-2147483648)-(9,9) to (0,0)-(${size.replace('x', ',')})`
const TRAY = '00ec:trace:win:show_window hwnd=0x30042, cmd=0, was_visible 0'

function modesIn(...lines: readonly string[]): string[] {
  const modes: string[] = []
  const read = wineModeReader((size) => modes.push(size ? `${size.widthPx}x${size.heightPx}` : 'same'))
  for (const line of [real('1280x720'), ...lines]) assert.ok(read(line), line)
  return modes
}

test("each mode of a game is reported once, and the runner's own changes are not", () => {
  assert.deepEqual(modesIn(change('800x600'), TRAY, real('800x600'), change('1280x720'), TRAY), ['800x600', '1280x720'])
  assert.deepEqual(modesIn(real('1366x768'), change('1366x768'), real('1280x720'), change('1280x720')), [])
})

test('a game that goes back before its mode is real ends at the size that it had', () => {
  assert.deepEqual(modesIn(change('800x600'), TRAY, change('1280x720'), TRAY), ['800x600', '1280x720'])
})

test('a change to the present size is reported as such, but the start of Wine is not', () => {
  assert.deepEqual(modesIn(TRAY), [])
  assert.deepEqual(modesIn(TRAY, change('1280x720'), TRAY, TRAY), ['same', 'same'])
})

test("the game's own lines and Wine's errors stay in its output", () => {
  const read = wineModeReader(() => assert.fail('no mode was set'))
  for (const line of ['loading', '0024:err:system:NtUserChangeDisplaySettings returned -2', `> ${change('800x600')}`])
    assert.equal(read(line), false)
})

test("only our Wine on Wayland is set up for it, and the host's WINEDEBUG stays", () => {
  const wayland = { WAYLAND_DISPLAY: 'wayland-0' }
  assert.match(wineModeEnv({ ...wayland, WINEDEBUG: '-all' })['WINEDEBUG'] ?? '', /^-all,explorer\.exe:/)
  assert.match(wineModeSettings(wayland), /EmulateModeset/)
  for (const env of [{ DISPLAY: ':0' }, { ...wayland, PROTONPATH: '/proton' }])
    assert.deepEqual([wineModeEnv(env), wineModeSettings(env)], [{}, ''])
})
