// SPDX-License-Identifier: Apache-2.0
// The state machine of one room's stream: the encoder process, the relay and the media connection between them, each of
// which can fail and return. Pure: each event yields the next state and the effects that the host executes.
//
// An offer is good for one negotiation. If the relay reconnects after the offer was used, the encoder's webrtcbin is
// replaced, while capture and game keep running. If the encoder process dies, the relay keeps the room.

import { ERRORS } from '@nestri/protocol'
import type { RelayToRunner, StreamStats } from '@nestri/protocol'
import type { CommandBody, EncoderEvent, Started } from '../encoder/contract.ts'
import { withoutDebugText } from '../pipeline/fallback-reason.ts'
import { followDirectFrames } from './direct-frames.ts'
import { commandsFor, NO_OVERRIDES, withSeat } from './encoder-overrides.ts'
import type { EncoderOverrides } from './encoder-overrides.ts'
import { crashedEncoders, failedInUse, isOnGpu, isZeroCopy, NO_FAILURES } from './failed-encoders.ts'
import type { Effect, RunningState, SessionEnd, SessionEvent, SessionState, Step } from './session-types.ts'

/** Failed starts in a row after which a session that never streamed is given up. */
export const MAX_FAILED_STARTS = 5

/** Errors that a restart does not fix. */
const PERMANENT_ERRORS: ReadonlySet<string> = new Set(['ERR_ENCODER_UNAVAILABLE', 'ERR_ADDON', 'ERR_CONFIG'])

/** The state before anything happened, and the first start. */
export function startSession(): Step {
  return {
    state: {
      kind: 'running',
      encoder: { kind: 'starting', probing: '' },
      admitted: false,
      media: { kind: 'none' },
      negotiation: 0,
      failedStarts: 0,
      crashes: 0,
      failedConnections: 0,
      everStreamed: false,
      holders: {},
      overrides: NO_OVERRIDES,
      ...NO_FAILURES,
    },
    effects: [
      { kind: 'status', state: 'starting', reason: '' },
      { kind: 'start-encoder', failures: 0, ...NO_FAILURES },
    ],
  }
}

/** The next state and what to do. Events that do not fit the state change nothing. */
export function next(state: SessionState, event: SessionEvent): Step {
  if (state.kind === 'stopped') return { state, effects: [] }
  switch (event.type) {
    case 'encoder-started':
      return onStarted(state, event.started)
    case 'formats-changed':
      return { state, effects: state.admitted ? encoderMessage(state) : [] }
    case 'encoder-refused':
      return PERMANENT_ERRORS.has(event.code)
        ? ended({ exitCode: 1, reason: event.message, code: event.code })
        : onEncoderGone(state, { reason: event.message, crashed: false, code: event.code })
    case 'encoder-ended':
      return onEncoderGone(state, { ...event, code: 'ERR_PIPELINE' })
    case 'encoder-event':
      return onEncoderEvent(state, event.event)
    case 'restarted':
      return onRestarted(state, event.ok)
    case 'answer-failed':
      return renegotiate(state)
    case 'media-timeout':
      return event.negotiation === state.negotiation && state.media.kind === 'answered'
        ? renegotiate(state)
        : same(state)
    case 'admitted':
      return onAdmitted(state)
    case 'relay-lost':
      return onRelayLost(state, event.reason)
    case 'relay-message':
      return onRelayMessage(state, event.message)
    case 'stop':
      return ended({ exitCode: 0, reason: event.reason })
  }
}

function same(state: RunningState): Step {
  return { state, effects: [] }
}

function ended(end: SessionEnd): Step {
  return {
    state: { kind: 'stopped' },
    effects: [
      { kind: 'status', state: 'stopped', reason: end.reason },
      { kind: 'send', message: { type: 'bye', reason: end.reason.slice(0, 500) } },
      { kind: 'end', end },
    ],
  }
}

function onStarted(state: RunningState, { encoder: info, liveBitrate }: Started): Step {
  const effects: Effect[] = [{ kind: 'status', state: 'connecting', reason: '' }]
  if (state.admitted) effects.push({ kind: 'send', message: { type: 'encoder', encoder: info } })
  for (const body of commandsFor(state.overrides)) effects.push({ kind: 'command', body })
  return { state: { ...state, encoder: { kind: 'up', info, liveBitrate, restarting: false } }, effects }
}

function onEncoderGone(
  state: RunningState,
  { reason, crashed, code }: { reason: string; crashed: boolean; code: string },
): Step {
  // Drivers fail on this path above all, so it gets no second chance, and its encoder keeps its own.
  const blamesPath = usesZeroCopy(state)
  const zeroCopyFailure = blamesPath ? withoutDebugText(reason) : state.zeroCopyFailure
  const crashes = state.crashes + Number(crashed && !blamesPath)
  const blamed = crashed && !blamesPath ? crashedEncoders(state.encoder, crashes, reason) : []
  const excluded = [...state.excluded, ...blamed]
  const failures = blamesPath || blamed.length > 0 ? 0 : state.failedStarts + 1
  if (!state.everStreamed && failures >= MAX_FAILED_STARTS) return ended({ exitCode: 1, reason, code })
  const shown = isOnGpu(state.encoder) ? 'the encoder is restarting' : reason.slice(0, 500)
  return {
    state: {
      ...state,
      encoder: { kind: 'starting', probing: '' },
      media: { kind: 'none' },
      failedStarts: failures,
      crashes,
      excluded,
      zeroCopyFailure,
    },
    effects: [
      { kind: 'status', state: 'starting', reason },
      { kind: 'send', message: { type: 'interrupted', reason: shown } },
      { kind: 'start-encoder', failures, excluded, zeroCopyFailure },
    ],
  }
}

function usesZeroCopy({ encoder }: RunningState): boolean {
  return encoder.kind === 'up' && isZeroCopy(encoder.info)
}

function encoderMessage({ encoder }: RunningState): Effect[] {
  return encoder.kind === 'up' ? [{ kind: 'send', message: { type: 'encoder', encoder: encoder.info } }] : []
}

function onEncoderEvent(state: RunningState, event: EncoderEvent): Step {
  switch (event.type) {
    case 'probing':
      return state.encoder.kind === 'starting'
        ? { state: { ...state, encoder: { kind: 'starting', probing: event.name } }, effects: [] }
        : same(state)
    case 'offer':
      return useOffer({ ...state, media: { kind: 'offer', sdp: event.sdp } })
    case 'connection':
      return onConnection(state, event.state)
    case 'stats':
      return onStats(state, event.stats)
    case 'video-stall': {
      if (event.attempt !== 2) return same(state)
      const reason = `no picture for ${Math.round(event.stalledMs / 1000)} s (${event.stage})`
      if (usesZeroCopy(state) && event.stage !== 'packets')
        return onEncoderGone(state, { reason, crashed: false, code: 'ERR_VIDEO_STALL' })
      return { state, effects: [{ kind: 'send', message: { type: 'interrupted', reason, stalled: true } }] }
    }
    case 'pointer':
      // The event may have crossed a move to a relay that would refuse it.
      return {
        state,
        effects: state.admitted && state.overrides.sendsPointer ? [{ kind: 'send', message: event }] : [],
      }
    case 'error':
      return { state: withoutFailed(state, event), effects: [] }
    case 'status':
    case 'log':
    case 'video-transition':
    case 'input-ready':
    case 'player-screen':
    case 'screen-clock':
    case 'uplink':
    case 'load':
    case 'second-failed':
      return same(state)
  }
}

function onStats(state: RunningState, stats: StreamStats): Step {
  const { encoder } = state
  const effects: Effect[] = [{ kind: 'send', message: { type: 'stats', stats } }]
  if (encoder.kind !== 'up') return { state, effects }
  const followed = followDirectFrames(encoder, stats)
  const after = { ...state, encoder: { ...encoder, ...followed } }
  if (followed.info !== encoder.info && state.admitted) effects.push(...encoderMessage(after))
  return { state: after, effects }
}

function withoutFailed(state: RunningState, failure: Extract<EncoderEvent, { type: 'error' }>): RunningState {
  if (state.encoder.kind !== 'up') return state
  const failed = failedInUse(state.encoder.info, failure.encoder, failure.message)
  // The next encoder gets its own tries, so that software is always reached.
  return failed.length === 0 ? state : { ...state, excluded: [...state.excluded, ...failed], failedStarts: 0 }
}

/** Sends an unused offer where there is a relay for it. */
function useOffer(state: RunningState): Step {
  if (state.media.kind !== 'offer' || !state.admitted) return same(state)
  const negotiation = state.negotiation + 1
  return {
    state: { ...state, negotiation, media: { kind: 'offered' } },
    effects: [{ kind: 'send', message: { type: 'offer', negotiation, sdp: state.media.sdp } }],
  }
}

/** Asks for a new offer, unless the encoder is about to make one anyway. */
function renegotiate(state: RunningState, overlap = false): Step {
  const { encoder } = state
  if (encoder.kind !== 'up' || encoder.restarting || !state.admitted) return same(state)
  const failures = state.failedConnections
  return {
    state: {
      ...state,
      encoder: { ...encoder, restarting: true },
      media: { kind: 'none' },
      failedConnections: failures + 1,
    },
    effects: [
      { kind: 'status', state: 'connecting', reason: '' },
      { kind: 'restart-encoder', failures, overlap },
    ],
  }
}

function onRestarted(state: RunningState, ok: boolean): Step {
  const { encoder } = state
  if (encoder.kind !== 'up' || !encoder.restarting) return same(state)
  const settled: RunningState = { ...state, encoder: { ...encoder, restarting: false } }
  return ok ? same(settled) : renegotiate(settled)
}

function onConnection(state: RunningState, connection: Extract<EncoderEvent, { type: 'connection' }>['state']): Step {
  const { media } = state
  if (connection === 'connected' && (media.kind === 'answered' || media.kind === 'connected')) {
    return {
      state: { ...state, media: { kind: 'connected' }, everStreamed: true, failedStarts: 0, failedConnections: 0 },
      effects: media.kind === 'connected' ? [] : [{ kind: 'status', state: 'streaming', reason: '' }],
    }
  }
  if (connection === 'failed' && (media.kind === 'answered' || media.kind === 'connected')) return renegotiate(state)
  return same(state)
}

function onAdmitted(state: RunningState): Step {
  const { media } = state
  // A relay that never says whether anybody looks is taken to have viewers.
  const { state: awake, effects: wakes } = applyOverrides(state, { watched: true, sendsPointer: false })
  const admitted: RunningState = { ...awake, admitted: true, holders: {} }
  // Admitted without having lost a relay: another one has taken the room over, and the old one still shows it.
  const overlap = state.admitted && media.kind === 'connected'
  const step = media.kind === 'none' || media.kind === 'offer' ? useOffer(admitted) : renegotiate(admitted, overlap)
  return { state: step.state, effects: [...wakes, ...encoderMessage(state), ...step.effects] }
}

function onRelayLost(state: RunningState, reason: string): Step {
  if (!state.admitted) return same(state)
  const releases = Object.values(state.holders).map(release)
  return {
    state: { ...state, admitted: false, holders: {} },
    effects: [...(state.encoder.kind === 'up' ? releases : []), { kind: 'status', state: 'connecting', reason }],
  }
}

function release(viewer: string): Effect {
  return { kind: 'command', body: { type: 'release', viewer } }
}

function onRelayMessage(state: RunningState, message: RelayToRunner): Step {
  switch (message.type) {
    case 'answer':
      return onAnswer(state, message)
    case 'target-bitrate':
      return onTarget(state, message)
    case 'watched':
      return applyOverrides(state, { watched: message.watched })
    case 'send-pointer':
      return applyOverrides(state, { sendsPointer: message.on })
    case 'input-stream': {
      const { viewer, channel, streamId } = message
      return toEncoder(state, { type: 'input-stream', viewer, channel, streamId })
    }
    case 'input-stream-closed':
      return toEncoder(state, { type: 'input-stream-closed', streamId: message.streamId })
    case 'seat':
      return onSeat(state, message)
    case 'close':
      return ended({ exitCode: 0, reason: message.reason })
    case 'error':
      return message.final ? ended({ exitCode: 1, reason: message.message, code: message.code }) : same(state)
    case 'emulator':
    case 'format':
    case 'second-rendition':
    case 'admitted':
    case 'heartbeat':
    // Which relay it is, is the link's business (relay-link.ts).
    case 'relays':
    case 'migrate':
      return same(state)
  }
}

function onTarget(state: RunningState, message: Extract<RelayToRunner, { type: 'target-bitrate' }>): Step {
  const { type: _, halved = false, ...target } = message
  const applied = applyOverrides(state, { halved })
  return { ...applied, effects: [...applied.effects, { kind: 'target', ...target }] }
}

/** Changes what holds for this encoder and those to come. */
function applyOverrides(state: RunningState, change: Partial<EncoderOverrides>): Step & { state: RunningState } {
  const overrides = { ...state.overrides, ...change }
  const commands = state.encoder.kind === 'up' ? commandsFor(overrides, state.overrides) : []
  return { state: { ...state, overrides }, effects: commands.map((body) => ({ kind: 'command', body })) }
}

function onAnswer(state: RunningState, { negotiation, sdp }: Extract<RelayToRunner, { type: 'answer' }>): Step {
  if (state.media.kind !== 'offered' || negotiation !== state.negotiation) return same(state)
  return {
    state: { ...state, media: { kind: 'answered' } },
    effects: [
      { kind: 'command', body: { type: 'answer', sdp } },
      { kind: 'await-media', negotiation },
    ],
  }
}

/** Input streams belong to a connection: without one they are made anew by the relay. */
function toEncoder(state: RunningState, body: CommandBody): Step {
  const { media } = state
  const ready = media.kind === 'answered' || media.kind === 'connected'
  return { state, effects: ready ? [{ kind: 'command', body }] : [] }
}

function onSeat(state: RunningState, message: Extract<RelayToRunner, { type: 'seat' }>): Step {
  const { seat, holder, connected } = message
  const before = state.holders[seat]
  const { [seat]: _, ...others } = state.holders
  const holders = holder === null ? others : { ...others, [seat]: holder }
  const gone = before !== undefined && (before !== holder || !connected)
  const applied = applyOverrides({ ...state, holders }, withSeat(state.overrides, message))
  const releases = gone && state.encoder.kind === 'up' ? [release(before)] : []
  // Release last, so that a late gamepad message of the old holder cannot undo it.
  return { ...applied, effects: [...applied.effects, ...releases] }
}

/** Whether a refusal of the relay with this code is for good. */
export function isFinalCode(code: string): boolean {
  return code in ERRORS && !ERRORS[code as keyof typeof ERRORS].retry
}
