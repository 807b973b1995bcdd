// SPDX-License-Identifier: Apache-2.0
// Which GPU a room gets, on machines that are folders.

import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { chooseGpu, gpuEnv } from './choose-gpu.ts'
import type { GpuPreference } from './choose-gpu.ts'
import { canOpenDevice, findNvidiaDriver, listDriverless, listGpus } from './inventory.ts'

const folder = mkdtempSync(join(tmpdir(), 'nestri-gpus-'))
after(() => rmSync(folder, { recursive: true }))

interface Card {
  address: string
  vendor: string
  driver: string
  /** Number of its render node; that of its card is 128 less, unless it is another. */
  node: number
  card?: number
  model?: string
  /** Further files of its folder in sysfs. */
  files?: Record<string, string>
}

let machines = 0

function writeFiles(root: string, files: Record<string, string>): string {
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(join(root, file, '..'), { recursive: true })
    writeFileSync(join(root, file), text)
  }
  return root
}

/** A machine's /sys and /proc, as far as they are about GPUs. */
function machineWith(...cards: readonly Card[]): string {
  machines += 1
  const root = join(folder, String(machines))
  const drm = join(root, 'sys/class/drm')
  mkdirSync(drm, { recursive: true })
  for (const { address, vendor, driver, node, card = node - 128, model, files = {} } of cards) {
    const device = join(root, 'sys/devices/pci', address)
    mkdirSync(join(root, 'sys/bus/pci/drivers', driver), { recursive: true })
    mkdirSync(device, { recursive: true })
    writeFileSync(join(device, 'vendor'), `${vendor}\n`)
    writeFiles(device, files)
    symlinkSync(join(root, 'sys/bus/pci/drivers', driver), join(device, 'driver'))
    for (const name of [`renderD${node}`, `card${card}`]) {
      mkdirSync(join(drm, name))
      symlinkSync(device, join(drm, name, 'device'))
    }
    if (model === undefined) continue
    const information = join(root, 'proc/driver/nvidia/gpus', address)
    mkdirSync(information, { recursive: true })
    writeFileSync(join(information, 'information'), `Model: \t\t ${model}\nIRQ:   \t\t 190\n`)
  }
  return root
}

const NVIDIA = {
  address: '0000:01:00.0',
  vendor: '0x10de',
  driver: 'nvidia',
  node: 128,
  model: 'NVIDIA GeForce RTX 3080',
}
const AMD = { address: '0000:03:00.0', vendor: '0x1002', driver: 'amdgpu', node: 129 }
const INTEL = { address: '0000:00:02.0', vendor: '0x8086', driver: 'i915', node: 128 }

const ANY: GpuPreference = {
  gpuMode: 'shared',
  gpuVendor: 'auto',
  gpuName: '',
  gpuIndex: -1,
  gpuCardPath: '',
}

/** What their drivers call themselves, by render node. */
const RENDERERS: Readonly<Record<string, string>> = {
  '/dev/dri/renderD128': 'NVIDIA GeForce RTX 3080/PCIe/SSE2',
  '/dev/dri/renderD129': 'AMD Radeon RX 6800 (radeonsi)',
  '/dev/dri/renderD130': 'AMD Radeon RX 7900 XTX (radeonsi)',
}

async function chosen(
  root: string,
  preference: Partial<GpuPreference> = {},
): Promise<{ node: string; notes: readonly string[] }> {
  const { gpu, notes } = await chooseGpu(listGpus(root), { ...ANY, ...preference }, async (node) => ({
    renderer: RENDERERS[node] ?? '',
    reason: 'it is broken',
  }))
  return { node: gpu?.renderNode ?? '', notes }
}

test('GPUs are listed with maker, model, driver and nodes, whatever order and PCI domain they have', () => {
  assert.deepEqual(listGpus(machineWith()), [])
  assert.deepEqual(listGpus(join(folder, 'nothing')), [])
  const far = { ...AMD, address: '10de:81:00.0', card: 7 }
  assert.deepEqual(listGpus(machineWith(far, NVIDIA)), [
    {
      vendor: 'nvidia',
      name: 'NVIDIA GeForce RTX 3080',
      driver: 'nvidia',
      renderNode: '/dev/dri/renderD128',
      card: '/dev/dri/card0',
      address: '0000:01:00.0',
      dedicatedBytes: 0,
    },
    {
      vendor: 'amd',
      name: '',
      driver: 'amdgpu',
      renderNode: '/dev/dri/renderD129',
      card: '/dev/dri/card7',
      address: '10de:81:00.0',
      dedicatedBytes: 0,
    },
  ])
  assert.equal(listGpus(machineWith(INTEL))[0]?.vendor, 'intel')
  assert.equal(listGpus(machineWith({ ...INTEL, vendor: '0x1af4', driver: 'virtio-pci' }))[0]?.vendor, 'other')
})

test('maker, part of the name, index and either of its nodes choose a GPU', async () => {
  const root = machineWith(NVIDIA, AMD, { ...AMD, address: '0000:04:00.0', node: 130 })
  assert.equal((await chosen(root)).node, '/dev/dri/renderD128')
  assert.equal((await chosen(root, { gpuVendor: 'amd' })).node, '/dev/dri/renderD129')
  assert.equal((await chosen(root, { gpuVendor: 'amd', gpuIndex: 1 })).node, '/dev/dri/renderD130')
  assert.equal((await chosen(root, { gpuName: 'rx 7900' })).node, '/dev/dri/renderD130')
  assert.equal((await chosen(root, { gpuCardPath: '/dev/dri/card1' })).node, '/dev/dri/renderD129')
  assert.equal((await chosen(root, { gpuCardPath: '/dev/dri/renderD130' })).node, '/dev/dri/renderD130')
  assert.deepEqual(await chosen(root, { gpuMode: 'none' }), { node: '', notes: [] })
})

test('what cannot be had is said with what is there, and a GPU that does not draw is passed over', async () => {
  const root = machineWith({ ...AMD, address: '0000:05:00.0', node: 131 }, AMD)
  const { node, notes } = await chosen(root)
  assert.equal(node, '/dev/dri/renderD129')
  assert.deepEqual(notes, [])
  const missing = await chosen(root, { gpuVendor: 'nvidia', gpuName: '4090' })
  assert.equal(missing.node, '')
  assert.match(missing.notes.join(), /no GPU fits GPU_VENDOR=nvidia GPU_NAME=4090; here are: AMD GPU \(amdgpu,/)
  const broken = await chosen(machineWith({ ...AMD, node: 131 }))
  assert.match(broken.notes.join(), /renderD131\) cannot be drawn on: it is broken/)
})

test('programs are led to the GPU that was chosen, where there are several', async () => {
  const second = { ...AMD, address: '0000:04:00.0', node: 130 }
  const choose = async (...cards: readonly Card[]): Promise<ReturnType<typeof gpuEnv> & { index?: string }> => {
    const gpus = listGpus(machineWith(...cards))
    const { gpu } = await chooseGpu(
      gpus,
      { ...ANY, gpuCardPath: `/dev/dri/renderD${cards.at(-1)?.node ?? 0}` },
      async () => ({
        renderer: 'a card',
        reason: '',
      }),
    )
    assert.ok(gpu)
    return { ...gpuEnv(gpu), index: String(gpu.indexOfMaker) }
  }
  assert.deepEqual(await choose(AMD), { index: '0' })
  assert.deepEqual(await choose(NVIDIA, AMD, second), {
    __GLX_VENDOR_LIBRARY_NAME: 'mesa',
    DRI_PRIME: 'pci-0000_04_00_0',
    index: '1',
  })
  assert.deepEqual(await choose(AMD, NVIDIA), { __GLX_VENDOR_LIBRARY_NAME: 'nvidia', index: '0' })
})

test("a container with only the third of a node's four NVIDIA cards asks CUDA for device 0", async () => {
  const root = machineWith(...[0, 1, 2, 3].map((i) => ({ ...NVIDIA, address: `0000:0${i + 1}:00.0`, node: 128 + i })))
  mkdirSync(join(root, 'dev/dri'), { recursive: true })
  const canOpen = (node: string): boolean => canOpenDevice(join(root, node))
  const indexOfThird = async (): Promise<number | undefined> => {
    const third = { ...ANY, gpuCardPath: '/dev/dri/renderD130' }
    const { gpu } = await chooseGpu(listGpus(root), third, async () => ({ renderer: 'a card', reason: '' }), canOpen)
    return gpu?.indexOfMaker
  }
  writeFileSync(join(root, 'dev/dri/renderD130'), '')
  assert.equal(await indexOfThird(), 0)
  writeFileSync(join(root, 'dev/dri/renderD128'), '')
  assert.equal(await indexOfThird(), 1)
})

const memory = (gib: number): Record<string, string> => ({ mem_info_vram_total: `${gib * 2 ** 30}\n` })
const RYZEN = { ...AMD, address: '0000:0c:00.0', files: { ...memory(16), 'hwmon/hwmon4/in1_input': '1010' } }
const RADEON = { ...AMD, files: { ...memory(8), 'hwmon/hwmon3/in0_input': '750' } }
const ARC = { ...INTEL, address: '0000:07:00.0' }

for (const [what, worse, better] of [
  ["NVIDIA over Intel's iGPU", INTEL, NVIDIA],
  ['NVIDIA over a Radeon', RADEON, NVIDIA],
  ["a Radeon over a Ryzen's iGPU that reserves more memory", RYZEN, RADEON],
  ["an Arc over Intel's iGPU", INTEL, ARC],
  ["an Arc over a Ryzen's iGPU", RYZEN, ARC],
  ['the Radeon with more memory', RADEON, { ...AMD, address: '0000:04:00.0', files: memory(24) }],
  ['an iGPU over a card under nouveau', { ...NVIDIA, driver: 'nouveau' }, INTEL],
] as const) {
  test(`without a choice, takes ${what}; GPU_INDEX counts render nodes`, async () => {
    const root = machineWith({ ...worse, node: 128 }, { ...better, node: 129 })
    assert.equal((await chosen(root)).node, '/dev/dri/renderD129')
    assert.equal((await chosen(root, { gpuIndex: 0 })).node, '/dev/dri/renderD128')
    assert.equal((await chosen(root, { gpuIndex: 1 })).node, '/dev/dri/renderD129')
  })
}

test('takes the iGPU if the discrete card does not draw, and says so', async () => {
  const { node, notes } = await chosen(machineWith(INTEL, { ...NVIDIA, node: 131 }))
  assert.equal(node, '/dev/dri/renderD128')
  assert.match(notes.join(), /RTX 3080 .* cannot be drawn on/)
})

test("finds NVIDIA's driver without a render node, and whether its card is in this container", () => {
  assert.equal(findNvidiaDriver(machineWith(INTEL)), undefined)
  const root = writeFiles(machineWith(), {
    'proc/driver/nvidia/gpus/0000:00:03.0/information': 'Model: \t NVIDIA L4\n',
  })
  assert.deepEqual(findNvidiaDriver(root), { names: ['NVIDIA L4'], hasDevice: false })
  assert.equal(findNvidiaDriver(writeFiles(root, { 'dev/nvidia3': '' }))?.hasDevice, true)
})

test('lists a graphics card without a driver, but not its sound device', () => {
  const root = machineWith()
  const devices = join(root, 'sys/bus/pci/devices')
  writeFiles(join(devices, '0000:00:02.0'), { class: '0x030000', vendor: '0x8086', driver: '' })
  writeFiles(join(devices, '0000:01:00.0'), { class: '0x030200', vendor: '0x10de' })
  writeFiles(join(devices, '0000:01:00.1'), { class: '0x040300', vendor: '0x10de' })
  assert.deepEqual(listDriverless(root), ['0000:01:00.0'])
})
