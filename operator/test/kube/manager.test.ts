// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { createLogger, waitFor } from '@nestri/runtime'
import { createController } from '../../src/kube/controller.ts'
import { createEventRecorder } from '../../src/kube/events.ts'
import { fromKubeConfigFiles } from '../../src/kube/kube-config.ts'
import { createKube } from '../../src/kube/kube.ts'
import { LeaderElection } from '../../src/kube/leader-election.ts'
import { runManager } from '../../src/kube/manager.ts'
import { createKubeMetrics } from '../../src/kube/metrics.ts'
import { resources } from '../../src/kube/objects.ts'
import { connect } from './support.ts'

let server: ApiServer

before(async () => {
  server = await startApiServer()
})

after(async () => {
  await server.stop()
})

/** A small operator: each ConfigMap with a label gets a Secret of the same name. */
async function operator(
  identity: string,
  signal: AbortSignal,
  onListening: (port: number) => void,
  onMetrics: (port: number) => void,
) {
  const log = createLogger(identity, 'silent')
  const metrics = createKubeMetrics()
  const access = await fromKubeConfigFiles([await server.kubeconfigFile()])
  const fence = { writableForMs: () => election.writableForMs() }
  await using kube = createKube({ access, userAgent: identity, log, metrics, fence })
  const election: LeaderElection = new LeaderElection({
    client: kube.unfencedClient,
    lease: { namespace: 'default', name: 'manager' },
    identity,
    metrics,
    log,
  })
  const events = createEventRecorder({
    client: kube.unfencedClient,
    reportingController: 'nestri.io/test',
    reportingInstance: identity,
    metrics,
    log,
  })
  const configMaps = kube.informer(resources.configMaps, { labelSelector: 'copy=yes' })
  const controller = createController({
    name: 'copy',
    metrics,
    log,
    reconcile: async (key, context) => {
      const source = configMaps.get(key)
      if (source === undefined) return undefined
      const secret = {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: key,
        stringData: { from: source.metadata.uid ?? '' },
      }
      await kube.client.apply(resources.secrets, secret, context.signal)
      events.record(source, { type: 'Normal', reason: 'Copied', action: 'Copy', note: 'Copied.' })
      return undefined
    },
  })
  controller.watch(configMaps)
  await runManager(
    {
      log,
      registry: metrics.registry,
      version: '0.1.0',
      probes: { port: 0, address: '127.0.0.1' },
      metrics: { port: 0, address: '127.0.0.1' },
      informers: [configMaps],
      controllers: [controller],
      election,
      events,
      onListening: ({ probes, metrics: metricsPort }) => {
        onListening(probes)
        onMetrics(metricsPort)
      },
    },
    signal,
  )
}

test('a manager fills caches, leads, reconciles, answers probes, and ends in order', async () => {
  await using kube = await connect(server)
  const source = (name: string) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { namespace: 'default', name, labels: { copy: 'yes' } },
  })
  await kube.client.apply(resources.configMaps, source('one'))
  const aborter = new AbortController()
  const ports = { probes: 0, metrics: 0 }
  const ended = operator(
    'op-1',
    aborter.signal,
    (port) => {
      ports.probes = port
    },
    (port) => {
      ports.metrics = port
    },
  )
  const copied = async (name: string): Promise<void> => {
    await waitFor(async () => await kube.client.get(resources.secrets, { namespace: 'default', name }), {
      what: `the copy of ${name}`,
      deadlineMs: 30_000,
    })
  }
  await copied('one')
  await kube.client.apply(resources.configMaps, source('two'))
  await copied('two')
  const answer = async (port: number, path: string): Promise<[number, string]> => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`)
    return [response.status, await response.text()]
  }
  assert.deepEqual(await answer(ports.probes, '/healthz'), [200, 'ok\n'])
  assert.deepEqual(await answer(ports.probes, '/readyz'), [200, 'ok\n'])
  assert.equal((await answer(ports.probes, '/other'))[0], 404)
  const [, text] = await answer(ports.metrics, '/metrics')
  for (const line of [
    /^leader_election_master_status\{name="manager"\} 1$/m,
    /^nestri_watch_connected\{resource="configmaps"\} 1$/m,
    /^controller_runtime_reconcile_total\{controller="copy",result="success"\} [2-9]$/m,
    /^workqueue_adds_total\{name="copy"\} [2-9]$/m,
    /^workqueue_longest_running_processor_seconds\{name="copy"\} 0$/m,
    /^nestri_build_info\{version="0\.1\.0",node="v26/m,
    /^nodejs_eventloop_lag_p99_seconds /m,
    /^rest_client_request_duration_seconds_count\{verb="apply"/m,
  ]) {
    assert.match(text, line)
  }
  aborter.abort()
  await ended
  const lease = await kube.client.get(resources.leases, { namespace: 'default', name: 'manager' })
  assert.equal(lease?.spec?.holderIdentity, undefined)
  const events = await kube.client.list(resources.events, { fieldSelector: 'reason=Copied' })
  assert.equal(events.length, 2)
  await assert.rejects(fetch(`http://127.0.0.1:${ports.probes}/healthz`))
})
