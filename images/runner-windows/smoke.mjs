// SPDX-License-Identifier: Apache-2.0
// @ts-check
// A thin prefix is made from the image's own template, and runs programs of 32 and 64 bits. Games are played in pods
// (e2e/cluster/windows.test.ts).

import assert from 'node:assert/strict'

const PREFIX = '/home/nestri/prefix'
const JOB = JSON.stringify({ wine: '/usr/bin/wine', prefix: PREFIX, gameFolder: '', files: {} })
const START = `export WINEPREFIX=${PREFIX} USER=steamuser; ls /usr/lib/dxvk/wine*/d3d11.dll.so
exec node /opt/nestri/streamer/dist/src/runner/windows/main.js start "$0" sh -c 'for loader in wine64 wine; do
  /usr/lib/wine/$loader cmd /c echo %PROCESSOR_ARCHITECTURE%; done'`

/** @param {import('../../scripts/images/smoke.mjs').Bench} bench */
export async function smoke({ start, say }) {
  if (process.arch !== 'x64') return say('PC games need a PC')
  const wine = await start('runner-windows', { command: ['/bin/sh', '-ec', START, JOB] })
  assert.equal((await wine.ended).code, 0, wine.lastLines())
  const output = wine.lines.join('\n')
  assert.doesNotMatch(output, /preparing Windows/)
  assert.match(output, /^AMD64\r?$.*^x86\r?$/ms)
  say('both kinds of programs run')
}
