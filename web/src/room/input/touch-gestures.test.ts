// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { beforeEach, test } from 'node:test'
import { BTN_LEFT } from './keymap.ts'
import { TouchGestures, type TouchMode } from './touch-gestures.ts'

let log: string[]
let nowMs: number
let timers: { atMs: number; callback: () => void }[]

beforeEach(() => {
  log = []
  nowMs = 0
  timers = []
})

function pass(ms: number): void {
  nowMs += ms
  const due = timers.filter(({ atMs }) => atMs <= nowMs)
  timers = timers.filter(({ atMs }) => atMs > nowMs)
  for (const { callback } of due) callback()
}

function fingers(mode: TouchMode): TouchGestures {
  return new TouchGestures({
    sender: {
      moveBy: (x, y) => log.push(`by ${x} ${y}`),
      button: (code, isDown) => log.push(`${code === BTN_LEFT ? 'left' : 'right'} ${isDown ? 'down' : 'up'}`),
      wheel: (x, y) => log.push(`wheel ${x + 0} ${y + 0}`),
    },
    clock: {
      nowMs: () => nowMs,
      after: (ms, callback) => {
        const timer = { atMs: nowMs + ms, callback }
        timers.push(timer)
        return () => (timers = timers.filter((other) => other !== timer))
      },
    },
    mode: () => mode,
    position: ({ x, y }) => log.push(`at ${x} ${y}`),
    speed: () => 2,
    onLongPress: () => log.push('felt'),
  })
}

test('a tap clicks where it was, for long enough to be seen by a game', () => {
  const touch = fingers('direct')
  touch.down(1, { x: 10, y: 20 })
  touch.up(1)
  assert.deepEqual(log, ['at 10 20', 'left down'])
  pass(50)
  assert.equal(log.at(-1), 'left up')
})

test('of two fast taps the first one is over before the second begins', () => {
  const touch = fingers('direct')
  for (const x of [10, 300]) {
    touch.down(1, { x, y: 0 })
    touch.up(1)
  }
  assert.deepEqual(log, ['at 10 0', 'left down', 'left up', 'at 300 0', 'left down'])
})

test('a finger that moves drags from where it came down', () => {
  const touch = fingers('direct')
  touch.down(1, { x: 0, y: 0 })
  touch.move(1, { x: 5, y: 0 })
  assert.deepEqual(log, ['at 0 0'], 'it only trembles')
  touch.move(1, { x: 20, y: 0 })
  touch.move(1, { x: 30, y: 0 })
  touch.up(1)
  assert.deepEqual(log.slice(1), ['at 0 0', 'left down', 'at 20 0', 'at 30 0', 'left up'])
})

test('a long press is the right button for as long as it lasts', () => {
  const touch = fingers('direct')
  touch.down(1, { x: 0, y: 0 })
  pass(500)
  touch.up(1)
  assert.deepEqual(log, ['at 0 0', 'right down', 'felt', 'right up'])
})

test('two fingers turn the wheel as they move, and click with the right button where they do not', () => {
  const touch = fingers('direct')
  touch.down(1, { x: 0, y: 100 })
  touch.down(2, { x: 50, y: 100 })
  touch.move(1, { x: 0, y: 60 })
  touch.move(2, { x: 50, y: 60 })
  touch.up(1)
  touch.up(2)
  assert.deepEqual(log, ['at 0 100', 'wheel 0 60', 'wheel 0 60'])
  log = []
  touch.down(1, { x: 0, y: 100 })
  touch.down(2, { x: 50, y: 100 })
  touch.up(2)
  touch.up(1)
  pass(50)
  assert.deepEqual(log, ['at 0 100', 'right down', 'right up'])
})

test('on the trackpad a finger moves the pointer, a tap clicks, and one that is back at once drags', () => {
  const touch = fingers('trackpad')
  touch.down(1, { x: 0, y: 0 })
  touch.move(1, { x: 20, y: 0 })
  touch.move(1, { x: 25, y: 5 })
  touch.up(1)
  assert.deepEqual(log, ['by 40 0', 'by 10 10'])
  log = []
  touch.down(1, { x: 0, y: 0 })
  touch.up(1)
  pass(60)
  touch.down(1, { x: 0, y: 0 })
  touch.move(1, { x: 20, y: 0 })
  touch.up(1)
  assert.deepEqual(log, ['left down', 'left up', 'left down', 'by 40 0', 'left up'])
})

test('what a finger holds is let go when the browser takes the touch over', () => {
  const touch = fingers('direct')
  touch.down(1, { x: 0, y: 0 })
  touch.move(1, { x: 20, y: 0 })
  touch.cancel()
  assert.equal(log.at(-1), 'left up')
  touch.up(1)
  assert.equal(log.at(-1), 'left up')
})
