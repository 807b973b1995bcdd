// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { aRoom, CONFIG, RUNNER_URL } from '../../../test/support/room-fixtures.ts'
import { COLLECT_ANNOTATION } from '../../api/game.ts'
import type { Room } from '../../api/room.ts'
import type { KubeObject, Pod } from '../../kube/objects.ts'
import { ownObjectIn } from '../state/own-objects.ts'
import { roomPolicy } from './network-policy.ts'
import { renderPod } from './pod.ts'

const config = { ...CONFIG, homeJobImage: 'operator:1' }
const plain = aRoom({ gpu: { mode: 'none' } })
const resources = { requests: { cpu: '10m' }, limits: { cpu: '1' } }
const annotations = { [COLLECT_ANNOTATION]: JSON.stringify({ paths: ['~/$(HOME).dmp'], resources }) }
const collecting: Room = { ...plain, metadata: { ...plain.metadata, annotations } }

interface Rendered {
  metadata: Pod['metadata']
  spec: { containers: object[]; initContainers?: Record<string, unknown>[]; terminationGracePeriodSeconds: number }
}

function podOf(room: Room): Rendered {
  const relay = { relayURL: RUNNER_URL, relayFallback: '', relayNode: undefined, token: { secret: 's', key: 'k' } }
  const devices = { gpu: { kind: 'none' } as const, inputDevice: false, userNamespace: true }
  return renderPod({ room, epoch: 1, access: '', config, ...relay, ...devices }) as unknown as Rendered
}

test("the collector is a sidecar with only the home and its own token, and the game's container stays as it is", () => {
  const [before, after] = [podOf(plain), podOf(collecting)]
  assert.deepEqual([after.spec.containers, after.metadata], [before.spec.containers, before.metadata])
  assert.equal(before.spec.initContainers, undefined)
  assert.equal(after.spec.terminationGracePeriodSeconds, before.spec.terminationGracePeriodSeconds + 30)
  const secret = `${plain.metadata.name}-files-runner-token`
  const [collector] = after.spec.initContainers ?? []
  assert.partialDeepStrictEqual(collector, { image: 'operator:1', restartPolicy: 'Always', resources })
  assert.deepEqual(collector?.['volumeMounts'], [{ name: 'home', mountPath: '/home/nestri' }])
  assert.partialDeepStrictEqual(collector?.['env'], [{ valueFrom: { secretKeyRef: { name: secret } } }])
  assert.ok(String(collector?.['args']).includes('~/$$(HOME).dmp'))
  const thief = aRoom({ runner: { env: [{ name: 'A', valueFrom: { secretKeyRef: { name: secret, key: 'token' } } }] } })
  assert.equal(ownObjectIn(thief, config)?.value, secret)
})

test('the way to the relay stays open until a collecting pod is gone', () => {
  const pod = { metadata: { ...podOf(plain).metadata, uid: 'pod-uid' } } as Pod
  const ownersOf = (room: Room): unknown =>
    (roomPolicy({ room, pod, relay: undefined, config }) as KubeObject).metadata.ownerReferences?.map(
      ({ kind }) => kind,
    )
  assert.deepEqual([ownersOf(plain), ownersOf(collecting)], [['NestriRoom'], ['NestriRoom', 'Pod']])
})
