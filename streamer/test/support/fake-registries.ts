// SPDX-License-Identifier: Apache-2.0
// The encoders of machines that the tests do not have: NVIDIA, AMD and Intel GPUs under GStreamer 1.22 and 1.26. Properties
// are those that GStreamer itself records of its elements (encoder-elements.json: its gst_plugins_cache.json for 1.22, the
// declarations in its sources for 1.26), as far as a record of ours names them.

import { readFileSync } from 'node:fs'
import type { NativeElement, NativeProperty } from '../../src/addon/addon.ts'
import type { Registry } from '../../src/pipeline/choose.ts'

type Version = '1.22' | '1.26'
/** By version, element and property: `0..51`, `cbr|vbr`, `boolean` or `text`. */
type Recorded = Readonly<Record<Version, Readonly<Record<string, Readonly<Record<string, string>>>>>>

const RECORDED = JSON.parse(readFileSync(new URL('encoder-elements.json', import.meta.url), 'utf8')) as Recorded

function property(name: string, info: string): NativeProperty {
  const [, minimum, maximum] = /^(-?\d+)\.\.(\d+)$/.exec(info) ?? []
  if (minimum !== undefined) {
    return { name, type: 'gint', writable: true, minimum: Number(minimum), maximum: Number(maximum) }
  }
  if (info.includes('|')) return { name, type: 'GstEnum', writable: true, values: info.split('|') }
  return { name, type: info === 'boolean' ? 'gboolean' : 'gchararray', writable: true }
}

function element(
  name: string,
  sinkCaps = 'video/x-raw',
  properties: Readonly<Record<string, string>> = {},
): NativeElement {
  return {
    name,
    klass: 'Codec/Encoder/Video',
    properties: Object.entries(properties).map(([key, info]) => property(key, info)),
    sinkCaps,
    srcCaps: 'video/x-h264',
  }
}

/** An encoder as that version has it; `as` is its name on another device. */
function encoder(version: Version, name: string, sinkCaps?: string, as = name): NativeElement {
  const properties = RECORDED[version][name]
  if (properties === undefined) throw new Error(`GStreamer ${version} has no ${name} on record`)
  return element(as, sinkCaps, properties)
}

function registryOf(...elements: readonly NativeElement[]): Registry {
  const byName = new Map(elements.map((info) => [info.name, info]))
  return (name) => byName.get(name) ?? null
}

const SOFTWARE = [
  element('videoconvert'),
  ...['x264enc', 'openh264enc', 'vp8enc', 'x265enc'].map((name) => encoder('1.22', name)),
]

const CUDA = 'video/x-raw(memory:CUDAMemory); video/x-raw(memory:GLMemory); video/x-raw'
const CUDA_126 =
  'video/x-raw(memory:CUDAMemory),format={NV12,Y444,VUYA,RGBA,RGBx,BGRA,BGRx}; video/x-raw(memory:GLMemory),format={NV12,BGRx}; video/x-raw,format={NV12,BGRx}'
const VA = 'video/x-raw(memory:VAMemory),format=NV12; video/x-raw(memory:DMABuf),format=NV12; video/x-raw,format=NV12'
const QSV = 'video/x-raw(memory:VAMemory),format=NV12; video/x-raw,format=NV12'

/** No GPU. */
export const software: Registry = registryOf(...SOFTWARE)

/** The same where the addon was built with x264's header. */
export const withOurX264: Registry = registryOf(
  ...SOFTWARE,
  element('nestrix264enc', 'video/x-raw', {
    bitrate: '1..2147483647',
    'min-quantizer': '11..51',
    quantizer: '0..51',
    threads: '1..16',
    'key-int-max': '0..2147483647',
    'high-quality': 'boolean',
  }),
)

/** An NVIDIA GPU under GStreamer 1.22. */
export const nvidia122: Registry = registryOf(
  ...SOFTWARE,
  element('cudaupload'),
  element('cudaconvert', CUDA),
  ...['nvh264enc', 'nvcudah264enc', 'nvautogpuh264enc'].map((name) => encoder('1.22', name, CUDA)),
)

/** Two NVIDIA GPUs under Debian's GStreamer 1.26, which has no cudaconvert. */
export const nvidia126: Registry = registryOf(
  ...SOFTWARE,
  ...['cudaupload', 'glupload', 'glcolorconvert', 'gldownload'].map((name) => element(name)),
  ...['nvh264enc', 'nvh264device1enc', 'nvautogpuh264enc'].map((name) => encoder('1.26', 'nvh264enc', CUDA_126, name)),
  encoder('1.26', 'nvav1enc', CUDA_126),
  encoder('1.26', 'nvh265enc', CUDA_126),
)

/** What Intel's fixed-function unit offers where its firmware is not loaded: a constant quantizer alone. */
export const withoutFirmware: Registry = registryOf(
  ...SOFTWARE,
  element('vapostproc'),
  element('vah264lpenc', VA, { ...RECORDED['1.26']['vah264enc'], 'rate-control': 'cqp|icq' }),
)

/** A VA GPU whose node is renderD129, because another one comes before it: it has the plain names. */
export const vaOnSecondNode: Registry = registryOf(
  ...SOFTWARE,
  { ...element('vapostproc'), devicePath: '/dev/dri/renderD129' },
  encoder('1.26', 'vah264enc', VA),
)

/** Intel's own interface. */
export const qsv122: Registry = registryOf(...SOFTWARE, encoder('1.22', 'qsvh264enc', QSV))
export const qsv126: Registry = registryOf(
  ...SOFTWARE,
  ...['qsvh264enc', 'qsvh265enc', 'qsvav1enc'].map((name) => encoder('1.26', name, QSV)),
)

/** An Intel GPU with the low-power unit, and a second GPU on renderD129. */
export const va: Registry = registryOf(
  ...SOFTWARE,
  element('vapostproc'),
  encoder('1.26', 'vah264enc', VA),
  encoder('1.26', 'vah264enc', VA, 'vah264lpenc'),
  encoder('1.26', 'vaav1enc', VA),
  encoder('1.26', 'vah265enc', VA),
  element('varenderD129postproc'),
  encoder('1.26', 'vah264enc', VA, 'varenderD129h264enc'),
)
