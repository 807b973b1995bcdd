// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { RetroArchConfig } from './config-file.ts'
import { followsScreen, timingEnv } from './timing.ts'

const OWN_TIMER = { vrr_runloop_enable: 'true', video_vsync: 'false' }

function aHome(t: TestContext, settings: Record<string, string> = {}, override = '') {
  const HOME = mkdtempSync(join(tmpdir(), 'nestri-timing-'))
  t.after(() => rmSync(HOME, { recursive: true }))
  new RetroArchConfig({ HOME }).set({ run_ahead_enabled: 'false', run_ahead_frames: '1', ...settings })
  mkdirSync(join(HOME, '.config/retroarch/config/Gambatte'), { recursive: true })
  writeFileSync(join(HOME, '.config/retroarch/config/Gambatte/a.cfg'), override)
  return { HOME }
}

function runsAhead(env: Record<string, string>, core = 'gambatte', rom = '/a.gb'): boolean {
  return 'NESTRI_RUN_AHEAD' in timingEnv({ RETROARCH_RUN_AHEAD: '1', ...env }, ['retroarch', '-L', core, rom])
}

test('run-ahead needs the variable and a core that gains by it', (t) => {
  assert.ok(runsAhead(aHome(t)))
  assert.ok(runsAhead(aHome(t), '/games/cores/snes9x_libretro.so'))
  assert.ok(!runsAhead(aHome(t), 'bsnes_mercury_performance'))
  assert.ok(!runsAhead({ ...aHome(t), RETROARCH_RUN_AHEAD: '0' }))
})

test('a game whose save a repeated frame could damage gets no run-ahead', (t) => {
  assert.ok(runsAhead(aHome(t), 'nestopia', '/a.nes'))
  assert.ok(!runsAhead(aHome(t), 'nestopia', '/a.FDS'))
  assert.ok(!runsAhead(aHome(t), 'genesis_plus_gx', '/a.gen'))
})

test("a player's own setting for run-ahead wins, also in an override", (t) => {
  for (const own of [{ run_ahead_enabled: 'true' }, { run_ahead_frames: '2' }, { preemptive_frames_enable: 'true' }])
    assert.ok(!runsAhead(aHome(t, own)), JSON.stringify(own))
  assert.ok(!runsAhead(aHome(t, {}, 'run_ahead_enabled = "false"')))
})

test("a room's own sound buffer stays", (t) => {
  assert.deepEqual(timingEnv(aHome(t), ['retroarch']), { PULSE_LATENCY_MSEC: '40' })
  assert.deepEqual(timingEnv({ ...aHome(t), PULSE_LATENCY_MSEC: '20' }, ['retroarch']), {})
  assert.deepEqual(timingEnv(aHome(t), ['retroarch'], true), {})
})

test("a game follows the screen only on RetroArch's own timer, and unless the host has switched that off", (t) => {
  const command = ['retroarch']
  assert.ok(followsScreen(aHome(t, OWN_TIMER), command))
  assert.ok(!followsScreen(aHome(t, OWN_TIMER), [...command, '--appendconfig', 'own.cfg']))
  assert.ok(!followsScreen(aHome(t, { ...OWN_TIMER, video_vsync: 'true' }), command))
  assert.ok(!followsScreen(aHome(t, OWN_TIMER, 'video_vsync = "true"'), command))
  for (const value of ['0', 'off'])
    assert.ok(!followsScreen({ ...aHome(t, OWN_TIMER), RETROARCH_FOLLOW_SCREEN: value }, command))
})
