// SPDX-License-Identifier: Apache-2.0
// A relay and a runner stream by their environment alone: first the test picture, then the game.

import assert from 'node:assert/strict'

const LIVE_WITHIN_MS = 30_000
const PICTURES = [
  { room: 'picture', env: { NESTRI_CAPTURE: 'test' } },
  { room: 'game', env: {} },
]

/** @param {import('../../scripts/images/smoke.mjs').Bench} bench */
export async function smoke({ start, freePort, until, say }) {
  const port = await freePort()
  const open = { NESTRI_AUTH: 'open' }
  const env = { ...open, NESTRI_MESH: 'off', ENDPOINT_PORT: String(port), WEBRTC_UDP_MUX: '0', NESTRI_WORKERS: '1' }
  const relay = await start('relay', { env })
  for (const picture of PICTURES) {
    const startedMs = Date.now()
    const settings = {
      RELAY_URL: `ws://127.0.0.1:${port}`,
      NESTRI_ROOM: picture.room,
      RESOLUTION: '640x480',
      FRAMERATE: '30',
    }
    const runner = await start('runner-demo', { env: { ...open, ...settings, ...picture.env } })
    const isLive = async () => {
      const { rooms } = await (await fetch(`http://127.0.0.1:${port}/api/rooms`)).json()
      return rooms.some(({ room, name, state }) => (room ?? name) === picture.room && state === 'live')
    }
    await until(`the room ${picture.room} is live`, isLive, LIVE_WITHIN_MS, [relay, runner])
    const liveMs = Date.now() - startedMs
    if (picture.room === 'game') {
      const shown = async () => runner.wrote((line) => /"step":"game","state":"ready"/.test(line))
      await until('the game shows its window', shown, LIVE_WITHIN_MS, [relay, runner])
      assert.doesNotMatch(runner.lines.join('\n'), /window manager did not start|openbox is not installed/)
    }
    say(`${picture.room}: live after ${(liveMs / 1000).toFixed(1)} s`)
    assert.equal(await runner.stop(8_000), 0, runner.lastLines())
  }
}
