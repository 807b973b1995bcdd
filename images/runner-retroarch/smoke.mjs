// SPDX-License-Identifier: Apache-2.0
// RetroArch has the udev driver for gamepads, and cores. A ROM is played in a pod (e2e/cluster/launchers.test.ts).

import assert from 'node:assert/strict'

const LOOK = 'retroarch --features; cd /usr/lib/*-linux-gnu/libretro; ls *.so'

/** @param {import('../../scripts/images/smoke.mjs').Bench} bench */
export async function smoke({ start, say }) {
  const retroarch = await start('runner-retroarch', { command: ['/bin/sh', '-ec', LOOK] })
  assert.equal((await retroarch.ended).code, 0, retroarch.lastLines())
  assert.match(retroarch.lines.join('\n'), /UDEV.*yes/)
  const cores = retroarch.lines.filter((line) => line.endsWith('_libretro.so'))
  for (const core of ['gambatte', 'mednafen_psx', 'mednafen_pce_fast'])
    assert.ok(cores.includes(`${core}_libretro.so`), retroarch.lastLines())
  say(`${cores.length} cores`)
}
