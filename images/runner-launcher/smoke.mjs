// SPDX-License-Identifier: Apache-2.0
// The shared layer has its tools, its locale, fonts for Japanese and, on PCs, 32-bit drivers.

import assert from 'node:assert/strict'

const LOOK = `for program in bwrap dbus-daemon unzip xz; do command -v $program; done
test "$(locale charmap)" = UTF-8
fc-list :lang=ja family | grep -m1 .
if [ "$(uname -m)" = x86_64 ]; then
  cd /usr/lib/i386-linux-gnu
  ls libGL.so.1 libvulkan.so.1 libfontconfig.so.1 libfreetype.so.6 alsa-lib/libasound_module_pcm_pulse.so
fi`

/** @param {import('../../scripts/images/smoke.mjs').Bench} bench */
export async function smoke({ start, say }) {
  const shell = await start('runner-launcher', { command: ['/bin/sh', '-ec', LOOK] })
  assert.equal((await shell.ended).code, 0, shell.lastLines())
  say(shell.lines.slice(0, 5).join(', '))
}
