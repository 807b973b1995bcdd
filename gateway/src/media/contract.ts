// SPDX-License-Identifier: Apache-2.0
// The commands and events between the gateway and its media process. media.ts explains their fields.

import { commandParser, count, longText, name, outputParser, RECEIVED_CODECS, sdp } from '@nestri/native'
import { linkReport } from '@nestri/protocol'
import * as v from 'valibot'

export const MEDIA_CONTRACT_VERSION = 1

function integer(min: number, max: number): v.GenericSchema<number> {
  return v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max))
}

const id = count
const stream = count
const u16 = integer(0, 0xffff)
const u32 = integer(0, 0xffff_ffff)
const ping = v.pipe(v.string(), v.regex(/^[!-~]{16}$/))

const keys = v.object({
  key: v.pipe(v.string(), v.regex(/^[\da-f]{32}$/i, 'expected 16 bytes in hex')),
  keyId: u32,
  videoPing: ping,
  audioPing: ping,
  connectData: u32,
})
const offer = v.object({
  sdp,
  codec: v.picklist(RECEIVED_CODECS),
  iceServers: v.array(longText),
  videoSsrc: u32,
  resentSsrc: u32,
  hasInput: v.boolean(),
  isSurround: v.boolean(),
  echoStreamId: v.number(),
  captureTimeId: v.number(),
  transportSeqId: v.number(),
})
const format = v.object({
  packetBytes: integer(256, 2048),
  audioPacketMs: v.picklist([5, 10]),
  addsSilentStream: v.exactOptional(v.boolean()),
  widthPixels: u16,
  heightPixels: u16,
  expected: v.exactOptional(v.object({ widthPixels: u16, heightPixels: u16 })),
})
const rights = v.object({ viewer: name, seated: v.boolean(), keys: v.boolean(), screen: v.boolean() })
const parity = v.object({ percent: integer(0, 255), minPackets: integer(0, 255) })

const command = v.variant('type', [
  v.object({ type: v.literal('hello'), id, version: count, address: name, port: u16 }),
  v.object({ type: v.literal('open'), id, stream, keys }),
  /** The event `answer` or `refusal` follows. As a reply, it would hold up the commands of other streams. */
  v.object({ type: v.literal('connect'), id, stream, offer }),
  v.object({ type: v.literal('play'), id, stream, format }),
  v.object({ type: v.literal('input'), id, stream, rights }),
  v.object({ type: v.literal('parity'), id, stream, parity }),
  v.object({ type: v.picklist(['key-frame', 'close', 'abort']), id, stream }),
  v.object({ type: v.literal('stop'), id }),
])
export type Command = v.InferOutput<typeof command>

const counts = v.object({
  frames: count,
  frameBytes: count,
  videoBytes: count,
  audioBytes: count,
  lostPackets: count,
  keyFrameRequests: count,
  refusedPackets: count,
})
const streamEvent = v.variant('type', [
  v.object({ type: v.literal('answer'), sdp }),
  v.object({ type: v.literal('refusal'), reason: longText }),
  v.object({ type: v.picklist(['connected', 'unfit-audio']) }),
  v.object({ type: v.literal('link'), report: linkReport }),
  v.object({ type: v.literal('stats'), counts }),
  v.object({ type: v.picklist(['relay-lost', 'ended']), reason: longText }),
])
export type ChildStreamEvent = v.InferOutput<typeof streamEvent>

const event = v.variant('type', [
  v.object({ type: v.literal('stream'), stream, event: streamEvent }),
  /** A sign of life, once a second. */
  v.object({ type: v.literal('status') }),
  v.object({ type: v.literal('error'), message: longText }),
])
export type MediaEvent = v.InferOutput<typeof event>

export const parseCommandLine = commandParser<Command>(command)
export const parseOutputLine = outputParser<MediaEvent>(event)
