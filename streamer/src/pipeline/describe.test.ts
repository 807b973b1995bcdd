// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import {
  nvidia122,
  nvidia126,
  qsv122,
  qsv126,
  software,
  va,
  withOurX264,
  withoutFirmware,
} from '../../test/support/fake-registries.ts'
import { listCandidates } from './choose.ts'
import type { Candidate, Registry } from './choose.ts'
import { describeAudio, describeEncoder, describeProbe, describeSession } from './describe.ts'
import type { VideoSettings } from './settings.ts'

function someVideo(changes: Partial<VideoSettings> = {}): VideoSettings {
  return {
    cores: 2,
    widthPx: 1280,
    heightPx: 720,
    framerateFps: 60,
    rateControl: 'cbr',
    bitrateKbps: 6000,
    maxBitrateKbps: 8000,
    quantizer: 26,
    latency: 'lowest-latency',
    keyFrameSeconds: 0,
    ...changes,
  }
}

function candidate(registry: Registry, name: string, frameMemory: 'system' | 'DMABuf' = 'system'): Candidate {
  const found = (['h264', 'vp8', 'h265', 'av1'] as const)
    .flatMap((codec) => listCandidates(registry, { ...PREFERENCE, codec, frameMemory }).candidates)
    .find((one) => one.name === name)
  assert.ok(found, `${name} is not offered`)
  return found
}

const PREFERENCE = {
  codec: 'h264',
  element: '',
  type: 'hardware',
  fallback: 'allow',
  bitDepth: 8,
  h264Profile: 'baseline',
  gpu: { mode: 'shared', vendor: 'auto', index: -1, cardPath: '' },
  frameMemory: 'system',
  excluded: [],
} as const

/** Compares with a golden file of `key: value` lines; pipelines are broken where their elements are linked. */
function matchesGolden(t: TestContext, name: string, value: Readonly<Record<string, unknown>>): void {
  const text = Object.entries(value)
    .map(([key, one]) => `${key}: ${typeof one === 'string' ? one.replaceAll(' ! ', '\n  ! ') : JSON.stringify(one)}\n`)
    .join('')
  t.assert.fileSnapshot(text, new URL(`./golden/${name}.txt`, import.meta.url).pathname, {
    serializers: [String],
  })
}

const GOLDEN: readonly [file: string, registry: Registry, name: string, frameMemory?: 'DMABuf'][] = [
  ['nestrix264enc', withOurX264, 'nestrix264enc'],
  ['x264enc', software, 'x264enc'],
  ['openh264enc', software, 'openh264enc'],
  ['vp8enc', software, 'vp8enc'],
  ['x265enc', software, 'x265enc'],
  ['nvh264enc-1.22', nvidia122, 'nvh264enc (CUDAMemory)'],
  ['nvcudah264enc-1.22', nvidia122, 'nvcudah264enc (CUDAMemory)'],
  ['nvautogpuh264enc-1.26', nvidia126, 'nvautogpuh264enc (CUDAMemory)'],
  ['nvh264enc-1.26', nvidia126, 'nvh264enc (system)'],
  ['vah264enc', va, 'vah264enc (VAMemory)'],
  ['vah264lpenc', va, 'vah264lpenc (DMABuf)', 'DMABuf'],
  ['x264enc-gpu', nvidia126, 'x264enc (GLMemory)', 'DMABuf'],
  ['qsvh264enc-1.22', qsv122, 'qsvh264enc'],
  ['qsvh264enc-1.26', qsv126, 'qsvh264enc'],
  ['nvh265enc', nvidia126, 'nvh265enc (CUDAMemory)'],
  ['vah265enc', va, 'vah265enc (VAMemory)'],
  ['qsvh265enc', qsv126, 'qsvh265enc'],
  ['nvav1enc', nvidia126, 'nvav1enc (CUDAMemory)'],
  ['vaav1enc', va, 'vaav1enc (VAMemory)'],
  ['qsvav1enc', qsv126, 'qsvav1enc'],
]

for (const [file, registry, name, frameMemory] of GOLDEN) {
  test(`${file} is described with its own units in every mode`, (t) => {
    const one = candidate(registry, name, frameMemory)
    const { native, missing } = describeEncoder(one, someVideo())
    matchesGolden(t, file, {
      ...native,
      vbr: describeEncoder(one, someVideo({ rateControl: 'vbr' })).native.launch,
      cqp: describeEncoder(one, someVideo({ rateControl: 'cqp' })).native.launch,
      quality: describeEncoder(one, someVideo({ latency: 'highest-quality' })).native.launch,
      missing,
    })
  })
}

/** The value of a property in a launch text. */
function value(launch: string, property: string): string | undefined {
  return new RegExp(` ${property}=("?)([^" ]*)\\1`).exec(launch)?.[2]
}

function launchOf(registry: Registry, name: string, changes: Partial<VideoSettings> = {}): string {
  return describeEncoder(candidate(registry, name), someVideo(changes)).native.launch
}

test('the bitrate is in the unit of each encoder', () => {
  assert.equal(value(launchOf(software, 'x264enc'), 'bitrate'), '6000')
  assert.equal(value(launchOf(software, 'openh264enc'), 'bitrate'), '6000000')
  assert.equal(value(launchOf(software, 'vp8enc'), 'target-bitrate'), '6000000')
  assert.equal(value(launchOf(nvidia126, 'nvh264enc (system)'), 'bitrate'), '6000')
  assert.equal(value(launchOf(va, 'vah264enc (system)'), 'bitrate'), '6000')
})

test('the rate-control buffer is 1.5 frames in the unit of each encoder', () => {
  assert.equal(value(launchOf(software, 'x264enc'), 'vbv-buf-capacity'), '25')
  assert.equal(value(launchOf(software, 'x264enc', { framerateFps: 240 }), 'vbv-buf-capacity'), '7')
  assert.equal(value(launchOf(software, 'vp8enc', { framerateFps: 30 }), 'buffer-size'), '50')
  assert.equal(value(launchOf(nvidia126, 'nvh264enc (system)'), 'vbv-buffer-size'), '150')
})

test('VA-API gets the smallest buffer that it does not silently throw away', () => {
  assert.equal(value(launchOf(va, 'vah264enc (system)'), 'cpb-size'), '3000')
})

test('a key-frame distance of 0 is the value that means never, another is counted in frames', () => {
  assert.equal(value(launchOf(software, 'x264enc'), 'key-int-max'), '2147483647')
  assert.equal(value(launchOf(software, 'openh264enc'), 'gop-size'), '0')
  assert.equal(value(launchOf(nvidia126, 'nvh264enc (system)'), 'gop-size'), '-1')
  assert.equal(value(launchOf(va, 'vah264enc (system)'), 'key-int-max'), '1024')
  assert.equal(value(launchOf(software, 'x264enc', { keyFrameSeconds: 2 }), 'key-int-max'), '120')
  assert.equal(value(launchOf(va, 'vah264enc (system)', { keyFrameSeconds: 60 }), 'key-int-max'), '1024')
})

test('what an element has no property for is reported, with the spellings that were tried', () => {
  const { missing } = describeEncoder(candidate(nvidia122, 'nvh264enc (system)'), someVideo())
  assert.deepEqual(missing, [
    'multi-pass=two-pass-quarter (a quarter-size first pass makes the bitrate precise)',
    'repeat-sequence-header=true (whoever joins needs the parameter sets with the key frame)',
  ])
  assert.deepEqual(describeEncoder(candidate(nvidia126, 'nvh264enc (system)'), someVideo()).missing, [])
})

test('very large pictures get the fastest preset', () => {
  const large = { widthPx: 2560, heightPx: 1440, framerateFps: 120 }
  assert.equal(value(launchOf(nvidia126, 'nvh264enc (system)', large), 'preset'), 'p1')
  assert.equal(value(launchOf(nvidia122, 'nvh264enc (system)', large), 'preset'), 'low-latency-hp')
})

test('a quantizer that an element does not take is not set', () => {
  const { native, missing } = describeEncoder(
    candidate(software, 'x264enc'),
    someVideo({ rateControl: 'cqp', quantizer: 51 }),
  )
  assert.equal(value(native.launch, 'quantizer'), undefined)
  assert.ok(missing.some((text) => text.startsWith('quantizer=51')))
})

test('a probe encodes with the very settings of the session', () => {
  const one = candidate(va, 'vah264enc (VAMemory)')
  const probe = describeProbe(one, someVideo(), {})
  assert.equal(probe.launch, describeEncoder(one, someVideo()).native.launch)
  assert.deepEqual([probe.widthPx, probe.format], [1280, 'NV12'])
})

test('an encoder that cannot keep a bitrate is of no use, and says what its machine lacks', () => {
  const one = candidate(withoutFirmware, 'vah264lpenc (VAMemory)')
  assert.match(describeEncoder(one, someVideo()).unfit, /rate-control=cbr.*HuC firmware.*i915\.enable_guc=2/)
  assert.equal(describeEncoder(one, someVideo({ rateControl: 'cqp' })).unfit, '')
})

test("NVENC's buffer follows the bitrate at a resize, and that of VA at each change", () => {
  const thin = someVideo({ bitrateKbps: 500 })
  const nvenc = describeEncoder(candidate(nvidia126, 'nvh264enc (system)'), thin).native
  assert.equal(value(nvenc.launch, 'vbv-buffer-size'), '13')
  assert.deepEqual([nvenc.bufferProperty, nvenc.bufferReopensSession], ['vbv-buffer-size', true])
  const { native } = describeEncoder(candidate(va, 'vah264enc (VAMemory)'), thin)
  assert.equal(value(native.launch, 'cpb-size'), '250')
  assert.deepEqual([native.bufferProperty, native.bufferSeconds], ['cpb-size', 0.5])
})

test('the offered level covers size, rate and bitrate', () => {
  const offered = (name: string, widthPx: number, heightPx: number, changes: Partial<VideoSettings> = {}) => {
    const { rtpCaps } = describeEncoder(candidate(software, name), someVideo({ widthPx, heightPx, ...changes })).native
    return /level-id=\(string\)(\w+)/.exec(rtpCaps)?.[1]
  }
  assert.equal(offered('x264enc', 1920, 1080), '42e02a')
  assert.equal(offered('x264enc', 1920, 1080, { maxBitrateKbps: 80_000 }), '42e032')
  assert.equal(offered('x264enc', 2560, 1440), '42e033')
  assert.equal(offered('x264enc', 2560, 1440, { framerateFps: 120 }), '42e034')
  assert.equal(offered('x264enc', 3840, 2160), '42e034')
  assert.equal(offered('x265enc', 1920, 1080), '123')
  assert.equal(offered('x265enc', 3840, 2160), '153')
})

test('High profile changes the tools, the caps and the offer of a GPU, and nothing of a CPU', () => {
  const { candidates } = listCandidates(va, { ...PREFERENCE, h264Profile: 'high' })
  const [gpu, cpu] = ['vah264enc (VAMemory)', 'x264enc'].map(
    (name) => describeEncoder(candidates.find((one) => one.name === name) ?? assert.fail(name), someVideo()).native,
  )
  assert.match(`${gpu?.launch} ${gpu?.rtpCaps}`, /dct8x8=true cabac=true .*profile=high,.*=\(string\)64002a/)
  assert.match(`${cpu?.launch} ${cpu?.rtpCaps}`, /profile=constrained-baseline,.*=\(string\)42e02a/)
})

test('10 bits change the capture, the path, the caps and the offer', () => {
  const { candidates } = listCandidates(va, { ...PREFERENCE, codec: 'h265', bitDepth: 10 })
  const described = candidates.map((one) => describeEncoder(one, someVideo()).native)
  assert.deepEqual(
    described.map(({ format }) => format),
    ['P010_10LE', 'I420_10LE', 'I420_10LE'],
  )
  for (const { launch, rtpCaps } of described) {
    const format = launch.includes('vah265enc') ? 'P010_10LE' : 'I420_10LE'
    assert.match(`${launch} ${rtpCaps}`, new RegExp(`format=${format}[ ,].*profile=main-10,.*profile-id=\\(string\\)2`))
  }
})

test('the second GPU is named in the whole path', () => {
  const gpu = { ...PREFERENCE.gpu, index: 1 }
  const [first] = listCandidates(nvidia126, { ...PREFERENCE, gpu }).candidates
  assert.ok(first)
  const { launch } = describeEncoder(first, someVideo()).native
  assert.match(launch, /cudaupload cuda-device-id=1 ! nvautogpuh264enc cuda-device-id=1 /)
})

test('sound of a low bitrate gets the full complexity of Opus', () => {
  const audio = { server: '', device: 'nestri.monitor', maxBitrateKbps: 128, rateControl: 'cbr', channels: 2 } as const
  assert.match(describeAudio({ ...audio, bitrateKbps: 64 }).launch, / complexity=10 /)
})

test('sound is described for the sound server of a room and for the default one', (t) => {
  const room = { server: 'unix:/run/room/pulse', device: 'nestri.monitor' }
  matchesGolden(t, 'audio', {
    ...describeAudio({ ...room, bitrateKbps: 128, maxBitrateKbps: 192, rateControl: 'cbr', channels: 2 }),
    default: describeAudio({
      ...room,
      server: '',
      bitrateKbps: 96,
      maxBitrateKbps: 128,
      rateControl: 'vbr',
      channels: 1,
    }).launch,
  })
})

test('six channels are sent as 5.1 and as a stereo downmix, within the bitrates that opusenc accepts', (t) => {
  const audio = {
    server: '',
    device: 'nestri.monitor',
    bitrateKbps: 128,
    maxBitrateKbps: 510,
    rateControl: 'cbr',
    channels: 6,
  } as const
  matchesGolden(t, 'surround', { ...describeAudio(audio) })
  const bitrates = describeAudio({ ...audio, bitrateKbps: 510 }).launch.match(/(?<=bitrate=)\d+/g)
  assert.deepEqual(bitrates, ['650000', '510000'])
  assert.deepEqual(describeAudio({ ...audio, frameMs: 5 }).launch.match(/(?<=frame-size=)\d+/g), ['5', '5'])
})

test('a session names the extensions and the echo stream of the protocol', (t) => {
  const video = someVideo()
  const { native } = describeEncoder(candidate(software, 'vp8enc'), video)
  matchesGolden(t, 'session', {
    ...describeSession({
      source: { kind: 'x11', display: ':7' },
      video,
      encoder: native,
      audio: null,
      input: { kind: 'x11', display: ':7' },
      gamepads: null,
      sharesClipboard: true,
      microphone: { server: 'unix:/run/pulse', device: 'nestri-microphone' },
      stunServer: '',
    }),
    encoder: 'as in vp8enc.txt',
  })
})
