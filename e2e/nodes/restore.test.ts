// SPDX-License-Identifier: Apache-2.0
// The namespace is deleted with its volumes, and restored as a backup tool would.

import assert from 'node:assert/strict'
import { mkdtempDisposable, readdir, readFile, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { AnyObject } from '@nestri/deploy'
import * as fc from 'fast-check'
import { relayIs, relayObject, roomIs } from '../support/cluster/rooms.ts'
import { openNamespace, runLocal } from '../support/cluster/suite.ts'
import { ROOT } from '../support/config.ts'
import { click, openDevice } from '../support/library/pages.ts'
import { NAMESPACE, poll } from '../support/nodes/installation.ts'
import { assertWhole, resume, SLEEPER, startPlaying, threeNodes } from '../support/nodes/scene.ts'

const KINDS = 'sa,role,rolebinding,secret,cm,pv,pvc,pod,svc,deploy,rs,sts,pdb,netpol,lease,ng,nrl,nr'
const { scene, step } = threeNodes()

type Stored = AnyObject & { spec?: Record<string, unknown> }

/** Drops uid, owners, status, and what the cluster assigns. Node ports stay. */
function asRestored({ metadata: { name, labels, annotations }, ...object }: Stored): object {
  const { spec = {}, kind } = object
  if (kind === 'Pod') delete spec['nodeName']
  if (kind === 'PersistentVolume') delete spec['claimRef']
  if (spec['clusterIP'] !== 'None') for (const field of ['clusterIP', 'clusterIPs']) delete spec[field]
  return {
    ...object,
    status: undefined,
    metadata: { name, labels, ...(kind !== 'PersistentVolumeClaim' && { annotations }) },
  }
}

step('a friend plays and saves', async () => await startPlaying(scene))

step('sign-ins, links, sleep and the save are back after a restore in random order', async () => {
  await using backup = await mkdtempDisposable(join(tmpdir(), 'nestri-backup-'))
  const volumes = join(scene.cluster.root, 'var/lib/nestri-volumes')
  const objects = await scene.kubectl.list<Stored>(NAMESPACE, [KINDS])
  await runLocal('cp', ['-a', `${volumes}/.`, backup.path])

  await openNamespace(scene, NAMESPACE)
  await poll('the loss of all volumes', async () => (await scene.run('get', 'pv', '-o', 'name')) === '')
  assert.deepEqual(await readdir(volumes), [])

  await runLocal('cp', ['-a', `${backup.path}/.`, volumes])
  const [shuffled = []] = await fc.sample(fc.shuffledSubarray(objects, { minLength: objects.length }), {
    seed: 1,
    numRuns: 1,
  })
  // The operator comes first, so that it sees every other object arrive.
  const isFirst = ({ kind, metadata }: Stored): boolean =>
    kind === 'ServiceAccount' || metadata.name.startsWith('nestri-operator')
  const create = async (object: Stored): Promise<void> => {
    const { stderr, status } = await scene.kubectl.call(['create', '-n', NAMESPACE, '-f', '-'], {
      input: JSON.stringify(asRestored(object)),
    })
    // A Deployment replaces its pods, which Kubernetes may refuse to take back.
    const isReplaced = object.kind === 'Pod' && object.metadata.labels?.['pod-template-hash'] !== undefined
    if (status !== 0 && !isReplaced) assert.match(stderr, /already exists/)
  }
  for (const object of shuffled.filter((one) => isFirst(one) && one.kind !== 'Lease')) await create(object)
  await scene.run('wait', 'lease/nestri-operator', '--for=create', '--timeout=90s')
  for (const object of shuffled.filter((one) => !isFirst(one))) await create(object)

  await resume(scene)
  await assertWhole(scene)
})

step('the example scripts restore too, and mistakes with them lose nothing', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'nestri-backup-'))
  const file = join(folder.path, 'my backup.json')
  const env = [`KUBECONFIG=${scene.kubeconfig}`, `PATH=${dirname(scene.programs.kubectl)}:/usr/bin:/bin`]
  const backUp = async (namespace: string) =>
    await runLocal('env', [...env, `${ROOT}examples/backup.sh`, namespace, file])
  const restore = async () => await runLocal('env', [...env, `${ROOT}examples/restore.sh`, file])
  await backUp(NAMESPACE)
  const saved = await readFile(file, 'utf8')
  await assert.rejects(backUp('mistyped'), /has no objects of Nestri/)
  assert.deepEqual([await readFile(file, 'utf8'), (await stat(file)).mode & 0o777], [saved, 0o600])
  await assert.rejects(restore(), /Nothing was restored/)

  await scene.run(
    'patch',
    await scene.run('get', 'pv', '-o', 'name'),
    '-p',
    '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}',
  )
  await scene.run('delete', 'nrl,nr', '--all', '--cascade=foreground')
  await scene.run('delete', 'pvc,secret,configmap', '-l', 'app.kubernetes.io/managed-by=nestri-operator')
  await scene.kubectl.applyObjects(NAMESPACE, relayObject('nestri', { portal: {} }))
  await relayIs(scene, NAMESPACE, 'nestri')
  const [, advice = ''] = /kubectl (delete .*portal-people.*)/.exec(await restore().catch(String)) ?? []
  assert.doesNotMatch(advice, /PersistentVolumeClaim/)
  await scene.kubectl.run(advice.split(' '))
  await restore()

  await resume(scene)
  await assertWhole(scene)
})

step('the old link wakes the sleeping room', async () => {
  await using page = await openDevice(scene.browser, scene.links.valid)
  await click(page, 'Play')
  await roomIs(scene, NAMESPACE, SLEEPER, 'Streaming')
})
