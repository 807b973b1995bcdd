// SPDX-License-Identifier: Apache-2.0
// Run as a program with RELAY_URL ROOM KBPS FPS: publishes at a GPU's bitrate, and prints its stats ten times a second.
// Two cores cannot encode so much, so x264 encodes a tiny video and pads it to a constant bitrate.

import { INGEST_VERSION } from '@nestri/protocol'
import { createLogger } from '@nestri/runtime'
import { loadAddon } from '../../src/addon/addon.ts'
import { RelayLink } from '../../src/stream/relay-link.ts'
import { sessionOptions, startSession } from './native-session.ts'

const [relayUrl = '', room = '', kbps, fps] = process.argv.slice(2)
const bitrateKbps = Number(kbps)
const options = sessionOptions()
const launch = [
  `x264enc name=encoder tune=zerolatency speed-preset=ultrafast threads=1 key-int-max=2147483647 bitrate=${kbps}`,
  'vbv-buf-capacity=17 option-string=nal-hrd=cbr ! video/x-h264,profile=constrained-baseline',
].join(' ')
const encoder = { ...options.encoder, launch, bitrateKbps }
const tiny = { widthPx: 320, heightPx: 192, framerateFps: Number(fps) }
const { session, offer } = await startSession(loadAddon(), { ...options, ...tiny, encoder })
const sdp = await offer
const bitrate = { minKbps: bitrateKbps, startKbps: bitrateKbps, maxKbps: bitrateKbps }
const link: RelayLink = new RelayLink({
  relayUrl,
  announce: () => ({ type: 'announce', version: INGEST_VERSION, room, epoch: 1, bitrate, encoder: null }),
  log: createLogger('test', 'silent'),
  onAdmitted: () => void link.send({ type: 'offer', negotiation: 1, sdp }),
  onMessage: (message) => void (message.type === 'answer' && session.setAnswer(message.sdp)),
  onLost: () => process.exit(1),
})
link.open()
setInterval(() => process.stdout.write(`${JSON.stringify({ ...session.stats(), atMs: performance.now() })}\n`), 100)
