// SPDX-License-Identifier: Apache-2.0
// Records of NVENC and VA-API encoders, for the property names of GStreamer 1.22 and 1.26. Names, units and limits are
// those that the elements register; what a driver really does is found out by the probe, not believed.

import { anyOf, setting } from './encoder-record.ts'
import type {
  EncoderRecord,
  GpuDevice,
  MemoryPath,
  VideoInfo,
  RateSettings,
  Registry,
  Setting,
} from './encoder-record.ts'
import { AV1_CAPS, converted, GPU_COLOURS, H265_CAPS, OPENGL, VBV_FRAMES } from './software-encoders.ts'

const NO_REORDERING = 'a reordered frame waits for the next one'
const NO_LOOKAHEAD = 'each frame looked ahead is a frame of latency'
const NO_DELIMITER = 'RTP marks the end of a frame'

/** From this many pixels a second NVENC's fourth preset gets too slow for the frame time: 1440p at 120 Hz. */
const NVENC_FAST_FROM = 2560 * 1440 * 120

const SYSTEM_PATH = converted('NV12')

const CUDA_PATH: MemoryPath = {
  ...SYSTEM_PATH,
  memory: 'CUDAMemory',
  features: ['memory:CUDAMemory'],
  needs: [...SYSTEM_PATH.needs, 'cudaupload'],
  launch: `${SYSTEM_PATH.launch} ! cudaupload`,
}

/** OpenGL hands it on to CUDA without the processor. */
const NVENC_ZERO_COPY: MemoryPath = { ...OPENGL, features: ['memory:GLMemory'] }

const VA_PATH: MemoryPath = {
  memory: 'VAMemory',
  from: 'system',
  format: 'NV12',
  features: ['memory:VAMemory'],
  needs: ['vapostproc'],
  // vapostproc sizes its upload surface by the last allocation query. videoscale sends none while it passes frames
  // through, so without `identity` they would be cropped to the size that it last scaled to.
  launch: 'identity drop-allocation=true ! vapostproc ! video/x-raw(memory:VAMemory),format=NV12',
  scales: true,
}

/**
 * For drivers without a scaler. The encoder's own upload keeps its first size for good. From I420, videoconvert has to
 * write each frame, and does so straight into a surface of the right size.
 */
const VA_SYSTEM_PATH: MemoryPath = { ...SYSTEM_PATH, format: 'I420' }

/** The addon has given the frames the stream's size. */
const VA_ZERO_COPY: MemoryPath = {
  memory: 'DMABuf',
  from: 'DMABuf',
  format: 'NV12',
  features: VA_PATH.features,
  needs: VA_PATH.needs,
  launch: `vapostproc ! video/x-raw(memory:VAMemory),${GPU_COLOURS}`,
}

const H264_CAPS = 'video/x-h264,profile=constrained-baseline,stream-format=byte-stream,alignment=au'

function nvLowLatency({ widthPx, heightPx, framerateFps }: VideoInfo): readonly Setting[] {
  const fast = widthPx * heightPx * framerateFps >= NVENC_FAST_FROM
  // Up to 1.22 the preset alone says what preset and tune say together later.
  const [preset, oldPreset] = fast ? ['preset=p1', 'preset=low-latency-hp'] : ['preset=p4', 'preset=low-latency-hq']
  return [
    anyOf([preset, oldPreset], 'the fastest preset that keeps the quality good'),
    anyOf(['tune=ultra-low-latency', oldPreset], 'no frame waits for another'),
    anyOf(['zerolatency=true', 'zero-reorder-delay=true'], NO_REORDERING),
    setting('multi-pass=two-pass-quarter', 'a quarter-size first pass makes the bitrate precise'),
    anyOf(['bframes=0', 'b-frames=0'], NO_REORDERING),
    setting('b-adapt=false', NO_REORDERING),
    setting('rc-lookahead=0', NO_LOOKAHEAD),
    setting('i-adapt=false', 'key frames come on request only'),
    setting('strict-gop=true', 'frames of equal size'),
  ]
}

const NV_HEADERS = [
  setting('repeat-sequence-header=true', 'whoever joins needs the parameter sets with the key frame'),
  setting('aud=false', NO_DELIMITER),
]

function nvHighQuality(): readonly Setting[] {
  return [
    anyOf(['preset=p6', 'preset=low-latency-hq'], 'quality goes first'),
    anyOf(['multi-pass=two-pass'], 'quality goes first'),
    setting('spatial-aq=true', 'bits go where the eye looks'),
  ]
}

function nvQuantizer({ quantizer }: RateSettings): readonly Setting[] {
  return [
    anyOf(['rc-mode=constqp', 'rate-control=cqp'], 'constant quantizer'),
    anyOf([`qp-const-i=${quantizer}`, `qp-i=${quantizer}`], 'constant quantizer'),
    anyOf([`qp-const-p=${quantizer}`, `qp-p=${quantizer}`], 'constant quantizer'),
  ]
}

const nvenc: Omit<EncoderRecord, 'element' | 'rank' | 'onDevice' | 'quirks'> = {
  codec: 'h264',
  type: 'hardware',
  vendors: ['nvidia'],
  paths: [NVENC_ZERO_COPY, CUDA_PATH, SYSTEM_PATH],
  bitrate: { property: 'bitrate', unit: 'kbit' },
  peakBitrate: { property: 'max-bitrate', unit: 'kbit', in: ['vbr'] },
  buffers: [{ property: 'vbv-buffer-size', unit: 'kbit', frames: VBV_FRAMES, follows: 'resize' }],
  keyFrameDistance: { property: 'gop-size', infinite: -1 },
  lowLatency: (video) => [...nvLowLatency(video), ...NV_HEADERS],
  highQuality: nvHighQuality,
  rateControl: {
    cbr: () => [anyOf(['rc-mode=cbr', 'rate-control=cbr'], 'constant bitrate')],
    vbr: () => [anyOf(['rc-mode=vbr', 'rate-control=vbr'], 'variable bitrate')],
    cqp: nvQuantizer,
  },
  outputCaps: H264_CAPS,
  // The first NVENC element opens its session anew for each property, up to 1.22.
  liveBitrate: ({ name, properties }) =>
    name.startsWith('nvh26') && !properties.some((property) => property.name === 'tune') ? 'key-frame' : 'smooth',
}

const NVENC_QUIRKS = [
  'GStreamer 1.22, which Debian 12 has, knows no preset of drivers from 590 on',
  'has no property for the number of reference frames: the driver chooses it',
  'GeForce boards cap concurrent sessions: a failed open is a lack of room, not a broken encoder',
  'cards of the A100 and H100 class have no NVENC at all',
]

/** Names of NVENC's elements on the GPU with that CUDA index; the first GPU has the plain names. */
function onCudaDevice({ index }: GpuDevice): Readonly<Record<string, string>> {
  if (index === 0) return {}
  const numbered = ['nvh264', 'nvcudah264', 'nvh265', 'nvcudah265', 'nvav1']
  const withProperty = ['nvautogpuh264enc', 'nvautogpuh265enc', 'cudaupload']
  return {
    ...Object.fromEntries(numbered.map((name) => [`${name}enc`, `${name}device${index}enc`])),
    ...Object.fromEntries(withProperty.map((name) => [name, `${name} cuda-device-id=${index}`])),
  }
}

const NVENC_ENCODERS: readonly EncoderRecord[] = [
  { ...nvenc, element: 'nvautogpuh264enc', rank: 60, onDevice: onCudaDevice, quirks: NVENC_QUIRKS },
  {
    ...nvenc,
    element: 'nvcudah264enc',
    rank: 55,
    onDevice: onCudaDevice,
    quirks: [...NVENC_QUIRKS, 'only up to GStreamer 1.22; later it is called nvh264enc'],
  },
  { ...nvenc, element: 'nvh264enc', rank: 50, onDevice: onCudaDevice, quirks: NVENC_QUIRKS },
]

function vaLowLatency(): readonly Setting[] {
  return [
    setting('target-usage=6', 'close to the fastest; 7 visibly costs quality on Intel'),
    setting('b-frames=0', NO_REORDERING),
    setting('ref-frames=1', 'fewer reference frames to search'),
    setting('mbbrc=disabled', 'the bitrate is followed more closely'),
    setting('aud=false', NO_DELIMITER),
  ]
}

const NO_HUC =
  'on Intel chips before Alder Lake this needs the HuC firmware; install firmware-misc-nonfree and start the kernel with i915.enable_guc=2'
const FOR_STILL = 'a still frame must not spend bits on noise'

/**
 * Names of VA's elements on the GPU with that render node. The first GPU that VA can use has the plain names, whatever its
 * node is called; the others carry theirs.
 */
function onVaDevice({ renderNode }: GpuDevice, registry: Registry): Readonly<Record<string, string>> | string {
  if (renderNode === '') return {}
  const names = ['vah264enc', 'vah264lpenc', 'vah265enc', 'vah265lpenc', 'vaav1enc', 'vaav1lpenc', 'vapostproc']
  const own = Object.fromEntries(names.map((name) => [name, name.replace(/^va/, `va${renderNode}`)]))
  if (Object.entries(own).some(([name, renamed]) => name !== 'vapostproc' && registry(renamed) !== null)) return own
  const first = registry('vapostproc')?.devicePath ?? ''
  return first === '' || first === `/dev/dri/${renderNode}` ? {} : `has no encoder on /dev/dri/${renderNode}`
}

function vaRateControl(stillFrames: Setting, quantizers: readonly string[]): EncoderRecord['rateControl'] {
  return {
    cbr: () => [{ ...setting('rate-control=cbr', 'constant bitrate'), orElse: NO_HUC }, stillFrames],
    vbr: ({ bitrateKbps, maxBitrateKbps }) => [
      { ...setting('rate-control=vbr', 'variable bitrate'), orElse: NO_HUC },
      stillFrames,
      // `bitrate` is the target; the peak is the target divided by this share.
      setting(
        `target-percentage=${Math.max(50, Math.min(100, Math.round((100 * bitrateKbps) / maxBitrateKbps)))}`,
        'variable bitrate',
      ),
    ],
    cqp: ({ quantizer }) => [
      setting('rate-control=cqp', 'constant quantizer'),
      ...quantizers.map((name) => setting(`${name}=${quantizer}`, 'constant quantizer')),
    ],
  }
}

const va: Omit<EncoderRecord, 'element' | 'rank' | 'quirks'> = {
  codec: 'h264',
  type: 'hardware',
  vendors: ['intel', 'amd'],
  paths: [VA_ZERO_COPY, VA_PATH, VA_SYSTEM_PATH],
  bitrate: { property: 'bitrate', unit: 'kbit' },
  // A buffer below half a second of bitrate is replaced by two seconds of it, without a warning.
  buffers: [{ property: 'cpb-size', unit: 'kbit', frames: VBV_FRAMES, leastSeconds: 0.5, follows: 'bitrate' }],
  keyFrameDistance: { property: 'key-int-max', infinite: 1024, most: 1024 },
  lowLatency: () => [
    ...vaLowLatency(),
    setting('dct8x8=false', 'constrained baseline has none'),
    setting('cabac=false', 'constrained baseline has none'),
  ],
  highQuality: () => [setting('target-usage=3', 'quality goes first'), setting('mbbrc=enabled', 'quality goes first')],
  rateControl: vaRateControl(setting('min-qp=20', FOR_STILL), ['qpi', 'qpp']),
  outputCaps: H264_CAPS,
  liveBitrate: 'key-frame',
  idrOnRequestSince: [1, 24, 4],
  replacesTimestamps: true,
  // Mesa reads bits 1 and 2 as a preset, so Intel's fast 6 is its slowest. The element does not accept 0, the fastest.
  onAmd: (latency) => [
    setting(`target-usage=${latency === 'lowest-latency' ? 2 : 4}`, "Mesa's balanced or quality preset"),
  ],
  onDevice: onVaDevice,
}

const VA_QUIRKS = [
  'opens the driver again on a bitrate change: a key frame each time',
  'makes a key frame every 1024 frames at the latest',
  'ignores a rate-control buffer below half a second',
]

const VA_ENCODERS: readonly EncoderRecord[] = [
  { ...va, element: 'vah264enc', rank: 40, quirks: VA_QUIRKS },
  {
    ...va,
    element: 'vah264lpenc',
    rank: 45,
    quirks: [...VA_QUIRKS, 'the fixed-function unit of Intel: faster, and the only one on newer chips'],
  },
]

/** The same of Intel's own interface, which has one element for each codec. */
function onQsvDevice(
  codec: string,
  { renderNode }: GpuDevice,
  registry: Registry,
): Readonly<Record<string, string>> | string {
  const own = `qsv${renderNode}${codec}`
  if (renderNode === '') return {}
  if (registry(own) !== null) return { [`qsv${codec}`]: own }
  const first = registry(`qsv${codec}`)?.devicePath ?? ''
  return first === '' || first === `/dev/dri/${renderNode}` ? {} : `has no encoder on /dev/dri/${renderNode}`
}

/** The interface counts frames between key frames in 16 bits. */
const QSV_FRAMES = 2 ** 16 - 1
const QSV_LOW_LATENCY = [
  setting('low-latency=true', 'a frame goes out before the next one comes in'),
  setting('target-usage=6', 'close to the fastest; 7 visibly costs quality'),
  setting('ref-frames=1', 'fewer reference frames to search'),
]

const QSV_H26X = [
  ...QSV_LOW_LATENCY,
  setting('b-frames=0', NO_REORDERING),
  setting('disable-hrd-conformance=true', 'otherwise each bitrate change makes a key frame'),
]
/** The largest frame, in average frames of the highest bitrate. */
const QSV_KEY_FRAME_FRAMES = 3

/** Intel's own interface to its encoders. Behind VA: that one needs no library beside the driver. */
const qsv: EncoderRecord = {
  element: 'qsvh264enc',
  codec: 'h264',
  type: 'hardware',
  vendors: ['intel'],
  rank: 35,
  paths: [SYSTEM_PATH],
  bitrate: { property: 'bitrate', unit: 'kbit' },
  peakBitrate: { property: 'max-bitrate', unit: 'kbit', in: ['vbr'] },
  buffers: [],
  keyFrameDistance: { property: 'gop-size', infinite: QSV_FRAMES, most: QSV_FRAMES },
  lowLatency: ({ maxBitrateKbps, framerateFps }) => [
    ...QSV_H26X,
    setting('cabac=off', 'constrained baseline has none'),
    setting(
      `max-frame-size=${Math.ceil((maxBitrateKbps * 125 * QSV_KEY_FRAME_FRAMES) / framerateFps)}`,
      'bounds a key frame',
    ),
  ],
  highQuality: () => [setting('target-usage=3', 'quality goes first')],
  rateControl: {
    cbr: () => [{ ...setting('rate-control=cbr', 'constant bitrate'), orElse: NO_HUC }],
    vbr: () => [{ ...setting('rate-control=vbr', 'variable bitrate'), orElse: NO_HUC }],
    cqp: ({ quantizer }) => [
      setting('rate-control=cqp', 'constant quantizer'),
      setting(`qp-i=${quantizer}`, 'constant quantizer'),
      setting(`qp-p=${quantizer}`, 'constant quantizer'),
    ],
  },
  outputCaps: H264_CAPS,
  liveBitrate: 'smooth',
  onDevice: (device, registry) => onQsvDevice('h264enc', device, registry),
  quirks: [
    "needs Intel's runtime: the package libmfx-gen1.2 for chips from Tiger Lake on",
    'makes a key frame every 65,535 frames at the latest',
  ],
}

/** VA's encoders for AV1, whose quantizers go to 255. */
const vaAv1 = {
  ...va,
  codec: 'av1',
  outputCaps: AV1_CAPS,
  lowLatency: () => [
    setting('target-usage=6', 'close to the fastest; 7 visibly costs quality on Intel'),
    setting('hierarchical-level=1', NO_REORDERING),
    setting('ref-frames=1', 'fewer reference frames to search'),
    setting('mbbrc=disabled', 'the bitrate is followed more closely'),
  ],
  rateControl: vaRateControl(setting('min-qp=45', FOR_STILL), ['qp']),
  quirks: VA_QUIRKS,
} as const

/** The AV1 encoders of the same makers: the properties that they share have the same names and units. */
const AV1_ENCODERS: readonly EncoderRecord[] = [
  {
    ...nvenc,
    element: 'nvav1enc',
    codec: 'av1',
    rank: 60,
    lowLatency: nvLowLatency,
    outputCaps: AV1_CAPS,
    onDevice: onCudaDevice,
    quirks: ['from the RTX 4000 series on'],
  },
  { ...vaAv1, element: 'vaav1enc', rank: 40 },
  { ...vaAv1, element: 'vaav1lpenc', rank: 45 },
  {
    ...qsv,
    element: 'qsvav1enc',
    codec: 'av1',
    lowLatency: () => QSV_LOW_LATENCY,
    outputCaps: AV1_CAPS,
    // It has no property that turns HRD conformance off.
    liveBitrate: 'key-frame',
    onDevice: (device, registry) => onQsvDevice('av1enc', device, registry),
  },
]

/** The H.265 encoder that has the properties of an H.264 one, without those of its profiles. */
function forH265(record: EncoderRecord, changes: Partial<EncoderRecord> = {}): EncoderRecord {
  const element = record.element.replace('h264', 'h265')
  return { ...record, element, codec: 'h265', outputCaps: H265_CAPS, ...changes }
}

const H265_ENCODERS: readonly EncoderRecord[] = [
  ...NVENC_ENCODERS.map((record) => forH265(record)),
  ...VA_ENCODERS.map((record) => forH265(record, { lowLatency: vaLowLatency })),
  forH265(qsv, {
    lowLatency: () => QSV_H26X,
    onDevice: (device, registry) => onQsvDevice('h265enc', device, registry),
  }),
]

const HIGH = 'High profile'

/** All hardware encoders. Whether a card has 10 bits is found out by the probe. */
export const HARDWARE_ENCODERS: readonly EncoderRecord[] = [
  // NVENC chooses CABAC by the profile.
  ...NVENC_ENCODERS.map((record) => ({ ...record, highProfile: [] })),
  ...VA_ENCODERS.map((record) => ({
    ...record,
    highProfile: [setting('dct8x8=true', HIGH), setting('cabac=true', HIGH)],
  })),
  { ...qsv, highProfile: [setting('cabac=on', HIGH)] },
  ...[...H265_ENCODERS, ...AV1_ENCODERS].map((record) => ({ ...record, hasTenBits: true as const })),
]
