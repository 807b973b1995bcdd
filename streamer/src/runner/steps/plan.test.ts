// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { initialState, MAX_EARLY_FAILURES, next, nextTickMs, PLAYED_MS, roomRules, STEP_RESTARTS } from './plan.ts'
import type { EndInfo, Gate, RoomEffect, RoomEvent, RoomParts, RoomState, StepId } from './plan.ts'

const EVERYTHING: RoomParts = { desktop: true, audio: true, game: true }

/** A room that is told events and tells its effects as words: `start desktop`. */
class Room {
  state: RoomState
  nowMs = 0

  constructor(parts: RoomParts = EVERYTHING, onExit?: 'end') {
    this.state = initialState(roomRules(parts, onExit))
  }

  dispatch(event: RoomEvent): string[] {
    const { state, effects } = next(this.state, event, this.nowMs, 0.999999)
    this.state = state
    return effects.map(formatEffect)
  }

  open(...gates: Gate[]): string[] {
    return gates.flatMap((gate) => this.dispatch({ type: 'open', gate }))
  }

  ready(step: StepId): string[] {
    return this.dispatch({ type: 'ready', step })
  }

  ended(step: StepId, { fatal = false, inOrder = false, lacks }: Partial<EndInfo> = {}): string[] {
    return this.dispatch({ type: 'ended', step, fatal, inOrder, lacks })
  }

  /** Lets the time pass to the next tick. */
  tick(): string[] {
    this.nowMs = nextTickMs(this.state) ?? this.nowMs
    return this.dispatch({ type: 'tick' })
  }

  kinds(): Record<string, string> {
    return Object.fromEntries(Object.entries(this.state.steps).map(([id, step]) => [id, step.kind]))
  }
}

function formatEffect(effect: RoomEffect): string {
  if (effect.type === 'done') return 'done'
  return effect.type === 'retry' ? `retry ${effect.step} ${effect.waitMs}` : `${effect.type} ${effect.step}`
}

function aRunningRoom(parts: RoomParts = EVERYTHING, onExit?: 'end'): Room {
  const room = new Room(parts, onExit)
  room.dispatch({ type: 'begin' })
  room.open('gamepads', 'admission')
  for (const { id } of room.state.rules) room.ready(id)
  return room
}

test('desktop and sound start together, and the game does not wait for the encoder', () => {
  const room = new Room()
  assert.deepEqual(room.dispatch({ type: 'begin' }), ['start desktop', 'start audio'])
  assert.deepEqual([room.open('gamepads'), room.ready('audio')], [[], []])
  assert.deepEqual(room.ready('desktop'), ['start streamer'])
  assert.deepEqual(room.open('admission'), ['start game'])
  assert.deepEqual([room.ready('game'), room.ready('streamer'), room.open('admission')], [[], [], []])
})

test('a test picture needs neither a desktop nor a game', () => {
  const room = new Room({ desktop: false, audio: false, game: false })
  assert.deepEqual(room.open('gamepads'), ['start streamer'])
  assert.deepEqual(room.ready('streamer'), [])
})

test('neither stream nor game starts before the gamepads exist', () => {
  const room = new Room({ desktop: true, audio: false, game: true })
  assert.deepEqual(room.dispatch({ type: 'begin' }), ['start desktop'])
  assert.deepEqual([room.ready('desktop'), room.open('admission')], [[], []])
  assert.deepEqual(room.open('gamepads'), ['start streamer', 'start game'])
})

test('a runner that the relay refuses never starts its game', () => {
  const room = new Room({ desktop: false, audio: false, game: true })
  assert.deepEqual(room.open('gamepads'), ['start streamer'])
  assert.deepEqual(room.ended('streamer', { fatal: true }), ['give-up streamer', 'done'])
  assert.deepEqual(room.open('admission'), ['done'])
})

test('a streamer that ends is started again and the game goes on', () => {
  const room = aRunningRoom()
  assert.deepEqual(room.ended('streamer'), ['retry streamer 500'])
  assert.equal(room.kinds()['game'], 'ready')
  assert.deepEqual(room.tick(), ['start streamer'])
  assert.deepEqual(room.ready('streamer'), [])
})

test('a game that ends is started again and nothing else', () => {
  const room = aRunningRoom()
  assert.deepEqual(room.ended('game'), ['retry game 500'])
  assert.deepEqual(room.tick(), ['start game'])
})

test('a game comes back although the streamer is away at that moment', () => {
  const room = aRunningRoom()
  room.ended('streamer')
  room.ended('game')
  assert.deepEqual(room.tick().toSorted(), ['start game', 'start streamer'])
})

for (const step of ['desktop', 'audio'] as const) {
  test(`${step} that ends takes streamer and game with it, and they come back after it`, () => {
    const room = aRunningRoom()
    assert.deepEqual(room.ended(step), [`retry ${step} 500`, 'stop game', 'stop streamer'])
    assert.deepEqual(room.ended('game'), [])
    assert.deepEqual(room.tick(), [], 'the old streamer still runs')
    assert.deepEqual(room.ended('streamer'), [`start ${step}`])
    assert.deepEqual(room.ready(step).toSorted(), ['start game', 'start streamer'])
    assert.equal(room.kinds()[step === 'desktop' ? 'audio' : 'desktop'], 'ready')
  })
}

test('a desktop that lives and cannot be reached is replaced, and the game starts on the new one', () => {
  const room = aRunningRoom()
  room.ended('game')
  room.tick()
  assert.deepEqual(room.ended('game', { lacks: 'desktop' }), ['retry game 1000', 'stop streamer', 'stop desktop'])
  assert.deepEqual(room.ended('desktop'), [])
  assert.deepEqual(room.ended('streamer'), ['start desktop'])
  assert.deepEqual(room.ready('desktop'), ['start streamer'])
  assert.deepEqual(room.tick(), ['start game'])
  assert.equal(room.kinds()['audio'], 'ready')
})

test('a desktop that was there before the room is not ours to replace', () => {
  const room = aRunningRoom({ desktop: false, audio: false, game: true })
  assert.deepEqual(room.ended('game', { lacks: 'desktop' }), ['retry game 500'])
})

test('the waits double from 500 ms to 30 s', () => {
  const room = aRunningRoom()
  const waits: string[] = []
  for (let i = 0; i < 9; i++) {
    waits.push(...room.ended('game'))
    room.tick()
  }
  assert.deepEqual(
    waits.map((text) => Number(text.split(' ')[2])),
    [500, 1000, 2000, 4000, 8000, 16000, 30000, 30000, 30000],
  )
})

test('a minute of health makes the next wait short again', () => {
  const room = aRunningRoom()
  for (let i = 0; i < 4; i++) {
    room.ended('game')
    room.tick()
  }
  room.ready('game')
  room.nowMs += STEP_RESTARTS.goodRunMs - 1
  assert.deepEqual(room.ended('game'), ['retry game 8000'])
  room.tick()
  room.ready('game')
  room.nowMs += STEP_RESTARTS.goodRunMs
  assert.deepEqual(room.ended('game'), ['retry game 500'])
})

test('who quits the game, or whose film is over, gets it again at once, however often', () => {
  const room = aRunningRoom()
  for (let i = 0; i < 20; i++) {
    room.nowMs += PLAYED_MS
    assert.deepEqual(room.ended('game', { inOrder: true }), ['retry game 0', 'start game'])
    room.ready('game')
  }
  room.nowMs += PLAYED_MS
  assert.deepEqual(room.ended('game'), ['retry game 500'], 'a crash waits as before')
})

test('a game that shows itself and ends at once, again and again, does not spin', () => {
  const room = aRunningRoom()
  for (const waitMs of [500, 1000, 2000, 4000]) {
    assert.deepEqual(room.ended('game', { inOrder: true }), [`retry game ${waitMs}`])
    room.tick()
    room.ready('game')
  }
})

test('a desktop or sound server that ends in order waits like one that fails', () => {
  const room = aRunningRoom()
  room.nowMs += PLAYED_MS
  assert.equal(room.ended('audio', { inOrder: true })[0], 'retry audio 500')
})

test('a step that never worked is given up after a few failures, one that has worked never is', () => {
  const room = new Room()
  room.dispatch({ type: 'begin' })
  for (let i = 1; i < MAX_EARLY_FAILURES; i++) {
    assert.match(room.ended('desktop').join(), /^retry desktop/)
    room.tick()
  }
  assert.deepEqual(room.ended('desktop'), ['give-up desktop', 'stop audio'])

  const running = aRunningRoom()
  for (let i = 0; i < 20; i++) {
    assert.match(running.ended('game').join(), /^retry game/)
    running.tick()
  }
})

test('an end that nothing can heal ends the room in order', () => {
  const room = aRunningRoom()
  assert.deepEqual(room.ended('streamer', { fatal: true }), ['give-up streamer', 'stop game'])
  assert.deepEqual(room.ended('game'), ['stop audio'])
  assert.deepEqual(room.ended('audio'), ['stop desktop'])
  assert.deepEqual(room.ended('desktop'), ['done'])
})

test('the room ends in reverse order, one step after the other', () => {
  const room = aRunningRoom()
  assert.deepEqual(room.dispatch({ type: 'end' }), ['stop game'])
  assert.deepEqual(room.ended('game'), ['stop streamer'])
  assert.deepEqual(room.ended('streamer'), ['stop audio'])
  assert.deepEqual(room.ended('audio'), ['stop desktop'])
  assert.deepEqual(room.ended('desktop'), ['done'])
})

test('a room can end at any moment of its start', () => {
  const room = new Room()
  assert.deepEqual(room.dispatch({ type: 'end' }), ['done'])

  const starting = new Room()
  starting.dispatch({ type: 'begin' })
  starting.ready('desktop')
  assert.deepEqual(starting.dispatch({ type: 'end' }), ['stop audio'])
  assert.deepEqual(starting.ready('audio'), [], 'too late')
  assert.deepEqual(starting.ended('audio'), ['stop desktop'])
  assert.deepEqual(starting.ended('desktop'), ['done'])
})

test('a room that ends starts nothing again', () => {
  const room = aRunningRoom()
  room.ended('game')
  assert.deepEqual(room.dispatch({ type: 'end' }), ['stop streamer'])
  assert.equal(nextTickMs(room.state), undefined)
  assert.deepEqual(room.ended('desktop'), [])
  assert.deepEqual(room.ended('streamer'), ['stop audio'])
  assert.deepEqual(room.ended('audio'), ['done'])
})

test('with onExit end the room finishes when its game is quit, and fails when it crashes or ends at once', () => {
  const after = (playedMs: number, end: Partial<EndInfo>): string[] => {
    const room = aRunningRoom(EVERYTHING, 'end')
    room.nowMs += playedMs
    return room.ended('game', end)
  }
  assert.deepEqual(after(PLAYED_MS, { inOrder: true }), ['finish game', 'stop streamer'])
  assert.deepEqual(after(PLAYED_MS, { inOrder: false }), ['give-up game', 'stop streamer'])
  assert.deepEqual(after(0, { inOrder: true }), ['give-up game', 'stop streamer'])
  assert.deepEqual(after(PLAYED_MS, { inOrder: true, lacks: 'desktop' }), [
    'retry game 0',
    'stop streamer',
    'stop desktop',
  ])
})

test('with onExit end, a game that never shows a window is given up after 1.5 s of waiting', () => {
  const room = new Room(EVERYTHING, 'end')
  room.dispatch({ type: 'begin' })
  room.open('gamepads', 'admission')
  for (const id of ['desktop', 'audio', 'streamer'] as const) room.ready(id)
  for (const expected of ['retry game 500', 'retry game 1000', 'give-up game']) {
    assert.equal(room.ended('game')[0], expected)
    room.tick()
  }
})
