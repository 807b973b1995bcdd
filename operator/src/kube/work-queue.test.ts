// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { VirtualTime } from './testing.ts'
import type { AddOptions } from './work-queue.ts'
import { WorkQueue } from './work-queue.ts'

const at = (time: VirtualTime, options: Partial<ConstructorParameters<typeof WorkQueue>[0]> = {}): WorkQueue =>
  new WorkQueue({ clock: time.clock, timers: time.timers, ...options })

function drain(queue: WorkQueue): string[] {
  const keys: string[] = []
  for (let taken = queue.tryTake(); taken !== undefined; taken = queue.tryTake()) {
    keys.push(taken.key)
    queue.done(taken.key)
  }
  return keys
}

test('a key that is added many times is worked on once', () => {
  const queue = at(new VirtualTime())
  for (const key of ['a', 'b', 'a', 'a']) queue.add(key)
  assert.deepEqual(drain(queue), ['a', 'b'])
})

test('a key that is added while it is worked on runs again afterwards, never beside itself', () => {
  const queue = at(new VirtualTime())
  queue.add('a')
  assert.equal(queue.tryTake()?.key, 'a')
  queue.add('a')
  queue.add('a')
  assert.equal(queue.tryTake(), undefined)
  queue.done('a')
  assert.deepEqual(drain(queue), ['a'])
})

test('changes come before what was only listed, each in the order of arrival', () => {
  const queue = at(new VirtualTime())
  for (const key of ['l1', 'l2', 'l3']) queue.add(key, { priority: -100 })
  for (const key of ['c1', 'c2']) queue.add(key)
  queue.add('l2')
  assert.deepEqual(drain(queue), ['c1', 'c2', 'l2', 'l1', 'l3'])
})

test('a listed key gets its turn though changes never end', () => {
  const queue = at(new VirtualTime())
  queue.add('listed', { priority: -100 })
  const turns = Array.from({ length: 50 }, (_, index) => {
    queue.add(`change-${index}`)
    const key = queue.tryTake()?.key
    queue.done(key ?? '')
    queue.add(`change-again-${index}`)
    return key
  })
  assert.equal(turns.indexOf('listed'), 20)
})

test('a key that is to come later comes at its time, or sooner where it is added again', async () => {
  const time = new VirtualTime()
  const queue = at(time)
  queue.add('a', { afterMs: 100 })
  queue.add('b', { afterMs: 50 })
  queue.add('a', { afterMs: 10_000 })
  const first = queue.take()
  await time.advance(49)
  assert.equal(queue.processing, 0)
  await time.advance(1)
  assert.equal((await first)?.key, 'b')
  queue.done('b')
  queue.add('a')
  assert.deepEqual(drain(queue), ['a'])
  await time.advance(20_000)
  assert.equal(queue.tryTake(), undefined)
  assert.equal(queue.delayed, 0)
})

test('a key that fails waits 5 ms, twice as long each time, at most 1000 s, and 5 ms again once forgotten', () => {
  const queue = at(new VirtualTime())
  const waits = Array.from({ length: 25 }, () => queue.retry('a'))
  assert.deepEqual(waits.slice(0, 4), [5, 10, 20, 40])
  assert.equal(waits[24], 1_000_000)
  assert.deepEqual(
    waits,
    waits.toSorted((a, b) => a - b),
  )
  assert.equal(queue.failures('a'), 25)
  queue.forget('a')
  assert.equal(queue.retry('a'), 5)
})

test('a time that is not a number is a mistake, not a key that comes again without a pause', () => {
  const queue = at(new VirtualTime())
  assert.throws(() => queue.add('a', { afterMs: Number.NaN }), RangeError)
  assert.deepEqual(drain(queue), [])
})

test('a shutdown wakes waiting workers and hands out nothing more', async () => {
  const queue = at(new VirtualTime())
  queue.add('a')
  queue.add('b')
  assert.equal((await queue.take())?.key, 'a')
  const waiting = [queue.take(), queue.take()]
  queue.shutDown()
  assert.deepEqual(
    (await Promise.all(waiting)).map((taken) => taken?.key),
    ['b', undefined],
  )
  queue.add('a')
  queue.done('a')
  assert.equal(await queue.take(), undefined)
})

test('metrics see the depth of each priority, waiting and working times', async () => {
  const time = new VirtualTime()
  const depths = new Map<number, number>()
  const seen: string[] = []
  const queue = at(time, {
    observer: {
      depth: (priority, keys) => depths.set(priority, keys),
      added: () => seen.push('added'),
      retried: () => seen.push('retried'),
      taken: (waitedMs) => seen.push(`taken ${waitedMs}`),
      done: (workedMs) => seen.push(`done ${workedMs}`),
    },
  })
  queue.add('a', { priority: -100 })
  queue.add('a')
  queue.add('b')
  assert.deepEqual([depths.get(-100), depths.get(0)], [0, 2])
  await time.advance(30)
  queue.tryTake()
  await time.advance(7)
  assert.deepEqual(queue.times(), { unfinishedMs: 7, longestMs: 7 })
  queue.done('a')
  queue.retry('a')
  assert.deepEqual(seen, ['added', 'added', 'taken 30', 'done 7', 'retried'])
  assert.equal(depths.get(0), 1)
})

/** What the queue promises, in the simplest words: per key, whether it must still run. */
class Model {
  readonly due = new Map<string, number>()
  readonly running = new Set<string>()

  want(key: string, atMs: number): void {
    this.due.set(key, Math.min(atMs, this.due.get(key) ?? Infinity))
  }
}

/** A small generator, so that a failure can be repeated (mulberry32). */
function randomOf(seed: number): () => number {
  let state = seed
  return () => {
    state = (state + 0x6d2b79f5) | 0
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state)
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296
  }
}

test('in a million random operations no key runs beside itself, comes too early, or is lost', () => {
  const time = new VirtualTime()
  const queue = at(time)
  const model = new Model()
  const random = randomOf(20_261_121)
  const keys = Array.from({ length: 300 }, (_, index) => `key-${index}`)
  const anyKey = (): string => keys[Math.floor(random() * keys.length)] ?? ''
  const take = (): boolean => {
    const taken = queue.tryTake()
    if (taken === undefined) return false
    const { key } = taken
    assert.ok(!model.running.has(key), `${key} runs beside itself`)
    const due = model.due.get(key)
    assert.ok(due !== undefined && due <= time.nowMs, `${key} was taken at ${time.nowMs}, wanted ${due}`)
    model.due.delete(key)
    model.running.add(key)
    return true
  }
  const done = (): void => {
    const [key] = model.running
    if (key === undefined) return
    model.running.delete(key)
    queue.done(key)
    if (random() < 0.3) {
      const before = queue.failures(key)
      const waitMs = queue.retry(key)
      assert.equal(waitMs, Math.min(1_000_000, 5 * 2 ** before))
      model.want(key, time.nowMs + waitMs)
    } else queue.forget(key)
  }
  const add = (): void => {
    const key = anyKey()
    const options: AddOptions = { priority: random() < 0.5 ? 0 : -100, afterMs: random() < 0.3 ? random() * 1000 : 0 }
    queue.add(key, options)
    model.want(key, time.nowMs + (options.afterMs ?? 0))
  }
  const startMs = performance.now()
  for (let operation = 0; operation < 1_000_000; operation += 1) {
    const choice = random()
    if (choice < 0.4) add()
    else if (choice < 0.7) take()
    else if (choice < 0.95) done()
    else time.jump(random() * 20)
  }
  for (let rounds = 0; model.due.size > 0 || model.running.size > 0; rounds += 1) {
    assert.ok(rounds < 1_000_000, `${model.due.size} keys were lost: ${[...model.due.keys()].join()}`)
    if (!take()) time.jump(1_000)
    for (const key of [...model.running]) {
      model.running.delete(key)
      queue.done(key)
    }
  }
  assert.deepEqual([queue.length, queue.delayed, queue.processing], [0, 0, 0])
  assert.ok(performance.now() - startMs < 30_000)
})

test('in random operations the order of each priority is that of arrival', () => {
  const queue = at(new VirtualTime())
  const random = randomOf(7)
  const arrival = new Map<string, number>()
  const lastTaken = new Map<number, number>()
  for (let operation = 0; operation < 200_000; operation += 1) {
    if (random() < 0.55) {
      const priority = Math.floor(random() * 4) * -10
      const key = `${priority}/${operation}`
      arrival.set(key, operation)
      queue.add(key, { priority })
    } else {
      const taken = queue.tryTake()
      if (taken === undefined) continue
      const order = arrival.get(taken.key) ?? -1
      assert.ok(order > (lastTaken.get(taken.priority) ?? -1))
      lastTaken.set(taken.priority, order)
      queue.done(taken.key)
    }
  }
})
