// SPDX-License-Identifier: Apache-2.0
// The real relay program with keys that the operator made: it takes the operator's tokens, and the watch sees its rooms.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { test } from 'node:test'
import { applyCrds, startApiServer } from '@nestri/cluster'
import { createLogger, freePorts, spawnChild, systemClock, waitFor } from '@nestri/runtime'
import type { Applied } from '../../src/kube/contract.ts'
import { resources } from '../../src/kube/objects.ts'
import type { Pod } from '../../src/kube/objects.ts'
import { createRelayWatcher } from '../../src/relay-pods/watcher.ts'
import { createRelayKeys } from '../../src/relay/keys.ts'
import { connect, running } from '../kube/support.ts'
import { RelayWorld } from '../support/relay-world.ts'

const MAIN = fileURLToPath(new URL('../../../relay/src/main.ts', import.meta.url))
const CRDS = fileURLToPath(new URL('../../../crds', import.meta.url))
const REF = { namespace: 'real', relay: 'main', pod: 'main-0' }
const ROOM = 'real.doom'

/** Starts the relay program as its pod would. */
async function startRelay(folder: string, port: number): Promise<AsyncDisposable> {
  const lines: string[] = []
  const exposure = join(folder, 'main-0.json')
  await writeFile(exposure, JSON.stringify({ addresses: ['127.0.0.1'], ports: {}, publicURL: '' }))
  const worker = process.env['MEDIASOUP_WORKER_BIN']
  const child = spawnChild({
    name: 'relay',
    command: process.execPath,
    args: ['--conditions=source', '--disable-warning=ExperimentalWarning', MAIN],
    env: {
      PATH: process.env['PATH'] ?? '',
      ...(worker !== undefined && { MEDIASOUP_WORKER_BIN: worker }),
      ENDPOINT_PORT: String(port),
      WEBRTC_UDP_MUX: '0',
      NESTRI_WORKERS: '1',
      NESTRI_MESH: 'off',
      NESTRI_LISTEN_ADDRESS: '127.0.0.1',
      NESTRI_KEYS_DIR: join(folder, 'keys'),
      NESTRI_EXPOSURE_FILE: exposure,
      PERSIST_DIR: folder,
    },
    onStderr: (line) => lines.push(line),
  })
  const ready = (): boolean => {
    if (child.status !== undefined) throw new Error(`the relay ended:\n${lines.join('\n')}`)
    return lines.some((line) => line.includes('relay is ready'))
  }
  await waitFor(ready, { what: 'a ready relay', deadlineMs: 60_000 })
  return { [Symbol.asyncDispose]: async () => void (await child.stop()) }
}

test('a relay with the operator’s keys is watched, drained and told to close rooms', async () => {
  await using server = await startApiServer({ audit: 'Metadata' })
  await applyCrds(server, CRDS)
  await using kube = await connect(server)
  const world = await RelayWorld.make(server, REF.namespace)
  const relay = await world.applyRelay({})
  const keys = createRelayKeys({ client: kube.client, clock: systemClock })
  await keys.ensure(relay, [])
  const folder = await mkdtemp(join(tmpdir(), 'nestri-operator-relay-'))
  await mkdir(join(folder, 'keys'))
  for (const [file, jwk] of Object.entries(await world.keys('main-relay-keys'))) {
    await writeFile(join(folder, 'keys', file), JSON.stringify(jwk))
  }
  const port = await freePorts()
  await using _relay = await startRelay(folder, port)
  await kube.client.create<Pod>(resources.pods, podAt(port))
  await world.patch(
    'pods',
    'main-0',
    { status: { phase: 'Running', podIP: '127.0.0.1', podIPs: [{ ip: '127.0.0.1' }] } },
    '/status',
  )
  const pods = kube.informer(resources.pods, { namespace: REF.namespace })
  const log = createLogger('test', 'silent')
  const watcher = createRelayWatcher({ pods, signerOf: keys.signerOf, log })
  await using _pods = running(async (signal) => await pods.run(signal))
  await using _watcher = running(async (signal) => await watcher.run(signal))
  await waitFor(() => watcher.isConnected(REF), { what: 'the watch', deadlineMs: 30_000 })
  assert.deepEqual(watcher.roomsOf(REF), [])

  const sign = await keys.signerOf({ namespace: REF.namespace, name: 'main' })
  const claims = { room: ROOM, uid: 'uid', epoch: 3, generation: 0, public: false, seats: 1, maxViewers: 10 }
  const token = await sign({ use: 'runner', ...claims })
  const runner = new WebSocket(`ws://127.0.0.1:${port}/runner`)
  await once(runner, 'open')
  const announce = {
    type: 'announce',
    version: 1,
    room: ROOM,
    epoch: 3,
    token,
    bitrate: { minKbps: 500, startKbps: 1_000, maxKbps: 2_000 },
    encoder: { name: 'x264enc', codec: 'h264', type: 'software', memory: 'system', fallbackReason: '', rejected: [] },
  }
  runner.send(JSON.stringify(announce))
  await waitFor(() => watcher.locations(ROOM)[0]?.info.epoch === 3, { what: 'the room', deadlineMs: 30_000 })
  await watcher.drain(REF, true)
  await waitFor(() => watcher.podInfo(REF).draining, { what: 'the drain', deadlineMs: 30_000 })
  await watcher.closeRoom(REF, ROOM)
  const isOver = (): boolean => (watcher.locations(ROOM)[0]?.info.state ?? 'ended') === 'ended'
  await waitFor(isOver, { what: 'the end of the room', deadlineMs: 30_000 })
  runner.close()
  await watcher.closeRoom(REF, 'real.nothing')
  await rm(folder, { recursive: true, force: true })
})

function podAt(port: number): Applied {
  const owner = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'main', uid: 'set', controller: true }
  const metadata = {
    namespace: REF.namespace,
    name: REF.pod,
    labels: { 'nestri.io/relay': 'main' },
    ownerReferences: [owner],
  }
  const containers = [{ name: 'relay', image: 'relay', ports: [{ name: 'endpoint', containerPort: port }] }]
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers } } as Applied
}
