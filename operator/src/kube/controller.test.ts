// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createLogger, waitFor } from '@nestri/runtime'
import type { ChangeHandler, Informer, Reconcile } from './contract.ts'
import { createController } from './controller.ts'
import type { Controller, ControllerOptions } from './controller.ts'
import { createKubeMetrics } from './metrics.ts'
import { keyText, resources } from './objects.ts'
import type { ConfigMap, ObjectKey } from './objects.ts'

const KEY = { namespace: 'default', name: 'a' }

interface Rig extends AsyncDisposable {
  controller: Controller
  stop: () => Promise<void>
  result: (result: string) => Promise<number>
  metric: (name: string) => Promise<number>
}

function rig(reconcile: Reconcile, options: Partial<ControllerOptions> = {}): Rig {
  const metrics = createKubeMetrics()
  const log = createLogger('test', 'silent')
  const controller = createController({ name: 'room', reconcile, metrics, log, ...options })
  const aborter = new AbortController()
  const done = controller.run(aborter.signal)
  const stop = async (): Promise<void> => {
    aborter.abort()
    await done
  }
  const value = async (name: string, label: string): Promise<number> => {
    const text = await metrics.registry.getSingleMetricAsString(name)
    return Number(
      text
        .split('\n')
        .find((line) => line.includes(label))
        ?.split(' ')
        .at(-1) ?? 0,
    )
  }
  return {
    controller,
    stop,
    result: async (result) => await value('controller_runtime_reconcile_total', `result="${result}"`),
    metric: async (name) => await value(name, 'controller="room"'),
    [Symbol.asyncDispose]: stop,
  }
}

async function happens(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  await waitFor(condition, { what, deadlineMs: 10_000, everyMs: 5 })
}

test('a key that fails is repeated until it succeeds, and bugs are counted apart', async () => {
  let runs = 0
  await using r = rig(async () => {
    runs += 1
    if (runs === 1) throw new Error('not yet')
    if (runs === 2) throw new TypeError('undefined is not a function')
    return await Promise.resolve(undefined)
  })
  r.controller.enqueue(KEY)
  await happens('success', async () => (await r.result('success')) === 1)
  assert.equal(runs, 3)
  assert.equal(await r.result('error'), 2)
  assert.equal(await r.metric('controller_runtime_reconcile_errors_total'), 2)
  assert.equal(await r.metric('controller_runtime_reconcile_panics_total'), 1)
})

test('a reconcile that throws before it waits is a failure like others', async () => {
  let runs = 0
  await using r = rig(() => {
    runs += 1
    if (runs === 1) throw new Error('at once')
    return Promise.resolve(undefined)
  })
  r.controller.enqueue(KEY)
  await happens('success', async () => (await r.result('success')) === 1)
})

test('a key comes again after the time that its reconcile asks for', async () => {
  const times: number[] = []
  await using r = rig(async () => {
    times.push(performance.now())
    return await Promise.resolve(times.length === 1 ? { requeueAfterMs: 100 } : undefined)
  })
  r.controller.enqueue(KEY)
  await happens('the second', async () => (await r.result('success')) === 1)
  assert.ok((times[1] ?? 0) - (times[0] ?? 0) >= 99)
  assert.equal(await r.result('requeue_after'), 1)
})

test('a reconcile that takes too long is told to stop', async () => {
  let told: unknown
  await using r = rig(
    async (_, { signal }) => {
      if (told !== undefined) return
      await new Promise((resolve) => {
        signal.addEventListener('abort', resolve, { once: true })
      })
      told = signal.reason
      throw signal.reason
    },
    { reconcileTimeoutMs: 30 },
  )
  r.controller.enqueue(KEY)
  await happens('success', async () => (await r.result('success')) === 1)
  assert.match(String(told), /longer than 30 ms/)
  assert.equal(await r.metric('controller_runtime_reconcile_timeouts_total'), 1)
})

test('as many keys run at once as there are workers, and never one twice', async () => {
  const running = new Set<string>()
  let most = 0
  let runs = 0
  await using r = rig(
    async (key) => {
      assert.ok(!running.has(key.name))
      running.add(key.name)
      most = Math.max(most, running.size)
      await new Promise((resolve) => setImmediate(resolve))
      running.delete(key.name)
      runs += 1
      return undefined
    },
    { workers: 3 },
  )
  for (let round = 0; round < 50; round += 1) {
    for (const name of ['a', 'b', 'c', 'd', 'e']) r.controller.enqueue({ ...KEY, name })
    await new Promise((resolve) => setImmediate(resolve))
  }
  await happens('the end', () => running.size === 0 && runs >= 5)
  assert.equal(most, 3)
})

test('a shutdown lets what runs finish and starts nothing more', async () => {
  const finish = Promise.withResolvers<void>()
  const started: string[] = []
  const r = rig(
    async (key) => {
      started.push(key.name)
      await finish.promise
      return undefined
    },
    { workers: 1 },
  )
  r.controller.enqueue(KEY)
  r.controller.enqueue({ ...KEY, name: 'b' })
  await happens('the first', () => started.length === 1)
  const stopped = r.stop()
  finish.resolve()
  await stopped
  assert.deepEqual(started, ['a'])
  assert.equal(await r.result('success'), 1)
})

test('a shutdown does not wait longer than it may', async () => {
  let aborted = false
  const r = rig(
    async (_, { signal }) => {
      signal.addEventListener('abort', () => {
        aborted = true
      })
      return await new Promise<undefined>(() => undefined)
    },
    { drainMs: 30 },
  )
  r.controller.enqueue(KEY)
  await happens('the start', async () => (await r.metric('controller_runtime_active_workers')) === 1)
  await r.stop()
  assert.equal(aborted, true)
})

test('a controller that waits for its turn keeps no keys, and begins with what is cached', async () => {
  const handlers: ChangeHandler<ConfigMap>[] = []
  const object = (name: string): ConfigMap => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name, namespace: 'ns' },
  })
  const informer = {
    type: resources.configMaps,
    hasSynced: true,
    list: () => ['a', 'odd', 'b'].map(object),
    onChange: (handler: ChangeHandler<ConfigMap>) => handlers.push(handler),
  } as unknown as Informer<ConfigMap>
  const metrics = createKubeMetrics()
  const seen: string[] = []
  const reconcile: Reconcile = async ({ name }) => {
    seen.push(name)
    return await Promise.resolve(undefined)
  }
  const controller = createController({ name: 'x', reconcile, metrics, log: createLogger('test', 'silent') })
  controller.watch(informer, ({ metadata: { name } }) => {
    if (name === 'odd') throw new TypeError('it has no key')
    return [{ namespace: 'ns', name }]
  })
  for (let index = 0; index < 1_000; index += 1) handlers[0]?.(object(`gone-${index}`), undefined)
  controller.enqueue(KEY)
  assert.doesNotMatch(await metrics.registry.getSingleMetricAsString('workqueue_adds_total'), /\} [1-9]/)
  const aborter = new AbortController()
  const done = controller.run(aborter.signal)
  await happens('all that is cached', () => seen.length === 2)
  handlers[0]?.(undefined, object('c'))
  await happens('the change', () => seen.length === 3)
  aborter.abort()
  await done
  assert.deepEqual(seen, ['a', 'b', 'c'])
})

test('a time that is not a number is a mistake that is repeated with back-off', async () => {
  let runs = 0
  await using r = rig(
    async () => {
      runs += 1
      return await Promise.resolve({ requeueAfterMs: Date.parse('never') })
    },
    { backoff: { baseMs: 60_000, maxMs: 60_000 } },
  )
  r.controller.enqueue(KEY)
  await happens('the mistake', async () => (await r.metric('controller_runtime_reconcile_panics_total')) === 1)
  assert.equal(runs, 1)
})

test('a watch enqueues what an object points at now and what it pointed at before, listed ones behind changes', () => {
  const handlers: ChangeHandler<ConfigMap>[] = []
  const state = { hasSynced: false }
  const informer = {
    type: resources.configMaps,
    get hasSynced() {
      return state.hasSynced
    },
    onChange: (handler: ChangeHandler<ConfigMap>) => handlers.push(handler),
  } as unknown as Informer<ConfigMap>
  const metrics = createKubeMetrics()
  const log = createLogger('test', 'silent')
  const controller = createController({
    name: 'x',
    reconcile: async () => await Promise.resolve(undefined),
    metrics,
    log,
  })
  const added: string[] = []
  controller.enqueue = (key: ObjectKey, { priority }: { priority?: number } = {}) =>
    added.push(`${keyText(key)} ${priority}`)
  controller.watch(informer, ({ data }) => [{ namespace: 'ns', name: data?.['room'] ?? '' }])
  const object = (room: string): ConfigMap => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'a' },
    data: { room },
  })
  handlers[0]?.(undefined, object('one'))
  state.hasSynced = true
  handlers[0]?.(object('one'), object('two'))
  handlers[0]?.(object('two'), undefined)
  assert.deepEqual(added, ['ns/one -100', 'ns/one 0', 'ns/two 0', 'ns/two 0'])
})
