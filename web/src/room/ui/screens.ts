// SPDX-License-Identifier: Apache-2.0
// Maps the page's state to a status screen. Pure. Every state has a text that says what is happening, what comes next,
// and what the user can do.

import { causeText, isSwitchOff, type Refusal } from '@nestri/protocol'
import type { Role, RoomState, ViewerWaitStatus } from '@nestri/protocol'
import {
  type Connection,
  formatWaitStatus,
  gameMessage,
  type GameStatus,
  isFormatRefusal,
  SOUND_ONLY,
} from '@nestri/viewer'
import type { MediaState } from '../media/media-path.ts'
import { sentence } from '../../shared/text.ts'
import { PASS_REFUSED, refusalText } from './refusals.ts'

/** Everything that decides what is shown over the picture. */
export interface ScreenInput {
  room: string
  connection: Connection
  /** Last `room-state`; undefined before the first. */
  roomState: { state: RoomState; reason: string; outlook?: ViewerWaitStatus } | undefined
  /** undefined before the first welcome. */
  role: Role | undefined
  media: MediaState
  /** Why the room keeps a format that this browser cannot decode. */
  formatRefusal?: Refusal | undefined
  /** `none` = no frame yet, `frozen` = an old frame stands still, `moving` = frames come. */
  video: 'none' | 'frozen' | 'moving'
  /** The browser refuses to play before a click. */
  paused: boolean
  /** The relay sends no video, because the line is too slow. */
  soundOnly?: boolean
  /** What the room's program does, while it does not play. */
  game: GameStatus | undefined
  /** Whether a person has started playback with a click; before, the picture is a muted preview. */
  started: boolean
  online: boolean
  /** Whether the browser is Firefox, which decodes H.264 with a plugin. */
  firefox: boolean
  isInLibrary?: boolean
  isTester?: boolean
  /** Set if the page is only a gamepad. `isOpen` = input can be sent. */
  gamepad?: { isOpen: boolean; hasSeat: boolean }
  nowMs: number
}

export type ScreenKind =
  | 'connecting'
  | 'waiting'
  | 'asleep'
  | 'joining'
  | 'preview'
  | 'playing'
  | 'stalled'
  | 'sound-only'
  | 'interrupted'
  | 'reconnecting'
  | 'ended'
  | 'refused'
  | 'no-path'
  | 'undecodable'
  | 'unsupported'

export type ScreenAction = 'play' | 'wake' | 'retry' | 'rooms' | 'reload' | 'restart'

export interface Screen {
  kind: ScreenKind
  /** How much it covers: all, the picture dimmed, a small notice, nothing. */
  cover: 'full' | 'veil' | 'notice' | 'none'
  tone: 'busy' | 'calm' | 'bad'
  title: string
  text: string
  hint: string
  actions: readonly { action: ScreenAction; label: string }[]
  /** The code that support asks for; empty where there is none. */
  code: string
  /** For the host, and folded away. Only this may name settings and codes. */
  details: string
}

const RETRY = { action: 'retry', label: 'Try now' } as const
const ROOMS = { action: 'rooms', label: 'All rooms' } as const
const PLAY = { action: 'play', label: 'Play' } as const
const RECONNECTING = { cover: 'notice', title: 'Reconnecting', text: 'Your place is kept.' } as const
const WAKE = { action: 'wake', label: 'Play' } as const

/** Losses shorter than this many dials are shown as a small notice: most are over before anybody could read more. */
const QUIET_ATTEMPTS = 3
/** A room's own streamer shows its picture sooner after joining. */
const SOON_MS = 3_000

/** What the page shows now. */
export function screenOf(input: ScreenInput): Screen {
  const usual = roomScreen(input)
  if (input.isTester !== true) return usual
  if (mayBeOver(input, usual)) return screen('waiting', { title: 'One moment', text: 'Checking the game.' })
  // The game goes on in another tab, so this one must not offer to end it.
  if (usual.code === 'ERR_SUPERSEDED') return { ...usual, actions: usual.actions.slice(0, 1) }
  return usual.kind === 'reconnecting' && usual.code === '' ? { ...usual, text: '' } : usual
}

/** Only the portal knows whether a tester's session has ended, and why. Until it answers, the page claims nothing. */
function mayBeOver({ game, roomState }: ScreenInput, { kind, code, cover }: Screen): boolean {
  if (kind === 'reconnecting' && code === '') return cover !== 'notice'
  const hasStopped = game?.state === 'failed' || game?.state === 'ended'
  return (
    kind === 'ended' || code.startsWith('ERR_TOKEN') || (code === '' && (hasStopped || roomState?.state === 'waiting'))
  )
}

function roomScreen(input: ScreenInput): Screen {
  const { cause } = input.roomState?.outlook ?? {}
  // This stays while the page dials again, so that nobody is promised a restart.
  if (isSwitchOff(cause) && input.connection.kind !== 'refused') {
    const { heading: title = 'The host has switched off', text = '' } = causeText(cause) ?? {}
    return screen('ended', { tone: cause === 'off-saving' ? 'busy' : 'calm', title, text })
  }
  switch (input.connection.kind) {
    case 'refused':
      return refusedScreen(input, input.connection.refusal)
    case 'finished':
      return endedScreen(input)
    case 'dialing':
    case 'waiting':
      return awayScreen(input, input.connection)
    case 'joined':
      return joinedScreen(input)
  }
}

function joinedScreen(input: ScreenInput): Screen {
  const { roomState, media, formatRefusal } = input
  if (roomState?.state === 'ended') return endedScreen(input)
  if (roomState?.state === 'waiting') return withoutRunner(input, roomState.outlook)
  if (media.kind === 'unsupported') return unsupportedScreen(media)
  if (formatRefusal !== undefined && input.video !== 'moving') return formatScreen(input, formatRefusal)
  if (media.kind === 'undecodable') return undecodableScreen(input, media.codec)
  if (media.kind === 'no-path' && input.video !== 'moving') return noPathScreen(input, media)
  return input.gamepad === undefined ? mediaScreen(input) : gamepadScreen(input, input.gamepad)
}

function mediaScreen(input: ScreenInput): Screen {
  const { media } = input
  if (input.soundOnly === true) return soundOnlyScreen(input)
  if (input.paused && input.video !== 'moving') return pausedScreen()
  if (input.video === 'none') return joiningScreen(input)
  if (input.video === 'frozen') {
    return screen('stalled', {
      cover: 'notice',
      title: 'The video is frozen',
      text: media.kind === 'connected' ? 'Waiting for the next frame.' : 'Connecting again.',
    })
  }
  return videoScreen(input)
}

function gamepadScreen(input: ScreenInput, { isOpen, hasSeat }: NonNullable<ScreenInput['gamepad']>): Screen {
  if (!isOpen || input.media.kind !== 'connected')
    return input.started
      ? screen('reconnecting', RECONNECTING)
      : screen('joining', { title: `Joining ${input.room}`, text: 'This device becomes a gamepad.' })
  if (hasSeat) return videoScreen(input)
  return screen('waiting', { title: 'All players are taken', text: 'You join as soon as somebody leaves.' })
}

function joiningScreen({ room, media, connection, nowMs }: ScreenInput): Screen {
  const title = `Joining ${room}`
  if (media.kind !== 'connected') return screen('joining', { title, text: 'Connecting to the game.' })
  const isLong = connection.kind === 'joined' && nowMs - connection.sinceMs > SOON_MS
  return screen('joining', {
    title,
    text: 'Waiting for the first frame.',
    hint: isLong ? 'If a program such as OBS sends the video, it can take a few seconds to appear.' : '',
  })
}

/** The picture is there; what lies over it says only why it may show no game. */
function videoScreen({ room, started, game, nowMs }: ScreenInput): Screen {
  const kind = started ? 'playing' : 'preview'
  const actions = started ? [] : [PLAY]
  if (game !== undefined) {
    const { busy, ...text } = gameMessage(game, nowMs)
    return screen(kind, { cover: 'notice', tone: busy ? 'busy' : 'calm', actions, ...text })
  }
  const text = started ? { title: `Playing ${room}` } : { title: room, text: 'Muted preview' }
  return screen(kind, { cover: 'none', tone: 'calm', actions, ...text })
}

function soundOnlyScreen({ started, paused }: ScreenInput): Screen {
  return screen('sound-only', {
    ...SOUND_ONLY,
    cover: 'notice',
    tone: 'calm',
    actions: started && !paused ? [] : [PLAY],
  })
}

function pausedScreen(): Screen {
  return screen('preview', {
    cover: 'notice',
    tone: 'calm',
    title: 'Click to start',
    text: 'Your browser shows the picture only after a click.',
    actions: [PLAY],
  })
}

function withoutRunner(input: ScreenInput, outlook: ViewerWaitStatus | undefined): Screen {
  const seen = hasPlayed(input)
  // A game that comes back where it was is not started for the first time.
  if (outlook === undefined || (seen && ['pending', 'starting'].includes(outlook.state))) {
    return seen ? interruptedScreen(input) : waitingScreen(input)
  }
  const { wakes, busy, ...text } = formatWaitStatus(input.room, outlook, input.role === 'player')
  return screen(outlook.state === 'asleep' && !busy ? 'asleep' : 'waiting', {
    ...text,
    cover: seen ? 'veil' : 'full',
    tone: busy ? 'busy' : 'calm',
    actions: wakes ? [WAKE, ROOMS] : [ROOMS],
  })
}

function waitingScreen(input: ScreenInput): Screen {
  return screen('waiting', {
    title: `${input.room} is not running yet`,
    text: 'You are in the queue. The picture appears here by itself as soon as the game has started.',
    hint: reasonOf(input),
    actions: [ROOMS],
  })
}

function interruptedScreen(input: ScreenInput): Screen {
  return screen('interrupted', {
    cover: 'veil',
    title: 'The game was interrupted',
    text: 'You keep your place. The game goes on here by itself as soon as the room is back.',
    hint: causeText(input.roomState?.outlook?.cause)?.text ?? '',
    details: reasonOf(input),
    actions: [ROOMS],
  })
}

function endedScreen(input: ScreenInput): Screen {
  return screen('ended', {
    tone: 'calm',
    title: `${input.room} has ended`,
    text: (input.roomState?.state === 'ended' ? reasonOf(input) : '') || 'The host closed this room.',
    actions: [ROOMS, { action: 'reload', label: 'Look again' }],
  })
}

function awayScreen(input: ScreenInput, connection: Extract<Connection, { kind: 'dialing' | 'waiting' }>): Screen {
  const first = connection.attempt === 0
  const refusal = connection.refusal
  if (first && refusal === undefined) {
    return screen('connecting', { title: `Connecting to ${input.room}`, text: 'This takes a moment.' })
  }
  const next = nextDial(input, connection)
  if (refusal !== undefined) {
    const said = refusalText(refusal, ['The server is not ready', 'The page keeps trying.'])
    return screen('reconnecting', {
      ...said,
      text: `${said.text} ${next}`,
      code: refusal.code,
      actions: [RETRY, ROOMS],
    })
  }
  const shown = hasPlayed(input)
  // WebRTC's media does not need the socket that was lost: while frames come the game goes on.
  if (shown && (connection.attempt <= QUIET_ATTEMPTS || input.video === 'moving')) {
    return screen('reconnecting', RECONNECTING)
  }
  if (!input.online) {
    return screen('reconnecting', {
      cover: shown ? 'veil' : 'full',
      title: 'This device is offline',
      text: 'The page connects by itself as soon as the network is back.',
      actions: [RETRY],
    })
  }
  return screen('reconnecting', {
    cover: shown ? 'veil' : 'full',
    title: shown ? 'Connection lost' : 'The server does not answer',
    text: `${next} ${shown ? 'Your place is kept for a while.' : ''}`.trim(),
    hint: shown ? '' : 'It may be starting, or this device cannot reach it.',
    actions: [RETRY, ROOMS],
  })
}

function hasPlayed({ video, gamepad, started }: ScreenInput): boolean {
  return gamepad === undefined ? video !== 'none' : started
}

function nextDial(input: ScreenInput, connection: Extract<Connection, { kind: 'dialing' | 'waiting' }>): string {
  if (connection.kind === 'dialing') return 'Trying now.'
  return `Next try ${inSeconds(connection.untilMs - input.nowMs)}.`
}

function noPathScreen(input: ScreenInput, { untilMs, socket }: Extract<MediaState, { kind: 'no-path' }>): Screen {
  return screen('no-path', {
    cover: input.video === 'none' ? 'full' : 'veil',
    tone: 'bad',
    title: 'The game does not get through',
    text: `The server answers, but its stream does not arrive. Next try ${inSeconds(untilMs - input.nowMs)}.`,
    hint: `A firewall, proxy or VPN blocks WebRTC over UDP and over TCP. ${socket} Try another network, or tell the host.`,
    details: 'Allow UDP or TCP to the media ports of the relay, or set up a TURN server. (ERR_CONNECT_TIMEOUT)',
    code: 'ERR_CONNECT_TIMEOUT',
    actions: [{ action: 'restart', label: 'Try now' }, ROOMS],
  })
}

/** The codec that an ERR_CODEC is about, as its message names it. */
export function codecOf(refusal: Refusal): string {
  return /decode ([\w.]+(?: High)?)/.exec(refusal.message)?.[1] ?? "the room's video"
}

/** For formats that even current browsers may lack. */
const REMEDIES: Readonly<Record<string, string>> = {
  H265: 'Use nestri view, or Chrome or Safari on a device that decodes H.265, or ask the host to choose the codec h264.',
  'H264 High': 'Use Chrome, Edge or nestri view, or ask the host to choose the baseline profile.',
}

function undecodableScreen({ firefox, isInLibrary, isTester }: ScreenInput, codec: string): Screen {
  const lacksPlugin = firefox && /^h\.?264$/i.test(codec)
  const text = lacksPlugin
    ? 'Firefox needs its OpenH264 plugin for it, which is missing or switched off.'
    : 'The game is running, but its video format is not supported here.'
  const help = lacksPlugin
    ? 'Enable OpenH264 under Plugins in about:addons, use another browser,'
    : 'Use a current Chrome, Edge, Firefox or Safari,'
  const setting = codec === 'H264 High' ? 'spec.video.h264Profile to baseline' : 'spec.video.codec to vp8'
  return screen('undecodable', {
    tone: 'bad',
    title: `This browser cannot decode ${codec}`,
    text,
    hint: isInLibrary
      ? `${help} or ${isTester ? 'tell the host' : "ask the session's owner to restart the game for you"}.`
      : (REMEDIES[codec] ?? `${help} or ask the host to choose the codec vp8.`),
    code: 'ERR_CODEC',
    details: `For this browser, set ${setting}. (ERR_CODEC)`,
    actions: [{ action: 'reload', label: 'Try again' }, ROOMS],
  })
}

/** The room could change its format, and says why it does not. */
function formatScreen(input: ScreenInput, refusal: Refusal): Screen {
  const codec = codecOf(refusal)
  const plugin = input.firefox && codec === 'H.264' ? 'Firefox needs OpenH264, under Plugins in about:addons. ' : ''
  return {
    ...undecodableScreen(input, codec),
    text: sentence(refusal.message),
    hint: `${plugin}${refusal.hint}`,
    code: refusal.code,
    details: refusal.code,
  }
}

function unsupportedScreen({ reason, socket }: Extract<MediaState, { kind: 'unsupported' }>): Screen {
  return screen('unsupported', {
    tone: 'bad',
    title: 'This browser cannot stream games',
    text: `WebRTC is missing or off. ${socket}`,
    hint: 'Use a current Chrome, Edge, Firefox or Safari.',
    details: reason,
    actions: [ROOMS],
  })
}

function refusedScreen(input: ScreenInput, refusal: Refusal): Screen {
  if (refusal.code === 'ERR_CODEC') return undecodableScreen(input, codecOf(refusal))
  if (isFormatRefusal(refusal)) return formatScreen(input, refusal)
  const superseded = refusal.code === 'ERR_SUPERSEDED'
  const again = { action: 'retry', label: superseded ? 'Use this tab' : 'Try again' } as const
  const reload = { action: 'reload', label: 'Reload the page' } as const
  return screen('refused', {
    tone: superseded ? 'calm' : 'bad',
    ...(input.isInLibrary && refusal.code.startsWith('ERR_TOKEN') ? PASS_REFUSED : refusalText(refusal)),
    code: refusal.code,
    actions: [refusal.code === 'ERR_PROTOCOL_VERSION' ? reload : again, ROOMS],
  })
}

type ScreenParts = Partial<Omit<Screen, 'kind'>> & { title: string }

function screen(kind: ScreenKind, parts: ScreenParts): Screen {
  return { kind, cover: 'full', tone: 'busy', text: '', hint: '', actions: [], code: '', details: '', ...parts }
}

function reasonOf(input: ScreenInput): string {
  return sentence(input.roomState?.reason ?? '')
}

function inSeconds(ms: number): string {
  const seconds = Math.ceil(ms / 1000)
  return seconds <= 0 ? 'now' : `in ${seconds} s`
}
