// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { globSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { withFlatpakGamepads } from './flatpak.ts'
import { prepareFlatpakRetroArch } from './retroarch/flatpak.ts'

test('the options go before the app of a flatpak run, and into no other command', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-flatpak-'))
  const env = { NESTRI_PADS: '/pads', LD_PRELOAD: `${folder.path}/$LIB/pads.so` }
  const options = `--filesystem=/pads --env=NESTRI_PADS=/pads --env=LD_PRELOAD=${env.LD_PRELOAD}`
  for (const expected of [
    `flatpak run ${options} a.b.Game --fast run`,
    `env DIR=/opt/flatpak /usr/bin/flatpak --user run --branch=stable ${options} a.b.Game`,
    `flatpak run --env=LD_PRELOAD=hud.so ${options}:hud.so a.b.Game`,
    'flatpak info a.b.Game',
    'flatpak run',
    'game run level',
  ]) {
    const command = expected.replace(` ${options}`, '').replace(':hud.so', '').split(' ')
    assert.equal(withFlatpakGamepads(command, env).join(' '), expected)
    assert.deepEqual(withFlatpakGamepads(command, {}), command)
  }
})

test("RetroArch's Flatpak gets the gamepad's profile, unless it uses those that it ships", () => {
  using home = mkdtempDisposableSync(join(tmpdir(), 'nestri-flatpak-'))
  const folder = join(home.path, '.var/app/org.libretro.RetroArch/config/retroarch')
  mkdirSync(folder, { recursive: true })
  const profilesAfter = (app: string, setting: string): string[] => {
    writeFileSync(join(folder, 'retroarch.cfg'), `joypad_autoconfig_dir = "${setting}"\n`)
    prepareFlatpakRetroArch(['flatpak', 'run', app], home.path)
    return globSync('*/*.cfg', { cwd: folder })
  }
  assert.deepEqual(profilesAfter('a.b.Game', ''), [])
  assert.deepEqual(profilesAfter('org.libretro.RetroArch', '/app/share/libretro/autoconfig'), [])
  assert.deepEqual(profilesAfter('org.libretro.RetroArch//stable', `${folder}/pads`), ['pads/nestri-gamepad.cfg'])
})
