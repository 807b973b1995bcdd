// SPDX-License-Identifier: Apache-2.0
// The operator dies at every write of a room's life, before it is sent and after its answer was lost. The next one goes on
// where it was: one pod for each epoch, no write twice.

import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { applyCrds, startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import type { NestriRoomSpecInput } from '@nestri/protocol'
import { dyingClient, startOperator } from '../support/operator.ts'
import type { TestOperator } from '../support/operator.ts'
import { RoomWorld } from '../support/room-world.ts'

/** A room with everything that is written for one: claim, Secrets, pod. */
const SPEC: NestriRoomSpecInput = { gpu: { mode: 'none' } }

let server: ApiServer

before(async () => {
  server = await startApiServer({ audit: 'Metadata' })
  await applyCrds(server, new URL('../../../crds', import.meta.url).pathname)
})

after(async () => await server.stop())

/** Keeps one operator running in a namespace: when it dies, another one comes. */
class Supervised implements AsyncDisposable {
  readonly #namespace: string
  #operator: TestOperator | undefined
  #next: Promise<void> | undefined
  deaths = 0

  constructor(namespace: string) {
    this.#namespace = namespace
  }

  /** The first one dies at its n-th write. */
  async start(die: { atWrite: number; when: 'before' | 'after' }): Promise<void> {
    this.#operator = await startOperator(server, {
      namespace: this.#namespace,
      wrap: (client) => dyingClient(client, { ...die, onDeath: () => this.#onDeath() }),
    })
  }

  #onDeath(): void {
    this.deaths += 1
    const dead = this.#operator
    dead?.kill()
    this.#next = (async () => {
      await dead?.ended
      this.#operator = await startOperator(server, { namespace: this.#namespace })
    })()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#next
    await this.#operator?.[Symbol.asyncDispose]()
  }
}

/** From apply to live, then through a suspension to live again. Returns what was written. */
async function liveAndResume(world: RoomWorld): Promise<string[]> {
  await world.apply('doom', SPEC)
  await world.play('doom')
  await world.patch('doom', { spec: { suspend: true } })
  await world.untilPodLeaves('doom')
  await world.untilReason('doom', 'Suspended', 'UserSuspended')
  await world.kubelet.gone('doom-runner')
  await world.until('doom', 'Suspended', ({ status }) => status?.phase === 'Suspended')
  world.relay.removeRoom(`${world.namespace}.doom`)
  await world.patch('doom', { spec: { suspend: false } })
  await world.play('doom', 2)
  // Events are told by the way; one that was lost is not told again.
  // What does not depend on each other is written at the same time, in any order.
  return (await world.writes()).filter((line) => !line.includes('events')).toSorted()
}

test('an operator that dies at any write makes no second pod and no extra write', { timeout: 280_000 }, async (t) => {
  await using calm = await RoomWorld.make(server, 'calm')
  let expected: string[]
  {
    await using operator = await startOperator(server, { namespace: 'calm' })
    expected = await liveAndResume(calm)
    assert.ok(operator)
  }
  t.diagnostic(`writes of a life: ${expected.length}`)
  const pods = expected.filter((line) => line.startsWith('create pods'))
  assert.equal(pods.length, 2, expected.join('\n'))
  const dieAtEachWrite = async (when: 'before' | 'after'): Promise<void> => {
    for (let atWrite = 1; atWrite <= expected.length; atWrite += 1) {
      const namespace = `crash-${when}-${atWrite}`
      await using world = await RoomWorld.make(server, namespace)
      await using operator = new Supervised(namespace)
      await operator.start({ atWrite, when })
      const writes = await liveAndResume(world)
      assert.equal(operator.deaths, 1, namespace)
      assert.deepEqual(writes, expected, `${namespace}:\n${writes.join('\n')}`)
    }
  }
  // Each life has its own namespace and mostly waits, so both series run side by side.
  await Promise.all([dieAtEachWrite('before'), dieAtEachWrite('after')])
})
