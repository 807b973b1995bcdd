// SPDX-License-Identifier: Apache-2.0
// The relay as in a pod: process 1, user 1000, a root file system that cannot be written, keys from a mounted Secret.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { chmod, copyFile, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { freePorts, spawnChild, waitFor } from '@nestri/runtime'
import { inviteClaims, makeKeys, runnerClaims } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { startPublisher } from './support/publisher.ts'

const MAIN = fileURLToPath(new URL('../src/main.ts', import.meta.url))
const AS_POD = fileURLToPath(new URL('../../scripts/test/as-pod.sh', import.meta.url))
const WORKER = fileURLToPath(
  new URL('../../node_modules/mediasoup/worker/out/Release/mediasoup-worker', import.meta.url),
)
const skip = spawnSync('unshare', ['--mount', '--pid', '--fork', 'true']).status === 0 ? false : 'needs root'

test('a relay serves a room without a writable root or capabilities', { skip }, async () => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-pod-'))
  await chmod(folder, 0o755)
  const keys = await makeKeys(folder)
  const port = await freePorts(4)
  const exposure = { addresses: ['127.0.0.1'], ports: { [port + 1]: port + 1 } }
  await writeFile(join(folder, 'relay-0.exposure'), JSON.stringify(exposure))
  // Where set-up put it, user 1000 may not look.
  await copyFile(process.env['MEDIASOUP_WORKER_BIN'] ?? WORKER, join(folder, 'mediasoup-worker'))
  await chmod(join(folder, 'mediasoup-worker'), 0o755)
  const lines: string[] = []
  await using child = spawnChild({
    name: 'pod',
    command: AS_POD,
    args: [folder, process.execPath, '--conditions=source', MAIN],
    env: {
      PATH: process.env['PATH'] ?? '',
      HOME: '/mnt/home',
      MEDIASOUP_WORKER_BIN: '/mnt/files/mediasoup-worker',
      ENDPOINT_PORT: String(port),
      WEBRTC_UDP_MUX: String(port + 1),
      METRICS: 'true',
      METRICS_PORT: String(port + 3),
      NESTRI_WORKERS: '1',
      NESTRI_HOST_IP: '127.0.0.1',
      NESTRI_LISTEN_ADDRESS: '127.0.0.1',
      NESTRI_KEYS_DIR: '/mnt/files',
      NESTRI_EXPOSURE_FILE: '/mnt/files/relay-0.exposure',
      PERSIST_DIR: '/mnt/runtime',
    },
    onStderr: (line) => lines.push(line),
  })
  const url = `http://127.0.0.1:${port}`
  const answers = async (path: string, at = url): Promise<boolean> =>
    await fetch(`${at}${path}`).then(
      ({ status }) => status === 200,
      () => false,
    )
  await waitFor(async () => await answers('/readyz'), { what: 'a ready relay', deadlineMs: 30_000 }).catch(
    (error: unknown) => {
      throw new Error(`${String(error)}\n${lines.join('\n')}`)
    },
  )
  assert.ok(await answers('/health'))
  assert.ok(await answers('/metrics', `http://127.0.0.1:${port + 3}`))
  using publisher = startPublisher({ url, room: 'games.demo', token: await keys.sign(runnerClaims('games.demo')) })
  await publisher.flowing()
  using viewer = new TestViewer({
    url,
    room: 'games.demo',
    token: await keys.sign(inviteClaims('games.demo', 'player')),
  })
  await viewer.playing(10, 20_000)
  assert.ok(!lines.some((line) => /EROFS|EACCES|EPERM/.test(line)), lines.join('\n'))
  child.signal('SIGKILL')
  await child.exited
  await rm(folder, { recursive: true })
})
