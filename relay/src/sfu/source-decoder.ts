// SPDX-License-Identifier: Apache-2.0
// The decoder that a room's media needs.

import { decoderOfCodec } from '@nestri/protocol'
import type { DecoderName } from '@nestri/protocol'
import type { MediaSource } from './media-source.ts'

export function decoderOfSource(source: MediaSource | undefined): DecoderName | undefined {
  const codec = source?.video?.rtpParameters.codecs[0]
  if (codec === undefined) return undefined
  const fmtp = Object.entries(codec.parameters ?? {}).map(([name, value]) => `${name}=${String(value)}`)
  return decoderOfCodec(codec.mimeType, fmtp.join(';'))
}
