// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { condition, decide } from '../../../test/support/decisions.ts'
import { aPod, aRoom, aStatus, CONFIG, merged, onNode, running } from '../../../test/support/room-fixtures.ts'
import type { Pod } from '../../kube/objects.ts'
import { renderPod } from './pod.ts'

const IMAGE = 'registry.example.org/racer:main'
const [DIGEST, ID] = [`sha256:${'d'.repeat(64)}`, 'c'.repeat(64)]
const spec = { runner: { launchCommand: ['./racer'] }, storage: { library: { image: IMAGE } } }

function statusWith(state: object, pull: object | undefined, imageRef?: string) {
  const volumes = [{ name: 'library', image: { reference: IMAGE } }]
  const status = pull ? { initContainerStatuses: [{ name: 'pull-game', image: IMAGE, ...pull }] } : {}
  const pod = merged(aPod(state), { spec: { containers: [], volumes }, status } as never)
  const volumeMounts = [{ name: 'library', volumeStatus: { image: { imageRef } } }]
  Object.assign(pod.status?.containerStatuses?.[0] ?? {}, { volumeMounts })
  return decide({ room: aRoom(spec, aStatus()), pod })
}

test('the registry is asked once, before anything mounts the game, and never while it runs', () => {
  const { spec: pod } = renderPod({
    room: aRoom(spec),
    epoch: 1,
    relayURL: '',
    relayFallback: '',
    relayNode: undefined,
    token: undefined,
    access: '',
    gpu: { kind: 'none' },
    inputDevice: false,
    userNamespace: false,
    config: CONFIG,
  }) as Pod
  const containers = [...(pod?.initContainers ?? []), ...(pod?.containers ?? [])]
  const steps = containers.map(({ image, imagePullPolicy, volumeMounts = [] }) =>
    image === IMAGE ? imagePullPolicy : volumeMounts.some(({ name }) => name === 'library') && 'mounts',
  )
  assert.deepEqual(steps.filter(Boolean), ['Always', 'mounts', 'mounts'])
  assert.deepEqual(
    pod?.volumes?.flatMap(({ image }) => image?.pullPolicy ?? []),
    ['IfNotPresent'],
  )
})

test("a pod that may not pull a cached image is told so with the game's name", () => {
  const waiting = { reason: 'ErrImagePull', message: 'no basic auth credentials' }
  const plan = statusWith(onNode({ waiting: { reason: 'PodInitializing' } }), { state: { waiting } })
  assert.match(condition(plan, 'RunnerReady').message ?? '', /^image \S+racer:main .*no basic auth/)
})

test("a tag's digest is the one that was pulled, and a pod of an earlier release has its image's id", () => {
  const pulled = { imageID: `registry.example.org/racer@${DIGEST}`, state: { terminated: { exitCode: 0 } } }
  assert.equal(statusWith(running(), pulled, `sha256:${ID}`).status.gameImage?.digest, DIGEST)
  for (const id of [`sha256:${ID}`, ID])
    assert.equal(statusWith(running(), undefined, id).status.gameImage?.digest, `sha256:${ID}`)
})
