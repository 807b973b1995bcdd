// SPDX-License-Identifier: Apache-2.0
// Random sequences of edits, deletes, restores and lost nodes against the room's decision. A failure prints its seed and the shortest
// sequence that shows it. MODEL_SEED and MODEL_RUNS choose other sequences, and more of them.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { ModelBackup } from '../../test/support/model-backup.ts'
import { claimNameOf, ModelCluster, NODES } from '../../test/support/model-cluster.ts'
import { ModelOperator } from '../../test/support/model-operator.ts'
import { aRoom, merged } from '../../test/support/room-fixtures.ts'
import { childNames } from '../api/room.ts'
import type { Room } from '../api/room.ts'
import { isTerminal, storedCondition } from './state/observed.ts'

const SEED = Number(process.env['MODEL_SEED'] ?? 1)
const RUNS = Number(process.env['MODEL_RUNS'] ?? (process.env['NESTRI_TEST_LONG'] === '1' ? 15_000 : 450))
const HOME = { name: 'ada', size: '20Gi' }
const ACTORS = ['operator', 'collector', 'protection', 'scheduler', 'kubelets', 'restorer'] as const
type Actor = (typeof ACTORS)[number]

const ROOMS = ['doom', 'steam'] as const
const room = fc.constantFrom(...ROOMS)
const kind = <const Kind extends string>(...kinds: Kind[]): fc.Arbitrary<Kind> => fc.constantFrom(...kinds)
const spec = { home: fc.boolean(), retain: fc.boolean(), restartPolicy: kind('BeforeReady', 'Always', 'Never') }
const change = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: kind('apply'), room, ...spec }) },
  { weight: 4, arbitrary: fc.record({ kind: kind('suspend', 'resume', 'grow', 'delete'), room }) },
  { weight: 3, arbitrary: fc.record({ kind: kind('cutOff', 'reconnect', 'reboot'), node: kind(...NODES) }) },
  fc.record({ kind: kind('deleteClaim'), claim: kind('ada-home', 'doom-saves') }),
  fc.record({ kind: kind('deletePod'), of: room }),
  fc.record({ kind: kind('restartOperator') }),
  fc.record({ kind: kind('backUpAndWipe') }),
  { weight: 2, arbitrary: fc.record({ kind: kind('wait'), seconds: fc.constantFrom(10, 61) }) },
)
/** After each change either everything catches up, or only some actors run, in any order. */
const actors = fc.oneof(fc.constant('all' as const), fc.array(kind(...ACTORS), { maxLength: 4 }))
const steps = fc.array(fc.tuple(change, actors), { maxLength: 25, size: 'max' })
type Change = typeof change extends fc.Arbitrary<infer Value> ? Value : never

class Run {
  readonly cluster = new ModelCluster()
  #operator = new ModelOperator(this.cluster)
  readonly #backup = new ModelBackup(this.cluster)
  /** Uids of the claims that a user was promised to keep. */
  readonly #retained = new Set<string>()

  change(step: Change): void {
    const { cluster } = this
    if (this.#backup.isRestoring && step.kind !== 'restartOperator') return
    if ('room' in step) return this.#edit(step)
    if (step.kind === 'wait') cluster.nowMs += step.seconds * 1000
    else if (step.kind === 'restartOperator') this.#operator = new ModelOperator(cluster)
    else if (step.kind === 'backUpAndWipe') this.#backup.takeAndWipe()
    else if (step.kind === 'deleteClaim') {
      const claim = cluster.claims.get({ namespace: 'play', name: step.claim })
      if (claim !== undefined) cluster.deleteClaim(claim)
    } else if (step.kind === 'deletePod') {
      const pod = cluster.pods.get({ namespace: 'play', name: childNames.pod(step.of) })
      if (pod !== undefined) cluster.deletePod(pod)
    } else if (step.kind === 'reboot') cluster.reboot(step.node)
    else cluster.setReachable(step.node, step.kind === 'reconnect')
  }

  async act(who: 'all' | readonly Actor[]): Promise<void> {
    const { cluster } = this
    for (const actor of who === 'all' ? [...ACTORS, ...ACTORS] : who) {
      if (actor === 'operator') for (const one of Array.from(cluster.rooms.list())) await this.#operator.reconcile(one)
      else if (actor === 'collector') cluster.collectGarbage()
      else if (actor === 'protection') cluster.releaseClaims()
      else if (actor === 'scheduler') cluster.schedule()
      else if (actor === 'restorer') this.#backup.restoreNext()
      else cluster.runKubelets()
      this.#checkInvariants()
    }
  }

  async finishRestore(): Promise<void> {
    while (this.#backup.isRestoring) await this.act('all')
  }

  /** When everything has caught up, no room waits for something that will never happen. */
  checkNobodyIsStuck(): void {
    const { cluster } = this
    for (const pod of cluster.pods.list()) {
      assert.ok(cluster.claimOf(pod), `${pod.metadata.name} waits for a claim that nobody creates`)
    }
    const rooms = [...cluster.rooms.list()]
    for (const one of rooms) {
      const { metadata, spec, status } = one
      const isRemovable = spec.session.restartPolicy !== 'Never'
      assert.ok(!isRemovable || status?.phase !== 'Suspending', `${metadata.name} never finishes suspending`)
      assert.notEqual(storedCondition(one, 'PodScheduled')?.reason, 'WaitingForRestore')
      if (storedCondition(one, 'PodScheduled')?.reason !== 'HomeInUse') continue
      const isHeld = rooms.some((other) => other !== one && other.status?.replicas === 1)
      assert.ok(isHeld, `${metadata.name} is told to suspend a room that does not run`)
    }
  }

  #checkInvariants(): void {
    const { rooms, pods, claims, collected } = this.cluster
    for (const uid of this.#retained) assert.ok(!collected.has(uid), 'a retained volume was deleted')
    const mounted = [...pods.list()].filter((pod) => !isTerminal(pod)).map(claimNameOf)
    assert.equal(new Set(mounted).size, mounted.length, 'a home has two runners')
    const keep = (name: string): void => {
      const { uid, deletionTimestamp } = claims.get({ namespace: 'play', name })?.metadata ?? {}
      if (uid !== undefined && deletionTimestamp === undefined) this.#retained.add(uid)
    }
    keep('ada-home')
    for (const one of rooms.list()) {
      const { metadata, spec, status } = one
      if (spec.storage.saves.retain && status?.observedGeneration === metadata.generation) {
        keep(childNames.saves(metadata.name))
      }
      assert.notEqual(storedCondition(one, 'RunnerReady')?.reason, 'RunnerFailed', 'no game crashes in this model')
      assert.notEqual(storedCondition(one, 'Suspended')?.reason, 'RunnerEnded', 'a deleted pod switched its room off')
    }
  }

  #edit(step: Extract<Change, { room: string }>): void {
    const { cluster } = this
    const before = cluster.rooms.get({ namespace: 'play', name: step.room })
    if (before === undefined) {
      if (step.kind !== 'apply') return
      const fresh = aRoom({ relayURL: 'ws://relay.example.org' }, undefined, { name: step.room })
      cluster.rooms.set(cluster.created({ ...fresh, spec: editedSpec(fresh, step) }))
    } else if (step.kind === 'delete') {
      cluster.rooms.delete(before)
    } else {
      const metadata = { ...before.metadata, generation: (before.metadata.generation ?? 0) + 1 }
      cluster.rooms.set({ ...before, metadata, spec: editedSpec(before, step) })
    }
  }
}

function editedSpec({ spec }: Room, step: Extract<Change, { room: string }>): Room['spec'] {
  if (step.kind === 'grow') {
    return merged(spec, { storage: { saves: { size: `${Number.parseInt(spec.storage.saves.size, 10) + 1}Gi` } } })
  }
  if (step.kind !== 'apply') return { ...spec, suspend: step.kind === 'suspend' }
  const { retain, restartPolicy } = step
  const edited = merged(spec, { session: { restartPolicy }, storage: { saves: { enabled: true, retain } } })
  const { home: _, ...storage } = edited.storage
  return { ...edited, storage: step.home ? { ...storage, home: HOME } : storage }
}

test('a retained volume is never deleted, a home never has two runners, and no room gets stuck', async () => {
  const property = fc.property(fc.record(spec), steps, async (first, sequence) => {
    const run = new Run()
    // Most faults need two rooms, which random steps alone would seldom have.
    for (const name of ROOMS) run.change({ kind: 'apply', room: name, ...first })
    let hasRestored = false
    for (const [step, who] of sequence) {
      // A backup is as good as the annotations, which follow a new claim by one reconcile.
      if (step.kind === 'backUpAndWipe') await run.act(['operator', 'operator', 'operator'])
      // A restored claim that is deleted before the operator has seen it looks like one that is still to come.
      if (step.kind === 'deleteClaim' && hasRestored) await run.act(['operator'])
      hasRestored ||= step.kind === 'backUpAndWipe'
      run.change(step)
      await run.act(who)
    }
    await run.finishRestore()
    run.change({ kind: 'wait', seconds: 61 })
    await run.act('all')
    await run.act('all')
    run.checkNobodyIsStuck()
  })
  await fc.assert(property, { seed: SEED, numRuns: RUNS })
})
