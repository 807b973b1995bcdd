// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ProbedEncoder } from '../encoder/contract.ts'
import { findingsOf } from './findings.ts'
import type { GpuInfo, MachineInfo } from './machine-info.ts'
import { reportOf } from './report.ts'

const AMD: GpuInfo = {
  vendor: 'amd',
  name: '',
  driver: 'amdgpu',
  renderNode: '/dev/dri/renderD128',
  card: '/dev/dri/card0',
  address: '0000:03:00.0',
  node: { mode: '660', group: 105, groupName: 'render' },
  openError: '',
  renderer: 'AMD Radeon RX 6800 (radeonsi, navi21, LLVM 19.1.7, DRM 3.61)',
  reason: '',
}
const INTEL: GpuInfo = {
  ...AMD,
  vendor: 'intel',
  driver: 'i915',
  renderer: 'Mesa Intel(R) UHD Graphics 620 (KBL GT2)',
}
const NVIDIA: GpuInfo = {
  ...AMD,
  vendor: 'nvidia',
  name: 'NVIDIA GeForce RTX 3080',
  driver: 'nvidia',
  renderer: 'NVIDIA GeForce RTX 3080/PCIe/SSE2',
}
const DRIVER = { version: '580.95', modeset: 'Y', capabilities: 'compute,utility,video,graphics,display,compat32' }

function encoder(name: string, reason = ''): ProbedEncoder {
  const type = name === 'x264enc' ? 'software' : 'hardware'
  const pipeline = { launch: '', bitrateProperty: 'bitrate', bitrateUnitsPerKbps: 1 }
  return { name, codec: 'h264', type, works: reason === '', reason, encodeMs: 2, missing: [], quirks: [], ...pipeline }
}

/** A machine on which all is well but for `changes`. */
function machine(changes: Partial<MachineInfo> = {}): MachineInfo {
  return {
    system: 'Debian GNU/Linux 13 (trixie)',
    kernel: '6.12.0',
    isContainer: false,
    user: { id: 1000, groups: [1000, 105] },
    gpus: [AMD],
    found: [
      'labwc',
      'Xwayland',
      'vulkaninfo',
      'libEGL.so.1',
      'libgbm.so.1',
      'gstreamer-1.0/libgstva.so',
      '32-bit OpenGL',
    ],
    vulkan: ['AMD Radeon RX 6800 (RADV NAVI21)'],
    gstreamer: 'GStreamer 1.26.2',
    encoders: [encoder('vah264enc'), encoder('x264enc')],
    ...changes,
  }
}

const { node: _node, ...unseen } = AMD
const NODELESS: GpuInfo = { ...unseen, openError: 'ENOENT', renderer: '', reason: 'it has no device here' }
const closed = (gpu: GpuInfo): GpuInfo => ({
  ...gpu,
  openError: 'EACCES',
  renderer: '',
  reason: 'it may not be opened',
})
const silent = (gpu: GpuInfo, reason: string): GpuInfo => ({ ...gpu, renderer: '', reason })
const without = (...names: string[]): string[] => machine().found.filter((name) => !names.includes(name))

const ROOM = { renderNode: AMD.renderNode, desktop: 'labwc', failure: '', renderer: 'a card' } as const

/** A broken machine, and what its owner reads first. */
const BROKEN: readonly [what: string, info: MachineInfo, problem: RegExp, remedy: RegExp][] = [
  ['a container without a device', machine({ gpus: [], isContainer: true }), /there is no GPU/, /--device \/dev\/dri/],
  ['an NVIDIA driver without modeset', machine({ gpus: [], nvidia: DRIVER }), /no render node/, /modeset=1/],
  ['a user outside of the group', machine({ gpus: [closed(AMD)] }), /group render \(105\)/, /usermod -aG render/],
  [
    'a pod outside of the group',
    machine({ gpus: [closed(INTEL)], isContainer: true }),
    /group render \(105\)/,
    /gpu\.deviceGroups to \[105\]/,
  ],
  [
    'a device that the container has not got',
    machine({ gpus: [NODELESS], isContainer: true }),
    /has no \/dev\/dri\/renderD128 here/,
    /--device \/dev\/dri\/renderD128/,
  ],
  [
    'no EGL',
    machine({ gpus: [silent(AMD, 'libEGL.so.1 is not installed')], found: without('libEGL.so.1') }),
    /libEGL\.so\.1 is not installed/,
    /apt-get install --no-remove libegl1/,
  ],
  [
    'a card without its firmware',
    machine({ gpus: [{ ...AMD, renderer: 'llvmpipe (LLVM 19.1.7, 256 bits)' }] }),
    /llvmpipe .* renders on the CPU/,
    /firmware-amd-graphics/,
  ],
  [
    'nouveau',
    machine({ gpus: [silent({ ...NVIDIA, driver: 'nouveau' }, 'no')] }),
    /no driver from NVIDIA/,
    /nvidia-driver/,
  ],
  [
    'a container without OpenGL of NVIDIA',
    machine({
      gpus: [silent(NVIDIA, 'no driver allocates buffers')],
      nvidia: { ...DRIVER, capabilities: 'compute,utility' },
      isContainer: true,
    }),
    /no OpenGL in this container/,
    /compute,utility,video,graphics/,
  ],
  [
    'an old container toolkit',
    machine({ gpus: [silent(NVIDIA, 'no driver allocates buffers (GBM)')], nvidia: DRIVER, isContainer: true }),
    /allocates buffers/,
    /nvidia-container-toolkit/,
  ],
  [
    'no compositor',
    machine({ found: without('labwc', 'Xwayland') }),
    /labwc and Xwayland/,
    /--no-remove labwc xwayland/,
  ],
  [
    'Debian 12',
    machine({ found: without('labwc'), system: 'Debian GNU/Linux 12 (bookworm)' }),
    /labwc is not installed/,
    /container image/,
  ],
  [
    'an Intel chip without HuC',
    machine({ gpus: [INTEL], encoders: [encoder('vah264lpenc', 'has no rate-control=cbr: needs the HuC firmware')] }),
    /HuC is not loaded/,
    /i915\.enable_guc=2/,
  ],
  [
    'no VA-API driver',
    machine({ encoders: [encoder('vah264enc', 'vah264enc is not registered')] }),
    /no VA-API driver/,
    /mesa-va-drivers/,
  ],
  [
    'a card that only computes',
    machine({
      gpus: [{ ...NVIDIA, name: 'NVIDIA H200', renderer: 'NVIDIA H200/PCIe/SSE2' }],
      nvidia: DRIVER,
      encoders: [encoder('nvh264enc', 'is not registered')],
    }),
    /NVIDIA H200 .* has no video encoder/,
    /another card/,
  ],
  [
    'NVENC left out of the container',
    machine({
      gpus: [NVIDIA],
      nvidia: { ...DRIVER, capabilities: 'graphics' },
      isContainer: true,
      encoders: [encoder('nvh264enc', 'is not registered')],
    }),
    /libnvidia-encode\.so\.1 is not here/,
    /Add video/,
  ],
  [
    "a pod on the GPU operator's driver",
    machine({ gpus: [], nvidia: DRIVER, isContainer: true }),
    /module nvidia-drm/,
    /modprobe nvidia-drm modeset=1 as root on the host/,
  ],
  [
    "NVIDIA without NVENC's library, beside an iGPU that encodes",
    machine({ gpus: [{ ...INTEL, renderNode: '/dev/dri/renderD129' }, NVIDIA], nvidia: DRIVER, room: ROOM }),
    /libnvidia-encode/,
    /libnvidia-encode1/,
  ],
  [
    "NVIDIA beside another vendor's complaint",
    machine({ gpus: [NVIDIA], nvidia: DRIVER, encoders: [encoder('vah264lpenc', 'needs HuC')] }),
    /libnvidia-encode/,
    /libnvidia-encode1/,
  ],
  [
    'CUDA without its device',
    machine({ gpus: [NVIDIA], nvidia: DRIVER, found: [...without(), 'libnvidia-encode.so.1'] }),
    /CUDA/,
    /nvidia-modprobe -u -c 0/,
  ],
  [
    "Fedora's Mesa",
    machine({
      system: 'Fedora Linux 43',
      gpus: [{ ...AMD, hasVaDriver: true }],
      encoders: [{ ...encoder('vaav1enc'), codec: 'av1' }],
    }),
    /does not encode H.264/,
    /RPM Fusion.*mesa-va-drivers-freeworld/,
  ],
  [
    'Arch without the plugin',
    machine({ encoders: [], found: without('gstreamer-1.0/libgstva.so') }),
    /plugin va/,
    /gst-plugin-va/,
  ],
  [
    'NVIDIA with OpenGL, but no desktop',
    machine({ gpus: [NVIDIA], nvidia: DRIVER, room: { ...ROOM, failure: 'ended with exit code 1' } }),
    /labwc ended with exit code 1/,
    /nvidia-vulkan-icd/,
  ],
  ['Vulkan on the processor', machine({ vulkan: ['llvmpipe (LLVM 19.1.7)'] }), /Vulkan/, /mesa-vulkan-drivers/],
  ['no 32-bit drivers', machine({ found: without('32-bit OpenGL') }), /32-bit programs/, /libgl1-mesa-dri:i386/],
  [
    "no 32-bit driver of NVIDIA's in a container",
    machine({
      gpus: [NVIDIA],
      nvidia: DRIVER,
      isContainer: true,
      found: without('32-bit OpenGL'),
      encoders: [encoder('nvh264enc')],
    }),
    /32-bit programs/,
    /CDI, passes no 32-bit shared libraries.*mode=legacy/,
  ],
]

for (const [what, info, problem, remedy] of BROKEN) {
  test(`${what}: one sentence says what is wrong, another what to do`, () => {
    const [first] = findingsOf(info)
    assert.match(first?.problem ?? '', problem)
    assert.match(first?.remedy ?? '', remedy)
    assert.ok(reportOf(info).includes(first?.remedy ?? '?'))
  })
}

test('a machine that plays on its GPU has nothing to do', () => {
  assert.deepEqual(findingsOf(machine()), [])
  assert.match(reportOf(machine()), /What to do\n {2}nothing/)
})

test('limits that game launchers run into are listed apart, with the remedy for a machine or a container', () => {
  const limits = { openFiles: 4096, mapCount: 65_530, shmBytes: 64 * 2 ** 20, freeHomeBytes: 2 ** 31 }
  const sandbox = { detail: 'bwrap: no permission', remedy: 'Allow it', isCertain: true }
  const launchers = (changes: Partial<MachineInfo>): string =>
    reportOf(machine(changes)).split('For Steam, Heroic and Lutris\n')[1] ?? ''
  assert.match(
    launchers({ limits, sandbox }),
    /refused: bwrap.*Allow it\..*only 2\.0 GiB.*only 64 MiB.*remount.*only 4096 files.*limits\.conf.*is 65530/s,
  )
  assert.match(launchers({ limits, isContainer: true }), /--shm-size 2g.*--ulimit nofile.*On the host: sudo sysctl/s)
  const enough = { openFiles: 524_288, mapCount: 1_048_576, shmBytes: 2 ** 31, freeHomeBytes: undefined }
  assert.equal(launchers({ limits: enough }), '  nothing to do\n')
})

test('the report names the packages that Windows games lack, and says that Debian 12 has no DXVK', () => {
  const all = {
    hasWine: true,
    hasWine32: true,
    hasDxvk: true,
    hasDxvk32: true,
    hasCodecs: true,
    hasCodecs32: true,
    hasCjkFonts: true,
    hasEmulators: true,
    hasUnpackers: true,
  }
  const advice = (windows: Partial<typeof all>, system = 'Debian GNU/Linux 13 (trixie)'): string => {
    const info = {
      system,
      windows: { ...all, ...windows },
      found: ['vulkaninfo', '32-bit OpenGL'],
      vulkan: ['llvmpipe'],
    }
    return /For Windows games\n(.*?)\n\n/s.exec(reportOf(machine(info)))?.[1] ?? ''
  }
  assert.equal(advice({}), '  nothing to do')
  assert.match(advice({ hasWine32: false }), /^ {2}1\. 32-bit games.*\n.*add-architecture i386.* wine32:i386$/)
  assert.match(advice({ hasCodecs32: false }), /32-bit games lack codecs.*add-architecture i386.*libav:i386$/s)
  assert.match(advice({ hasCjkFonts: false }), /Japanese.*install --no-remove fonts-noto-cjk$/s)
  assert.match(advice({ hasDxvk: false, hasDxvk32: false }), /dxvk-wine64 vulkan-tools.*dxvk-wine32:i386/s)
  assert.match(
    advice({ hasDxvk: false, hasDxvk32: false }, 'Debian GNU/Linux 12 (bookworm)'),
    /no package of DXVK[^\n]*$/,
  )
})

test("modeset is the first remedy if the user may not read NVIDIA's parameter", () => {
  const nvidia = { ...DRIVER, modeset: '', hasDevice: true, files: [] }
  const [first] = findingsOf(machine({ isContainer: true, gpus: [silent(NVIDIA, 'no GBM device')], nvidia }))
  assert.match(first?.problem ?? '', /nvidia-drm_gbm.so is missing/)
  assert.match(first?.remedy ?? '', /^Run sudo cat \S+modeset on the host\. If it prints N: .*modeset=1.*Otherwise: /)
})

test("the node's other cards are no problem in a pod whose own card works", () => {
  const nvidia = { ...DRIVER, hasDevice: false }
  assert.deepEqual(
    findingsOf(machine({ isContainer: true, gpus: [{ ...NODELESS, vendor: 'intel' }, AMD], nvidia, room: ROOM })),
    [],
  )
})

test('a kind of game whose frame misses the card gets its own remedy', () => {
  const findingsFor = (api: 'OpenGL' | 'EGL' | 'Vulkan', bits: 32 | 64) => {
    const frames = [{ api, bits, onGpu: false, detail: 'llvmpipe is software' }]
    const taken = { desktop: 'labwc with Vulkan', renderer: NVIDIA.renderer, problem: '', frames }
    const nvidia = { ...DRIVER, hasDevice: true, files: ['/dev/nvidia0'] }
    const encoders = [encoder('nvh264enc')]
    return findingsOf(machine({ isContainer: true, gpus: [NVIDIA], nvidia, encoders, room: { ...ROOM, taken } }))
      .map(({ problem, remedy }) => `${problem}. ${remedy}`)
      .join('\n')
  }
  assert.match(findingsFor('Vulkan', 64), /^Vulkan.* does not reach the GPU: llvmpipe.*nvidia-modprobe -m.*$/)
  assert.match(findingsFor('EGL', 64), /^EGL games do not reach the GPU: llvmpipe.*libEGL_nvidia.*$/)
  assert.match(findingsFor('OpenGL', 32), /^.*\(32-bit OpenGL: llvmpipe is software\).*mode=legacy.*$/)
})

test('an encoder that sends a wrong picture is a finding, although another path works', () => {
  const encoders = [
    encoder('vah264enc (VAMemory)', 'it failed its trial: the video is black'),
    encoder('vah264enc (system)'),
  ]
  assert.match(findingsOf(machine({ encoders }))[0]?.problem ?? '', /VAMemory\) is broken: .*black/)
})

test('a pod in a user namespace gets the udev rule, and no group', () => {
  const access = { groupId: 65_534, mode: 0o660, ownGroups: [], isGroupUnmapped: true, isPod: true }
  const [first] = findingsOf(machine({ isContainer: true, gpus: [{ ...closed(AMD), access }] }))
  assert.match(first?.remedy ?? '', /^Its group does not count in a user namespace.*MODE="0666"/)
})

test('a choice that fits no card is the only finding', () => {
  const rendererReason = 'no GPU fits GPU_VENDOR=nvidia; here are: AMD GPU; change or remove that choice'
  const room = { ...ROOM, renderNode: '', renderer: 'software', rendererReason }
  assert.deepEqual(findingsOf(machine({ room, encoders: [] })), [
    { problem: 'no GPU fits GPU_VENDOR=nvidia; here are: AMD GPU', remedy: 'Change or remove that choice.' },
  ])
})

test('a card that was built without an encoder is no finding, and a V100 that does not encode is one', () => {
  const machineWith = (name: string): MachineInfo =>
    machine({ gpus: [{ ...NVIDIA, name }], nvidia: DRIVER, room: ROOM, encoders: [encoder('x264enc')] })
  assert.match(
    reportOf(machineWith('NVIDIA H200')),
    /encoded by the CPU, because NVIDIA H200 has no video encoder.*nothing: the GPU draws games, and has no encoder/s,
  )
  assert.match(findingsOf(machineWith('Tesla V100'))[0]?.problem ?? '', /^no GPU encoder works/)
})

test('Vulkan that fails on a card without a render node names the missing device', () => {
  const frames = [{ api: 'Vulkan', bits: 64, onGpu: false, detail: 'vkCreateSwapchainKHR fails' } as const]
  const taken = { desktop: 'Xvfb with offload', offload: 'GLX offload', renderer: 'H200', problem: '' }
  const room = { ...ROOM, renderNode: '', desktop: 'Xvfb', taken: { ...taken, frames } } as const
  const nvidia = { ...DRIVER, names: ['NVIDIA H200'], hasDevice: true, files: ['/dev/nvidia0'] }
  for (const isContainer of [true, false])
    assert.match(reportOf(machine({ isContainer, gpus: [], nvidia, room })), /Vulkan needs \/dev\/nvidia-modeset/)
})

test('an encoder whose frames could not be timed is not said to take 0.0 ms', () => {
  const encoders = [{ ...encoder('svtav1enc'), encodeMs: 0 }]
  assert.match(reportOf(machine({ encoders })), /svtav1enc {2}works, but delivers its frames too late to time/)
})

test('the doctor says for each API whether its frames go directly to the encoder', () => {
  const direct = [{ api: 'OpenGL', problem: '' } as const, { api: 'Vulkan', problem: 'the video is wrong' } as const]
  const taken = { desktop: 'Xvfb with offload', renderer: 'L4', problem: '', frames: [], direct }
  const report = reportOf(machine({ room: { ...ROOM, taken } }))
  assert.match(report, /directly to the encoder\n {2}pass {2}OpenGL\n {2}note {2}Vulkan .*: the video is wrong\n/)
})
