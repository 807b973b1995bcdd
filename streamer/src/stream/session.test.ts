// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { RelayToRunner, StreamStats } from '@nestri/protocol'
import { MAX_FAILED_STARTS, next, startSession } from './session.ts'
import type { Effect, SessionEvent, SessionState } from './session-types.ts'

const FACTS = {
  name: 'x264enc',
  codec: 'h264',
  type: 'software',
  memory: 'system',
  fallbackReason: '',
  rejected: [],
} as const

const STARTED: SessionEvent = {
  type: 'encoder-started',
  started: { encoder: { ...FACTS, rejected: [] }, missing: [], liveBitrate: 'smooth' },
}
const ADMITTED: SessionEvent = { type: 'admitted' }

function offer(sdp: string): SessionEvent {
  return { type: 'encoder-event', event: { type: 'offer', sdp } }
}

function connection(state: 'connected' | 'disconnected' | 'failed'): SessionEvent {
  return { type: 'encoder-event', event: { type: 'connection', state } }
}

function relay(message: RelayToRunner): SessionEvent {
  return { type: 'relay-message', message }
}

function answer(negotiation: number): SessionEvent {
  return relay({ type: 'answer', negotiation, sdp: 'answer' })
}

const STREAMING: readonly SessionEvent[] = [STARTED, offer('one'), ADMITTED, answer(1), connection('connected')]

/** Runs events from the start and gives the last state, and the effects of the last event. */
function run(...events: readonly SessionEvent[]): { state: SessionState; effects: readonly Effect[] } {
  let step = startSession()
  for (const event of events) step = { ...next(step.state, event) }
  return step
}

/** Effects as short texts. */
function reported(effects: readonly Effect[]): string[] {
  return effects.map((effect) => {
    switch (effect.kind) {
      case 'send':
        return `send ${effect.message.type}`
      case 'command':
        return `command ${effect.body.type}`
      case 'status':
        return `status ${effect.state}`
      case 'start-encoder':
      case 'restart-encoder':
        return `${effect.kind} ${effect.failures}`
      case 'end':
        return `end ${effect.end.exitCode}`
      case 'target':
      case 'await-media':
        return effect.kind
    }
  })
}

test('a session starts by starting the encoder', () => {
  assert.deepEqual(reported(startSession().effects), ['status starting', 'start-encoder 0'])
})

test('an offer waits for the relay, and the relay for an offer', () => {
  assert.deepEqual(reported(run(STARTED, offer('one')).effects), [])
  assert.deepEqual(reported(run(STARTED, offer('one'), ADMITTED).effects), ['send encoder', 'send offer'])
  assert.deepEqual(reported(run(ADMITTED, STARTED).effects), ['status connecting', 'send encoder'])
  assert.deepEqual(reported(run(ADMITTED, STARTED, offer('one')).effects), ['send offer'])
})

test('an answer goes to the encoder, and media that flows is streaming', () => {
  assert.deepEqual(reported(run(STARTED, offer('one'), ADMITTED, answer(1)).effects), ['command answer', 'await-media'])
  assert.deepEqual(reported(run(...STREAMING).effects), ['status streaming'])
})

test('an answer to another negotiation is ignored', () => {
  assert.deepEqual(reported(run(STARTED, offer('one'), ADMITTED, answer(2)).effects), [])
})

test('a relay that comes back gets a new offer while the encoder process goes on', () => {
  const lost: SessionEvent = { type: 'relay-lost', reason: 'gone' }
  assert.deepEqual(reported(run(...STREAMING, lost).effects), ['status connecting'])
  assert.deepEqual(reported(run(...STREAMING, lost, ADMITTED).effects), [
    'send encoder',
    'status connecting',
    'restart-encoder 0',
  ])
  const { state, effects } = run(...STREAMING, lost, ADMITTED, offer('two'), { type: 'restarted', ok: true })
  assert.deepEqual(reported(effects), [])
  const step = next(state, answer(2))
  assert.deepEqual(reported(step.effects), ['command answer', 'await-media'])
})

test('an offer made while the relay was away is used when it comes back', () => {
  const lost: SessionEvent = { type: 'relay-lost', reason: 'gone' }
  const { effects } = run(STARTED, ADMITTED, lost, offer('one'), ADMITTED)
  assert.deepEqual(reported(effects), ['send encoder', 'send offer'])
})

test('attempts that fail before the relay admits us tell nothing new', () => {
  assert.deepEqual(reported(run(STARTED, { type: 'relay-lost', reason: 'refused' }).effects), [])
})

test('a media connection that fails is made anew, later each time, and never twice at once', () => {
  assert.deepEqual(reported(run(...STREAMING, connection('disconnected')).effects), [])
  const failed = run(...STREAMING, connection('failed'))
  assert.deepEqual(reported(failed.effects), ['status connecting', 'restart-encoder 0'])
  assert.deepEqual(reported(next(failed.state, connection('failed')).effects), [])
  const again = run(...STREAMING, connection('failed'), offer('two'), { type: 'restarted', ok: true }, answer(2), {
    type: 'media-timeout',
    negotiation: 2,
  })
  assert.deepEqual(reported(again.effects), ['status connecting', 'restart-encoder 1'])
})

test('a time-out of an earlier negotiation, or of one that connected, changes nothing', () => {
  assert.deepEqual(reported(run(...STREAMING, { type: 'media-timeout', negotiation: 1 }).effects), [])
})

test('a crash of the encoder is told to viewers and it is started again', () => {
  const { effects } = run(...STREAMING, { type: 'encoder-ended', reason: 'signal SIGSEGV', crashed: true })
  assert.deepEqual(reported(effects), ['status starting', 'send interrupted', 'start-encoder 1'])
})

test('a session that never streamed gives up after some failed starts, one that did does not', () => {
  const crash: SessionEvent = { type: 'encoder-ended', reason: 'signal SIGSEGV', crashed: true }
  const never = run(...Array.from({ length: MAX_FAILED_STARTS }, () => crash))
  assert.equal(never.state.kind, 'stopped')
  assert.deepEqual(reported(never.effects), ['status stopped', 'send bye', 'end 1'])
  const streamed = run(...STREAMING, ...Array.from({ length: 20 }, () => crash))
  assert.deepEqual(reported(streamed.effects), ['status starting', 'send interrupted', 'start-encoder 20'])
})

test('an encoder in which the process died while it was probed is left out of the next start', () => {
  const { effects } = run(
    { type: 'encoder-event', event: { type: 'probing', name: 'nvh264enc (CUDAMemory)' } },
    { type: 'encoder-ended', reason: 'signal SIGSEGV', crashed: true },
  )
  const start = effects.find((effect) => effect.kind === 'start-encoder')
  assert.deepEqual(start?.excluded, [{ name: 'nvh264enc (CUDAMemory)', reason: 'the process died: signal SIGSEGV' }])
  assert.equal(start?.failures, 0)
})

test('an encoder whose process was killed while it was probed is not blamed', () => {
  const { effects } = run(
    { type: 'encoder-event', event: { type: 'probing', name: 'x264enc' } },
    { type: 'encoder-ended', reason: 'signal SIGKILL', crashed: false },
  )
  const start = effects.find((effect) => effect.kind === 'start-encoder')
  assert.deepEqual(start?.excluded, [])
})

test('a hardware encoder that fails in use is left out of the next start, software is tried again', () => {
  const failed: SessionEvent = {
    type: 'encoder-event',
    event: { type: 'error', code: 'ERR_PIPELINE', message: 'out of sessions', encoder: 'nvh264enc (system)' },
  }
  const gone: SessionEvent = { type: 'encoder-ended', reason: 'exit code 1', crashed: false }
  const excludedOf = (effects: readonly Effect[]): unknown =>
    effects.find((effect) => effect.kind === 'start-encoder')?.excluded
  const hardware: SessionEvent = {
    type: 'encoder-started',
    started: { encoder: { ...FACTS, type: 'hardware', rejected: [] }, missing: [], liveBitrate: 'smooth' },
  }
  assert.deepEqual(excludedOf(run(hardware, failed, gone).effects), [
    { name: 'nvh264enc (system)', reason: 'it failed in use: out of sessions' },
  ])
  assert.deepEqual(excludedOf(run(STARTED, failed, gone).effects), [])

  const crash: SessionEvent = { type: 'encoder-ended', reason: 'SIGSEGV', crashed: true }
  assert.deepEqual(excludedOf(run(hardware, crash).effects), [])
  assert.deepEqual(excludedOf(run(hardware, crash, hardware, crash).effects), [
    { name: `${FACTS.name} (system)`, reason: 'it failed in use: SIGSEGV' },
  ])
  const manyEncoders = Array.from({ length: 6 }, () => [hardware, failed, gone]).flat()
  assert.equal(run(...manyEncoders).state.kind, 'running', 'each encoder has its own failed starts')
})

test('no encoder and no addon are given up at once with their code', () => {
  for (const code of ['ERR_ENCODER_UNAVAILABLE', 'ERR_ADDON']) {
    const { effects } = run({ type: 'encoder-refused', code, message: 'words' })
    assert.deepEqual(effects.at(-1), { kind: 'end', end: { exitCode: 1, reason: 'words', code } })
  }
  const capture = run({ type: 'encoder-refused', code: 'ERR_CAPTURE', message: 'words' })
  assert.deepEqual(reported(capture.effects), ['status starting', 'send interrupted', 'start-encoder 1'])
})

test('a closed room ends with 0, a final refusal with 1 and its words, another error is only told', () => {
  assert.deepEqual(reported(run(...STREAMING, relay({ type: 'close', reason: 'bye' })).effects), [
    'status stopped',
    'send bye',
    'end 0',
  ])
  const refusal = { type: 'error', code: 'ERR_ROOM_TAKEN', message: 'words', hint: '', final: true } as const
  assert.deepEqual(run(relay(refusal)).effects.at(-1), {
    kind: 'end',
    end: { exitCode: 1, reason: 'words', code: 'ERR_ROOM_TAKEN' },
  })
  assert.deepEqual(reported(run(...STREAMING, relay({ ...refusal, final: false })).effects), [])
})

test('input streams reach the encoder only over a connection', () => {
  const stream = relay({ type: 'input-stream', viewer: 'v', channel: 'input', streamId: 2 })
  assert.deepEqual(reported(run(STARTED, offer('one'), ADMITTED, stream).effects), [])
  assert.deepEqual(reported(run(STARTED, offer('one'), ADMITTED, answer(1), stream).effects), ['command input-stream'])
  assert.deepEqual(
    reported(run(...STREAMING, relay({ type: 'input-stream-closed', viewer: 'v', streamId: 2 })).effects),
    ['command input-stream-closed'],
  )
})

test('what a seat holds down is released when its holder changes, is lost, or the relay is lost', () => {
  const held = relay({ type: 'seat', seat: 0, holder: 'ann', connected: true })
  const seats = { kind: 'command', body: { type: 'seats', players: [{ viewer: 'ann', player: 0, isFixed: false }] } }
  assert.deepEqual(run(...STREAMING, held).effects, [seats])
  const releasesAnn = (effects: readonly Effect[]): void => {
    assert.deepEqual(
      effects.filter((effect) => effect.kind === 'command' && effect.body.type !== 'seats'),
      [{ kind: 'command', body: { type: 'release', viewer: 'ann' } }],
    )
  }
  releasesAnn(run(...STREAMING, held, relay({ type: 'seat', seat: 0, holder: 'bob', connected: true })).effects)
  releasesAnn(run(...STREAMING, held, relay({ type: 'seat', seat: 0, holder: null, connected: false })).effects)
  releasesAnn(run(...STREAMING, held, relay({ type: 'seat', seat: 0, holder: 'ann', connected: false })).effects)
  releasesAnn(run(...STREAMING, held, { type: 'relay-lost', reason: 'gone' }).effects)
})

test('a player without keyboard and mouse is known to each encoder, and to a relay that does not know of it all have them', () => {
  const seat = { type: 'seat', connected: true } as const
  const second = relay({ ...seat, seat: 1, holder: 'bob', keys: false })
  const gamepadsOnly = (effects: readonly Effect[]): unknown =>
    effects.flatMap((effect) => (effect.kind === 'command' && effect.body.type === 'pads-only' ? [effect.body] : []))
  assert.deepEqual(gamepadsOnly(run(...STREAMING, second).effects), [{ type: 'pads-only', viewers: ['bob'] }])
  const again = run(...STREAMING, second, { type: 'encoder-ended', reason: 'gone', crashed: true }, STARTED)
  assert.deepEqual(gamepadsOnly(again.effects), [{ type: 'pads-only', viewers: ['bob'] }])
  const lent = relay({ ...seat, seat: 1, holder: 'bob', keys: true })
  assert.deepEqual(gamepadsOnly(run(...STREAMING, second, lent).effects), [{ type: 'pads-only', viewers: [] }])
  assert.deepEqual(gamepadsOnly(run(...STREAMING, relay({ ...seat, seat: 1, holder: 'bob' })).effects), [])
})

test('a restarted encoder is told the seats, and a player who moved to another one still has no keyboard', () => {
  const seat = (seat: number, holder: string | null) =>
    relay({ type: 'seat', seat, holder, connected: true, keys: false })
  const crash = { type: 'encoder-ended', reason: 'gone', crashed: true } as const
  const { effects } = run(...STREAMING, seat(2, 'bob'), seat(1, 'bob'), seat(2, null), crash, STARTED)
  assert.deepEqual(
    effects.flatMap((effect) => (effect.kind === 'command' ? [effect.body] : [])),
    [
      { type: 'pads-only', viewers: ['bob'] },
      { type: 'seats', players: [{ viewer: 'bob', player: 1, isFixed: false }] },
    ],
  )
})

test('a player who wants it sharper gets half the frames, also from the next encoder', () => {
  const target = relay({ type: 'target-bitrate', bitrateKbps: 5_000, reason: 'wish', halved: true })
  const halves = (effects: readonly Effect[]): unknown =>
    effects.flatMap((effect) =>
      effect.kind === 'command' && effect.body.type === 'halved' ? [effect.body.halved] : [],
    )
  assert.deepEqual(halves(run(...STREAMING, target).effects), [true])
  assert.deepEqual(halves(run(...STREAMING, target, target).effects), [])
  const again = run(...STREAMING, target, { type: 'encoder-ended', reason: 'gone', crashed: true }, STARTED)
  assert.deepEqual(halves(again.effects), [true])
  const back = relay({ type: 'target-bitrate', bitrateKbps: 5_000, reason: 'wish' })
  assert.deepEqual(halves(run(...STREAMING, target, back).effects), [false])
})

test('viewers are told about a stall at its second rung', () => {
  const stall = (attempt: number): SessionEvent => ({
    type: 'encoder-event',
    event: { type: 'video-stall', stage: 'source', stalledMs: 2_500 * attempt, attempt },
  })
  assert.deepEqual(reported(run(...STREAMING, stall(1)).effects), [])
  assert.deepEqual(reported(run(...STREAMING, stall(2)).effects), ['send interrupted'])
})

test('a stopped session reacts to nothing', () => {
  const { state } = run({ type: 'stop', reason: 'asked' })
  assert.deepEqual(next(state, STARTED), { state: { kind: 'stopped' }, effects: [] })
})

test('the encoder hears whether anybody looks, also one that starts later, and a relay that says nothing has viewers', () => {
  const unwatched = relay({ type: 'watched', watched: false })
  assert.deepEqual(reported(run(...STREAMING, unwatched).effects), ['command watched'])
  assert.deepEqual(reported(run(...STREAMING, unwatched, unwatched).effects), [])
  assert.deepEqual(reported(run(ADMITTED, unwatched, STARTED).effects), [
    'status connecting',
    'send encoder',
    'command watched',
  ])
  const { effects } = run(...STREAMING, unwatched, { type: 'relay-lost', reason: 'gone' }, ADMITTED)
  assert.deepEqual(effects[0], { kind: 'command', body: { type: 'watched', watched: true } })
})

test('the pointer is sent only to the relay that has asked for it, also by a new encoder process', () => {
  const asked = relay({ type: 'send-pointer', on: true })
  const moved: SessionEvent = { type: 'encoder-event', event: { type: 'pointer' } }
  assert.deepEqual(reported(run(...STREAMING, asked).effects), ['command send-pointer'])
  assert.deepEqual(reported(run(...STREAMING, asked, moved).effects), ['send pointer'])
  assert.ok(reported(run(ADMITTED, asked, STARTED).effects).includes('command send-pointer'))
  assert.deepEqual(run(...STREAMING, asked, ADMITTED).effects[0], {
    kind: 'command',
    body: { type: 'send-pointer', on: false },
  })
  assert.deepEqual(run(...STREAMING, asked, ADMITTED, moved).effects, [])
})

test('zero copy gets no second chance after a crash or a stall, and its encoder is not blamed', () => {
  const onCard = (copies: string[]): SessionEvent => ({
    type: 'encoder-started',
    started: {
      encoder: { ...FACTS, name: 'vah264enc', type: 'hardware', rejected: [], capture: 'wayland', copies },
      missing: [],
      liveBitrate: 'key-frame',
    },
  })
  const crash: SessionEvent = { type: 'encoder-ended', reason: 'SIGSEGV', crashed: true }
  const stall: SessionEvent = {
    type: 'encoder-event',
    event: { type: 'video-stall', stage: 'encoder', stalledMs: 5_000, attempt: 2 },
  }
  const startAfter = (...events: SessionEvent[]) => run(...events).effects.find(({ kind }) => kind === 'start-encoder')
  const copying = { kind: 'start-encoder', failures: 0, excluded: [] }
  assert.deepEqual(startAfter(onCard([]), crash), { ...copying, zeroCopyFailure: 'SIGSEGV' })
  assert.deepEqual(startAfter(onCard([]), stall), { ...copying, zeroCopyFailure: 'no picture for 5 s (encoder)' })
  assert.equal(startAfter(onCard(['capture']), stall), undefined)
  assert.deepEqual(startAfter(onCard([]), crash, onCard(['capture']), crash), {
    ...copying,
    failures: 1,
    zeroCopyFailure: 'SIGSEGV',
  })
})

/** Takes a letter for each second: `d`irect, `i`ndirect or `r`esting. Gives what the relay is told, and in which second. */
function directReports(seconds: string): [number, boolean][] {
  let { state } = run(...STREAMING)
  return seconds.split('').flatMap((letter, second) => {
    const stats = { isDirect: letter === 'd', resting: letter === 'r' } as StreamStats
    const step = next(state, { type: 'encoder-event', event: { type: 'stats', stats } })
    state = step.state
    return step.effects.flatMap((effect): [number, boolean][] =>
      effect.kind === 'send' && effect.message.type === 'encoder'
        ? [[second, effect.message.encoder.directFrames === true]]
        : [],
    )
  })
}

test('the relay hears of direct frames after 2 s, and of their end after 15 s in which somebody watches', () => {
  assert.deepEqual(directReports('idididi'), [])
  assert.deepEqual(directReports(`dd${'i'.repeat(14)}d${'i'.repeat(14)}${'r'.repeat(60)}`), [[1, true]])
  assert.deepEqual(directReports(`dd${'i'.repeat(20)}`), [
    [1, true],
    [16, false],
  ])
})
