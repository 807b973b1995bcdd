// SPDX-License-Identifier: Apache-2.0
// Every socket of a relay is sent messages that are nearly right, while a room is played. NESTRI_SEED=n sends others than
// usual, and the same ones again.

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { fuzzFirstBytes } from './support/fuzz/first-bytes.ts'
import { fuzzGossip, fuzzProofs, fuzzStreams } from './support/fuzz/members.ts'
import { fuzzRequests, fuzzWhep, fuzzWhip } from './support/fuzz/requests.ts'
import { openScene } from './support/fuzz/scene.ts'
import type { Held, Scene } from './support/fuzz/scene.ts'
import { fuzzRunners, fuzzViewers } from './support/fuzz/sockets.ts'
import { Tally } from './support/fuzz/tally.ts'
import type { Work } from './support/fuzz/tally.ts'

const LONG = process.env['NESTRI_TEST_LONG'] === '1'
const SEED = Number(process.env['NESTRI_SEED'] ?? 1)
const LONG_MESSAGES = 20_000
/** Messages before memory is looked at, as a share of those after it. */
const WARM_UP = 0.1
/** What garbage and allocators may hold on to. */
const MAX_GROWTH_MIB = 80
/** Sessions that came about and were left without a word are let go by then. */
const RELEASE_MS = 40_000

interface Target {
  name: string
  fuzz: (scene: Scene, work: Work) => Promise<void>
  messages: number
  /** Smallest share of messages that must be taken, and answers that show how deep they got. */
  share: number
  answers: readonly string[]
}

const TARGETS: readonly Target[] = [
  { name: 'WHIP', fuzz: fuzzWhip, messages: 60, share: 0.25, answers: ['POST 201', 'PATCH 200', 'PATCH 204'] },
  { name: 'WHEP', fuzz: fuzzWhep, messages: 60, share: 0.25, answers: ['POST 201', 'PATCH 200', 'PATCH 204'] },
  {
    name: 'WS /signal',
    fuzz: fuzzViewers,
    messages: 300,
    share: 0.4,
    answers: ['welcome', 'offer', 'seats', 'pong'],
  },
  // One message in a hundred is an offer that is right.
  { name: 'WS /runner', fuzz: fuzzRunners, messages: 1_200, share: 0.4, answers: ['admitted', 'answer', 'ERR_SDP'] },
  { name: 'HTTP', fuzz: fuzzRequests, messages: 300, share: 0.2, answers: ['101', '200', '404'] },
  { name: 'first bytes', fuzz: fuzzFirstBytes, messages: 240, share: 0.25, answers: ['TLS', 'multistream', 'HTTP'] },
  { name: 'streams of relays', fuzz: fuzzStreams, messages: 600, share: 0.4, answers: ['table', 'media', 'one'] },
  { name: 'gossip', fuzz: fuzzGossip, messages: 75, share: 0.4, answers: ['received'] },
]

describe('a relay that is sent nearly good messages', () => {
  let scene: Scene
  let held: Held
  let warmMib: number
  before(async () => {
    scene = await openScene()
    held = await scene.held()
    for (const { name, fuzz, messages } of TARGETS) {
      await fuzz(scene, {
        seed: SEED + 500_000,
        messages: messages * WARM_UP,
        tally: new Tally(name),
      })
    }
    warmMib = await scene.memoryMib()
  })
  after(async () => await scene[Symbol.asyncDispose]())

  for (const { name, fuzz, messages, share, answers } of TARGETS) {
    test(`plays on and lets others in after those on ${name}`, async (t) => {
      const tally = new Tally(name)
      try {
        await fuzz(scene, { seed: SEED, messages: LONG ? LONG_MESSAGES : messages, tally })
        await scene.unharmed()
      } finally {
        t.diagnostic(`NESTRI_SEED=${SEED} ${String(tally)}`)
      }
      assert.ok(tally.share >= share, `only ${tally.share} of the messages were taken`)
      for (const answer of answers) assert.ok(tally.times(answer) > 0, `nobody heard ${answer}`)
      assert.doesNotMatch(String(tally), /NONSENSE/, 'the relay said what its protocol does not have')
    })
  }

  test('lets nobody into the mesh whose proof is nearly good', async (t) => {
    const tally = new Tally('proofs')
    await fuzzProofs(scene, { seed: SEED, messages: LONG ? 2_000 : 30, tally })
    await scene.unharmed()
    t.diagnostic(`NESTRI_SEED=${SEED} ${String(tally)}`)
    assert.ok(tally.times('member') > 0 && tally.times('stranger') > 0)
  })

  test('has let go of their connections and timers', async () => {
    let now = held
    const isReleased = async (): Promise<boolean> => {
      now = await scene.held()
      return (
        now.viewers <= held.viewers &&
        now.pipes <= held.pipes &&
        now.files <= held.files + 5 &&
        now.timers <= held.timers + 5
      )
    }
    await waitFor(isReleased, { what: 'the release', deadlineMs: RELEASE_MS, everyMs: 250 }).catch(async () => {
      const sockets = await scene.sockets()
      assert.fail(`${JSON.stringify(now)} is held, before it was ${JSON.stringify(held)}\n${sockets}`)
    })
  })

  test('has not grown', async (t) => {
    const mib = await scene.memoryMib()
    t.diagnostic(`${Math.round(warmMib)} MiB after a warm-up, ${Math.round(mib)} MiB at the end`)
    assert.ok(mib - warmMib < MAX_GROWTH_MIB, `${Math.round(mib - warmMib)} MiB more`)
  })
})
