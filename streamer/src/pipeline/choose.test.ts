// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NestriError } from '@nestri/protocol'
import { nvidia122, nvidia126, software, va, vaOnSecondNode } from '../../test/support/fake-registries.ts'
import type { ProbeResult } from '../addon/addon.ts'
import { chooseEncoder, listCandidates } from './choose.ts'
import type { Probe, Registry } from './choose.ts'
import type { EncoderPreference } from './settings.ts'

function aPreference(changes: Partial<EncoderPreference> = {}): EncoderPreference {
  return {
    codec: 'h264',
    element: '',
    type: 'hardware',
    fallback: 'allow',
    bitDepth: 8,
    h264Profile: 'baseline',
    gpu: { mode: 'shared', vendor: 'auto', index: -1, cardPath: '' },
    frameMemory: 'system',
    excluded: [],
    ...changes,
  }
}

const WORKS: ProbeResult = { ok: true, reason: '', framesOut: 10, encodeMsP50: 2, caps: '', bytes: 1000 }

/** Only what is named works. */
function works(...names: string[]): { probe: Probe; tried: string[] } {
  const tried: string[] = []
  return {
    tried,
    probe: async ({ name }) => {
      tried.push(name)
      return names.includes(name) ? WORKS : { ...WORKS, ok: false, framesOut: 0, reason: `${name} would not open` }
    },
  }
}

function names(registry: Parameters<typeof listCandidates>[0], preference: EncoderPreference): string[] {
  return listCandidates(registry, preference).candidates.map(({ name }) => name)
}

test('NVIDIA under 1.26: the GPU path comes before the copy, software last', () => {
  assert.deepEqual(names(nvidia126, aPreference()), [
    'nvautogpuh264enc (CUDAMemory)',
    'nvautogpuh264enc (system)',
    'nvh264enc (CUDAMemory)',
    'nvh264enc (system)',
    'x264enc',
    'openh264enc',
  ])
})

test('NVIDIA under 1.22 also offers the element that was renamed later', () => {
  assert.ok(names(nvidia122, aPreference()).includes('nvcudah264enc (CUDAMemory)'))
})

test('VA-API: the low-power unit first, through vapostproc', () => {
  assert.deepEqual(names(va, aPreference()).slice(0, 4), [
    'vah264lpenc (VAMemory)',
    'vah264lpenc (system)',
    'vah264enc (VAMemory)',
    'vah264enc (system)',
  ])
})

test('a capture that can leave frames on the GPU does so first', () => {
  assert.deepEqual(names(va, aPreference({ frameMemory: 'DMABuf' })), [
    'vah264lpenc (DMABuf)',
    'vah264lpenc (VAMemory)',
    'vah264lpenc (system)',
    'vah264enc (DMABuf)',
    'vah264enc (VAMemory)',
    'vah264enc (system)',
    'x264enc (system)',
    'openh264enc',
  ])
  assert.deepEqual(
    names(nvidia126, aPreference({ frameMemory: 'DMABuf' })).filter((name) => name.includes('GLMemory')),
    ['nvautogpuh264enc (GLMemory)', 'nvh264enc (GLMemory)', 'x264enc (GLMemory)'],
  )
})

test('another GPU than the first is reached by the names of its own elements', () => {
  const second = listCandidates(nvidia126, aPreference({ gpu: { ...aPreference().gpu, index: 1 } })).candidates
  assert.deepEqual(
    second.filter(({ record }) => record.type === 'hardware').map(({ element }) => element),
    ['nvautogpuh264enc cuda-device-id=1', 'nvautogpuh264enc cuda-device-id=1', 'nvh264device1enc', 'nvh264device1enc'],
  )
  const node = listCandidates(va, aPreference({ gpu: { ...aPreference().gpu, cardPath: '/dev/dri/renderD129' } }))
  assert.equal(node.candidates[0]?.element, 'varenderD129h264enc')
  assert.ok(node.rejected.some(({ reason }) => reason === 'varenderD129h264lpenc is not registered'))
})

test('a vendor leaves the encoders of the others out, with the reason', () => {
  const { candidates, rejected } = listCandidates(va, aPreference({ gpu: { ...aPreference().gpu, vendor: 'nvidia' } }))
  assert.deepEqual(
    candidates.map(({ name }) => name),
    ['x264enc', 'openh264enc'],
  )
  assert.ok(rejected.some(({ name, reason }) => name === 'vah264enc' && reason === 'is not for GPUs of nvidia'))
})

test('no GPU is no error: software is taken and the reason is kept', async () => {
  const { info } = await chooseEncoder(software, aPreference(), works('x264enc').probe)
  assert.equal(info.name, 'x264enc')
  assert.equal(info.type, 'software')
  assert.equal(info.fallbackReason, 'no hardware encoder for h264 works here: no driver offers one')
  assert.ok(info.rejected.some(({ name }) => name === 'vah264enc'))
})

test('software that was asked for is no fallback', async () => {
  const { info } = await chooseEncoder(nvidia126, aPreference({ type: 'software' }), works('x264enc').probe)
  assert.equal(info.name, 'x264enc')
  assert.equal(info.fallbackReason, '')
})

test('a GPU mode of none never touches the GPU', async () => {
  const { probe, tried } = works('x264enc')
  const { info } = await chooseEncoder(nvidia126, aPreference({ gpu: { ...aPreference().gpu, mode: 'none' } }), probe)
  assert.deepEqual(tried, ['x264enc'])
  assert.match(info.fallbackReason, /NESTRI_GPU_MODE is none/)
})

test('an encoder that registers but fails its probe is rejected with its own words, and the next wins', async () => {
  const { probe, tried } = works('nvh264enc (system)')
  const { info, candidate } = await chooseEncoder(nvidia126, aPreference(), probe)
  assert.deepEqual(tried.at(-1), 'nvh264enc (system)')
  assert.equal(candidate.path.memory, 'system')
  assert.equal(info.fallbackReason, '')
  assert.ok(
    info.rejected.some(({ name, reason }) => name === 'nvh264enc (CUDAMemory)' && reason.includes('would not open')),
  )
})

test('a probe that throws counts as failed', async () => {
  const probe: Probe = async ({ name }) => {
    if (name === 'x264enc') throw new Error('no element "x264enc"')
    return WORKS
  }
  const { info } = await chooseEncoder(software, aPreference({ type: 'software' }), probe)
  assert.equal(info.name, 'openh264enc')
  assert.ok(info.rejected.some(({ name, reason }) => name === 'x264enc' && reason === 'no element "x264enc"'))
})

test('an encoder that swallows frames counts as failed', async () => {
  const probe: Probe = async ({ name }) => ({ ...WORKS, framesOut: name === 'x264enc' ? 0 : 10 })
  const { info } = await chooseEncoder(software, aPreference({ type: 'software' }), probe)
  assert.ok(info.rejected.some(({ name, reason }) => name === 'x264enc' && reason === 'encoded no frame'))
})

test('deny fails with the code and every reason instead of taking software', async () => {
  const { probe, tried } = works('x264enc', 'openh264enc')
  const failure = await chooseEncoder(nvidia126, aPreference({ fallback: 'deny' }), probe).catch(
    (error: unknown) => error,
  )
  assert.ok(failure instanceof NestriError)
  assert.equal(failure.code, 'ERR_ENCODER_UNAVAILABLE')
  assert.match(failure.message, /nvh264enc \(system\) would not open/)
  assert.match(failure.message, /x264enc: was not asked for/)
  assert.ok(!tried.includes('x264enc'))
})

test('a named element is tried first, and alone where fallback is denied', async () => {
  const preference = aPreference({ element: 'openh264enc' })
  assert.equal(names(software, preference)[0], 'openh264enc')
  assert.deepEqual(names(software, { ...preference, fallback: 'deny' }), ['openh264enc'])
  const { info } = await chooseEncoder(software, preference, works('x264enc').probe)
  assert.match(info.fallbackReason, /^openh264enc does not work here: openh264enc: openh264enc would not open$/)
})

test('an element without a record is not guessed at', async () => {
  const failure = await chooseEncoder(
    software,
    aPreference({ element: 'omxh264enc', fallback: 'deny' }),
    works().probe,
  ).catch((error: unknown) => error)
  assert.match(String(failure), /omxh264enc: is not known here/)
})

test('what is excluded is not tried again', async () => {
  const excluded = [{ name: 'nvautogpuh264enc (CUDAMemory)', reason: 'the process died while it was probed' }]
  const { probe, tried } = works('nvautogpuh264enc (system)')
  const { info } = await chooseEncoder(nvidia126, aPreference({ excluded }), probe)
  assert.deepEqual(tried, ['nvautogpuh264enc (system)'])
  assert.ok(info.rejected.some(({ reason }) => reason === excluded[0]?.reason))
})

test('ten bits are refused rather than ignored', async () => {
  await assert.rejects(
    chooseEncoder(software, aPreference({ bitDepth: 10 }), works('x264enc').probe),
    /8 bits per sample/,
  )
})

test('VP8 is chosen among the encoders of VP8 only', () => {
  assert.deepEqual(names(nvidia126, aPreference({ codec: 'vp8' })), ['vp8enc'])
})

test('VA encodes on the GPU that is meant, whatever GStreamer calls its elements there', () => {
  const on = (registry: Registry, node: string): string[] =>
    listCandidates(
      registry,
      aPreference({ gpu: { mode: 'shared', vendor: 'auto', index: -1, cardPath: `/dev/dri/${node}` } }),
    )
      .candidates.filter(({ record }) => record.type === 'hardware')
      .map(({ element }) => element)
  assert.ok(on(va, 'renderD129').includes('varenderD129h264enc'))
  assert.ok(on(va, 'renderD128').includes('vah264enc'))
  assert.ok(on(vaOnSecondNode, 'renderD129').includes('vah264enc'))
  assert.deepEqual(on(vaOnSecondNode, 'renderD128'), [])
})

test('VA gets its key frames by the bitrate before GStreamer 1.24.4', () => {
  const byBitrate = (version: string) =>
    listCandidates(va, aPreference(), `GStreamer ${version}`).candidates[0]?.keyFrameByBitrate
  assert.deepEqual(['1.22.0', '1.24.2', '1.24.4'].map(byBitrate), [true, true, false])
})

test("an AMD card is known by the element's device if the room has chosen none", () => {
  const isOnAmd = (deviceVendor: string) => {
    const registry: Registry = (name) => {
      const element = va(name)
      return element && { ...element, deviceVendor }
    }
    return listCandidates(registry, aPreference()).candidates[0]?.isOnAmd
  }
  assert.deepEqual(['0x1002', '0x8086'].map(isOnAmd), [true, false])
})

test("the fallback's reason is the first failure, without GStreamer's debug text", async () => {
  const excluded = [
    { name: 'nvh264enc (system)', reason: 'it failed in use: No frame. (../sys/a.c(12): f (): /bin:\nmore)' },
  ]
  const { info } = await chooseEncoder(nvidia126, aPreference({ excluded }), works('x264enc').probe)
  assert.equal(
    info.fallbackReason,
    'no hardware encoder for h264 works here: nvh264enc (system): it failed in use: No frame',
  )
})

test('after two probes that hang, software is next', async () => {
  let hung = 0
  const { info } = await chooseEncoder(nvidia126, aPreference(), async ({ record }) => {
    if (record.type === 'software') return WORKS
    hung++
    return { ...WORKS, ok: false, reason: 'no answer within 10000 ms' }
  })
  assert.deepEqual([info.type, hung], ['software', 2])
})
