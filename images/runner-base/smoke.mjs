// SPDX-License-Identifier: Apache-2.0
// The streamer of the image finds its addon and a software encoder that encodes.

import assert from 'node:assert/strict'

/** @param {import('../../scripts/images/smoke.mjs').Bench} bench */
export async function smoke({ start, say }) {
  const program = '/opt/nestri/streamer/dist/src/main.js'
  const runner = await start('runner-base', { command: ['/usr/local/bin/node', program, '--capabilities', '--json'] })
  const { code } = await runner.ended
  assert.equal(code, 0, runner.lastLines())
  const text = runner.lines.join('\n')
  const { capabilities, encoders } = JSON.parse(text.slice(text.indexOf('{\n')))
  assert.equal(capabilities.backend, 'gstreamer')
  const working = encoders.filter(({ works }) => works).map(({ name, encodeMs }) => `${name} ${encodeMs.toFixed(1)} ms`)
  assert.ok(
    ['nestrix264enc', 'x264enc'].every((name) => working.some((text) => text.startsWith(name))),
    working.join(', '),
  )
  say(`encoders: ${working.join(', ')}`)
}
