// SPDX-License-Identifier: Apache-2.0
// The catalogue of everything that can be refused or fail in words that a user sees. Codes are stable: callers match
// on them, never on the sentence. docs/errors.md is generated from this table and compared by a test.

import { accessErrors } from './access-errors.ts'
import { formatErrors } from './format-errors.ts'
import { gameErrors } from './game-errors.ts'
import { hostErrors } from './host-errors.ts'
import { libraryErrors } from './library-errors.ts'

export interface ErrorInfo {
  /** What went wrong, one sentence, no full stop; `{name}` is replaced by the value. */
  message: string
  /** What the reader can do about it, one sentence. */
  hint: string
  /** HTTP status where the refusal answers a request (RFC 9110). */
  status?: number
  /** Whether the same request can succeed later without anybody changing it. */
  retry: boolean
}

const catalogue = {
  ...accessErrors,
  ERR_SEAT: {
    message: 'seat {seat} is not yours',
    hint: 'Ask for the seat first.',
    status: 403,
    retry: false,
  },
  ERR_ORIGIN: {
    message: 'pages of {origin} may not connect to this relay',
    hint: 'Open the page from the relay itself, or add the origin to NESTRI_ALLOWED_ORIGINS. A proxy in front of the relay must pass on the Host header (docs/networking.md, Reverse proxies).',
    status: 403,
    retry: false,
  },
  ERR_MESSAGE_SIZE: {
    message: 'the message has {size} bytes; the limit is {limit}',
    hint: 'Send smaller messages.',
    status: 413,
    retry: false,
  },
  ERR_MESSAGE_FORMAT: {
    message: 'the message does not fit the protocol: {detail}',
    hint: 'Compare with docs/protocol.md.',
    status: 400,
    retry: false,
  },
  ERR_MESSAGE_ORDER: {
    message: 'the message {type} is not expected now',
    hint: 'Compare with docs/protocol.md.',
    status: 400,
    retry: false,
  },
  ERR_RATE: {
    message: 'too many messages: the limit is {limit} a second',
    hint: 'Wait a moment, then connect again.',
    status: 429,
    retry: true,
  },
  ERR_HELLO_TIMEOUT: {
    message: 'no first message came within {seconds} s',
    hint: 'Connect again.',
    status: 408,
    retry: true,
  },
  ERR_PROTOCOL_VERSION: {
    message: 'protocol version {version} is not supported, only {supported} is',
    hint: 'Reload the page, or update the older of the two programs.',
    status: 400,
    retry: false,
  },
  ERR_ROOM_NAME: {
    message: '{room} is not a room name',
    hint: 'Use letters, digits, dots, dashes and underscores, at most 127 characters.',
    status: 400,
    retry: false,
  },
  ERR_ROOM_FULL: {
    message: 'room {room} is full: it already has {limit} viewers',
    hint: 'Try again when somebody has left, or raise spec.session.maxParticipants.',
    status: 503,
    retry: true,
  },
  ERR_RELAY_FULL: {
    message: 'this relay has reached its limit of rooms or viewers',
    hint: 'Try again later.',
    status: 503,
    retry: true,
  },
  ERR_SOCKET_VIEWERS: {
    message: '{count} viewers of this {scope} already get video over their WebSockets, and no more can',
    hint: "Try again later, or from a network that reaches the relay's media ports.",
    status: 503,
    retry: true,
  },
  ERR_ROOM_TAKEN: {
    message: 'room {room} is held by a runner of epoch {epoch}',
    hint: 'A runner must announce the same epoch with its own token, or a higher one.',
    status: 409,
    retry: false,
  },
  ERR_ROOM_CLOSED: {
    message: 'room {room} was closed',
    hint: 'The host ended the room.',
    status: 410,
    retry: false,
  },
  ERR_SUPERSEDED: {
    message: 'another connection took over',
    hint: 'The room or the session is open somewhere else.',
    status: 409,
    retry: false,
  },
  ERR_SDP: {
    message: 'the session description cannot be used: {detail}',
    hint: 'Compare with docs/protocol.md. H.264 needs packetization-mode 1 and constrained baseline.',
    status: 400,
    retry: false,
  },
  ERR_ROOM_WAITING: {
    message: 'room {room} has no picture at the moment',
    hint: 'Try again in a few seconds, when its publisher is back.',
    status: 409,
    retry: true,
  },
  ERR_MEDIA_TYPE: {
    message: 'the body is {type}, but must be {expected}',
    hint: 'Set the Content-Type of the request; see docs/protocol-whip-whep.md.',
    status: 415,
    retry: false,
  },
  ERR_IF_MATCH_MISSING: {
    message: 'the request does not say which ICE session it means',
    hint: 'Send If-Match with the ETag of the last answer, or with * to restart ICE.',
    status: 428,
    retry: false,
  },
  ERR_IF_MATCH: {
    message: 'the ICE session of this request was replaced',
    hint: 'Send If-Match with the ETag of the last answer, or with * to restart ICE.',
    status: 412,
    retry: false,
  },
  ERR_CODEC: {
    message: 'this browser cannot decode {codec}',
    hint: 'Use nestri view or a browser with {codec}, or give the room another spec.video.codec or h264Profile.',
    status: 406,
    retry: false,
  },
  ...formatErrors,
  ERR_CONNECT_TIMEOUT: {
    message: 'no media connection was established within {seconds} s',
    hint: "Check that UDP (or TCP) to the relay's media ports is open between this device and the relay.",
    status: 504,
    retry: true,
  },
  ERR_MEDIA_LOST: {
    message: 'the media connection was lost: {reason}',
    hint: 'It reconnects by itself. If this happens often, check the network between this device and the relay.',
    status: 503,
    retry: true,
  },
  ERR_NOT_FOUND: {
    message: '{path} does not exist here',
    hint: 'See docs/protocol.md for the endpoints of a relay.',
    status: 404,
    retry: false,
  },
  ERR_METHOD: {
    message: '{path} does not support {method}',
    hint: 'See docs/protocol.md for the endpoints of a relay.',
    status: 405,
    retry: false,
  },
  ERR_DRAINING: {
    message: 'this relay is shutting down and admits nobody new',
    hint: 'Connect again in a few seconds.',
    status: 503,
    retry: true,
  },
  ERR_EXPOSURE: {
    message: 'this relay does not know its outside addresses yet: {detail}',
    hint: 'Connect again in a few seconds. If this continues, check the file that NESTRI_EXPOSURE_FILE names.',
    status: 503,
    retry: true,
  },
  ERR_WORKERS: {
    message: 'a media worker of this relay is being replaced',
    hint: 'Connect again in a few seconds.',
    status: 503,
    retry: true,
  },
  ERR_PLAIN: {
    message: '{path} needs TLS on this relay',
    hint: 'Use https:// or wss://.',
    status: 426,
    retry: false,
  },
  ERR_WEBSOCKET: {
    message: 'no WebSocket comes through to {path}',
    hint: 'A proxy in front of the relay must pass WebSockets on (docs/networking.md, Reverse proxies).',
    status: 426,
    retry: true,
  },
  ERR_MESH_PEER: {
    message: 'relay {peer} of the mesh cannot be reached: {detail}',
    hint: 'The relay retries by itself. Check that ENDPOINT_PORT is open between the relays.',
    status: 503,
    retry: true,
  },
  ERR_MESH_MEMBER: {
    message: 'relay {peer} does not belong to the mesh: {detail}',
    hint: 'Give all relays of a mesh the same mesh key (docs/protocol.md, section Keys) and the same NESTRI_AUTH, and check their clocks.',
    status: 403,
    retry: false,
  },
  ERR_IDENTITY: {
    message: 'the identity of this relay in {file} cannot be read: {detail}',
    hint: 'Restore the file from a backup, or delete it (or set REGEN_IDENTITY=true once) to get a new identity.',
    retry: false,
  },
  ERR_INTERNAL: {
    message: 'something failed inside the relay',
    hint: "Check the relay's log at this time.",
    status: 500,
    retry: true,
  },
  ERR_CONFIG: {
    message: '{name}={value} is not valid: {expected}',
    hint: 'See docs/configuration.md.',
    retry: false,
  },
  ERR_ENCODER_UNAVAILABLE: {
    message: 'no encoder for {codec} works here: {reasons}',
    hint: 'Install the GStreamer plugin, or choose another codec: in spec.video.codec, or for a library under Host → Limits. If spec.video.encoder.fallback is deny, set it to allow.',
    retry: false,
  },
  ERR_WORKER: {
    message: 'the media worker cannot be started: {detail}',
    hint: 'Build it with npm run setup, or name another one in MEDIASOUP_WORKER_BIN.',
    retry: false,
  },
  ERR_WORKER_H265: {
    message: "this relay's media worker is upstream's build, which cannot forward H.265",
    hint: 'Start the relay with MEDIASOUP_SKIP_WORKER_PREBUILT_DOWNLOAD=1 and without MEDIASOUP_WORKER_BIN, or use another spec.video.codec.',
    status: 400,
    retry: false,
  },
  ERR_ADDON: {
    message: 'the streaming addon cannot be loaded: {detail}',
    hint: 'Build it with npm run setup.',
    retry: false,
  },
  ERR_CAPTURE: {
    message: 'the picture cannot be captured from {source}: {detail}',
    hint: 'Check that the X display exists and that this user may read it.',
    retry: true,
  },
  ERR_DISPLAY_FOLDER: {
    message: 'no desktop can be started, because X servers have no place for their sockets: {problem}',
    hint: 'As root: rm -rf {folder} && mkdir -m 1777 {folder}',
    retry: false,
  },
  ERR_INPUT: {
    message: 'input cannot be sent to {source}: {detail}',
    hint: 'Check that the X display exists, has the XTEST extension and lets this user in.',
    retry: true,
  },
  ERR_VIDEO_STALL: {
    message: 'no picture for {seconds} s at stage {stage}',
    hint: 'The streamer restarts. If this happens again, look at the stage that the message names.',
    retry: true,
  },
  ERR_PIPELINE: {
    message: 'the media pipeline failed in {element}: {detail}',
    hint: 'The streamer restarts. Its log shows what came before.',
    retry: true,
  },
  ERR_ROOM_FILE: {
    message: '{file} is not a valid NestriRoom: {detail}',
    hint: 'Compare with examples/local-room.yaml and docs/configuration.md.',
    retry: false,
  },
  ERR_PORT_IN_USE: {
    message: 'port {port} is in use by another program',
    hint: 'End that program, or choose another port with --port N (or ENDPOINT_PORT).',
    retry: false,
  },
  ERR_ADDRESS: {
    message: 'this machine has no address {address} to listen on',
    hint: 'Correct --listen, NESTRI_LISTEN_ADDRESS or NESTRI_MEDIA_ADDRESSES.',
    retry: false,
  },
  ERR_PORT_REFUSED: {
    message: 'this user may not listen on port {port}',
    hint: 'Set --port or ENDPOINT_PORT to a port above 1023, or allow lower ones: sudo sysctl net.ipv4.ip_unprivileged_port_start=80',
    retry: false,
  },
  ERR_START_TIMEOUT: {
    message: '{what} after {seconds} s',
    hint: 'Run it again with --verbose to see what relay and runner say.',
    retry: true,
  },
  ERR_CERTIFICATE: {
    message: 'the certificate for HTTPS could not be made: {detail}',
    hint: "Check --address and this machine's clock, or start without --lan.",
    retry: false,
  },
  ...gameErrors,
  ...hostErrors,
  ...libraryErrors,
  ERR_MESH_PATH: {
    message: 'relay {peer} can be reached only through a third one, which carries no media',
    hint: 'Let the relays reach each other directly, or open the room at the relay that carries it.',
    status: 502,
    retry: true,
  },
  ERR_ROOM_MOVED: {
    message: 'another relay carries room {room} now',
    hint: 'You need not do anything: runner and viewers follow by themselves.',
    status: 409,
    retry: false,
  },
} as const satisfies Record<string, ErrorInfo>

/** A stable code of the catalogue. */
export type ErrorCode = keyof typeof catalogue

/** Every code with its sentence, hint and HTTP status. */
export const ERRORS: Readonly<Record<ErrorCode, ErrorInfo>> = catalogue

/** Values put into the `{name}` places of a message. */
export type ErrorValues = Readonly<Record<string, string | number>>

/** The sentence of `code` with its values filled in, without a full stop. */
export function errorMessage(code: ErrorCode, values: ErrorValues = {}): string {
  return ERRORS[code].message.replace(/\{(\w+)\}/g, (_, name: string) => String(values[name] ?? `{${name}}`))
}

/** An expected failure with a stable code: shown to the user as one sentence and a hint, never with a stack trace. */
export class NestriError extends Error {
  override readonly name = 'NestriError'
  readonly code: ErrorCode
  readonly values: ErrorValues

  constructor(code: ErrorCode, values: ErrorValues = {}, options?: { cause?: unknown }) {
    super(errorMessage(code, values), options)
    this.code = code
    this.values = values
  }

  /** What the reader can do about it. */
  get hint(): string {
    return ERRORS[this.code].hint.replace(/\{(\w+)\}/g, (_, name: string) => String(this.values[name] ?? `{${name}}`))
  }
}
