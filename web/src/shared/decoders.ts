// SPDX-License-Identifier: Apache-2.0
// Which video formats this browser decodes, and which of them in hardware.

import { DECODER_NAMES, type DecoderName, decoderOfCodec, type Decoders, UPGRADE_FORMATS } from '@nestri/protocol'
import { remember, remembered } from './storage.ts'

/** The browser needs a moment to answer, and a join does not wait for it. So its last answer is kept. */
const HARDWARE_KEY = 'nestri:hardware-decoders'
const TYPICAL_VIDEO = { width: 1_920, height: 1_080, framerate: 60, bitrate: 20_000_000 }

/** WebCodecs' codec strings. Decoders take the real level and size from the stream. */
export const WEB_CODECS: Readonly<Record<DecoderName, string>> = {
  av1: 'av01.0.13M.08',
  h265: 'hev1.1.6.L153.B0',
  'h265-main10': 'hev1.2.4.L153.B0',
  'h264-high': 'avc1.640033',
  h264: 'avc1.42e033',
  vp8: 'vp8',
}

/** What WebCodecs decodes, for a browser without WebRTC. */
export async function webCodecsDecoders(): Promise<Decoders> {
  const answers = DECODER_NAMES.map(async (name) => {
    const answer = await VideoDecoder.isConfigSupported({ codec: WEB_CODECS[name] }).catch(() => undefined)
    return answer?.supported === true ? [name] : []
  })
  return { formats: (await Promise.all(answers)).flat(), hardware: [] }
}

/** What is known now; undefined if the browser does not say. */
export function knownDecoders(): Decoders | undefined {
  const formats = [...contentTypes().keys()]
  if (formats.length === 0) return undefined
  const hardware = remembered(HARDWARE_KEY)?.split(',') ?? []
  return { formats, hardware: formats.filter((name) => hardware.includes(name)) }
}

/** Asks the browser about its hardware, and calls `onKnown` when `knownDecoders` has the answer. */
export function probeDecoders(onKnown?: () => void): void {
  const upgrades = [...contentTypes()].filter(([name]) => UPGRADE_FORMATS.some((format) => format === name))
  const answers = upgrades.map(async ([name, contentType]) => ((await isInHardware(contentType)) ? [name] : []))
  void Promise.all(answers).then((names) => {
    remember(HARDWARE_KEY, names.flat().join(','))
    onKnown?.()
  })
}

function contentTypes(): Map<DecoderName, string> {
  const offered = (globalThis.RTCRtpReceiver as Partial<typeof RTCRtpReceiver> | undefined)?.getCapabilities?.('video')
  return new Map(
    offered?.codecs.flatMap(({ mimeType, sdpFmtpLine }) => {
      const name = decoderOfCodec(mimeType, sdpFmtpLine)
      return name === undefined ? [] : [[name, sdpFmtpLine ? `${mimeType};${sdpFmtpLine}` : mimeType] as const]
    }),
  )
}

async function isInHardware(contentType: string): Promise<boolean> {
  try {
    const video = { contentType, ...TYPICAL_VIDEO }
    const { supported, powerEfficient } = await navigator.mediaCapabilities.decodingInfo({ type: 'webrtc', video })
    return supported && powerEfficient
  } catch {
    // The browser does not know the type `webrtc`.
    return false
  }
}
