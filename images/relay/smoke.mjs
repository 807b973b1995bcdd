// SPDX-License-Identifier: Apache-2.0
// The relay starts without a volume, answers, serves its page, and ends when it is told to. Its media worker is our own build.

import assert from 'node:assert/strict'

const WORKER = '/opt/nestri/bin/mediasoup-worker'

/** What a command writes inside the image. */
async function output(start, command) {
  const container = await start('relay', { command })
  const { code } = await container.ended
  assert.equal(code, 0, `${command.join(' ')}: ${container.lastLines()}`)
  return container.lines.join('\n')
}

/** What is measured and tested sends packets in bunches (relay/worker/overlay), which upstream's binary does not. */
async function hasOwnWorker(start) {
  const about = JSON.parse(await output(start, ['cat', `${WORKER}.json`]))
  const [sha256] = (await output(start, ['sha256sum', WORKER])).split(' ')
  assert.equal(about.sha256, sha256)
  // Whoever builds the image may bring a worker.
  if (about.origin === 'brought') return
  assert.equal(about.origin, 'built')
  await output(start, ['grep', '--quiet', 'NESTRI_UDP_SEGMENTATION', WORKER])
}

/** @param {import('../../scripts/images/smoke.mjs').Bench} bench */
export async function smoke({ start, freePort, until }) {
  const port = await freePort()
  // The mesh is on, as it is by default, but looks for nobody on the network of whoever builds images.
  const mesh = { NESTRI_MESH_MDNS: 'false' }
  const env = { ...mesh, NESTRI_AUTH: 'open', ENDPOINT_PORT: String(port), WEBRTC_UDP_MUX: '0', NESTRI_WORKERS: '1' }
  const relay = await start('relay', { env })
  const ready = async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).ok
  await until('the relay is ready', ready, 20_000, [relay])
  assert.equal((await fetch(`http://127.0.0.1:${port}/health`)).status, 200)
  const page = await (await fetch(`http://127.0.0.1:${port}/`)).text()
  assert.match(page, /<script type="module"/)
  const notices = await (await fetch(`http://127.0.0.1:${port}/licences.txt`)).text()
  for (const name of ['preact', 'uqr', 'valibot'])
    assert.match(notices, new RegExp(`^## ${name} .*\\n[^#]*Copyright`, 'm'))
  assert.equal(await relay.stop(5_000), 0, relay.lastLines())
  await hasOwnWorker(start)
}
