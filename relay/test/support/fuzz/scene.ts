// SPDX-License-Identifier: Apache-2.0
// A relay with a certificate and a mesh, on which a room is published and played while its sockets are sent junk, and what
// must hold after that.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { inviteClaims, type RelayProcess, runnerClaims, startRelay } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import type { PeerConnection } from 'node-datachannel'
import { ask, makeOffer, newPeer, sendVideo } from '../http-sessions.ts'
import { scrape } from '../scrape.ts'

/** The room that is played. Whoever sends junk may watch it, and holds no token that could end it. */
export const ROOM = 'arena'

export interface Scene extends AsyncDisposable {
  relay: RelayProcess
  /** The relay's port without TLS. */
  plainUrl: string
  viewer: TestViewer
  /** Asserts that nobody was harmed: process, room, its viewer, and a new one. */
  unharmed: () => Promise<void>
  /** Resident memory of the relay, without its garbage, and of its media workers, in MiB. */
  memoryMib: () => Promise<number>
  /** What the relay holds open: connections, timers and viewers. */
  held: () => Promise<Held>
  /** The relay's sockets, a line each, for whoever looks for what is held. */
  sockets: () => Promise<string>
}

/** What Node logs of its inspector. */
const INSPECTOR_LINE = /^(Debugger |For help, see: )/

export interface Held {
  files: number
  timers: number
  viewers: number
  /** Ends of pipes to other relays. */
  pipes: number
}

/** What is free is given back to the system, and garbage is collected when we ask, so that what grows is what is held. */
const LITTLE_MEMORY = {
  NODE_OPTIONS: '--inspect=127.0.0.1:0 --max-old-space-size=160 --max-semi-space-size=4',
  MALLOC_ARENA_MAX: '1',
  MALLOC_TRIM_THRESHOLD_: '131072',
}

/** Starts everything and waits until the picture flows. */
export async function openScene(): Promise<Scene> {
  await using stack = new AsyncDisposableStack()
  const tls = stack.use(await makeCertificate())
  const relay = stack.use(
    await startRelay({ NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false', ...LITTLE_MEMORY, ...tls.env }),
  )
  const plainUrl = relay.url.replace('https:', 'http:')
  const token = await relay.keys.sign(runnerClaims(ROOM, { maxViewers: 1_000 }))
  const publisher = newPeer()
  stack.defer(() => publisher.close())
  const { sdp, track } = await makeOffer(publisher, 'SendOnly')
  const made = await ask(`${plainUrl}/whip/${ROOM}`, { token, type: 'application/sdp', body: sdp })
  assert.equal(made.status, 201, made.text)
  publisher.setRemoteDescription(made.text, 'answer')
  stack.use(sendVideo(track))
  const viewer = stack.use(await watch(relay, 'player'))
  const opened = stack.move()
  return {
    relay,
    plainUrl,
    viewer,
    unharmed: async () => await assertUnharmed({ relay, publisher, viewer }),
    memoryMib: async () => {
      await collectGarbage(relay)
      const pids = [relay.child.pid ?? 0, ...(await relay.workerPids())]
      return (await Promise.all(pids.map(residentMib))).reduce((sum, mib) => sum + mib, 0)
    },
    held: async () => {
      const read = await scrape(relay)
      const sum = (...series: readonly string[]): number => series.reduce((all, one) => all + (read(one) ?? 0), 0)
      return {
        files: sum('process_open_fds'),
        timers: sum('nodejs_active_resources{type="Timeout"}'),
        viewers: sum('viewers{role="player"}', 'viewers{role="spectator"}'),
        pipes: sum('pipes{side="origin"}', 'pipes{side="edge"}'),
      }
    },
    sockets: async () => {
      const { stdout } = await promisify(execFile)('ss', ['-Htunap'], { maxBuffer: Infinity })
      return stdout
        .split('\n')
        .filter((line) => line.includes(`pid=${relay.child.pid},`))
        .join('\n')
    },
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}

/** A viewer of the room that sees its picture. */
async function watch(relay: RelayProcess, role: 'player' | 'spectator'): Promise<TestViewer> {
  const viewer = new TestViewer({ url: relay.url, room: ROOM, token: await relay.keys.sign(inviteClaims(ROOM, role)) })
  await viewer.playing()
  return viewer
}

async function assertUnharmed({
  relay,
  publisher,
  viewer,
}: {
  relay: RelayProcess
  publisher: PeerConnection
  viewer: TestViewer
}): Promise<void> {
  assert.equal(relay.child.status, undefined, `the relay ended:\n${relay.log.slice(-20).join('\n')}`)
  const errors = relay.log.filter((line) =>
    line.startsWith('{') ? line.includes('"level":"error"') : !INSPECTOR_LINE.test(line),
  )
  assert.deepEqual(errors.slice(0, 5), [], `${errors.length} errors in the log`)
  assert.equal(publisher.state(), 'connected', 'the publisher lost its connection')
  assert.equal(viewer.socket.readyState, viewer.socket.OPEN, 'the viewer lost its connection')
  assert.equal(viewer.connections, 1, 'the viewer needed a new media connection')
  await viewer.playing()
  using _fresh = await watch(relay, 'spectator')
}

/** Asks V8 by its inspector, whose address Node has logged at the start. */
async function collectGarbage({ log }: RelayProcess): Promise<void> {
  const address = log.map((line) => /^Debugger listening on (ws:.*)/.exec(line)?.[1]).find((one) => one !== undefined)
  assert.ok(address !== undefined, 'Node has not logged where its inspector is')
  const inspector = new WebSocket(address)
  await once(inspector, 'open')
  inspector.send(JSON.stringify({ id: 1, method: 'HeapProfiler.collectGarbage' }))
  await once(inspector, 'message')
  inspector.close()
}

async function residentMib(pid: number): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8')
  return Number(/VmRSS:\s+(\d+)/.exec(status)?.[1] ?? 0) / 1_024
}

async function makeCertificate(): Promise<AsyncDisposable & { env: Record<string, string> }> {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-tls-'))
  const [cert, key] = [join(folder, 'tls.crt'), join(folder, 'tls.key')]
  const args = ['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-days', '1']
  await promisify(execFile)('openssl', [...args, '-subj', '/CN=relay', '-keyout', key, '-out', cert])
  return {
    env: { NESTRI_TLS_CERT: cert, NESTRI_TLS_KEY: key },
    [Symbol.asyncDispose]: async () => await rm(folder, { recursive: true }),
  }
}
