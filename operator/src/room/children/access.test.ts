// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { aPod, aRoom, NOW_MS } from '../../../test/support/room-fixtures.ts'
import { timestamp } from '../../api/conditions.ts'
import { ANNOTATIONS, MANAGED_BY } from '../../api/labels.ts'
import type { Room } from '../../api/room.ts'
import type { Applied, KubeClient } from '../../kube/contract.ts'
import { ApiError } from '../../kube/errors.ts'
import type { KubeObject, Pod, Secret } from '../../kube/objects.ts'
import { accessDigest, RoomAccess } from './access.ts'
import { ObstacleError } from './writes.ts'

const ACCESS = { epoch: 1, keyId: 'key', relay: { namespace: 'play', name: 'main' }, publicURL: 'http://a' }
const DAY_MS = 86_400_000
const SIGNAL = new AbortController().signal

/** Keeps Secrets by name as the API server does, and notes what it is asked. */
function secretsOf(stored: Map<string, object>): { client: KubeClient; asked: string[] } {
  const asked: string[] = []
  const ask = (verb: string, name: string): void => void asked.push(`${verb} ${name}`)
  const client = {
    get: (_: unknown, { name }: { name: string }) => {
      ask('get', name)
      return Promise.resolve(stored.get(name))
    },
    create: (_: unknown, object: Applied) => {
      const { name } = object.metadata
      ask('create', name)
      if (stored.has(name)) return Promise.reject(new ApiError(409, { reason: 'AlreadyExists', message: name }))
      stored.set(name, object)
      return Promise.resolve(object)
    },
    apply: (_: unknown, object: Applied) => {
      ask('apply', object.metadata.name)
      stored.set(object.metadata.name, object)
      return Promise.resolve(object)
    },
  } as unknown as KubeClient
  return { client, asked }
}

async function ensure(client: KubeClient, room: Room, nowMs = NOW_MS, pod?: Pod): Promise<number | undefined> {
  const clock = { unixMs: () => nowMs, monotonicMs: () => 0 }
  const signers = { signerOf: () => Promise.resolve((claims: object) => Promise.resolve(JSON.stringify(claims))) }
  return await new RoomAccess({ client, signers, clock }).ensure(room, ACCESS, pod, SIGNAL)
}

/** A Secret of that name, made by `by`. */
function secret(name: string, by: string): KubeObject {
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name, labels: { 'app.kubernetes.io/managed-by': by } } }
}

test('a new room costs two writes and no read, and a second operator finds what the first one wrote', async () => {
  const { client, asked } = secretsOf(new Map())
  await ensure(client, aRoom())
  assert.deepEqual(asked.splice(0).toSorted(), ['create doom-invites', 'create doom-runner-token'])
  await ensure(client, aRoom({}, { epoch: 1 }))
  assert.deepEqual(asked.toSorted(), ['get doom-invites', 'get doom-runner-token'])
})

test('a Secret that an earlier room of the name has left is written anew', async () => {
  const stored = new Map([['doom-invites', secret('doom-invites', MANAGED_BY)]])
  const { client, asked } = secretsOf(stored)
  await ensure(client, aRoom())
  const ofInvites = asked.filter((text) => text.endsWith('doom-invites'))
  assert.deepEqual(ofInvites, ['create doom-invites', 'get doom-invites', 'apply doom-invites'])
})

test("somebody else's Secret stays as it is, and the room says that it is in the way", async () => {
  const own = secret('doom-runner-token', 'somebody')
  const stored = new Map([['doom-runner-token', own]])
  await assert.rejects(ensure(secretsOf(stored).client, aRoom()), (error) => error instanceof ObstacleError)
  assert.equal(stored.get('doom-runner-token'), own)
})

/** When the token in a Secret expires, in days from now. */
function daysLeft(stored: Map<string, object>, name: string, key: string): number {
  const text = Buffer.from((stored.get(name) as Secret).data?.[key] ?? '', 'base64').toString()
  return ((JSON.parse(text) as { exp: number }).exp * 1000 - NOW_MS) / DAY_MS
}

test('links last 30 days and runner tokens 7, and the first renewal is due after a day', async () => {
  const stored = new Map<string, object>()
  const { client } = secretsOf(stored)
  const left = (): number[] => [
    daysLeft(stored, 'doom-invites', 'spectator-token'),
    daysLeft(stored, 'doom-runner-token', 'token'),
  ]
  assert.equal(await ensure(client, aRoom()), NOW_MS + DAY_MS)
  assert.deepEqual(left(), [30, 7])
  await ensure(client, aRoom({}, { epoch: 1 }), NOW_MS + DAY_MS)
  assert.deepEqual(left(), [30, 8])
})

test('a restarted operator renews links by their own age, not by that of the pod', async () => {
  const stored = new Map<string, object>()
  const { client, asked } = secretsOf(stored)
  const room = aRoom({}, { epoch: 1 })
  await ensure(client, room, NOW_MS - 19 * DAY_MS)
  const annotations = { [ANNOTATIONS.access]: accessDigest(room, ACCESS) }
  const pod = aPod({ metadata: { annotations, creationTimestamp: timestamp(NOW_MS) } })
  asked.length = 0
  assert.equal(await ensure(client, room, NOW_MS, pod), NOW_MS + DAY_MS)
  assert.deepEqual(asked, [], 'the Secrets of a young pod are not read')
  await ensure(client, room, NOW_MS + 2 * DAY_MS, pod)
  assert.equal(daysLeft(stored, 'doom-invites', 'player-token'), 32)
})
