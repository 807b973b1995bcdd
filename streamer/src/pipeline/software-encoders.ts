// SPDX-License-Identifier: Apache-2.0
// Records of the encoders that run on the processor. Every value here was measured on 720p60 with GStreamer 1.22 and
// 1.26: x264 is the only one that leaves room for a game on two cores, vp8enc is the choice without H.264's licence.

import { setting } from './encoder-record.ts'
import type { EncoderRecord, MemoryPath, VideoInfo } from './encoder-record.ts'

/** More slices than four make Chromium's decoder slower, and each slice costs bits. */
const MOST_THREADS = 4

/** Frame times of rate-control buffer: one caps a key frame at one frame time of link, 1.5 keeps text readable. */
export const VBV_FRAMES = 1.5

function threads({ cores }: VideoInfo): number {
  return Math.max(1, Math.min(MOST_THREADS, cores))
}

/** Threads of libvpx wait for each other by spinning: two of them on two busy cores were seen to take ten times as long as one. */
function vp8Threads({ cores }: VideoInfo): number {
  return cores >= 4 ? 2 : 1
}

/** The number that means "never" to elements that only take a distance. */
const NEVER = 2 ** 31 - 1

/** videoconvert passes the frames of a desktop through. It converts only the test pattern. */
export function converted(format: MemoryPath['format']): MemoryPath {
  return {
    memory: 'system',
    from: 'system',
    format,
    features: [],
    needs: ['videoconvert'],
    launch: `videoconvert ! video/x-raw,format=${format}`,
  }
}

/**
 * What a GPU converts to, as the CPU does. Without it, GStreamer assumes BT.601 up to 576 rows, which Mesa's VA-API driver
 * ignores: the video would name another matrix than it has.
 */
export const GPU_COLOURS = 'format=NV12,colorimetry=bt709,chroma-site=jpeg'

/** No element takes a buffer of the desktop but OpenGL's, which converts it on the GPU. */
export const OPENGL: MemoryPath = {
  memory: 'GLMemory',
  from: 'DMABuf',
  format: 'NV12',
  features: [],
  needs: ['glupload', 'glcolorconvert'],
  launch: `glupload ! glcolorconvert ! video/x-raw(memory:GLMemory),${GPU_COLOURS}`,
}

/** For GPUs that draw and do not encode: less than half as much is copied, and the processor converts nothing. */
const FROM_OPENGL: MemoryPath = {
  ...OPENGL,
  needs: [...OPENGL.needs, 'gldownload'],
  launch: `${OPENGL.launch} ! gldownload`,
}

const NO_REORDERING = 'a reordered frame waits for the next one'
const NO_LOOKAHEAD = 'each frame looked ahead is a frame of latency'
const PARALLEL = 'slices of one frame are encoded at the same time, whole frames never wait for each other'
const ON_DEMAND = 'key frames come on request only'

const H264_CAPS = 'video/x-h264,profile=constrained-baseline,stream-format=byte-stream,alignment=au'

const x264: EncoderRecord = {
  element: 'x264enc',
  codec: 'h264',
  type: 'software',
  vendors: [],
  rank: 30,
  paths: [FROM_OPENGL, converted('I420')],
  bitrate: { property: 'bitrate', unit: 'kbit' },
  buffers: [{ property: 'vbv-buf-capacity', unit: 'ms', frames: VBV_FRAMES }],
  // Measured with 6 Mbit/s: 5.2 to 5.6 of them are spent so, and 3.4 to 3.8 without it.
  restingShare: 1.5,
  sendsParameterSets: true,
  keyFrameDistance: { property: 'key-int-max', infinite: NEVER },
  lowLatency: (video) => [
    setting('tune=zerolatency', 'a frame goes out before the next one comes in'),
    setting('speed-preset=ultrafast', 'the game needs the CPU more'),
    setting(`threads=${threads(video)}`, PARALLEL),
    setting('sliced-threads=true', PARALLEL),
    setting('bframes=0', NO_REORDERING),
    setting('b-adapt=false', NO_REORDERING),
    setting('ref=1', 'Moonlight apps decode with one reference frame'),
    setting('rc-lookahead=0', NO_LOOKAHEAD),
    setting('sync-lookahead=0', NO_LOOKAHEAD),
    setting('mb-tree=false', NO_LOOKAHEAD),
    setting('dct8x8=false', 'constrained baseline has none'),
    setting('aud=false', 'RTP marks the end of a frame'),
    // The buffer alone bounds what is spent: to make up for earlier seconds costs quality now. With larger steps of the
    // quantizer, a picture at rest gets sharp sooner.
    setting('option-string=scenecut=0:ratetol=inf:qpstep=12', ON_DEMAND),
  ],
  highQuality: () => [setting('speed-preset=veryfast', 'quality goes first')],
  rateControl: {
    cbr: () => [setting('pass=cbr', 'constant bitrate')],
    // Constant quality under the ceiling that `bitrate` and the buffer set: quiet scenes cost less than the ceiling.
    vbr: ({ quantizer }) => [
      setting('pass=qual', 'capped quality'),
      setting(`quantizer=${quantizer}`, 'capped quality'),
    ],
    cqp: ({ quantizer }) => [
      setting('pass=quant', 'constant quantizer'),
      setting(`quantizer=${quantizer}`, 'constant quantizer'),
    ],
  },
  outputCaps: H264_CAPS,
  liveBitrate: 'smooth',
  quirks: [
    'shifts timestamps by 1000 h: compare running times, never raw ones',
    'spends less than asked on easy content',
  ],
}

/** Ours, in native/x264: docs/adr/0013-x264-without-its-look-ahead.md. */
const nestriX264: EncoderRecord = {
  element: 'nestrix264enc',
  codec: 'h264',
  type: 'software',
  vendors: [],
  rank: 40,
  paths: [FROM_OPENGL, converted('I420')],
  bitrate: { property: 'bitrate', unit: 'kbit' },
  buffers: [],
  restingShare: 1.25,
  sendsParameterSets: true,
  keyFrameDistance: { property: 'key-int-max', infinite: 0 },
  lowLatency: (video) => [setting(`threads=${threads(video)}`, PARALLEL)],
  highQuality: () => [setting('high-quality=true', 'quality goes first')],
  rateControl: {
    cbr: () => [],
    vbr: ({ quantizer }) => [setting(`min-quantizer=${quantizer}`, 'capped quality')],
    cqp: ({ quantizer }) => [setting(`quantizer=${quantizer}`, 'constant quantizer')],
  },
  outputCaps: 'video/x-h264,profile=constrained-baseline,stream-format=byte-stream,alignment=nal',
  liveBitrate: 'smooth',
  quirks: ['spends three quarters of the bitrate, so that a frame can be larger than forecast'],
}

const openh264: EncoderRecord = {
  element: 'openh264enc',
  codec: 'h264',
  type: 'software',
  vendors: [],
  rank: 20,
  paths: [converted('I420')],
  bitrate: { property: 'bitrate', unit: 'bit' },
  // Without a peak above every later bitrate, a change fails the next frame and makes a key frame.
  peakBitrate: { property: 'max-bitrate', unit: 'bit', in: ['cbr', 'vbr', 'cqp'] },
  buffers: [],
  keyFrameDistance: { property: 'gop-size', infinite: 0 },
  lowLatency: (video) => [
    setting('usage-type=camera', 'screen mode spends half of the bitrate and makes key frames unasked'),
    setting('complexity=low', 'the game needs the CPU more'),
    setting('scene-change-detection=false', ON_DEMAND),
    setting('background-detection=false', 'costs time and helps cameras only'),
    setting('adaptive-quantization=false', 'costs time'),
    setting('enable-denoise=false', 'costs time'),
    setting('enable-frame-skip=false', 'a skipped frame is a stutter'),
    setting('slice-mode=n-slices', PARALLEL),
    setting(`num-slices=${threads(video)}`, PARALLEL),
    setting(`multi-thread=${threads(video)}`, PARALLEL),
  ],
  highQuality: () => [setting('complexity=high', 'quality goes first')],
  rateControl: {
    cbr: () => [setting('rate-control=bitrate', 'constant bitrate')],
    vbr: () => [setting('rate-control=quality', 'variable bitrate')],
    cqp: ({ quantizer }) => [
      setting('rate-control=off', 'constant quantizer'),
      setting(`qp-min=${quantizer}`, 'constant quantizer'),
      setting(`qp-max=${quantizer}`, 'constant quantizer'),
    ],
  },
  outputCaps: H264_CAPS,
  liveBitrate: 'smooth',
  quirks: ['has no rate-control buffer: key frames are larger than those of x264enc'],
}

/** Quantizers of VP8 go to 63, those of H.264 to 51. */
function vp8Quantizer(quantizer: number): number {
  return Math.round((quantizer * 63) / 51)
}

const vp8: EncoderRecord = {
  element: 'vp8enc',
  followsTimestamps: true,
  codec: 'vp8',
  type: 'software',
  vendors: [],
  rank: 30,
  // VP8 cannot name its colours, and is defined with BT.601.
  paths: [
    {
      ...converted('I420'),
      launch: 'videoconvert dither=none chroma-mode=none ! video/x-raw,format=I420,colorimetry=bt601',
    },
  ],
  bitrate: { property: 'target-bitrate', unit: 'bit' },
  buffers: [
    { property: 'buffer-size', unit: 'ms', frames: VBV_FRAMES },
    { property: 'buffer-initial-size', unit: 'ms', frames: 1 },
    { property: 'buffer-optimal-size', unit: 'ms', frames: 1 },
  ],
  keyFrameDistance: { property: 'keyframe-max-dist', infinite: NEVER },
  lowLatency: (video) => [
    setting('deadline=1', 'realtime mode'),
    setting(
      'cpu-used=-8',
      'the fastest speed that still reaches a low bitrate; from -10 on complex frames take twice as much',
    ),
    setting('keyframe-mode=disabled', ON_DEMAND),
    setting('lag-in-frames=0', NO_LOOKAHEAD),
    setting('auto-alt-ref=false', NO_REORDERING),
    setting(`threads=${vp8Threads(video)}`, 'more threads spin against the game'),
    setting('token-partitions=2', 'lets the decoder work in parallel'),
    setting('max-intra-bitrate=250', 'bounds a key frame, in percent of a frame'),
    setting('overshoot=25', 'follows the bitrate closely'),
    setting('undershoot=95', 'follows the bitrate closely'),
    setting('static-threshold=0', 'small movements stay visible'),
    setting('resize-allowed=false', 'the size never changes unasked'),
    setting('dropframe-threshold=0', 'a skipped frame is a stutter'),
    setting('error-resilient=default', 'a lost frame does not spoil the entropy coder'),
  ],
  highQuality: () => [setting('cpu-used=-4', 'quality goes first')],
  rateControl: {
    cbr: () => [setting('end-usage=cbr', 'constant bitrate')],
    vbr: () => [setting('end-usage=vbr', 'variable bitrate')],
    cqp: ({ quantizer }) => [
      setting('end-usage=cq', 'constant quantizer'),
      setting(`cq-level=${vp8Quantizer(quantizer)}`, 'constant quantizer'),
      setting(`min-quantizer=${vp8Quantizer(quantizer)}`, 'constant quantizer'),
      setting(`max-quantizer=${vp8Quantizer(quantizer)}`, 'constant quantizer'),
    ],
  },
  outputCaps: 'video/x-vp8',
  liveBitrate: 'smooth',
  quirks: ['encode time varies more than that of x264enc'],
}

export const H265_CAPS = 'video/x-h265,profile=main,stream-format=byte-stream,alignment=au'

const x265: EncoderRecord = {
  element: 'x265enc',
  codec: 'h265',
  type: 'software',
  vendors: [],
  rank: 10,
  paths: [converted('I420')],
  bitrate: { property: 'bitrate', unit: 'kbit' },
  buffers: [],
  keyFrameDistance: { property: 'key-int-max', infinite: NEVER },
  lowLatency: ({ maxBitrateKbps, framerateFps }) => [
    setting('tune=zerolatency', 'a frame goes out before the next one comes in'),
    setting('speed-preset=ultrafast', 'the game needs the CPU more'),
    // With an open GOP, a requested key frame is no IDR, and a viewer cannot start at it. With a buffer and no peak
    // rate, x265 keeps whatever bitrate it is given.
    setting(
      `option-string=scenecut=0:bframes=0:rc-lookahead=0:open-gop=0:info=0:vbv-bufsize=${Math.ceil((maxBitrateKbps * VBV_FRAMES) / framerateFps)}`,
      ON_DEMAND,
    ),
    setting('log-level=error', 'each start would print a page'),
  ],
  highQuality: () => [setting('speed-preset=superfast', 'quality goes first')],
  rateControl: {
    cbr: () => [],
    vbr: () => [],
    cqp: ({ quantizer }) => [setting(`qp=${quantizer}`, 'constant quantizer')],
  },
  hasTenBits: true,
  outputCaps: H265_CAPS,
  liveBitrate: 'key-frame',
  quirks: ['too slow for 60 fps on two cores', 'starts again with a key frame on each bitrate change'],
}

export const AV1_CAPS = 'video/x-av1,stream-format=obu-stream,alignment=tu'

const av1: EncoderRecord = {
  element: 'av1enc',
  followsTimestamps: true,
  codec: 'av1',
  type: 'software',
  vendors: [],
  rank: 20,
  paths: [converted('I420')],
  bitrate: { property: 'target-bitrate', unit: 'kbit' },
  buffers: [],
  keyFrameDistance: { property: 'keyframe-max-dist', infinite: NEVER },
  lowLatency: (video) => [
    setting('usage-profile=realtime', 'the game needs the CPU more'),
    setting('cpu-used=10', 'the game needs the CPU more'),
    setting('lag-in-frames=0', NO_LOOKAHEAD),
    setting('keyframe-mode=disabled', ON_DEMAND),
    setting(`threads=${threads(video)}`, PARALLEL),
    setting('row-mt=true', PARALLEL),
    setting('tile-columns=1', PARALLEL),
    // Its own most is 0, which is without loss: 200 Mbit/s.
    setting('min-quantizer=2', 'a still frame must not spend bits on noise'),
    setting('max-quantizer=58', 'the bitrate can be kept'),
    // In ms; with its own second it follows a change too late.
    setting('buf-sz=150', 'follows the bitrate closely'),
    setting('buf-initial-sz=100', 'follows the bitrate closely'),
    setting('buf-optimal-sz=100', 'follows the bitrate closely'),
  ],
  highQuality: () => [setting('cpu-used=8', 'quality goes first')],
  rateControl: {
    cbr: () => [setting('end-usage=cbr', 'constant bitrate')],
    vbr: () => [setting('end-usage=vbr', 'variable bitrate')],
    cqp: ({ quantizer }) => [
      setting('end-usage=q', 'constant quantizer'),
      setting(`min-quantizer=${vp8Quantizer(quantizer)}`, 'constant quantizer'),
      setting(`max-quantizer=${vp8Quantizer(quantizer)}`, 'constant quantizer'),
    ],
  },
  outputCaps: AV1_CAPS,
  liveBitrate: 'smooth',
  since: { version: [1, 24, 0], before: 'keeps no bitrate' },
  quirks: ['takes as much again as vp8enc, for a third of the bitrate less'],
}

const svtAv1: EncoderRecord = {
  element: 'svtav1enc',
  codec: 'av1',
  type: 'software',
  vendors: [],
  rank: 10,
  paths: [converted('I420')],
  bitrate: { property: 'target-bitrate', unit: 'kbit' },
  buffers: [{ property: 'maximum-buffer-size', unit: 'ms', frames: 6 }],
  keyFrameDistance: { property: 'intra-period-length', infinite: 1000 },
  lowLatency: (video) => [
    setting('preset=12', 'the game needs the CPU more'),
    setting(`logical-processors=${threads(video)}`, PARALLEL),
    setting('intra-refresh-type=IDR', 'a joining viewer needs a full key frame'),
    // With pred-struct=1, low delay, GStreamer's element waits for ever: the library answers there only when it has a frame.
    setting('parameters-string=lookahead=0:scd=0:enable-tf=0:hierarchical-levels=2', NO_LOOKAHEAD),
  ],
  highQuality: () => [setting('preset=10', 'quality goes first')],
  rateControl: {
    cbr: () => [],
    vbr: () => [],
    cqp: ({ quantizer }) => [setting(`cqp=${vp8Quantizer(quantizer)}`, 'constant quantizer')],
  },
  hasTenBits: true,
  outputCaps: AV1_CAPS,
  liveBitrate: 'key-frame',
  quirks: ['holds some frames back, which is felt', 'keeps the bitrate that it was started with'],
}

/** All software encoders. */
export const SOFTWARE_ENCODERS: readonly EncoderRecord[] = [nestriX264, x264, openh264, vp8, x265, av1, svtAv1]
