// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ERRORS, NestriError } from '@nestri/protocol'
import type { ViewerWaitStatus } from '@nestri/protocol'
import type { Connection } from '@nestri/viewer'
import { type Screen, type ScreenInput, screenOf } from './screens.ts'

const JOINED: Connection = { kind: 'joined', attempt: 0, sinceMs: 0 }

/** A room that plays. */
function input(changes: Partial<ScreenInput> = {}): ScreenInput {
  return {
    room: 'doom',
    connection: JOINED,
    roomState: { state: 'live', reason: '' },
    role: 'player',
    media: { kind: 'connected' },
    video: 'moving',
    paused: false,
    game: undefined,
    started: true,
    online: true,
    firefox: false,
    nowMs: 10_000,
    ...changes,
  }
}

function refused(code: string): Screen {
  const info = ERRORS[code as keyof typeof ERRORS]
  const refusal = { code, message: info.message, hint: info.hint }
  return screenOf(input({ connection: { kind: 'refused', refusal }, video: 'none' }))
}

test('a tester gets one neutral screen for everything that may be the end of their session', () => {
  const waiting = (outlook?: object) => ({ state: 'waiting', reason: '', ...(outlook && { outlook }) })
  const cases = [
    { roomState: waiting() },
    { roomState: waiting({ state: 'failed', cause: 'home-full' }) },
    { roomState: waiting({ state: 'suspended', cause: 'off-saved' }) },
    { roomState: { state: 'ended', reason: 'the host closed it' } },
    { game: { state: 'failed', reason: 'SIGABRT', restartAtMs: undefined } },
    { connection: { kind: 'finished' } },
    { connection: { kind: 'waiting', attempt: 9, untilMs: 0 }, video: 'frozen' },
    { connection: { kind: 'refused', refusal: { code: 'ERR_TOKEN_REMOVED', message: '', hint: '' } } },
  ] as Partial<ScreenInput>[]
  for (const changes of cases) {
    const { title, text, hint, actions } = screenOf(input({ ...changes, isTester: true }))
    assert.deepEqual([title, text, hint, actions], ['One moment', 'Checking the game.', '', []])
  }
})

test('a page of the library does not say that its person was removed, because a restart also ends its access', () => {
  const connection = { kind: 'refused', refusal: { code: 'ERR_TOKEN_REMOVED', message: '', hint: '' } } as const
  const { title, text } = screenOf(input({ connection, isInLibrary: true }))
  assert.deepEqual([title, text], ['The server has closed this stream', ''])
})

test("a tester's tab that has lost the game to another one cannot end it", () => {
  const refusal = { code: 'ERR_SUPERSEDED', message: '', hint: '' }
  const { actions } = screenOf(input({ connection: { kind: 'refused', refusal }, isTester: true }))
  assert.deepEqual(actions, [{ action: 'retry', label: 'Use this tab' }])
})

test('a playing room shows nothing but the game', () => {
  const screen = screenOf(input())
  assert.equal(screen.kind, 'playing')
  assert.equal(screen.cover, 'none')
})

test('before the first click there is a muted preview with a play button', () => {
  const screen = screenOf(input({ started: false }))
  assert.equal(screen.kind, 'preview')
  assert.deepEqual(
    screen.actions.map(({ action }) => action),
    ['play'],
  )
})

test('a browser that starts no picture by itself gets a button, whatever it shows meanwhile', () => {
  for (const video of ['none', 'frozen'] as const) {
    for (const started of [false, true]) {
      const screen = screenOf(input({ paused: true, video, started }))
      assert.equal(screen.kind, 'preview')
      assert.notEqual(screen.cover, 'full')
      assert.match(screen.text, /click/)
    }
  }
  assert.equal(screenOf(input({ paused: true })).kind, 'playing', 'while the old picture goes on nothing is asked for')
})

test('a game that does not play is named over its black picture, before and after the first click', () => {
  const game = { state: 'ended', reason: '', restartAtMs: 12_500 } as const
  for (const started of [false, true]) {
    const screen = screenOf(input({ game, started }))
    assert.deepEqual([screen.kind, screen.cover], [started ? 'playing' : 'preview', 'notice'])
    assert.deepEqual([screen.title, screen.text], ['The game has ended', 'It starts again in 3 s.'])
  }
})

test('a room without a runner says what will happen, with the reason of the relay', () => {
  const roomState = { state: 'waiting', reason: 'no node with a GPU is free' } as const
  const screen = screenOf(input({ roomState, media: { kind: 'none' }, video: 'none' }))
  assert.equal(screen.kind, 'waiting')
  assert.match(screen.text, /by itself/)
  assert.equal(screen.hint, 'No node with a GPU is free.')
})

test('a room that is asleep has a Play button for players, and none once somebody has pressed it', () => {
  const asleep = (changes: Partial<ScreenInput>, wish?: 'open' | 'unheard'): Screen => {
    const outlook = { state: 'asleep', ...(wish !== undefined && { wish }) } as const
    return screenOf(input({ roomState: { state: 'waiting', reason: 'x', outlook }, video: 'none', ...changes }))
  }
  const actions = (screen: Screen): string[] => screen.actions.map(({ action }) => action)
  const screen = asleep({})
  assert.deepEqual([screen.kind, screen.title, screen.text], ['asleep', 'doom is asleep', 'Press Play to wake it.'])
  assert.deepEqual(actions(screen), ['wake', 'rooms'])
  assert.deepEqual(actions(asleep({ role: 'spectator' })), ['rooms'])
  assert.match(asleep({ role: 'spectator' }).text, /when a player opens it/)
  assert.deepEqual([asleep({}, 'open').title, actions(asleep({}, 'open'))], ['Waking doom', ['rooms']])
  assert.match(asleep({}, 'unheard').text, /Try again/)
  assert.deepEqual(actions(asleep({}, 'unheard')), ['wake', 'rooms'])
  assert.equal(asleep({ video: 'frozen' }).cover, 'veil', 'who watched when it fell asleep keeps the last picture')
})

test('a room without a runner says what it waits for, and offers nothing that is of no use', () => {
  const waiting = (outlook: ViewerWaitStatus, video: ScreenInput['video'] = 'none'): Screen =>
    screenOf(input({ roomState: { state: 'waiting', reason: '', outlook }, video }))
  assert.match(waiting({ state: 'suspended' }).text, /only the host can start it/)
  assert.match(waiting({ state: 'failed' }).text, /Tell its host/)
  assert.match(waiting({ state: 'queued' }).text, /full at the moment/)
  const second = waiting({ state: 'queued', position: 2, length: 5 })
  assert.equal(second.text, 'It is number 2 of 5 in the queue for a free GPU. The game appears here by itself.')
  const latestUnixMs = new Date(2026, 4, 1, 14, 32).getTime()
  assert.match(waiting({ state: 'queued', position: 1, length: 1, latestUnixMs }).text, /next in the queue.*by .*32/)
  assert.match(waiting({ state: 'pending' }).text, /not free yet/)
  assert.equal(waiting({ state: 'starting' }).title, 'doom is starting')
  assert.equal(waiting({ state: 'starting' }, 'frozen').kind, 'interrupted')
  for (const state of ['suspended', 'failed', 'queued', 'pending', 'starting'] as const) {
    assert.ok(
      waiting({ state }).actions.every(({ action }) => action === 'rooms'),
      state,
    )
  }
})

test('a runner that is lost keeps the last picture under the words', () => {
  const screen = screenOf(input({ roomState: { state: 'waiting', reason: 'the runner is gone' }, video: 'frozen' }))
  assert.equal(screen.kind, 'interrupted')
  assert.equal(screen.cover, 'veil')
})

test('an ended room offers the list, whichever way its end was told', () => {
  const byState = screenOf(input({ roomState: { state: 'ended', reason: 'the host closed it' } }))
  const byConnection = screenOf(input({ connection: { kind: 'finished' } }))
  for (const screen of [byState, byConnection]) {
    assert.equal(screen.kind, 'ended')
    assert.ok(screen.actions.some(({ action }) => action === 'rooms'))
  }
  assert.equal(byState.text, 'The host closed it.')
})

test('every code that the relay can refuse with is explained, with its code only in the details', () => {
  for (const code of Object.keys(ERRORS)) {
    if (code === 'ERR_CODEC' || code.startsWith('ERR_FORMAT_') || code === 'ERR_SUPERSEDED') continue
    const screen = refused(code)
    assert.equal(screen.kind, 'refused', code)
    assert.ok(screen.title.length > 0 && screen.text.length > 0, code)
    assert.ok(screen.details.includes(code), code)
    if (code !== 'ERR_ORIGIN' && code !== 'ERR_WEBSOCKET')
      assert.doesNotMatch(`${screen.title} ${screen.text} ${screen.hint}`, /relay|spec\.|ERR_|NESTRI_/, code)
    assert.equal(screen.code, code)
    assert.ok(screen.actions.length > 0, code)
  }
})

test('a tab that was superseded can take the seat back', () => {
  const screen = refused('ERR_SUPERSEDED')
  assert.equal(screen.tone, 'calm')
  assert.deepEqual(screen.actions[0], { action: 'retry', label: 'Use this tab' })
  assert.equal(screen.details, '')
})

test('a gamepad plays without video, and says why it does not', () => {
  const titleOf = (isOpen: boolean, hasSeat: boolean, started = true): string =>
    screenOf(input({ video: 'none', started, gamepad: { isOpen, hasSeat } })).title
  assert.match(titleOf(false, true, false), /^Joining/)
  assert.match(titleOf(true, true), /^Playing/)
  assert.equal(titleOf(true, false), 'All players are taken')
  assert.equal(titleOf(false, true), 'Reconnecting')
})

test('a page that is out of date is reloaded, not tried again', () => {
  assert.equal(refused('ERR_PROTOCOL_VERSION').actions[0]?.action, 'reload')
})

test('a short loss is a small notice over a picture that goes on', () => {
  const connection: Connection = { kind: 'waiting', attempt: 2, untilMs: 10_250 }
  assert.equal(screenOf(input({ connection })).cover, 'notice')
})

test('a long loss counts down and says that the place is kept', () => {
  const connection: Connection = { kind: 'waiting', attempt: 6, untilMs: 13_200 }
  const screen = screenOf(input({ connection, video: 'frozen' }))
  assert.equal(screen.kind, 'reconnecting')
  assert.equal(screen.cover, 'veil')
  assert.match(screen.text, /in 4 s.*place is kept/)
})

test('while frames still come a lost socket does not hide them', () => {
  const connection: Connection = { kind: 'waiting', attempt: 9, untilMs: 13_000 }
  assert.equal(screenOf(input({ connection, video: 'moving' })).cover, 'notice')
})

test('a device without a network is told so', () => {
  const connection: Connection = { kind: 'waiting', attempt: 5, untilMs: 13_000 }
  assert.match(screenOf(input({ connection, video: 'none', online: false })).title, /offline/)
})

test('a full room says why it waits and when it asks again', () => {
  const refusal = { code: 'ERR_ROOM_FULL', message: 'room doom is full: it already has 8 viewers', hint: 'Try later.' }
  const connection: Connection = { kind: 'waiting', attempt: 1, untilMs: 15_000, refusal }
  const screen = screenOf(input({ connection, video: 'none' }))
  assert.equal(screen.title, 'The room is full')
  assert.equal(screen.text, 'You can join when somebody has left. Next try in 5 s.')
})

test('who waits for the picture of a publisher that answers no requests, as OBS does, is told why it takes long', () => {
  const hintAfter = (nowMs: number): string => screenOf(input({ video: 'none', nowMs })).hint
  assert.equal(hintAfter(2_000), '')
  assert.match(hintAfter(4_000), /OBS.*a few seconds/)
})

test('a blocked path is told apart from a relay that does not answer', () => {
  const screen = screenOf(input({ media: { kind: 'no-path', untilMs: 12_000, socket: 'No HTTPS.' }, video: 'none' }))
  assert.equal(screen.kind, 'no-path')
  assert.match(screen.hint, /UDP.* No HTTPS\. /)
})

test('a browser without the decoder is named with the codec', () => {
  const screen = screenOf(input({ media: { kind: 'undecodable', codec: 'H264' }, video: 'none' }))
  assert.equal(screen.kind, 'undecodable')
  assert.match(screen.title, /H264/)
})

test('a Firefox without H.264 is not told to use Firefox, but of the plugin that it lacks', () => {
  const media = { kind: 'undecodable', codec: 'H264' } as const
  for (const screen of [
    screenOf(input({ media, firefox: true, video: 'none' })),
    screenOf(input({ connection: { kind: 'refused', refusal: refusalOf('h264') }, firefox: true, video: 'none' })),
  ]) {
    assert.match(screen.text, /OpenH264/)
    assert.match(screen.hint, /about:addons.*vp8/)
    assert.doesNotMatch(screen.hint, /Use a current/)
  }
  const other = screenOf(input({ media: { ...media, codec: 'AV1' }, firefox: true, video: 'none' }))
  assert.doesNotMatch(other.text, /OpenH264/)
})

function refusalOf(codec: string): { code: string; message: string; hint: string } {
  const { message, hint } = new NestriError('ERR_CODEC', { codec })
  return { code: 'ERR_CODEC', message, hint }
}

test("the relay's reason for keeping its format is shown, unless the video plays anyway", () => {
  const { code, message, hint } = new NestriError('ERR_FORMAT_IN_USE', { format: 'H.264' })
  const formatRefusal = { code, message, hint }
  const screen = screenOf(input({ formatRefusal, video: 'none', firefox: true }))
  assert.deepEqual([screen.kind, screen.title], ['undecodable', 'This browser cannot decode H.264'])
  assert.match(`${screen.text} ${screen.hint}`, /could not follow a change.*OpenH264.*starts by itself/)
  assert.equal(screenOf(input({ connection: { kind: 'refused', refusal: formatRefusal } })).text, screen.text)
  assert.notEqual(screenOf(input({ formatRefusal, video: 'moving' })).kind, 'undecodable')
})

test('a picture that stands still is said without hiding it', () => {
  const screen = screenOf(input({ video: 'frozen' }))
  assert.equal(screen.kind, 'stalled')
  assert.equal(screen.cover, 'notice')
})

test('every combination of states has a title', () => {
  const connections: Connection[] = [
    JOINED,
    { kind: 'dialing', attempt: 0, resume: false },
    { kind: 'dialing', attempt: 4, resume: true },
    { kind: 'waiting', attempt: 5, untilMs: 0 },
    { kind: 'finished' },
    { kind: 'refused', refusal: { code: 'ERR_NEW', message: 'x', hint: '' } },
  ]
  const medias: ScreenInput['media'][] = [
    { kind: 'none' },
    { kind: 'connecting' },
    { kind: 'connected' },
    { kind: 'no-path', untilMs: 0, socket: '' },
    { kind: 'undecodable', codec: 'AV1' },
  ]
  const states: ScreenInput['roomState'][] = [
    undefined,
    { state: 'waiting', reason: '' },
    { state: 'live', reason: '' },
    { state: 'ended', reason: '' },
  ]
  for (const connection of connections) {
    for (const media of medias) {
      for (const roomState of states) {
        for (const video of ['none', 'frozen', 'moving'] as const) {
          for (const [started, paused] of [
            [false, false],
            [true, false],
            [false, true],
          ] as const) {
            const screen = screenOf(input({ connection, media, roomState, video, started, paused }))
            assert.notEqual(screen.title, '')
            assert.ok(screen.cover !== 'none' || screen.kind === 'playing' || screen.kind === 'preview')
          }
        }
      }
    }
  }
})
