// SPDX-License-Identifier: Apache-2.0
// What the relay says of the room: whether its runner is connected, whether media flows, who watches, what encodes. Facts
// come from the relay alone, never from the pod. Pure.

import { EXIT_STATUS, exitStatusOf } from '@nestri/protocol'
import type { RoomInfo } from '@nestri/protocol'
import { earliest, graphicsView } from '@nestri/room'
import { timeMs, timestamp } from '../../api/conditions.ts'
import type { Condition } from '../../api/conditions.ts'
import { ANNOTATIONS } from '../../api/labels.ts'
import type { Room, RoomStatus } from '../../api/room.ts'
import type { Pod } from '../../kube/objects.ts'
import { hasRunner, isNewEpoch, storedCondition } from '../state/observed.ts'
import type { Observed } from '../state/observed.ts'
import { lockSuspectedAtMs } from './lost-nodes.ts'
import { silentAtMs } from './own-image.ts'
import type { RoomRelay } from './relay-pod.ts'
import type { Runner, Session } from './runner.ts'

type State =
  /** The operator has no view of a relay outside the cluster. */
  | { state: 'external' }
  /** The relay has no connection to the runner. `refused` = why it, or `noEncoder` = why nothing could be encoded. */
  | { state: 'away'; detail: string; refused?: string; noEncoder?: string; isLockedOut?: boolean; isSilent?: boolean }
  /** The runner is connected, and no media flows. */
  | { state: 'connected'; detail: string }
  /** The picture stands still. */
  | { state: 'stalled'; detail: string }
  /** `isHardware` = whether a GPU encodes; undefined until the runner has said it. */
  | { state: 'live'; isHardware: boolean | undefined }
  /** Until the relay pod has been heard, what was stored holds. */
  | { state: 'unheard'; connected: Condition; streaming: Condition }
  /** The operator does not reach the relay pod. */
  | { state: 'unreachable'; pod: string; namespace: string }

/** The stream, and what is known of the room because of it. */
export type Stream = State &
  Pick<Session, 'timestamps' | 'viewers' | 'roomID'> & {
    encoder: RoomStatus['encoder']
    /** Viewers who may play; undefined where the relay has not said. */
    players?: number
    /** When to look again although nothing changed, in Unix ms. */
    wakeAtMs: number | undefined
  }

/** Refusals younger than this are about the runner of now. */
const REFUSAL_MS = 60_000
/** Spectators who return within this time have only reconnected. */
const RECONNECT_MS = 60_000
const MAX_INT32 = 2_147_483_647

/** Finds out what the relay says, and notes when players could join and when the last viewer left. */
export function streamOf(observed: Observed, relay: RoomRelay, runner: Runner): Stream {
  const stream = streamAtRelay(observed, relay, runner)
  const { nowMs, pod, room } = observed
  const { spectatorsOnlyAt: _, ...others } = stream.timestamps
  const spectatorsOnlyAt = spectatorsOnlySince(observed, stream)
  const timestamps = { ...others, ...(spectatorsOnlyAt !== undefined && { spectatorsOnlyAt }) }
  const isReady = stream.state === 'live' || stream.state === 'external'
  if (isReady && !wasReady(timestamps, pod)) {
    // Never before its pod was made, whatever the two clocks say.
    timestamps.readyAt = timestamp(Math.max(nowMs, createdMs(pod)))
  }
  // Lost with the relay counts as well: whoever comes back has the whole idle time for it.
  const wasWatched = (room.status?.participants?.count ?? 0) > 0
  if (wasWatched && stream.viewers === 0) timestamps.lastActivityAt = timestamp(nowMs)
  return { ...stream, timestamps }
}

/** Since when the room has had spectators and no player. Only rooms that limit this time record it. */
function spectatorsOnlySince({ room, nowMs }: Observed, { players, viewers, timestamps }: Stream): string | undefined {
  const isLimited = room.spec.session.spectatorTimeoutSeconds > 0
  if (!isLimited || (players ?? 0) > 0) return undefined
  if (players === undefined || viewers === 0) return timestamps.spectatorsOnlyAt
  const wasWatched = (room.status?.participants?.count ?? 0) > 0
  const isSameVisit = wasWatched || nowMs - (timeMs(timestamps.lastActivityAt) ?? 0) < RECONNECT_MS
  return (isSameVisit ? timestamps.spectatorsOnlyAt : undefined) ?? timestamp(nowMs)
}

/** Whether players could join this incarnation already. */
export function wasReady({ readyAt }: Session['timestamps'], pod: Pod | undefined): boolean {
  const readyMs = timeMs(readyAt)
  return readyMs !== undefined && readyMs >= createdMs(pod)
}

function createdMs(pod: Pod | undefined): number {
  return timeMs(pod?.metadata.creationTimestamp) ?? 0
}

/** What the relay says, and what was stored where it says nothing. */
function streamAtRelay(observed: Observed, relay: RoomRelay, runner: Runner): Stream {
  const { room, relayLink, relayLostAtMs, info } = observed
  const { timestamps, viewers, roomID, epoch } = runner
  const encoder = isNewEpoch(room, epoch) ? undefined : room.status?.encoder
  const stored = { timestamps, viewers, roomID, encoder, wakeAtMs: undefined }
  const nobody = { ...stored, viewers: 0 }
  // A session that is over keeps its times.
  if (runner.state === 'finished' || runner.state === 'preempted') return { ...stored, state: 'away', detail: '' }
  if (runner.state !== 'running') return { ...nobody, ...notRunning(runner) }
  if (relay.kind === 'external') return { ...nobody, state: 'external' }
  const wakeAtMs = relayLink === 'unknown' ? relayLostAtMs : undefined
  if (relayLink !== 'connected') {
    // A relay pod that is away cannot say anything, and nothing plays there.
    if (relay.kind !== 'bound') return { ...nobody, state: 'away', detail: '' }
    const { pod, namespace } = relay.binding
    if (relayLink === 'lost') return { ...stored, state: 'unreachable', pod, namespace }
    const unheard = storedStream(room, epoch)
    if (unheard !== undefined) return { ...stored, ...unheard, wakeAtMs }
  }
  if (info !== undefined && info.epoch >= epoch) return { ...stored, ...reported(observed, info), wakeAtMs }
  return {
    ...nobody,
    ...refusedBy(observed, epoch),
    ...suspicions(observed, runner, wakeAtMs),
    state: 'away',
    detail: '',
  }
}

/** Whether a runner that the relay does not know waits for the lock of its home or is no runner, and when to ask again. */
function suspicions(
  observed: Observed,
  { timestamps }: Runner,
  wakeAtMs: number | undefined,
): { isLockedOut: boolean; isSilent: boolean; wakeAtMs: number | undefined } {
  const timesMs = wasReady(timestamps, observed.pod)
    ? []
    : [lockSuspectedAtMs(observed, timestamps), silentAtMs(observed)]
  const isDue = (atMs: number | undefined): boolean => observed.nowMs >= (atMs ?? Infinity)
  const [isLockedOut = false, isSilent = false] = timesMs.map(isDue)
  return { isLockedOut, isSilent, wakeAtMs: earliest(wakeAtMs, ...timesMs.filter((atMs) => !isDue(atMs))) }
}

/** Why there is no stream, where the last words of a runner explain it. */
function notRunning(runner: Runner): State {
  const away = { state: 'away', detail: '' } as const
  if (runner.state !== 'ended' && runner.state !== 'replaced') return away
  const { code, message } = runner.end
  if (code === 'ERR_ENCODER_UNAVAILABLE') return { ...away, noEncoder: message }
  return code !== undefined && exitStatusOf(code) === EXIT_STATUS.refused ? { ...away, refused: message } : away
}

function storedStream(room: Room, epoch: number): State | undefined {
  const [connected, streaming] = [storedCondition(room, 'RelayConnected'), storedCondition(room, 'Streaming')]
  if (connected === undefined || streaming === undefined) return undefined
  if (connected.reason === 'Suspended' || isNewEpoch(room, epoch)) return undefined
  return { state: 'unheard', connected, streaming }
}

function refusedBy({ refusal, nowMs }: Observed, epoch: number): { refused?: string } {
  const isOfNow = refusal !== undefined && refusal.epoch >= epoch && nowMs - refusal.atUnixMs < REFUSAL_MS
  return isOfNow ? { refused: `${refusal.message} (${refusal.code})` } : {}
}

/** What the relay tells. It is not trusted with more than the schema of the status takes. */
function reported(
  observed: Observed,
  info: RoomInfo,
): State & Pick<Stream, 'viewers' | 'players' | 'roomID'> & { encoder?: Stream['encoder'] } {
  const stats = {
    roomID: info.id.slice(0, 26),
    viewers: Math.min(MAX_INT32, info.players + info.spectators),
    players: info.players,
    ...(info.encoder === null ? {} : { encoder: encoderOf(observed, info.encoder) }),
  }
  const detail = info.reason === '' ? '' : `: ${info.reason}`
  if (!hasRunner(info)) return { ...stats, state: 'away', detail }
  if (info.code === 'stalled') return { ...stats, state: 'stalled', detail: info.reason }
  if (info.state !== 'live') return { ...stats, state: 'connected', detail }
  return {
    ...stats,
    state: 'live',
    isHardware: info.encoder === null ? undefined : info.encoder.type === 'hardware',
  }
}

function encoderOf(
  { room: { spec }, pod }: Observed,
  encoder: NonNullable<RoomInfo['encoder']>,
): NonNullable<Stream['encoder']> {
  const { name, codec, type, fallbackReason, copies, capture } = encoder
  const foundNoGpu = spec.gpu.mode === 'auto' && pod?.metadata.annotations?.[ANNOTATIONS.gpuResource] === undefined
  const { cpuReason, copyReason } = graphicsView(
    spec,
    encoder,
    foundNoGpu ? 'No GPU was available when the room started' : undefined,
  )
  return {
    name: name.slice(0, 64),
    codec,
    ...(codec === 'h264' && { h264Profile: encoder.h264Profile ?? 'baseline' }),
    type,
    zeroCopy: copies?.length === 0,
    ...(copyReason && { copyReason: copyReason.slice(0, 500) }),
    ...(encoder.directFrames && { directFrames: true }),
    ...(copies === undefined ? {} : { copies: copies.slice(0, 8).map((stage) => stage.slice(0, 64)) }),
    ...(capture === undefined ? {} : { capture }),
    ...drawingOf(encoder),
    ...(cpuReason && { cpuReason: cpuReason.slice(0, 1_024) }),
    fallbackReason: fallbackReason.slice(0, 500),
  }
}

function drawingOf({
  renderer,
  rendererReason,
  drawing = [],
  eglDrawing = [],
  direct3d,
}: NonNullable<RoomInfo['encoder']>): Partial<Stream['encoder']> {
  const frames = [...drawing, ...eglDrawing].slice(0, 6).map(({ onGpu, ...frame }) => ({ ...frame, onGPU: onGpu }))
  return {
    ...(renderer === undefined ? {} : { renderer: renderer.slice(0, 500) }),
    ...(rendererReason && { rendererReason: rendererReason.slice(0, 500) }),
    ...(frames.length > 0 && { drawing: frames }),
    ...(direct3d && { direct3d: direct3d.slice(0, 500) }),
  }
}
