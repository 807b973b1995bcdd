// SPDX-License-Identifier: Apache-2.0
// Facts about a running room that several messages carry: what encodes it, how it is doing, who sits where.

import * as v from 'valibot'
import { formatChoices } from '../media/video-formats.ts'
import { linkId, removedLinks } from './access.ts'
import { gameHealth } from './game-health.ts'
import { MAX_GAMEPADS } from './gamepad.ts'
import { chosenName, counter, measure, roomName, shortText, text } from './message.ts'
import { gameFrames } from './gpu-verdict.ts'
import { playerNumber, seatTraits } from './players.ts'
import { videoLayout } from './video-layout.ts'

/** What really encodes the room, and why nothing better does (NestriRoom `status.encoder`). */
export const encoderInfo = v.object({
  /** GStreamer element, e.g. `x264enc`. */
  name: shortText,
  codec: v.picklist(['h264', 'h265', 'av1', 'vp8']),
  type: v.picklist(['hardware', 'software']),
  /** Memory path of the frames, e.g. `system`, `CUDAMemory`, `VAMemory`. */
  memory: shortText,
  /** Why the best encoder that was asked for was not taken; empty when nothing was given up. */
  fallbackReason: text,
  rejected: v.pipe(v.array(v.object({ name: shortText, reason: text })), v.maxLength(32)),
  /** Present if H.264 is encoded in the High profile. */
  h264Profile: v.exactOptional(v.literal('high')),
  /** Why the CPU copies the frames although the room asks for zero copy, in one sentence. */
  copyReason: v.exactOptional(text),
  /** Where the pictures come from. */
  capture: v.exactOptional(v.picklist(['test', 'x11', 'wayland'])),
  /** What draws the desktop: a GPU in the words of its driver, or `software`. */
  renderer: v.exactOptional(text),
  /** Why the CPU draws although the room may use a GPU, with the remedy, in one sentence. */
  rendererReason: v.exactOptional(text),
  /** Which kinds of games the GPU draws, by a frame of each. Missing if they were not tried. */
  drawing: v.exactOptional(gameFrames),
  /** The same for EGL. Relays of 0.4.0 would refuse it in `drawing`. */
  eglDrawing: v.exactOptional(gameFrames),
  /** For the flavor `windows`: what draws Direct3D, such as `DXVK on AMD Radeon RX 7600` or `WineD3D, because ...`. */
  direct3d: v.exactOptional(text),
  /** Stages in which the processor copies every frame: `capture`, `conversion`, `upload`, `encoder`. Empty = none. */
  copies: v.exactOptional(v.pipe(v.array(shortText), v.maxLength(8))),
  /** Present while the game hands its frames directly to the encoder. Interruptions of some seconds do not show here. */
  directFrames: v.exactOptional(v.literal(true)),
  layout: v.exactOptional(videoLayout),
})
export type EncoderInfo = v.InferOutput<typeof encoderInfo>

/** Why key frames were made since the encoder started. */
const keyFramesByReason = v.object({
  start: counter,
  join: counter,
  pli: counter,
  drop: counter,
  request: counter,
  unasked: counter,
})

/** Why an emulated game does not continue exactly where its last session ended. */
const gameResume = v.object({
  /**
   * `checkpoint`: that session was killed, and the game continues from a state of before. `newer-save`: it was killed
   * too, and the game boots with its battery save. `changed-rom`: the game boots, because the state is of another ROM.
   */
  cause: v.picklist(['checkpoint', 'newer-save', 'changed-rom']),
  /** When that state or battery save was written. */
  savedAtUnixMs: v.exactOptional(counter),
})
export type GameResume = v.InferOutput<typeof gameResume>

/** What the room's program does. */
export const gameInfo = v.object({
  /**
   * `starting`: it shows no window yet; `playing`; `ended`: it ended by itself with status 0, as after Quit in its menu;
   * `failed`: it ended with an error or by a signal.
   */
  state: v.picklist(['starting', 'playing', 'ended', 'failed']),
  /** How it ended, in words; empty while it starts or plays. */
  reason: text,
  /** Milliseconds until it is started again; 0 = nothing is waited for. */
  againInMs: counter,
  /** Its processes are stopped until a player returns. The state stays `playing`. */
  paused: v.exactOptional(v.boolean()),
  /** With `paused`: its state was written for this pause, and the next start continues from it. */
  saved: v.exactOptional(v.boolean()),
  /** Present until the game's first players have left. */
  resume: v.exactOptional(gameResume),
  /** It is an emulator that takes `emulator` requests. */
  hasControls: v.exactOptional(v.boolean()),
  /** The volume on which it saves is almost full. */
  isHomeLow: v.exactOptional(v.boolean()),
})
export type GameInfo = v.InferOutput<typeof gameInfo>

const gamepadInfo = v.object({
  pad: counter,
  readers: counter,
  /** The viewer who has pressed it for some seconds while no program had it open. */
  unreadBy: v.exactOptional(shortText),
})

/** A gamepad that somebody has pressed. `index` is the `pad` of the viewer's input messages. */
const gamepadPlayer = v.object({ viewer: shortText, index: counter, player: playerNumber })
export type GamepadPlayer = v.InferOutput<typeof gamepadPlayer>

/** The runner's figures of the last second. Times in milliseconds, rates in kbit/s. */
export const streamStats = v.object({
  framesPerSecond: measure,
  /** The room's frame rate, or half of it for sharper video. */
  targetFramesPerSecond: v.exactOptional(measure),
  /** Frames that the game has shown through OpenGL, Vulkan or SDL. Missing until it has shown one that way. */
  gameFramesPerSecond: v.exactOptional(measure),
  /** Mean time from the game's request to show a frame until the driver has drawn it. Missing without such frames. */
  gameFrameWaitMs: v.exactOptional(measure),
  /** Nothing is captured or sent, because nobody watches. */
  resting: v.exactOptional(v.boolean()),
  bitrateKbps: measure,
  targetBitrateKbps: measure,
  encodeMsP50: measure,
  encodeMsP99: measure,
  /** Frame captured to its last RTP packet handed to the transport. */
  captureToSendMsP50: measure,
  captureToSendMsP99: measure,
  framesCaptured: counter,
  /** Those of them that the game has handed directly to the encoder, and whether it does so now. Missing until it has. */
  framesDirect: v.exactOptional(counter),
  isDirect: v.exactOptional(v.boolean()),
  framesEncoded: counter,
  /** Frames dropped since start, by the stage that dropped them. */
  drops: v.object({
    capture: counter,
    queue: counter,
    encoder: counter,
    send: counter,
    network: v.exactOptional(counter),
  }),
  keyFrames: keyFramesByReason,
  audioPackets: counter,
  inputEvents: counter,
  inputRejected: counter,
  /** Gamepads that are plugged in, and how many times the game has each open. */
  pads: v.exactOptional(v.pipe(v.array(gamepadInfo), v.maxLength(MAX_GAMEPADS))),
  /** Which player each gamepad is, also a mapped one. */
  gamepadPlayers: v.exactOptional(v.pipe(v.array(gamepadPlayer), v.maxLength(MAX_GAMEPADS))),
  /**
   * Whether the room chooses when it takes each picture, because its programs draw faster than the stream: then a player's
   * page may ask for pictures that suit its screen.
   */
  choosesMoment: v.exactOptional(v.boolean()),
  /** Whether the game can run at the rate of a player's screen; players then send `clock` messages. Missing = no. */
  followsScreen: v.exactOptional(v.boolean()),
  /** What players may share with the room's programs beside input. */
  shares: v.exactOptional(v.object({ clipboard: v.boolean(), microphone: v.boolean() })),
  /** Whether the video takes the size of the first player's window; players then send `screen` messages. Missing = no. */
  followsPlayer: v.exactOptional(v.boolean()),
  /** Whether pages can draw the pointer in place of the encoder; they then send `draw-pointer`. Missing = no. */
  sendsPointer: v.exactOptional(v.boolean()),
  /** Missing where the room has no program of its own. */
  game: v.exactOptional(gameInfo),
  /** Whether the game draws few frames because it cannot draw more. Missing if the runner cannot tell. */
  gameOverloaded: v.exactOptional(v.boolean()),
})
export type StreamStats = v.InferOutput<typeof streamStats>

/** Gamepads that players press in vain. A game that is still starting may yet open them. */
export function unreadGamepads(stats: StreamStats | null | undefined): NonNullable<StreamStats['pads']> {
  return stats?.game?.state === 'playing' ? (stats.pads ?? []).filter(({ unreadBy }) => unreadBy !== undefined) : []
}

/** One numbered place that may send input. */
export const seatInfo = v.object({
  seat: counter,
  /** Viewer who holds it, or null. */
  holder: v.nullable(shortText),
  /** False while the holder's connection is lost and the seat is kept for it. */
  connected: v.boolean(),
  /**
   * Whether keyboard and mouse are in this seat: they belong to the first seat that is taken, which may lend them. Gamepads
   * are in every seat.
   */
  keys: v.exactOptional(v.boolean()),
  /** The holder's page is hidden. */
  away: v.exactOptional(v.boolean()),
  /** What the holder calls himself. Missing where he says nothing. */
  name: v.exactOptional(chosenName),
  ...seatTraits.entries,
})
export type SeatInfo = v.InferOutput<typeof seatInfo>

/** Whether a player is connected, with a visible page. A device that is only a gamepad also needs a screen to look at. */
export function hasPlayer({ seats, isWatched }: { seats: readonly SeatInfo[]; isWatched: boolean }): boolean {
  const isPresent = ({ connected, away }: SeatInfo): boolean => connected && away !== true
  const screens = seats.filter(({ inputOnly }) => inputOnly !== true)
  const isShown = screens.length === 0 ? isWatched : screens.some(isPresent)
  return isShown && seats.some((seat) => isPresent(seat) && seat.screenOnly !== true)
}

export const roomStates = ['waiting', 'live', 'ended'] as const
/** `waiting`: no runner (yet, or lost); `live`: media flows; `ended`: closed for good. */
export type RoomState = (typeof roomStates)[number]

/**
 * Why a room is in its state, as a stable word beside the reason. `not-announced`: no runner came yet; `starting`: it is
 * admitted, no media flowed yet; `interrupted`: it says that there is no picture; `stalled`: its capture or encoder stands
 * still; `media-lost`: its media connection was lost; `runner-lost`: its control connection was lost; `runner-left`: it said
 * goodbye; `live`; `closed`.
 */
export const roomCodes = [
  'not-announced',
  'starting',
  'live',
  'interrupted',
  'stalled',
  'media-lost',
  'runner-lost',
  'runner-left',
  'closed',
] as const
export type RoomCode = (typeof roomCodes)[number]

export const waitStates = ['asleep', 'suspended', 'failed', 'queued', 'pending', 'starting'] as const
/**
 * What a room without a runner waits for, as its operator tells the relay at which somebody waits for it. `asleep`: for a
 * player who wakes it; `suspended`: for its host, who wants it so; `failed`: for its host, who has to mend it; `queued`: for a
 * GPU or a quota; `pending`: for something else that it needs, such as a volume that another room has; `starting`.
 */
export const waitStatus = v.object({
  state: v.picklist(waitStates),
  /** The room's access generation: who has an older link does not wake it. */
  generation: counter,
  /** Place among the rooms that wait for the same GPU, 1 = next, and how many these are. Missing where there is no such queue. */
  position: v.exactOptional(counter),
  length: v.exactOptional(counter),
  /** When a GPU is free for it at the latest. Missing where nobody knows. */
  latestUnixMs: v.exactOptional(counter),
  /** A WaitCause. Readers ignore one that they do not know. */
  cause: v.exactOptional(v.pipe(v.string(), v.maxLength(32))),
})
export type RoomWaitStatus = v.InferOutput<typeof waitStatus>

/** One room as `GET /api/rooms` shows it: the operator's and the room list's source of facts. */
export const roomInfo = v.object({
  /** ULID of this life of the room on this relay. */
  id: shortText,
  room: roomName,
  /** Told to operators only: uid of the NestriRoom that the runner serves, once one has come. */
  uid: v.exactOptional(shortText),
  /** Told to operators only: what they last told of the room; null = nothing. */
  outlook: v.exactOptional(v.nullable(waitStatus)),
  /** Told to operators only: whether a player wants the room to be woken. */
  wake: v.exactOptional(v.boolean()),
  /** Told to operators only. Missing if the room has no game, and from runners and relays before 0.4.0. */
  health: v.exactOptional(gameHealth),
  /** For the host of a library's session: the ids in the passes of its viewers, on all relays. */
  passes: v.exactOptional(v.array(linkId)),
  epoch: counter,
  state: v.picklist(roomStates),
  code: v.picklist(roomCodes),
  /** In words; empty while the room is live. */
  reason: text,
  public: v.boolean(),
  /** Since when it is in this state; 0 = not known, because another relay carries the room. */
  sinceUnixMs: counter,
  players: counter,
  spectators: counter,
  seats: v.array(seatInfo),
  encoder: v.nullable(encoderInfo),
  /** What its runner can change to. Missing if it cannot, and for rooms of other relays. */
  formats: v.exactOptional(v.fallback(formatChoices, [])),
  stats: v.nullable(streamStats),
})
export type RoomInfo = v.InferOutput<typeof roomInfo>

/** The last refusal of runners that wanted a room here. */
export const runnerRefusal = v.object({
  /** Room that was asked for; nobody vouches for it where the token was refused. */
  room: roomName,
  epoch: counter,
  /** Code of errors.ts. */
  code: shortText,
  message: text,
  atUnixMs: counter,
  /** Refusals of this room in a row. */
  count: counter,
})
export type RunnerRefusal = v.InferOutput<typeof runnerRefusal>

/** Whether a viewer of a room with short links got video. */
export const joinResult = v.object({
  /** A ULID. */
  id: shortText,
  room: roomName,
  /** The start of the hash of the listed link that it came by. */
  link: shortText,
  name: v.exactOptional(chosenName),
  /** Whether it came from a public address. */
  isOutside: v.boolean(),
  /** `unreachable`: no media port answered it. `unanswered`: it did not accept the offer. */
  result: v.picklist(['video', 'unreachable', 'unanswered']),
})
export type JoinResult = v.InferOutput<typeof joinResult>

/** An IP address or the name of a host. */
const hostText = v.pipe(v.string(), v.maxLength(253))

/** A relay's place in the mesh. */
export const meshInfo = v.object({
  peerId: shortText,
  /** Peer ids of the other relays that it hears from. */
  members: v.pipe(v.array(shortText), v.maxLength(10_000)),
})
export type MeshInfo = v.InferOutput<typeof meshInfo>

/** How a relay is reached from outside, as it sees it itself. */
export const reachInfo = v.object({
  /** Addresses, names and outside port numbers of its exposure file: all that follows is about these. */
  addresses: v.pipe(v.array(hostText), v.maxLength(16)),
  ports: v.record(v.pipe(v.string(), v.maxLength(5)), counter),
  /** The same addresses after names were looked up; a name that is still one stands for no address. */
  found: v.pipe(v.array(hostText), v.maxLength(64)),
  /** IP addresses from which the newest viewers came whose media connected, of their pages and of their media. */
  viewers: v.pipe(v.array(shortText), v.maxLength(16)),
})
export type ReachInfo = v.InferOutput<typeof reachInfo>

/** Body of `GET /api/rooms`, and of each `rooms` event of `GET /api/rooms?watch=1` (server-sent events, whole list each time). */
export const roomList = v.object({
  rooms: v.array(roomInfo),
  /** Whether the relay takes in nobody new. */
  draining: v.optional(v.boolean(), false),
  /** Told to operators only: runners that were refused in the last ten minutes and have not been admitted since. */
  refusals: v.optional(v.array(runnerRefusal), []),
  /** Told to operators only; missing where the relay stands alone. */
  mesh: v.exactOptional(meshInfo),
  /** Told to operators only. */
  reach: v.exactOptional(reachInfo),
  /** For operators and homes: the latest results, oldest first. Missing if there are none. */
  joins: v.exactOptional(v.array(joinResult)),
  /** For the host of a library's sessions: the ids in the passes that get video on this relay. Missing before 0.5.0. */
  passesWithVideo: v.exactOptional(v.array(linkId)),
  /** Those of them whose media travels on their WebSocket. Missing if there are none. */
  passesOnSocket: v.exactOptional(v.array(linkId)),
  /** For operators only: rooms with removed links. */
  removals: v.exactOptional(v.array(v.object({ room: roomName, links: removedLinks }))),
})
export type RoomList = v.InferOutput<typeof roomList>
