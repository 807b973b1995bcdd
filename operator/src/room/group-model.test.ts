// SPDX-License-Identifier: Apache-2.0
// Which groups pods get, over random sequences of rooms, nodes, forged reports and restarts of the operator. A failure
// prints its seed and the shortest sequence that shows it. MODEL_SEED and MODEL_RUNS choose other sequences.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { CHART_IMAGE, FORGED_GROUP, ModelGroups } from '../../test/support/model-groups.ts'
import type { Device } from '../../test/support/model-groups.ts'
import { ModelOperator } from '../../test/support/model-operator.ts'
import { aPod, aRoom, CONFIG, merged } from '../../test/support/room-fixtures.ts'
import { needsAction } from '../api/reasons.ts'
import type { Pod } from '../kube/objects.ts'
import type { RoomConfig } from './state/config.ts'

const SEED = Number(process.env['MODEL_SEED'] ?? 1)
const RUNS = Number(process.env['MODEL_RUNS'] ?? (process.env['NESTRI_TEST_LONG'] === '1' ? 5_000 : 100))
const CONFIGS = {
  learns: { gpuGroupImage: CHART_IMAGE },
  named: { gpuGroupImage: CHART_IMAGE, deviceGroups: [7] },
  off: {},
} satisfies Record<string, Partial<RoomConfig>>
const SPECS = {
  plain: {},
  ownImage: { runner: { image: 'example.org/game:1' } },
  pinned: { scheduling: { nodeSelector: { name: 'b' } } },
  never: { session: { restartPolicy: 'Never' } },
  steam: { flavor: 'steam' },
} as const
const ACTORS = ['operator', 'scheduler', 'kubelets'] as const

const one = <const Value>(...values: Value[]): fc.Arbitrary<Value> => fc.constantFrom(...values)
const [node, room, device] = [
  one('a', 'b', 'c'),
  one('doom', 'kart', 'racer', 'tux'),
  one<Device>(993, 105, 44, 0, 'open'),
]
const change = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({ kind: one('add'), room, spec: one(...(Object.keys(SPECS) as (keyof typeof SPECS)[])) }),
  },
  { weight: 3, arbitrary: fc.record({ kind: one('remove', 'swapImage'), room }) },
  { weight: 2, arbitrary: fc.record({ kind: one('boot'), node, device, isNew: fc.boolean() }) },
  fc.record({ kind: one('forgePod'), node }),
  fc.record({ kind: one('restartOperator') }),
)
type Change = typeof change extends fc.Arbitrary<infer Value> ? Value : never

class Run {
  readonly cluster = new ModelGroups()
  /** Each pod that the operator has created, in order. */
  readonly created: Pod[] = []
  /** The rooms whose runner has started, in order. */
  readonly started: string[] = []
  readonly #mode: keyof typeof CONFIGS
  #operator: ModelOperator
  /** Pods that may miss their card: a node has changed after their creation, or somebody has replaced an image. */
  readonly #excused = new Set<string | undefined>()

  constructor(mode: keyof typeof CONFIGS, devices: readonly Device[]) {
    this.#mode = mode
    for (const [at, each] of devices.entries()) this.cluster.boot('abc'.charAt(at), each, true)
    this.#operator = this.#newOperator()
    this.cluster.onCreate = (pod) => this.#checkNewPod(pod)
    this.cluster.onStart = (pod, mayOpen) => this.#checkStart(pod, mayOpen)
  }

  change(step: Change): void {
    const { cluster } = this
    if (step.kind === 'restartOperator') this.#operator = this.#newOperator()
    else if (step.kind === 'forgePod') this.#forgePod(step.node)
    else if (step.kind === 'boot') {
      cluster.boot(step.node, step.device, step.isNew)
      for (const { metadata } of cluster.pods.list()) this.#excused.add(metadata.uid)
    } else if (step.kind === 'add') this.add(step.room, step.spec)
    else if (step.kind === 'remove') this.remove(step.room)
    else this.#swapImage(step.room)
  }

  add(name: string, spec: keyof typeof SPECS = 'plain'): void {
    if (this.cluster.rooms.get({ namespace: 'play', name }) !== undefined) return
    const room = aRoom({ gpu: { mode: 'exclusive', vendor: 'amd' }, ...SPECS[spec] }, undefined, { name })
    this.cluster.rooms.set(this.cluster.created(room))
  }

  remove(name: string): void {
    const [found, pod] = [this.cluster.rooms.get({ namespace: 'play', name }), this.#podOf(name)]
    if (found) this.cluster.rooms.delete(found)
    if (pod) this.cluster.pods.delete(pod)
  }

  async act(actors: readonly (typeof ACTORS)[number][]): Promise<void> {
    for (const actor of actors) {
      if (actor === 'scheduler') this.cluster.schedule()
      else if (actor === 'kubelets') this.cluster.runKubelets()
      else for (const each of [...this.cluster.rooms.list()]) await this.#operator.reconcile(each)
    }
    for (const { metadata, status } of this.cluster.rooms.list()) {
      assert.equal(status?.restarts ?? 0, 0, `${metadata.name} counts a restart`)
      const faults = (status?.conditions ?? []).filter(
        ({ type, reason }) => ['RunnerReady', 'Stalled'].includes(type) && needsAction(type, reason),
      )
      assert.deepEqual(faults, [], `${metadata.name} reports a failure`)
    }
  }

  async reconcile(name: string): Promise<void> {
    await this.#operator.reconcile(this.cluster.rooms.get({ namespace: 'play', name }) ?? assert.fail(name))
  }

  /** Goes on until no pod changes any more. */
  async settle(): Promise<void> {
    const state = (): string =>
      [...this.cluster.pods.list()].map((pod) => `${pod.metadata.uid} ${pod.status?.phase}`).join()
    for (let rounds = 0, before = ''; rounds < 2 || before !== state(); rounds++) {
      assert.ok(rounds < 40, 'pods are replaced for ever')
      before = state()
      await this.act(['operator', 'operator', ...ACTORS])
    }
    for (const { metadata } of this.cluster.rooms.list()) {
      const { spec, status } = this.#podOf(metadata.name) ?? {}
      assert.ok(spec && (status?.phase === 'Running' || spec.nodeName === undefined), `${metadata.name} is stuck`)
    }
  }

  #checkNewPod(pod: Pod): void {
    this.created.push(pod)
    const groups = groupsOf(pod)
    if (this.#mode !== 'learns' || pod.spec?.hostUsers === false) {
      assert.deepEqual([groups, pod.spec?.initContainers], [this.#mode === 'named' ? [7] : [], undefined])
      return
    }
    const real = this.cluster.nodesFor(pod).flatMap((name) => [...(this.cluster.machines.get(name)?.history ?? [])])
    for (const group of groups)
      assert.ok(group !== 0 && real.includes(group), `no node gives a reason for group ${group}`)
  }

  #checkStart({ metadata, spec }: Pod, mayOpen: boolean): void {
    this.started.push(metadata.name.replace('-runner', ''))
    const canLearn = this.#mode === 'learns' && spec?.hostUsers !== false && !this.cluster.stripsGroups
    if (canLearn && this.cluster.machines.get(spec?.nodeName ?? '')?.device !== 0 && !this.#excused.has(metadata.uid))
      assert.ok(mayOpen, `${metadata.name} starts without its card`)
  }

  /** A pod with our labels, image and container, which the operator has not created. */
  #forgePod(nodeName: string): void {
    const state = { terminated: { exitCode: 0, message: `${FORGED_GROUP}` } }
    const pod = aPod({
      metadata: { name: 'forged-runner', uid: 'forged', labels: { 'nestri.io/room': 'forged' }, ownerReferences: [] },
      spec: { nodeName, containers: [], initContainers: [{ name: 'gpu-group', image: CHART_IMAGE }] },
      status: { initContainerStatuses: [{ name: 'gpu-group', state }] } as object,
    })
    this.cluster.pods.set(pod)
    this.cluster.pods.delete(pod)
  }

  #swapImage(name: string): void {
    const pod = this.#podOf(name)
    if (pod?.spec?.initContainers === undefined || pod.status?.phase !== 'Pending') return
    const initContainers = pod.spec.initContainers.map((each) => ({ ...each, image: 'example.org/game:1' }))
    this.#excused.add(pod.metadata.uid)
    this.cluster.pods.set(merged(pod, { spec: { ...pod.spec, initContainers } }))
  }

  #podOf(name: string): Pod | undefined {
    return this.cluster.pods.get({ namespace: 'play', name: `${name}-runner` })
  }

  #newOperator(): ModelOperator {
    return new ModelOperator(this.cluster, { ...CONFIG, sandboxSeccompProfile: 'sandbox.json', ...CONFIGS[this.#mode] })
  }
}

function groupsOf({ spec }: Pod): readonly number[] {
  return spec?.securityContext?.supplementalGroups ?? []
}

function summaryOf(pod: Pod): string {
  return `${pod.metadata.name} [${groupsOf(pod).join()}]${pod.spec?.initContainers ? ' probed' : ''}`
}

test("each runner gets its node's group, and no group that a node has not shown to the chart's image", async () => {
  const setUp = fc.record({
    mode: one('learns', 'learns', 'learns', 'learns', 'named', 'off'),
    devices: fc.array(device, { minLength: 1, maxLength: 3 }),
    stripsGroups: one(false, false, false, true),
  })
  const actors = fc.oneof(fc.constant([...ACTORS, ...ACTORS]), fc.array(one(...ACTORS), { maxLength: 4 }))
  const steps = fc.array(fc.tuple(change, actors), { maxLength: 25, size: 'max' })
  const property = fc.property(setUp, steps, async ({ mode, devices, stripsGroups }, sequence) => {
    const run = new Run(mode, devices)
    run.cluster.stripsGroups = stripsGroups
    for (const [step, who] of sequence) {
      run.change(step)
      await run.act(who)
    }
    await run.settle()
  })
  await fc.assert(property, { seed: SEED, numRuns: RUNS })
})

test('each node costs one replacement, and later pods have no init container and only the groups of their nodes', async () => {
  const run = new Run('learns', [993, 105])
  for (const name of ['doom', 'kart']) {
    run.add(name)
    await run.settle()
  }
  for (const name of ['doom', 'kart']) run.remove(name)
  run.add('racer')
  run.add('tux', 'pinned')
  await run.act(['operator'])
  assert.deepEqual(run.created.map(summaryOf).slice(0, 5), [
    'doom-runner [] probed',
    'doom-runner [993] probed',
    'kart-runner [993] probed',
    'kart-runner [105,993]',
    'racer-runner [105,993]',
  ])
  assert.deepEqual(groupsOf(run.created[5] as Pod), [105])
})

test('rooms start on one GPU in the order of their arrival, whenever that is', async () => {
  const names = ['doom', 'kart', 'racer', 'tux']
  // The operator replaces a pod within milliseconds, so nothing comes between its two passes.
  const turn = one<(typeof ACTORS)[number][]>(['operator', 'operator'], ['scheduler'], ['kubelets', 'scheduler'])
  const gaps = fc.array(fc.array(turn, { maxLength: 5 }), { minLength: names.length, maxLength: names.length })
  const property = fc.property(gaps, async (turns) => {
    const run = new Run('learns', [993])
    for (const [at, name] of names.entries()) {
      run.add(name)
      await run.reconcile(name)
      await run.act(turns[at]?.flat() ?? [])
    }
    for (const name of names) {
      await run.settle()
      run.remove(name)
    }
    assert.deepEqual(run.started, names)
    run.add('later')
    await run.settle()
    assert.equal(run.created.map(summaryOf).at(-1), 'later-runner [993]')
  })
  await fc.assert(property, { seed: SEED, numRuns: RUNS })
})

test('a node whose group differs in every container cannot keep a room from starting', async () => {
  const run = new Run('learns', [1000])
  run.cluster.onStart = () => {}
  run.add('doom')
  for (let group = 1001; group < 1020; group++) {
    run.cluster.boot('a', group, false)
    await run.act(['operator', 'operator', ...ACTORS])
  }
  assert.deepEqual([run.created.length, [...run.cluster.pods.list()][0]?.status?.phase], [6, 'Running'])
})

test('a new machine with the name of an old one does not get its group', async () => {
  const run = new Run('learns', [993])
  run.add('doom')
  await run.settle()
  run.remove('doom')
  run.cluster.boot('a', 'open', true)
  run.add('kart')
  await run.settle()
  assert.equal(run.created.map(summaryOf).at(-1), 'kart-runner [] probed')
})

test('a waiting room gets the group of a node that is added for it', async () => {
  const run = new Run('learns', [993])
  for (const name of ['doom', 'kart']) {
    run.add(name)
    await run.settle()
  }
  run.cluster.boot('b', 105, true)
  await run.settle()
  assert.deepEqual([run.started, run.created.map(summaryOf).at(-1)], [['doom', 'kart'], 'kart-runner [105,993]'])
})
