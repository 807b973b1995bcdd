// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { createLogger, waitFor } from '@nestri/runtime'
import { parse, stringify } from 'yaml'
import type { Applied } from '../../src/kube/contract.ts'
import { isAlreadyExists, isConflict } from '../../src/kube/errors.ts'
import { createEventRecorder } from '../../src/kube/events.ts'
import { Expectations } from '../../src/kube/expectations.ts'
import { fromKubeConfigFiles } from '../../src/kube/kube-config.ts'
import type { Kube } from '../../src/kube/kube.ts'
import { resources } from '../../src/kube/objects.ts'
import type { Pod, ResourceType } from '../../src/kube/objects.ts'
import { appliedDifference, withAppliedHash } from '../../src/kube/server-side-apply.ts'
import { createTransport } from '../../src/kube/transport.ts'
import { connect, running } from './support.ts'

const NAMESPACE = 'default'
let server: ApiServer
let kube: Kube

before(async () => {
  server = await startApiServer()
  kube = await connect(server)
})

after(async () => {
  await kube[Symbol.asyncDispose]()
  await server.stop()
})

function service(name: string, spec: object) {
  return { apiVersion: 'v1', kind: 'Service', metadata: { namespace: NAMESPACE, name }, spec }
}

function pod(name: string) {
  return withAppliedHash({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: NAMESPACE, name, labels: { app: name } },
    spec: {
      automountServiceAccountToken: false,
      hostNetwork: false,
      securityContext: {},
      terminationGracePeriodSeconds: 30,
      volumes: [{ name: 'tmp', emptyDir: { sizeLimit: '1024Mi' } }],
      containers: [
        {
          name: 'main',
          image: 'localhost/none',
          env: [
            { name: 'A', value: '1' },
            { name: 'EMPTY', value: '' },
          ],
          ports: [{ containerPort: 80 }],
          resources: { limits: { cpu: '1000m', memory: '1024Mi' } },
          volumeMounts: [{ name: 'tmp', mountPath: '/tmp' }],
          readinessProbe: { httpGet: { path: '/', port: 80 } },
        },
      ],
    },
  })
}

test('what was applied comes back, and no longer differs from what would be applied', async () => {
  const desired = pod('round-trip')
  await kube.client.apply(resources.pods, desired)
  const live = await kube.client.get(resources.pods, { namespace: NAMESPACE, name: 'round-trip' })
  assert.equal(appliedDifference(desired, live), undefined)
  const again = await kube.client.apply<Pod>(resources.pods, desired)
  assert.equal(again.metadata.resourceVersion, live?.metadata.resourceVersion, 'a second apply changes nothing')
})

test('every kind of child that is applied is settled at once', async () => {
  const set = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { namespace: NAMESPACE, name: 'relay' },
    spec: {
      serviceName: 'relay-pods',
      replicas: 1,
      podManagementPolicy: 'Parallel',
      selector: { matchLabels: { app: 'relay' } },
      template: { metadata: { labels: { app: 'relay' } }, spec: pod('x').spec },
      volumeClaimTemplates: [
        {
          metadata: { name: 'data' },
          spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1024Mi' } } },
        },
      ],
    },
  }
  const budget = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { namespace: NAMESPACE, name: 'relay' },
    spec: { maxUnavailable: 1, selector: { matchLabels: { app: 'relay' } } },
  }
  const policy = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { namespace: NAMESPACE, name: 'relay' },
    spec: {
      podSelector: { matchLabels: { app: 'relay' } },
      policyTypes: ['Ingress'],
      ingress: [{ from: [{ podSelector: {} }], ports: [{ port: 8088 }, { port: 8089, protocol: 'UDP' }] }],
    },
  }
  const ports = [
    { name: 'media', port: 8089, protocol: 'UDP', targetPort: 8089 },
    { name: 'tcp', port: 8089 },
  ]
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { namespace: NAMESPACE, name: 'token' },
    stringData: { token: 'abc' },
  }
  const claim = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { namespace: NAMESPACE, name: 'saves' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '512Mi' } } },
  }
  const children: [ResourceType, Applied][] = [
    [resources.statefulSets, set],
    [resources.podDisruptionBudgets, budget],
    [resources.networkPolicies, policy],
    [resources.services, service('relay', { type: 'NodePort', selector: { app: 'relay' }, ports })],
    [resources.secrets, secret],
    [resources.persistentVolumeClaims, claim],
  ]
  for (const [type, object] of children) {
    const desired = withAppliedHash(object)
    const first = await kube.client.apply(type, desired)
    assert.equal(appliedDifference(desired, first), undefined, type.plural)
    // The server's own finalizer on a claim makes its second apply a write that changes nothing.
    const second = await kube.client.apply(type, desired)
    const third = await kube.client.apply(type, desired)
    assert.equal(third.metadata.resourceVersion, second.metadata.resourceVersion, `${type.plural} changes again`)
  }
})

test('a field that somebody else changed is found, and applied back by force', async () => {
  const desired = withAppliedHash(service('drift', { selector: { app: 'a' }, ports: [{ port: 80 }] }))
  await kube.client.apply(resources.services, desired)
  const key = { namespace: NAMESPACE, name: 'drift' }
  const edited = await kube.client.mergePatch(resources.services, key, { spec: { selector: { app: 'b' } } })
  assert.equal(appliedDifference(desired, edited), 'spec.selector.app')
  const repaired = await kube.client.apply(resources.services, desired)
  assert.equal(appliedDifference(desired, repaired), undefined)
})

test('a field that is no longer applied goes away', async () => {
  const labels = { a: '1', b: '2' }
  const base = service('fields', { ports: [{ port: 80 }] })
  const first = await kube.client.apply(
    resources.services,
    withAppliedHash({ ...base, metadata: { ...base.metadata, labels } }),
  )
  const desired = withAppliedHash({ ...base, metadata: { ...base.metadata, labels: { a: '1' } } })
  assert.match(appliedDifference(desired, first) ?? '', /applied-hash/)
  const second = await kube.client.apply(resources.services, desired)
  assert.deepEqual(second.metadata.labels, { a: '1' })
})

test('a second creation, an old version and another incarnation are refused', async () => {
  const desired = service('locks', { ports: [{ port: 80 }] })
  const key = { namespace: NAMESPACE, name: 'locks' }
  const created = await kube.client.create(resources.services, desired)
  await assert.rejects(kube.client.create(resources.services, desired), isAlreadyExists)
  await kube.client.mergePatch(resources.services, key, { metadata: { labels: { a: 'b' } } })
  const { resourceVersion } = created.metadata
  await assert.rejects(kube.client.mergePatch(resources.services, key, { metadata: { resourceVersion } }), isConflict)
  await assert.rejects(kube.client.delete(resources.services, key, { uid: 'another' }), isConflict)
  await kube.client.delete(resources.services, key, { uid: created.metadata.uid ?? '' })
  await kube.client.delete(resources.services, key)
  assert.equal(await kube.client.get(resources.services, key), undefined)
})

test('a refusal names the field', async () => {
  const desired = service('bad', { ports: [{ port: 70_000 }] })
  await assert.rejects(kube.client.apply(resources.services, desired), (error: { reason: string; details: object }) => {
    assert.equal(error.reason, 'Invalid')
    assert.match(JSON.stringify(error.details), /spec\.ports\[0\]\.port/)
    return true
  })
})

test('groups that are served are told by their resources', async () => {
  assert.ok((await kube.client.discover('v1'))?.includes('pods'))
  assert.ok((await kube.client.discover('apps/v1'))?.includes('statefulsets'))
  assert.equal(await kube.client.discover('nothing.nestri.io/v1'), undefined)
})

test('more than a page of objects is listed whole', async () => {
  const names = Array.from({ length: 501 }, (_, index) => `page-${index}`)
  const metadata = (name: string) => ({ namespace: NAMESPACE, name, labels: { page: 'yes' } })
  await Promise.all(
    names.map(async (name) => {
      const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: metadata(name) }
      await kube.client.create(resources.configMaps, object)
    }),
  )
  const found = await kube.client.list(resources.configMaps, { namespace: NAMESPACE, labelSelector: 'page=yes' })
  assert.equal(found.length, 501)
})

test('an event can be seen at its object, and its repetitions as a series', async () => {
  let offsetMs = 0
  const clock = { monotonicMs: () => performance.now() + offsetMs, unixMs: () => Date.now() }
  const recorder = createEventRecorder({
    client: kube.unfencedClient,
    reportingController: 'nestri.io/operator',
    reportingInstance: 'pod-1',
    metrics: kube.metrics,
    log: createLogger('test', 'silent'),
    clock,
  })
  const regarding = await kube.client.apply(resources.services, service('told', { ports: [{ port: 80 }] }))
  const event = { type: 'Warning', reason: 'Told', action: 'Tell', note: 'Something was told.' } as const
  recorder.record(regarding, event)
  await recorder.flush(10_000)
  offsetMs = 60_000
  recorder.record(regarding, event)
  await recorder.flush(10_000)
  const events = await kube.client.list(resources.events, {
    namespace: NAMESPACE,
    fieldSelector: 'reason=Told',
  })
  assert.equal(events.length, 1)
  assert.deepEqual([events[0]?.regarding?.uid, events[0]?.series?.count], [regarding.metadata.uid, 2])
})

test('a write is expected until the cache shows it', async () => {
  const informer = kube.informer(resources.services)
  const expectations = new Expectations(informer)
  await using _ = running(async (signal) => await informer.run(signal))
  await informer.untilSynced(AbortSignal.timeout(30_000))
  const key = { namespace: NAMESPACE, name: 'expected' }
  const settles = async (): Promise<unknown> =>
    await waitFor(() => !expectations.pending(key), { what: 'the cache', deadlineMs: 10_000, everyMs: 5 })
  const written = await kube.client.apply(resources.services, service('expected', { ports: [{ port: 80 }] }))
  expectations.wrote(written)
  await settles()
  assert.equal(informer.get(key)?.metadata.uid, written.metadata.uid)
  await kube.client.delete(resources.services, key)
  expectations.deleted(written)
  await settles()
  assert.equal(informer.get(key), undefined)
})

test("an IP address as a kubeconfig's tls-server-name is what the certificate must name", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'nestri-kubeconfig-'))
  const listPods = async (name: string) => {
    const config = parse(await readFile(await server.kubeconfigFile(), 'utf8')) as {
      clusters: [{ cluster: Record<string, string> }]
    }
    config.clusters[0].cluster['tls-server-name'] = name
    const file = join(folder.path, name)
    await writeFile(file, stringify(config))
    // The transport alone, because the client would repeat the refused request for minutes.
    const access = await fromKubeConfigFiles([file])
    await using transport = createTransport({ access, metrics: kube.metrics, userAgent: 'nestri-operator/test' })
    await transport.request({
      method: 'GET',
      path: '/api/v1/pods',
      verb: 'list',
      timeoutMs: 10_000,
      maxBytes: 1024 ** 2,
    })
  }
  await listPods('127.0.0.1')
  await assert.rejects(listPods('127.0.0.9'), /127\.0\.0\.9 is not in the cert/)
})
