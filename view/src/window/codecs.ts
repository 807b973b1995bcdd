// SPDX-License-Identifier: Apache-2.0
// The GStreamer caps and parsers for decoding and recording each codec.

import type { NativeOffer } from '@nestri/native'

export type Codec = NativeOffer['codec']

interface CodecWay {
  /** Caps for a decoder that reads the headers itself. With `alignment=nal` it gets slices as they come. */
  unparsed: string
  /** Caps of whole frames, and what comes before most decoders. */
  parsed: string
  /** The same before a file. */
  stored: string
  /** A blue key frame of 320×240, large enough for GPUs, in base64. */
  sample: string
}

const H264 = 'video/x-h264,stream-format=byte-stream,alignment=au'
const H265 = 'video/x-h265,stream-format=byte-stream,alignment=au'
const AV1 = 'video/x-av1,stream-format=obu-stream,alignment=tu'

export const CODECS: Readonly<Record<Codec, CodecWay>> = {
  H264: {
    unparsed: 'video/x-h264,stream-format=byte-stream,alignment=nal',
    parsed: `${H264} ! h264parse`,
    // With avc3 the size may change within a file.
    stored: `${H264} ! h264parse config-interval=-1 ! video/x-h264,stream-format=avc3`,
    sample:
      'AAAAAWdCwA2MjUCg+QDwiEagAAAAAWjOPIAAAAABZbgABAAABT///giigAEfHAAEBaODJqTk5OTk5OTk5OTk5OTk5OTk5OrVdddd' +
      'dddddddddddddddXXXXXXXXXXXXXXXXXXXXV1111111111111111111111111111111111111111111111111111111111111111' +
      '1111111111111111111111111111111111111111111111111111111111111111111111111111111111111111111111111111' +
      '11111111111111111111111111111111111111111111111111111111JXXXXXXXXXXXXXXXXXXXgA==',
  },
  H265: {
    unparsed: H265,
    parsed: `${H265} ! h265parse`,
    // With hev1 the size may change within a file.
    stored: `${H265} ! h265parse config-interval=-1 ! video/x-h265,stream-format=hev1`,
    sample:
      'AAAAAUABDAH//wFgAAADAJAAAAMAAAMAP7oCQAAAAAFCAQEBYAAAAwCQAAADAAADAD+gCggPFlukpML/8AAQABagwMDAgAAAAwCA' +
      'AAAPBAAAAAFEAcBxgxIAAAABKAGsGsQXbFpUlUDv3jP/cmU/0H9nzh//3keAvNgo8hOlq/Ovy6xA4k8g1okyPzr8tenL0NY5VL86' +
      '/LXptgCjgE45noUCSqwAAVtULXptgAAAAwBdQAJZWAAAAwAAEjAAAAMAAAMAAAMBE8jz2LuYJoSAAAADAAADACCg',
  },
  AV1: {
    unparsed: AV1,
    parsed: `${AV1} ! av1parse`,
    stored: `${AV1} ! av1parse`,
    sample: 'EgAKDAAAAAQ8/7+BtfIAgDIjEUlIAQAAAEsXxJsjtTIWwBkPL7h5zM8Z1p8msiKxfc0tpjQ=',
  },
  // VP8 has no parser. Matroska wants a size, and players take the real one from the frames.
  VP8: {
    unparsed: 'video/x-vp8',
    parsed: 'video/x-vp8',
    stored: 'video/x-vp8,width=1280,height=720',
    sample:
      '0BIAnQEqQAHwAABHCIWFiIWEiAICAnWqA/gCBoaE9waBZJ9r25snOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsn' +
      'OHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsnOHsn' +
      'OHsnOHsnOHr0AP7/TRL//FhX8WFfxYV/8WFf/PzO7cX85gA=',
  },
  VP9: {
    unparsed: 'video/x-vp9',
    parsed: 'video/x-vp9 ! vp9parse',
    stored: 'video/x-vp9 ! vp9parse',
    sample: 'gkmDQiAT8A72ADgkHBhCAABQYfYwAABnFelv/////Ypg/////HTqKlGbqiMBBP0A',
  },
}
