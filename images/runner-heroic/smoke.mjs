// SPDX-License-Identifier: Apache-2.0
// The libraries that Heroic is linked with are there, and so is Heroic where the image was built with its package.

import assert from 'node:assert/strict'

const LOOK = `cd /usr/lib/$(uname -m)-linux-gnu
ls libgtk-3.so.0 libnss3.so libgbm.so.1 libasound.so.2 libsecret-1.so.0 libnotify.so.4
if [ -e /opt/Heroic/heroic ]; then ldd /opt/Heroic/heroic; fi`

/** @param {import('../../scripts/images/smoke.mjs').Bench} bench */
export async function smoke({ start, say }) {
  const heroic = await start('runner-heroic', { command: ['/bin/sh', '-ec', LOOK] })
  assert.equal((await heroic.ended).code, 0, heroic.lastLines())
  assert.ok(!heroic.wrote((line) => line.includes('not found')), heroic.lastLines())
  say(heroic.wrote((line) => line.includes('=>')) ? 'Heroic is there' : 'built without Heroic: no HEROIC_DEB was given')
}
