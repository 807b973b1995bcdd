// SPDX-License-Identifier: Apache-2.0
// `nestri status --namespace` as a program, against a real API server and operator. The test plays the kubelet.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { after, test } from 'node:test'
import { applyCrds, issue, makeCa, startApiServer } from '@nestri/cluster'
import { conditionOf, timestamp } from '@nestri/operator/api/conditions'
import type { Game } from '@nestri/operator/api/game'
import { microTime } from '@nestri/operator/kube/leader-election'
import { CRDS_FOLDER } from '@nestri/operator/test/crds/support'
import { running } from '@nestri/operator/test/kube/support'
import { TestKubelet } from '@nestri/operator/test/support/kubelet'
import { grantChartRights, runWholeOperator } from '@nestri/operator/test/support/whole-operator'
import { pause, waitFor } from '@nestri/runtime'
import type { Report } from '../src/cluster/status/report.ts'

const MAIN = new URL('../src/cluster/status-main.ts', import.meta.url).pathname
const CORE = '/api/v1/namespaces/default'
const OURS = '/apis/nestri.io/v1alpha1/namespaces/default'
const LEASES = '/apis/coordination.k8s.io/v1/namespaces/elsewhere/leases'

const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const server = stack.use(await startApiServer())
const kubelet = new TestKubelet(server, 'default')
const admin = await server.kubeconfigFile()

async function send(method: string, path: string, body: object): Promise<void> {
  const answer = await server.request(method, path, { body })
  assert.ok(answer.status < 300, answer.text)
}

async function create(kind: string, name: string, spec: object, labels = {}): Promise<void> {
  await send('POST', `${OURS}/${kind.toLowerCase()}s`, {
    apiVersion: 'nestri.io/v1alpha1',
    kind,
    metadata: { name, labels },
    spec,
  })
}

async function bindClaim(name: string): Promise<void> {
  const spec = { accessModes: ['ReadWriteMany'], volumeName: `${name}-pv`, resources: { requests: { storage: '1Gi' } } }
  await send('POST', `${CORE}/persistentvolumeclaims`, { metadata: { name }, spec })
  await send('PATCH', `${CORE}/persistentvolumeclaims/${name}/status`, { status: { phase: 'Bound' } })
}

async function untilObstacle(name: string, reason: string | undefined, sessions = 0): Promise<void> {
  const holds = async (): Promise<boolean> => {
    const { status } = (await server.request<Game>('GET', `${OURS}/nestrigames/${name}`)).json
    return status?.sessions === sessions && conditionOf(status.conditions, 'Obstacle')?.reason === reason
  }
  await waitFor(holds, { what: `${reason} in ${name}`, deadlineMs: 30_000 })
}

async function status(kubeconfig: string, ...options: string[]): Promise<{ code: unknown; text: string }> {
  const args = ['--conditions=source', MAIN, '--kubeconfig', kubeconfig, '-n', 'default', ...options]
  return await new Promise((resolve) => {
    execFile(
      process.execPath,
      args,
      { env: { NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] } },
      (error, out, err) => resolve({ code: error?.code ?? 0, text: out + err }),
    )
  })
}

/** An operator in another namespace, whose Lease nobody renews. */
async function addOperator(name: string, watched: string): Promise<void> {
  const labels = { 'app.kubernetes.io/name': 'nestri-operator' }
  const env = [
    { name: 'NESTRI_LEASE_NAME', value: name },
    { name: 'NESTRI_WATCH_NAMESPACES', value: watched },
  ]
  const template = { metadata: { labels }, spec: { containers: [{ name, image: 'operator', env }] } }
  await send('POST', '/apis/apps/v1/namespaces/elsewhere/deployments', {
    metadata: { name, labels },
    spec: { selector: { matchLabels: labels }, template },
  })
  await send('POST', LEASES, { metadata: { name }, spec: { holderIdentity: `${name}-0`, leaseDurationSeconds: 15 } })
}

/** Renews a Lease by a clock that is an hour behind. */
function lead(name: string): AsyncDisposable {
  return running(async (signal) => {
    for (; !signal.aborted; await pause(500, signal))
      await send('PATCH', `${LEASES}/${name}`, { spec: { renewTime: microTime(Date.now() - 3_600_000) } })
  })
}

test('exits with 3 on a cluster without Nestri', async () => {
  const { code, text } = await status(admin)
  assert.match(text, /has no relay, room, game or collection/)
  assert.equal(code, 3)
})

test("a game keeps the kubelet's cause after its room is deleted", async () => {
  await applyCrds(server, CRDS_FOLDER)
  await grantChartRights(server)
  stack.use(await runWholeOperator(server))
  await kubelet.node('node-1', { cpu: '4', memory: '8Gi' })
  await bindClaim('nas')
  const room = { gpu: { mode: 'none' }, runner: { onExit: 'end' }, storage: { library: { existingClaim: 'nas' } } }
  await create('NestriGame', 'nas-off', { title: 'NasOff', room })
  await create('NestriRoom', 'try', { ...room, relayURL: 'ws://127.0.0.1:1' }, { 'nestri.io/game': 'nas-off' })
  const { metadata } = await waitFor(async () => await kubelet.pod('try-runner'), {
    what: 'the pod',
    deadlineMs: 30_000,
  })
  await kubelet.schedule('try-runner')
  const message = 'MountVolume.SetUp failed for volume "nas-pv" : No route to host'
  const involvedObject = { kind: 'Pod', namespace: 'default', name: metadata.name, uid: metadata.uid }
  await send('POST', `${CORE}/events`, {
    metadata: { name: 'e' },
    involvedObject,
    type: 'Warning',
    reason: 'FailedMount',
    message,
  })
  const conditions = [{ type: 'PodScheduled', status: 'True', lastTransitionTime: timestamp(Date.now() - 19_000) }]
  await send('PATCH', `${CORE}/pods/try-runner/status`, { status: { conditions } })
  await untilObstacle('nas-off', 'LibraryUnavailable', 1)
  await send('DELETE', `${OURS}/nestrirooms/try`, {})
  await untilObstacle('nas-off', 'LibraryUnavailable')
})

test('names an unmountable volume, a mistyped claim, a missing GPU and a dead operator, and exits with 1', async () => {
  await create('NestriRelay', 'main', {
    exposure: { type: 'ClusterIP' },
    portal: {},
    publicURL: 'https://play.example.org',
    tls: { secretName: 'tls' },
  })
  await create('NestriGame', 'typo', {
    title: 'Typo',
    room: { gpu: { mode: 'none' }, storage: { library: { existingClaim: 'gmaes' } } },
  })
  await create('NestriGame', 'rom', {
    title: 'Rom',
    room: { gpu: { mode: 'exclusive' }, sandbox: { network: 'none' } },
  })
  await send('POST', '/api/v1/namespaces', { metadata: { name: 'elsewhere' } })
  await Promise.all([addOperator('ours', 'a,default'), addOperator('theirs', 'b')])
  await Promise.all([untilObstacle('typo', 'LibraryPending'), untilObstacle('rom', 'NoGPUNode')])
  await using _other = lead('theirs')
  const { code, text } = await status(admin)
  assert.match(text, /^! games +nas-off: .*Claim nas, cannot be mounted: .*No route to host/m)
  assert.match(text, /^! games +typo: .*gmaes.*does not exist/m)
  assert.match(text, /^! games +rom: no node of the cluster offers a GPU/m)
  assert.match(text, /^! operator +not running.*deploy\/ours -n elsewhere/m)
  assert.match(text, /^\? network +nas-off, rom, typo: .*whether the cluster's network plugin enforces policies/m)
  assert.match(text, /^! portal .*portal\.enabled/m)
  assert.match(text, /^! https +Secret tls has no certificate/m)
  assert.equal(code, 1)
})

test('games lose their obstacles when the claim and the GPU appear', async () => {
  await bindClaim('gmaes')
  await untilObstacle('typo', undefined)
  await kubelet.node('node-2', { cpu: '4', memory: '8Gi', 'nvidia.com/gpu': '1' })
  await untilObstacle('rom', undefined)
})

test('sees a leader whose clock is wrong, and says what a user may not read', async () => {
  const rbac = '/apis/rbac.authorization.k8s.io/v1/namespaces/default'
  const metadata = { name: 'ada' }
  await send('POST', `${rbac}/roles`, {
    metadata,
    rules: [{ apiGroups: ['nestri.io'], resources: ['*'], verbs: ['list'] }],
  })
  await send('POST', `${rbac}/rolebindings`, {
    metadata,
    roleRef: { kind: 'Role', ...metadata },
    subjects: [{ kind: 'User', ...metadata }],
  })
  const { certificatePem } = await issue(await makeCa(), { commonName: 'play', sans: ['play.example.org'] })
  await send('POST', `${CORE}/secrets`, { metadata: { name: 'tls' }, stringData: { 'tls.crt': certificatePem } })
  await using _leader = lead('ours')
  const reasonsFor = async (kubeconfig: string): Promise<string[]> => {
    const { checks } = JSON.parse((await status(kubeconfig, '--json')).text) as Report
    return checks
      .filter(({ topic }) => ['https', 'operator'].includes(topic))
      .map((one) => `${one.level} ${one.reason}`)
  }
  // The Lease of a killed process stays valid for some seconds.
  assert.deepEqual(await reasonsFor(admin), ['ok Valid', 'warning Leading'])
  await send('PATCH', '/apis/apps/v1/namespaces/elsewhere/deployments/ours/status', {
    status: { replicas: 1, readyReplicas: 1 },
  })
  const [all, few, none] = await Promise.all([
    reasonsFor(admin),
    server.kubeconfigFor('ada').then(reasonsFor),
    server.kubeconfigFor('nobody').then(status),
  ])
  assert.deepEqual(all, ['ok Valid', 'ok Leading'])
  assert.deepEqual(few, ['ok NotChecked', 'warning Forbidden'])
  assert.match(none.text, /cannot list resource "nestrirelays"/)
  assert.equal(none.code, 1)
})

test('names no leader whose pod is gone, although its Lease is still valid after an uninstall', async () => {
  for (const name of ['ours', 'theirs'])
    await send('DELETE', `/apis/apps/v1/namespaces/elsewhere/deployments/${name}`, {})
  const spec = { holderIdentity: 'nestri-operator-0', leaseDurationSeconds: 600, renewTime: microTime(Date.now()) }
  await send('POST', LEASES, { metadata: { name: 'nestri-operator' }, spec })
  assert.doesNotMatch((await status(admin)).text, /nestri-operator-0 leads/)
})
