// SPDX-License-Identifier: Apache-2.0
// The chart's scheduled backup on a real API server, with the rights that the chart gives it. The test starts the job's
// program in place of a kubelet. e2e/cluster/scheduled-backup.test.ts has the homes' files.

import assert from 'node:assert/strict'
import { mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { applyCrds, ensureTools, startApiServer } from '@nestri/cluster'
import { CHART, Tool } from '@nestri/deploy'
import { waitFor } from '@nestri/runtime'
import { BackupSite } from '../released/record-backups.ts'
import { ends, NESTRI, startCommand } from '../support/cluster/command.ts'
import { relayObject } from '../support/cluster/rooms.ts'
import { ROOT } from '../support/config.ts'
import { startOperator } from '../support/operator.ts'
import { helmFor, refusal, render } from './helm.ts'
import { podProblems } from './pod-rules.ts'
import type { PodTemplate } from './pod-rules.ts'
import { grantedTo } from './rights.ts'

const NAMESPACE = 'games'
const ON = [
  'backup.schedule=0 5 * * *',
  'backup.existingClaim=backups',
  'backup.keep=2',
  `portal.namespace=${NAMESPACE}`,
]
const OURS = { 'app.kubernetes.io/managed-by': 'nestri-operator' }

// No controller runs that would remove this plugin's finalizers.
const api = await startApiServer({
  audit: 'Metadata',
  flags: ['--disable-admission-plugins=StorageObjectInUseProtection'],
})
after(async () => await api.stop())
await applyCrds(api, `${ROOT}crds`)
const helm = await helmFor(api)
const env = { HOME: api.folder, KUBECONFIG: await api.kubeconfigFile() }
const tool = new Tool((await ensureTools(['kubectl'], { assets: true })).bin('kubectl'), env.KUBECONFIG)
const kubectl = async (...args: string[]) => await tool.run([...args, '-n', NAMESPACE])
const create = async (...items: object[]) =>
  await tool.run(['create', '-n', NAMESPACE, '-f', '-'], {
    input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
  })
const nestri = (...args: string[]) => startCommand([...NESTRI, ...args, '-n', NAMESPACE], env)
const podName = async () => (await kubectl('get', 'pods', '-o', 'jsonpath={.items[*].metadata.name}')) || false
const folder = join(api.folder, 'claim')
const files = (): string[] =>
  readdirSync(folder)
    .filter((name) => !name.startsWith('.'))
    .sort()
const object = (kind: string, name: string, spec: object, metadata: object = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, ...metadata },
  spec,
})

/** A claim and its volume on a node's disk. */
function localClaim(name: string, node: string, policy: string, labels: object = {}): object[] {
  const common = { accessModes: ['ReadWriteOnce'], storageClassName: '' }
  const nodeSelectorTerms = [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }] }]
  const volume = {
    capacity: { storage: '1Gi' },
    local: { path: '/x' },
    nodeAffinity: { required: { nodeSelectorTerms } },
  }
  return [
    object('PersistentVolume', name, { ...common, ...volume, persistentVolumeReclaimPolicy: policy }),
    object(
      'PersistentVolumeClaim',
      name,
      { ...common, volumeName: name, resources: { requests: { storage: '1Gi' } } },
      { labels },
    ),
  ]
}

async function template(): Promise<PodTemplate & { spec: { containers: { args: string[] }[] } }> {
  return JSON.parse(
    await kubectl('get', 'cronjob/nestri-backup', '-o', 'jsonpath={.spec.jobTemplate.spec.template}'),
  ) as never
}

/** Starts what the CronJob's pod would run. */
async function startJob(pod = 'job'): Promise<{ run: ReturnType<typeof startCommand> }> {
  const args = ((await template()).spec.containers[0]?.args ?? []).map((arg) => (arg === '/backups' ? folder : arg))
  const KUBECONFIG = await api.kubeconfigFor(`system:serviceaccount:${NAMESPACE}:nestri-backup`)
  const command = [
    'env',
    '--unset=NESTRI_SKIP_SETUP',
    process.execPath,
    '--conditions=source',
    `${ROOT}operator/src/main.ts`,
    ...args,
  ]
  return { run: startCommand(command, { ...env, KUBECONFIG, NESTRI_NAMESPACE: NAMESPACE, NESTRI_POD_NAME: pod }) }
}

const job = async (status: number, pattern?: RegExp) => await ends((await startJob()).run, status, pattern)

mkdirSync(folder)
const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' }
const annotations = { 'linkerd.io/inject': 'enabled', 'openshift.io/sa.scc.uid-range': '1000700000/10000' }
await create(
  object('Namespace', NAMESPACE, {}, { labels, annotations }),
  relayObject('nestri'),
  ...localClaim('backups', 'one', 'Delete'),
)
await helm.run(['install', 'nestri', CHART, '--set', ['crds.install=false', ...ON].join(',')])
const operator = await startOperator(await api.kubeconfigFor('system:serviceaccount:default:nestri-operator'), {
  NESTRI_BACKUP_CLAIM: `${NAMESPACE}/backups`,
})
after(async () => await operator.stop())

/** Plays the kubelet of a pod whose injected container comes first, and never ends. */
async function reportBesideAgent(
  pod: string,
  container: string,
  state: object,
  conditions: object[] = [],
): Promise<void> {
  const containerStatuses = [
    { name: 'agent', state: { running: {} } },
    { name: container, state },
  ]
  const patch = JSON.stringify({ status: { phase: 'Running', containerStatuses, conditions } })
  await kubectl('patch', `pod/${pod}`, '--subresource=status', '--type=merge', '-p', patch)
}

async function metricIs(name: string, value: number, more: Record<string, string> = {}): Promise<void> {
  const isSo = async () => (await operator.metric(name, { namespace: NAMESPACE, ...more })) === value
  await waitFor(isSo, { what: `${name} = ${value}`, deadlineMs: 30_000, everyMs: 50 })
}

test("only a schedule grants the backup's rights, and only to its own account", async () => {
  const values = ['portal.enabled=true', `portal.namespace=${NAMESPACE}`]
  const [off, on] = await Promise.all([
    render(helm, { set: [...values, 'backup.existingClaim=backups'] }),
    render(helm, { set: [...values, ...ON] }),
  ])
  const account = { namespace: NAMESPACE, name: 'nestri-backup' }
  assert.equal(grantedTo(off, account).size, 0)
  assert.ok(!off.some(({ kind }) => kind === 'CronJob'))
  assert.deepEqual(
    [...(grantedTo(on, account).get('') ?? [])],
    ['get persistentvolumes', 'list persistentvolumes', 'list nodes'],
  )
  for (const other of [
    { namespace: 'nestri', name: 'nestri-operator' },
    { namespace: NAMESPACE, name: 'nestri-portal-leader' },
  ]) {
    assert.deepEqual(grantedTo(on, other), grantedTo(off, other))
    for (const rights of grantedTo(on, other).values())
      assert.ok(!rights.has('list secrets') && !rights.has('create pods/exec'))
  }
  assert.match(await refusal(helm, ['backup.schedule=@daily']), /backup.schedule needs backup.existingClaim/)
})

test('its pod passes Pod Security restricted and our rules for pods', async () => {
  const { metadata, spec } = await template()
  await create(object('Pod', 'earlier', spec, metadata))
  assert.deepEqual(podProblems(await template(), { token: true, probes: true }), [])
})

test("a run waits for an earlier one's container, may list every kind, and warns of a volume that is not retained", async () => {
  await kubectl('annotate', 'cronjob/nestri-backup', 'nestri.io/backup-holder=earlier')
  const { run } = await startJob()
  let said = ''
  run.child.stderr?.on('data', (text: string) => (said += text))
  await waitFor(() => said.includes('Waiting for the backup of pod earlier'), { what: 'its wait', deadlineMs: 60_000 })
  assert.deepEqual(files(), [])
  await reportBesideAgent('earlier', 'backup', { terminated: { exitCode: 137 } })
  const output = await ends(run, 0, /Wrote games-.*read it back.*would delete the backups.*kubectl patch pv backups/s)
  assert.doesNotMatch(output, /may not list|games volumes/)
  await kubectl('delete', 'pod/earlier', '--ignore-not-found')
  await tool.run(['patch', 'pv', 'backups', '-p', '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'])
})

test("a dead node's homes are skipped at once, and named by the status but not by metrics", async () => {
  const node = object('Node', 'dead', {}, { labels: { 'kubernetes.io/hostname': 'dead' } })
  await create(node, ...['ada-home', 'bob-home'].flatMap((name) => localClaim(name, 'dead', 'Retain', OURS)))
  const output = await job(2, /ada-home is NOT in the backup: its node dead is not ready/)
  assert.doesNotMatch(output, /would delete/)
  await metricIs('nestri_backup_volumes', 2, { state: 'missing' })
  await ends(nestri('status'), 1, /! backup +it lacks saves of ada-home \(missing\), bob-home \(missing\)/)
  const newest = join(folder, files().at(-1) ?? '')
  await ends(nestri('restore', newest, '--home', 'ada'), 1, /the home ada was unreadable .* Nothing was changed/)
  await kubectl('delete', 'pvc/ada-home', 'pvc/bob-home')
})

test('a backup waits for its quota, and gives a home up when its node dies meanwhile', async () => {
  const setStatus = async (name: string, status: object) =>
    await kubectl('patch', name, '--subresource=status', '--type=merge', '-p', JSON.stringify({ status }))
  const hard = { pods: '1' }
  const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } }
  await create(account, object('ResourceQuota', 'one', { hard }), ...localClaim('cy-home', 'dead', 'Retain', OURS))
  await setStatus('quota/one', { hard, used: hard })
  await setStatus('node/dead', { conditions: [{ type: 'Ready', status: 'True' }] })
  const run = nestri('backup', 'manual.tar.gz', '--allow-in-use')
  const isRefused = async () =>
    (await api.auditEvents()).some(
      ({ verb, objectRef, responseStatus }) =>
        verb === 'create' && objectRef?.resource === 'pods' && responseStatus?.code === 403,
    )
  await waitFor(isRefused, { what: 'the refusal', deadlineMs: 60_000, everyMs: 200 })
  await setStatus('quota/one', { used: { pods: '0' } })
  await waitFor(async () => (await kubectl('get', 'pods', '-o', 'name')) !== '', {
    what: 'the pod',
    deadlineMs: 60_000,
    everyMs: 200,
  })
  await setStatus('node/dead', { conditions: [{ type: 'Ready', status: 'Unknown' }] })
  await ends(run, 2, /cy-home is NOT in the backup: its node dead is not ready/)
  await kubectl('delete', 'pvc/cy-home', 'quota/one')
})

test('beside an injected container, a backup names the eviction or the end of its own at once', async () => {
  const node = object('Node', 'other', {}, { labels: { 'kubernetes.io/hostname': 'other' } })
  const status = { conditions: [{ type: 'Ready', status: 'True' }] }
  await create({ ...node, status }, ...localClaim('dee-home', 'other', 'Retain', OURS))
  const evicted = { type: 'DisruptionTarget', status: 'True', reason: 'NotInventedYet', message: 'the node is needed' }
  for (const [state, conditions, cause] of [
    [{ waiting: {} }, [evicted], 'was evicted. the node is needed'],
    [{ terminated: { exitCode: 1 } }, [], 'has ended early'],
  ] as const) {
    const run = nestri('backup', 'unread.tar.gz')
    const pod = await waitFor(podName, { what: 'the pod', deadlineMs: 60_000, everyMs: 200 })
    await reportBesideAgent(pod, 'files', state, [...conditions])
    await ends(run, 2, new RegExp(`dee-home is NOT in the backup: its pod ${cause}`))
    assert.equal(await podName(), false)
  }
  await kubectl('delete', 'pvc/dee-home')
})

test("a backup waits for the deleted pod of a restore to stop, and does not take it for the home's player", async () => {
  const { spec: restricted } = await template()
  const volumes = [...(restricted.volumes ?? []), { name: 'home', persistentVolumeClaim: { claimName: 'eve-home' } }]
  const spec = { ...restricted, nodeName: 'other', volumes }
  const stopping = object('Pod', 'stopping', spec, { labels: { 'app.kubernetes.io/name': 'nestri-restore' } })
  await create(stopping, ...localClaim('eve-home', 'other', 'Retain', OURS))
  // No kubelet confirms the deletion, so the pod stays until it is forced out.
  await kubectl('delete', 'pod/stopping', '--wait=false')
  const lookups = async () =>
    (await api.auditEvents()).filter(({ requestURI }) => decodeURIComponent(requestURI).includes('!=nestri-backup'))
      .length
  const before = await lookups()
  const run = nestri('backup', 'unread.tar.gz')
  await waitFor(async () => (await lookups()) > before, { what: 'the lookup', deadlineMs: 60_000, everyMs: 200 })
  await kubectl('delete', 'pod/stopping', '--force')
  const pod = await waitFor(podName, { what: 'the pod', deadlineMs: 60_000, everyMs: 200 })
  // A backup of a home in use sends its pod to the player's node.
  const nodeName = await kubectl('get', 'pod', pod, '-o', 'jsonpath={.spec.nodeName}')
  await kubectl('delete', 'pod', pod, '--force')
  await ends(run, 2, /eve-home is NOT in the backup: its pod has ended early/)
  await kubectl('delete', 'pvc/eve-home')
  assert.equal(nodeName, '')
})

test('the operator deletes the pods of backups that only an injected container keeps, and the backup counts', async () => {
  const { spec } = await template()
  const pods = [
    ['busy', 'nestri-scheduled-backup', 'backup', { running: {} }],
    ['done', 'nestri-scheduled-backup', 'backup', { terminated: { exitCode: 0 } }],
    ['killed', 'nestri-scheduled-backup', 'backup', { terminated: { exitCode: 137 } }],
    ['reader', 'nestri-backup', 'files', { terminated: { exitCode: 0 } }],
    ['writer', 'nestri-restore', 'files', { terminated: { exitCode: 0 } }],
  ] as const
  for (const [name, label, container, state] of pods) {
    await create(object('Pod', name, spec, { labels: { 'app.kubernetes.io/name': label } }))
    await reportBesideAgent(name, container, state)
  }
  const isOnlyBusyLeft = async () => (await kubectl('get', 'pods', '-o', 'name')).trim() === 'pod/busy'
  await waitFor(isOnlyBusyLeft, { what: 'the deletions', deadlineMs: 30_000, everyMs: 200 })
  await kubectl('delete', 'pod/busy')
  // The Job of a deleted pod may fail, so the CronJob never gets a lastSuccessfulTime.
  const status = { lastScheduleTime: '2020-01-01T00:00:00Z' }
  await kubectl(
    'patch',
    'cronjob/nestri-backup',
    '--subresource=status',
    '--type=merge',
    '-p',
    JSON.stringify({ status }),
  )
  assert.doesNotMatch((await nestri('status')).output, /the last one failed/)
})

test('a failed run removes nothing and is reported until the next one succeeds, which keeps the newest two', async () => {
  const before = files()
  await kubectl('label', 'pvc/backups', 'app.kubernetes.io/managed-by=nestri-operator')
  await job(1, /The backup failed: the claim backups belongs to a home/)
  assert.deepEqual(files(), before)
  await metricIs('nestri_backup_failed', 1)
  await kubectl('label', 'pvc/backups', 'app.kubernetes.io/managed-by-')
  await job(0, new RegExp(`Removed ${before[0]}`))
  assert.deepEqual([files().length, files()[0]], [2, before[1]])
  await metricIs('nestri_backup_failed', 0)
})

test("a restore brings back the schedule, its claim and the namespace's annotations", async () => {
  const newest = join(folder, files().at(-1) ?? '')
  await operator.stop()
  await kubectl('delete', 'nrl,cronjob,role,rolebinding,sa,pvc,secret,cm,svc,sts,pdb,netpol', '--all')
  await kubectl('delete', 'namespace', NAMESPACE, '--wait=false')
  const finalized = JSON.stringify(object('Namespace', NAMESPACE, {}))
  await tool.run(['replace', '--raw', `/api/v1/namespaces/${NAMESPACE}/finalize`, '-f', '-'], { input: finalized })
  await ends(nestri('restore', newest, '--home', 'ada'), 1, /namespace games does not exist/)
  await ends(nestri('restore', newest), 0)
  const annotationsOf = async (name: string) => await kubectl('get', name, '-o', 'jsonpath={.metadata.annotations}')
  assert.equal(await annotationsOf(`namespace/${NAMESPACE}`), '{"linkerd.io/inject":"enabled"}')
  assert.doesNotMatch(await annotationsOf('cronjob/nestri-backup'), /record|holder/)
  await ends(nestri('status'), 1, /backup +none is recorded since .* restored; its claim may have earlier ones/)
  assert.equal(await kubectl('get', 'pvc/backups', '-o', 'jsonpath={.spec.volumeName}'), 'backups')
})

test('--home names the homes that the backup has, and says that one machine lacks it', async () => {
  const file = `${ROOT}operator/test/backup/damaged-by-0.2.0.tar.gz`
  const output = await ends(nestri('restore', file, '--home', 'eve'), 1, /no home "eve". Its homes: abe, bob\. Nothing/)
  assert.doesNotMatch(output, /ada is damaged/)
  await ends(startCommand([...NESTRI, 'restore', file, '--home', 'abe'], env), 64, /only a cluster restores one home/)
})

test("each day's room with retain: false leaves with its backup, and a retained room keeps its last one", async () => {
  await using site = await BackupSite.open()
  const values = 'crds.install=false,backup.schedule=@daily,backup.existingClaim=backups,backup.keep=2'
  await (await helmFor(site.api)).run(['install', 'nestri', CHART, '--set', values])
  const written: string[] = []
  for (const day of [1, 2, 3, 4]) {
    await site.addRoom(`build-${day}`, day === 1)
    written.push(/Wrote (\S+)/.exec(await ends(site.runJob(), 0))?.[1] ?? '')
    await site.deleteRoom(`build-${day}`)
  }
  assert.deepEqual(readdirSync(site.backups).sort().slice(1), written.toSpliced(1, 1))
})
