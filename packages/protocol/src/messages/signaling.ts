// SPDX-License-Identifier: Apache-2.0
// `WS /signal`: a viewer's page and its relay. The relay offers, the browser answers (no payload-type conflict, one
// round trip). The first message of a viewer is `hello`; every request is answered, refusals with a code of errors.ts.

import * as v from 'valibot'
import { decoderName, decoderNames, decoders } from '../media/decoders.ts'
import { emulatorAnswer, emulatorRequest } from './emulator.ts'
import { MAX_OTHER_RELAYS, MAX_SEATS } from './limits.ts'
import { chosenName, counter, measure, origin, roomName, sdp, shortText, text, token } from './message.ts'
import { MAX_LISTED_WAITING, playerNumber, playerReport, reportAction } from './players.ts'
import { drawPointer, pointerUpdate } from './pointer.ts'
import { encoderInfo, waitStatus, roomStates, seatInfo, streamStats } from './room-info.ts'
import { videoLayout, videoSize } from './video-layout.ts'

/** Version of this file's messages; a relay refuses others with ERR_PROTOCOL_VERSION. */
export const SIGNALING_VERSION = 1

/** SCTP stream ids that a viewer opens `negotiated` towards the relay; far above those that mediasoup hands out (0, 1, ...). */
export const INPUT_STREAM_ID = 100
export const MOTION_STREAM_ID = 101
/** `maxPacketLifeTime` of the motion channel: a later position makes an old one worthless. */
export const MOTION_LIFETIME_MS = 50

/** `sharper`: half the frames, each with twice the bits; `smoother`: less for each frame, so that none is late. */
export const quality = v.picklist(['automatic', 'sharper', 'smoother'])
export type Quality = v.InferOutput<typeof quality>

/** The video that a viewer gets. `none`: a spectator whose line carries neither has only sound. */
const rendition = v.picklist(['first', 'second', 'none'])
export type Rendition = v.InferOutput<typeof rendition>

const hello = v.object({
  type: v.literal('hello'),
  version: counter,
  room: roomName,
  /** Invite of the link. Absent only where the relay runs with NESTRI_AUTH=open. */
  token: v.optional(token),
  /** Resume token of an earlier `welcome`: takes the viewer back into its seat. Tried first. */
  resume: v.optional(token),
  /** Place that is asked for where no token says it (NESTRI_AUTH=open). */
  role: v.optional(v.picklist(['player', 'spectator'])),
  /** False: takes no seat until it asks for one, because whoever holds a phone may only want to watch. */
  takesSeat: v.exactOptional(v.boolean()),
  /** A player that is only a gamepad: its offers have the data section alone, and no echo stream. */
  inputOnly: v.exactOptional(v.boolean()),
  /** With an owner's pass: keeps the first seat, but uses no player number and none of the game's seats. */
  screenOnly: v.exactOptional(v.boolean()),
  /** What the viewer calls itself. */
  name: v.exactOptional(chosenName),
  /** What counts more where not everything can be had. Holds while the viewer plays in the first seat. */
  quality: v.exactOptional(quality),
  /** The viewer's own ceiling for the video's bitrate. */
  maxKbps: v.exactOptional(measure),
  /** The video keeps its full size at any bitrate, while the viewer has a seat. */
  pinned: v.exactOptional(v.boolean()),
  /** Whether the viewer understands `rendition` messages. */
  renditions: v.exactOptional(v.boolean()),
  /** A relay that does not carry the room itself refuses with ERR_ROOM_MOVED. */
  originOnly: v.exactOptional(v.boolean()),
  /** What the device decodes. Without it, the viewer is taken to decode the room's own format. */
  decoders: v.exactOptional(decoders),
})
/** Replaces the `decoders` of the hello. Only while `room-state` has `format`. */
const newDecoders = v.object({ type: v.literal('decoders'), decoders })
const answer = v.object({ type: v.literal('answer'), negotiation: counter, sdp })
/** A player asks for a seat. A free one is given at once, else its holder is asked. */
const seatAsk = v.object({ type: v.literal('seat-ask'), seat: counter })
/** The holder hands its seat to a viewer that asked, or to one of `waiting`. */
const seatGrant = v.object({
  type: v.literal('seat-grant'),
  seat: counter,
  to: shortText,
  lent: v.exactOptional(v.boolean()),
})
/** The holder says no to a viewer that asked. Only while `seats` has `canDecline`. */
const seatDecline = v.object({ type: v.literal('seat-decline'), seat: counter, to: shortText })
/** The holder gives its seat up. */
const seatRelease = v.object({
  type: v.literal('seat-release'),
  seat: counter,
  /** Because its page closes, so that it has the seat again if it is back in a moment: a reload looks the same. */
  leaving: v.exactOptional(v.boolean()),
})
/** The first player lends keyboard and mouse to the player of another seat, or takes them back. For seats that tell of `keys`. */
const seatLend = v.object({ type: v.literal('seat-lend'), seat: counter, lent: v.boolean() })
/** The holder's page is hidden, or visible again. */
const seatAway = v.object({ type: v.literal('seat-away'), away: v.boolean() })
/** The holder of `seat` becomes `player`, and whoever was that gets its number. */
const seatSwap = v.object({ type: v.literal('seat-swap'), seat: counter, player: playerNumber })
export const seatAction = v.variant('type', [
  seatAsk,
  seatGrant,
  seatDecline,
  seatRelease,
  seatLend,
  seatAway,
  seatSwap,
  reportAction,
])
export type SeatAction = v.InferOutput<typeof seatAction>
export function isSeatAction(message: { type: string }): message is SeatAction {
  return message.type.startsWith('seat-')
}
/** The page cannot decode or lost its media connection: asks for a new offer on a new transport. */
const restart = v.object({ type: v.literal('restart'), reason: text })
/** A player wants a room that is asleep to be started. */
const wake = v.object({ type: v.literal('wake') })
const listViewers = v.object({ type: v.literal('list-viewers') })
/** Disconnects a viewer and refuses its link from now on. */
const removeViewer = v.object({ type: v.literal('remove-viewer'), viewer: shortText })
/** Requests that only the player in charge may make. `viewers` answers the first two. */
export const moderation = v.variant('type', [listViewers, removeViewer, emulatorRequest, drawPointer])
export type Moderation = v.InferOutput<typeof moderation>
/** Asks for a `resume-token` with new links, so that each friend gets a different one. For relays that sent `playAlong`. */
const newLinks = v.object({ type: v.literal('new-links') })
/** The longest pause of one `cap-bitrate`. */
const MAX_CAP_PAUSE_MS = 500
/** From a player that passes the video on over a line of its own. */
const capBitrate = v.object({
  type: v.literal('cap-bitrate'),
  /** Replaces the previous cap, and counts while the player has a seat. */
  maxKbps: measure,
  /** Frames are skipped for so long, while a queue drains. */
  pauseMs: v.exactOptional(v.pipe(measure, v.maxValue(MAX_CAP_PAUSE_MS))),
  /** The only size that the player can decode. A room with a `layout` adds bars to reach it, up to its `maxSize`. */
  size: v.exactOptional(videoSize),
})
export type BitrateCap = v.InferOutput<typeof capBitrate>
/**
 * A viewer turns media on this socket on or off (socket-media.ts), and the relay confirms `on` once input can pass. While
 * it is on, offers still come, but input and congestion control stay with the socket.
 */
const socketMedia = v.object({ type: v.literal('socket-media'), on: v.boolean() })
/** The viewer's decoder needs a key frame on the socket. */
const keyFrame = v.object({ type: v.literal('key-frame') })
const ping = v.object({ type: v.literal('ping'), at: v.pipe(v.number(), v.finite()) })

export const viewerMessage = v.variant('type', [
  hello,
  newDecoders,
  answer,
  seatAsk,
  seatGrant,
  seatDecline,
  seatRelease,
  seatLend,
  seatAway,
  seatSwap,
  reportAction,
  restart,
  wake,
  listViewers,
  removeViewer,
  newLinks,
  capBitrate,
  emulatorRequest,
  drawPointer,
  socketMedia,
  keyFrame,
  ping,
])
export type ViewerMessage = v.InferOutput<typeof viewerMessage>

/** A STUN or TURN server as `RTCIceServer` has it: URLs of RFC 7064 and RFC 7065. */
export const iceServer = v.object({
  urls: v.pipe(v.array(text), v.minLength(1), v.maxLength(8)),
  username: v.exactOptional(shortText),
  credential: v.exactOptional(shortText),
})
export type IceServer = v.InferOutput<typeof iceServer>

const viewerTokens = {
  /** Replaces the invite from now on; sent again in `resume-token` when the seat changes or before it expires. */
  resume: token,
  /** For players whose link has not expired: lets a friend watch. Replaced as `resume` is. */
  guest: v.exactOptional(token),
  /** Like `guest`, but lets the friend play. */
  playAlong: v.exactOptional(token),
}
const welcome = v.object({
  type: v.literal('welcome'),
  version: counter,
  room: roomName,
  viewer: shortText,
  role: v.picklist(['player', 'spectator']),
  ...viewerTokens,
  /** The STUN servers among `iceServers`, as URLs. */
  stunServers: v.optional(v.pipe(v.array(shortText), v.maxLength(8)), []),
  /** Servers for the page's connection. Credentials are good for a day. */
  iceServers: v.optional(v.pipe(v.array(iceServer), v.maxLength(16)), []),
  /** Always true. A gateway of 0.4.0 sends `cap-bitrate` only if it is. */
  canCapBitrate: v.exactOptional(v.boolean()),
  /** Whether the relay takes `socket-media`. One of 0.4.0 does not. */
  canSocketMedia: v.exactOptional(v.boolean()),
})
const resumeToken = v.object({ type: v.literal('resume-token'), ...viewerTokens })
/** What a room without a runner waits for. */
const viewerWaitStatus = v.object({
  ...v.omit(waitStatus, ['generation']).entries,
  /** A player wants it to be woken: `open` = its operator is waited for; `unheard` = that was of no use. */
  wish: v.exactOptional(v.picklist(['open', 'unheard'])),
})
export type ViewerWaitStatus = v.InferOutput<typeof viewerWaitStatus>
const roomState = v.object({
  type: v.literal('room-state'),
  state: v.picklist(roomStates),
  reason: text,
  /** Missing while a runner is there, and where no operator tells it. */
  outlook: v.exactOptional(viewerWaitStatus),
  /** Missing before the runner's encoder has started. */
  layout: v.optional(videoLayout),
  /** What the room sends or is changing to. Missing if its runner, or a relay on the way, cannot change formats. */
  format: v.exactOptional(decoderName),
  /** With `format`: all that the runner can encode, best first. */
  formats: v.exactOptional(decoderNames),
})
const offer = v.object({
  type: v.literal('offer'),
  /** Counts up; an answer names the offer that it answers. */
  negotiation: counter,
  /** True when this offer is for a new transport: the page starts a new RTCPeerConnection and drops the old one. */
  fresh: v.boolean(),
  sdp,
  /** Stream id on which the runner's frame echo (`decodeEcho`) arrives, for players. */
  echoStreamId: v.nullable(counter),
})
const seats = v.object({
  type: v.literal('seats'),
  seats: v.pipe(v.array(seatInfo), v.maxLength(MAX_SEATS)),
  /** Viewers that ask the holder of a seat for it. */
  asks: v.pipe(
    v.array(
      v.object({
        seat: counter,
        viewer: shortText,
        name: v.exactOptional(chosenName),
        /** This viewer gets keyboard and mouse with the seat only if `seat-grant` lends them. */
        borrowsKeys: v.exactOptional(v.boolean()),
      }),
    ),
    v.maxLength(64),
  ),
  /** The first of the players who get the next free seats. */
  waiting: v.exactOptional(
    v.pipe(
      v.array(v.object({ viewer: shortText, name: v.exactOptional(chosenName) })),
      v.maxLength(MAX_LISTED_WAITING),
    ),
  ),
  /** The viewer whose request has just been declined. Later messages do not repeat it. */
  declined: v.exactOptional(shortText),
  /** The viewer who keeps the emulator paused. */
  pausedBy: v.exactOptional(shortText),
  /** Missing if the origin or the edge is of 0.4.0, which refuses `seat-decline`. Such an edge drops this field. */
  canDecline: v.exactOptional(v.boolean()),
  // Always true. Pages and relays of 0.4.0 send the matching requests only if these are set.
  canReport: v.exactOptional(v.boolean()),
  canRemove: v.exactOptional(v.boolean()),
  canBeAway: v.exactOptional(v.boolean()),
  canSwap: v.exactOptional(v.boolean()),
  canAskEmulator: v.exactOptional(v.boolean()),
})
/** Viewers in one `viewers` message. */
export const MAX_LISTED_VIEWERS = 100
const listedViewer = v.object({
  viewer: shortText,
  name: v.exactOptional(chosenName),
  role: v.picklist(['player', 'spectator']),
  /** False if its link is not known, or if removing it would also remove the player who asked. */
  removable: v.boolean(),
  /** How many other viewers would be removed with it, because they use its link or one minted from it. */
  others: counter,
})
export type ListedViewer = v.InferOutput<typeof listedViewer>
/** The other viewers of the room, players first. */
const viewers = v.object({
  type: v.literal('viewers'),
  viewers: v.pipe(v.array(listedViewer), v.maxLength(MAX_LISTED_VIEWERS)),
})
/** Once a second while the room is live. */
const roomStats = v.object({
  type: v.literal('room-stats'),
  players: counter,
  spectators: counter,
  encoder: v.nullable(encoderInfo),
  stats: v.nullable(streamStats),
  /** Seated players send `seat-report` while this is set. */
  wantsReports: v.exactOptional(v.boolean()),
})
/** Origins of other relays that take this viewer in when this one is lost, best first. Replaces the list before. */
const relays = v.object({ type: v.literal('relays'), urls: v.pipe(v.array(origin), v.maxLength(MAX_OTHER_RELAYS)) })
/** The page joins at `url`, with `originOnly` in its hello, and leaves here when it has video from there. */
const migrate = v.object({ type: v.literal('migrate'), url: origin, originOnly: v.exactOptional(v.boolean()) })
/** A new media connection begins with `first`, without this message. */
const renditionChange = v.object({ type: v.literal('rendition'), rendition })
const pong = v.object({ type: v.literal('pong'), at: v.number() })
/** The code is of errors.ts; `final` = the relay closes the socket and coming back with the same hello is of no use. */
const error = v.object({ type: v.literal('error'), code: shortText, message: text, hint: text, final: v.boolean() })

export const relayToViewer = v.variant('type', [
  welcome,
  resumeToken,
  roomState,
  offer,
  seats,
  viewers,
  roomStats,
  relays,
  migrate,
  renditionChange,
  emulatorAnswer,
  playerReport,
  pointerUpdate,
  socketMedia,
  pong,
  error,
])
export type RelayToViewer = v.InferOutput<typeof relayToViewer>
