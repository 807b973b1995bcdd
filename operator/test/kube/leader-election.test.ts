// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { after, before, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { createLogger, waitFor } from '@nestri/runtime'
import { FencedError } from '../../src/kube/errors.ts'
import { fromKubeConfigFiles } from '../../src/kube/kube-config.ts'
import { createKube } from '../../src/kube/kube.ts'
import { LeaderElection, LeaseLostError } from '../../src/kube/leader-election.ts'
import { createKubeMetrics } from '../../src/kube/metrics.ts'
import { resources } from '../../src/kube/objects.ts'
import { connect, NetworkPath } from './support.ts'

/** Shorter than the default, which the unit tests check with a fake clock. */
const LEASE_MS = 6_000
const CANDIDATE = fileURLToPath(new URL('candidate.ts', import.meta.url))
let server: ApiServer
const children: ChildProcess[] = []

before(async () => {
  server = await startApiServer()
})

after(async () => {
  for (const child of children) child.kill('SIGKILL')
  await server.stop()
})

interface Candidate {
  child: ChildProcess
  /** Resolves once its log has this message. */
  says: (message: string) => Promise<void>
}

async function candidate(identity: string): Promise<Candidate> {
  const args = ['--conditions=source', CANDIDATE, await server.kubeconfigFile(), identity, String(LEASE_MS)]
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] })
  children.push(child)
  let log = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    log += text
  })
  const says = async (message: string): Promise<void> => {
    const what = `"${message}" of ${identity}`
    await waitFor(() => log.includes(message), { what, deadlineMs: 60_000, everyMs: 5 })
  }
  return { child, says }
}

test('a replica takes over at once after a graceful end, and after a kill -9 when the lease has run out', async (t) => {
  const a = await candidate('a')
  await a.says('became the leader')
  const b = await candidate('b')
  const kube = await connect(server)
  t.after(async () => await kube[Symbol.asyncDispose]())
  await b.says('another replica is the leader')
  let startMs = performance.now()
  a.child.kill('SIGTERM')
  await b.says('became the leader')
  const gracefulMs = performance.now() - startMs
  t.diagnostic(`take-over after a graceful end: ${gracefulMs.toFixed(0)} ms`)
  assert.ok(gracefulMs < LEASE_MS / 2, `${gracefulMs} ms`)
  const c = await candidate('c')
  await c.says('another replica is the leader')
  startMs = performance.now()
  b.child.kill('SIGKILL')
  await c.says('became the leader')
  const killedMs = performance.now() - startMs
  t.diagnostic(`take-over after kill -9: ${killedMs.toFixed(0)} ms`)
  assert.ok(killedMs >= LEASE_MS * 0.6 && killedMs <= LEASE_MS * 2, `${killedMs} ms`)
  const lease = await kube.client.get(resources.leases, { namespace: 'default', name: 'operator' })
  assert.equal(lease?.spec?.holderIdentity, 'c')
  assert.match(String(lease?.spec?.renewTime), /\.\d{6}Z$/)
})

test('a leader that is cut off loses the lease and sends nothing that it could not send in time', async () => {
  await using path = new NetworkPath(server.url)
  const access = { ...(await fromKubeConfigFiles([await server.kubeconfigFile()])), server: await path.open() }
  const log = createLogger('test', 'silent')
  const metrics = createKubeMetrics()
  const fence = { writableForMs: () => election.writableForMs() }
  await using kube = createKube({ access, userAgent: 'test', log, metrics, fence })
  const election: LeaderElection = new LeaderElection({
    client: kube.unfencedClient,
    lease: { namespace: 'default', name: 'cut-off' },
    identity: 'a',
    metrics,
    log,
    leaseMs: 6_000,
    renewDeadlineMs: 3_000,
    retryMs: 500,
  })
  const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'default', name: 'fenced' } }
  const later = { ...configMap, data: { a: 'late' } }
  await assert.rejects(kube.client.apply(resources.configMaps, configMap), FencedError)
  const led = election.lead(new AbortController().signal, async (lost) => {
    await kube.client.apply(resources.configMaps, configMap)
    path.cut()
    await assert.rejects(kube.client.apply(resources.configMaps, later))
    await new Promise<void>((resolve) => {
      if (lost.aborted) resolve()
      else lost.addEventListener('abort', () => resolve())
    })
    path.mend()
    await assert.rejects(kube.client.apply(resources.configMaps, configMap), FencedError)
  })
  await assert.rejects(led, LeaseLostError)
})
