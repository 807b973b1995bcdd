// SPDX-License-Identifier: Apache-2.0
// The settings and results of the Moonlight test client.

export type MoonlightCodec = 'h264' | 'h265' | 'av1'

export interface MoonlightOptions {
  /** The host's address; 127.0.0.1 by default. */
  address?: string
  port: number
  /** A folder that keeps the app's key and the host's certificate. By default, a temporary one. */
  identity?: string
  /** The network namespace that the app runs in. */
  network?: { command: (program: string, args: readonly string[]) => [string, string[]] }
  onEvent?: (event: MoonlightEvent) => void
}

export interface MoonlightSettings {
  widthPixels: number
  heightPixels: number
  framerate: number
  bitrateKbps: number
  codecs: readonly MoonlightCodec[]
  channels: 2 | 6 | 8
  audioPacketMs: 5 | 10
  /** 1392 at home, and 1024 over the Internet. The app announces 32 less, to leave room for encryption. */
  packetBytes: number
  /** If false, frames are only counted, and sound is ignored. */
  decodes: boolean
  /** Whether `/resume` has `appid` and `mode`, which some apps leave out. */
  resumesWithMode: boolean
  /** If false, a frame of another size than the requested one is a failure, as in Moonlight Embedded. */
  takesAnySize: boolean
}

export interface MoonlightServerInfo {
  hostname: string
  uniqueId: string
  isPaired: boolean
  /** 0 if there is none. */
  currentGame: number
  state: string
  httpsPort: number
  codecs: MoonlightCodec[]
}

/** Since the last launch or resume. */
export interface MoonlightStats {
  video: {
    received: number
    decoded: number
    errors: number
    /** Frames that were lost, or dropped while the app waited for a key frame. */
    missing: number
    keyFrames: number
    bytes: number
    /** Of the newest decoded frame. */
    widthPixels: number
    heightPixels: number
    /** Of all decoded frames, such as `1280x720`. */
    sizes: string[]
    codec: MoonlightCodec
  }
  audio: {
    decoded: number
    /** Packets that are invalid, or not `packetMs` long. */
    errors: number
    lost: number
    packetMs: number
    /** RMS of the last 250 ms, from 0 to 1: front left and right, centre, subwoofer, rear left and right. */
    levels: number[]
  }
}

export interface MoonlightFrame {
  /** The host counts from 1. */
  number: number
  /** When the protocol core had the whole frame. */
  atUnixMs: number
  rtpTimestamp: number
  bytes: number
  isKey: boolean
  isDecoded: boolean
}

/** The motors range from 0 to 65535. */
export interface MoonlightRumble {
  pad: number
  strong: number
  weak: number
}

/** The code of `ended` is 0 if the host ended the stream normally. */
export type MoonlightEvent =
  { type: 'starting' } | ({ type: 'rumble' } & MoonlightRumble) | { type: 'ended'; code: number }

/** Sticks range from -32768 to 32767, and up is positive. Triggers range from 0 to 255. */
export interface MoonlightGamepad {
  buttons?: readonly MoonlightButton[]
  leftTrigger?: number
  rightTrigger?: number
  leftX?: number
  leftY?: number
  rightX?: number
  rightY?: number
}

export type MoonlightButton =
  | ('up' | 'down' | 'left' | 'right')
  | ('start' | 'back' | 'guide')
  | `${'left' | 'right'}${'Stick' | 'Shoulder'}`
  | ('a' | 'b' | 'x' | 'y')

export type MoonlightMouseButton = 'left' | 'middle' | 'right' | 'back' | 'forward'
