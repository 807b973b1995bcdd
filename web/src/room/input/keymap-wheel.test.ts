// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { WheelCounter, type WheelTurn } from './keymap-wheel.ts'

const PC = false
const MAC = true

/** Units that a wheel turned down gives with each event, one second apart. */
function turned(isApple: boolean, ...events: Partial<WheelTurn>[]): number[] {
  const counter = new WheelCounter(isApple)
  return events.map((event, i) => {
    const { x, y } = counter.units({ deltaX: 0, deltaY: 0, deltaMode: 0, timeStamp: i * 1_000, ...event })
    assert.equal(x, 0)
    return y
  })
}

test('one notch of a wheel is one notch in each browser, on each system and at each zoom', () => {
  const notches: [what: string, isApple: boolean, event: Partial<WheelTurn>][] = [
    ['Chromium on Linux', PC, { deltaY: 120, wheelDeltaY: -120 }],
    ['Chromium on Linux at 110 %', PC, { deltaY: 109.09, wheelDeltaY: -120 }],
    ['Chromium on Windows', PC, { deltaY: 100, wheelDeltaY: -120 }],
    ['Chromium on Windows at 50 %', PC, { deltaY: 200, wheelDeltaY: -120 }],
    ['Chromium on macOS, turned slowly', MAC, { deltaY: 4, wheelDeltaY: -120 }],
    ['Chromium on macOS, turned fast', MAC, { deltaY: 388, wheelDeltaY: -120 }],
    ['Safari, turned slowly', MAC, { deltaY: 4.000244140625, wheelDeltaY: -12 }],
    ['Safari, turned fast', MAC, { deltaY: 12.000732421875, wheelDeltaY: -36 }],
    ['Firefox on Linux and Windows', PC, { deltaY: 3, deltaMode: 1, wheelDeltaY: -144 }],
    ['Firefox on Windows with five lines for a notch', PC, { deltaY: 5, deltaMode: 1 }],
    ['Firefox on macOS, turned slowly', MAC, { deltaY: 0.1, deltaMode: 1 }],
    ['Firefox on Windows with a page for a notch', PC, { deltaY: 1, deltaMode: 2 }],
  ]
  for (const [what, isApple, event] of notches) assert.deepEqual(turned(isApple, event), [120], what)
})

test('several notches in one event are as many notches', () => {
  assert.deepEqual(turned(PC, { deltaY: -360, wheelDeltaY: 360 }, { deltaY: 6, deltaMode: 1 }), [-360, 240])
})

test('a wheel with finer steps needs as many for a notch as it has, at each zoom', () => {
  const steps: [what: string, step: Partial<WheelTurn>][] = [
    ['Chromium on Linux', { deltaY: 15, wheelDeltaY: -15 }],
    ['Chromium on Windows at 150 %', { deltaY: 8.33, wheelDeltaY: -15 }],
    ['Firefox', { deltaY: 0.375, deltaMode: 1 }],
  ]
  for (const [what, step] of steps) {
    const counter = new WheelCounter(PC)
    const units = Array.from({ length: 8 }, (_, i) => {
      return counter.units({ deltaX: 0, deltaY: 0, deltaMode: 0, timeStamp: i * 10, ...step }).y
    })
    assert.equal(
      units.reduce((sum, one) => sum + one, 0),
      120,
      what,
    )
  }
})

test('Firefox tells lines only to who asks for the mode first', () => {
  const asked: string[] = []
  const event = new Proxy({ deltaX: 0, deltaY: 3, deltaMode: 1, timeStamp: 0 } satisfies WheelTurn, {
    get: (target, name: keyof WheelTurn) => {
      asked.push(name)
      return Reflect.get(target, name) as unknown
    },
  })
  new WheelCounter(PC).units(event)
  assert.equal(asked[0], 'deltaMode')
})

test('a touchpad scrolls evenly, also where one of its distances looks like a notch', () => {
  const counter = new WheelCounter(MAC)
  const scrolled = [3, 17, 40, 38, 12].map((deltaY, i) => {
    return counter.units({ deltaX: 0, deltaY, deltaMode: 0, wheelDeltaY: -3 * deltaY, timeStamp: i * 16 }).y
  })
  assert.deepEqual(
    scrolled.map((units) => Math.round(units * 10) / 10),
    [3.6, 20.4, 48, 45.6, 14.4],
  )
})
