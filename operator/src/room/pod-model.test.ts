// SPDX-License-Identifier: Apache-2.0
// Random sequences of injected containers, ends, disruptions, lost nodes and vanished GPUs against the room's decision. A
// failure prints its seed and the shortest sequence that shows it. MODEL_SEED and MODEL_RUNS choose other sequences.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { GAME_QUIT_MESSAGE } from '@nestri/protocol'
import * as fc from 'fast-check'
import { INJECTIONS, ModelKubelets, NODES } from '../../test/support/model-kubelets.ts'
import type { Injection } from '../../test/support/model-kubelets.ts'
import { ModelOperator } from '../../test/support/model-operator.ts'
import { aRoom, merged } from '../../test/support/room-fixtures.ts'
import { RESUME_ANNOTATION } from '../api/labels.ts'
import { firstUnmet } from '../api/obstacles.ts'
import type { Room } from '../api/room.ts'
import { storedCondition } from './state/observed.ts'

const SEED = Number(process.env['MODEL_SEED'] ?? 1)
const RUNS = Number(process.env['MODEL_RUNS'] ?? (process.env['NESTRI_TEST_LONG'] === '1' ? 5_000 : 100))
/** One more than there are GPUs. */
const ROOMS = ['doom', 'kart', 'racer'] as const
const ACTORS = ['operator', 'scheduler', 'kubelets'] as const
type Actor = (typeof ACTORS)[number]

/** How a runner ends by itself, by the reason that the room must give for it. */
const ENDS = {
  GameQuit: { exitCode: 0, message: GAME_QUIT_MESSAGE },
  RunnerFailed: { exitCode: 70, message: 'kart ended with SIGSEGV (ERR_PROGRAM_EXIT)' },
  OOMKilled: { exitCode: 137, reason: 'OOMKilled' },
}
/** The reason that the room must give, by that of DisruptionTarget. */
const DISRUPTIONS = {
  EvictionByEvictionAPI: 'Evicted',
  TerminationByKubelet: 'Evicted',
  DeletionByDeviceTaintManager: 'Evicted',
  ReasonOfALaterKubernetes: 'Evicted',
  DeletionByTaintManager: 'NodeLost',
  PreemptionByScheduler: 'Preempted',
}
const INJECTED: Partial<Record<Injection, string>> = {
  failingInit: 'InjectedContainerFailed',
  unpullableInit: 'InjectedContainerFailed',
}

const one = <const Value>(...values: Value[]): fc.Arbitrary<Value> => fc.constantFrom(...values)
const keyOf = <T extends object>(table: T): fc.Arbitrary<keyof T> => one(...(Object.keys(table) as (keyof T)[]))
const room = one(...ROOMS)
const change = fc.oneof(
  { weight: 3, arbitrary: fc.record({ kind: one('end'), room, how: keyOf(ENDS) }) },
  { weight: 3, arbitrary: fc.record({ kind: one('disrupt'), room, reason: keyOf(DISRUPTIONS) }) },
  { weight: 2, arbitrary: fc.record({ kind: one('inject'), injection: one(...INJECTIONS) }) },
  { weight: 2, arbitrary: fc.record({ kind: one('reach', 'gpu'), node: one(...NODES), isThere: fc.boolean() }) },
  { weight: 2, arbitrary: fc.record({ kind: one('resume'), room }) },
  { weight: 2, arbitrary: fc.record({ kind: one('wait'), seconds: one(11, 61, 301) }) },
  fc.record({ kind: one('restartOperator') }),
)
type Change = typeof change extends fc.Arbitrary<infer Value> ? Value : never
const actors = fc.oneof(fc.constant('all' as const), fc.array(one(...ACTORS), { maxLength: 4 }))
const steps = fc.array(fc.tuple(change, actors), { maxLength: 20, size: 'max' })
const setUp = fc.record({
  restartPolicy: one('BeforeReady', 'Always', 'Never'),
  injection: one(...INJECTIONS),
  refusesPatches: one(false, false, true),
})
type SetUp = typeof setUp extends fc.Arbitrary<infer Value> ? Value : never

class Run {
  readonly cluster = new ModelKubelets()
  #operator = new ModelOperator(this.cluster)
  /** The reasons that something in this run has made true, for every room or for the named one. */
  readonly #causes = new Set(['WaitingForGPU'])
  #resumes = 0

  constructor({ restartPolicy, injection, refusesPatches }: SetUp) {
    this.cluster.refusesPatches = refusesPatches
    this.change({ kind: 'inject', injection })
    const spec = { gpu: { mode: 'exclusive' as const }, session: { restartPolicy, idleTimeoutSeconds: 0 } }
    for (const name of ROOMS) this.cluster.rooms.set(this.cluster.created(aRoom(spec, undefined, { name })))
  }

  change(step: Change): void {
    const { cluster } = this
    switch (step.kind) {
      case 'end':
        return this.#note(cluster.endRunner(step.room, ENDS[step.how]), `${step.room} ${step.how}`)
      case 'disrupt':
        // An operator that looks late finds only that the pod has gone.
        return this.#note(
          cluster.disrupt(step.room, step.reason),
          `${step.room} ${DISRUPTIONS[step.reason]}`,
          `${step.room} PodDeleted`,
        )
      case 'inject':
        cluster.injection = step.injection
        return this.#note(true, INJECTED[step.injection] ?? '')
      case 'reach':
        cluster.setReachable(step.node, step.isThere)
        return this.#note(!step.isThere, 'NodeLost', 'OldRunnerOnLostNode')
      case 'gpu':
        cluster.setGpu(step.node, step.isThere)
        return this.#note(!step.isThere, 'NoGPUNode', 'RunnerFailed')
      case 'resume':
        return this.#resume(step.room)
      case 'wait':
        cluster.nowMs += step.seconds * 1000
        return this.#note(cluster.hasUnstartedPod(), 'StartTimeout')
      case 'restartOperator':
        this.#operator = new ModelOperator(cluster)
    }
  }

  async act(who: 'all' | readonly Actor[]): Promise<void> {
    const { cluster } = this
    for (const actor of who === 'all' ? [...ACTORS, ...ACTORS, ...ACTORS] : who) {
      if (actor === 'scheduler') cluster.schedule()
      else if (actor === 'kubelets') cluster.runKubelets()
      else for (const each of Array.from(cluster.rooms.list())) await this.#reconcile(each)
    }
    if (who === 'all' && !cluster.refusesPatches)
      assert.deepEqual(cluster.idleHolders(), [], 'a GPU is not freed at once')
  }

  /** When everything has caught up, each room streams or names something that has really happened. */
  checkOutcome(): void {
    assert.deepEqual(this.cluster.idleHolders(), [], 'a pod keeps its GPU after its runner has ended')
    for (const each of this.cluster.rooms.list()) {
      const { name } = each.metadata
      const isLive = storedCondition(each, 'Ready')?.status === 'True'
      assert.equal(isLive, this.cluster.isPlayable(name), `${name} is wrong about Ready`)
      if (isLive) continue
      const suspended = storedCondition(each, 'Suspended')?.reason
      const { reason = '', message } = firstUnmet(each.status?.conditions) ?? {}
      const cause = suspended === 'NotSuspended' ? reason : suspended
      const isTrue = this.#causes.has(cause ?? '') || this.#causes.has(`${name} ${cause}`)
      assert.ok(isTrue || cause === 'CrashLoop', `${name} names ${cause}, which has not happened: ${message}`)
    }
  }

  async #reconcile(before: Room): Promise<void> {
    const { name } = before.metadata
    await this.#operator.reconcile(before)
    const after = this.cluster.rooms.get({ namespace: 'play', name }) ?? before
    const isRunning = storedCondition(after, 'GameRunning')?.status === 'True'
    assert.ok(!isRunning || this.cluster.isPlayable(name), `${name} says that a game runs`)
    assert.notEqual(storedCondition(after, 'Suspended')?.reason, 'RunnerEnded', 'a disruption passed for a normal end')
    assert.notEqual(storedCondition(after, 'RunnerReady')?.reason, 'NodeRestarted', 'no node restarts in this model')
  }

  #resume(name: string): void {
    const before = this.cluster.rooms.get({ namespace: 'play', name })
    const annotations = { [RESUME_ANNOTATION]: String((this.#resumes += 1)) }
    if (before !== undefined) this.cluster.rooms.set(merged(before, { metadata: { annotations } }))
  }

  #note(hasHappened: boolean, ...causes: string[]): void {
    for (const cause of hasHappened ? causes : []) this.#causes.add(cause)
  }
}

test('each room streams or names the cause, and none keeps a GPU after its runner has ended', async () => {
  const property = fc.property(setUp, steps, async (first, sequence) => {
    const run = new Run(first)
    await run.act('all')
    for (const [step, who] of sequence) {
      run.change(step)
      await run.act(who)
    }
    // Long enough for a start timeout or for the last replacement of a runner, and then for the next room in the queue.
    for (let round = 0; round < 14; round++) {
      run.change({ kind: 'wait', seconds: 301 })
      await run.act('all')
    }
    run.checkOutcome()
  })
  await fc.assert(property, { seed: SEED, numRuns: RUNS })
})
