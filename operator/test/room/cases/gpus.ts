// SPDX-License-Identifier: Apache-2.0
// What a room says of the GPU that it has reserved.

import assert from 'node:assert/strict'
import { type GraphicsView, graphicsText } from '@nestri/protocol/library'
import { test } from 'node:test'
import type { RoomInfo } from '@nestri/protocol'
import { ANNOTATIONS } from '../../../src/api/labels.ts'
import { statusOf } from '../../../src/portal/room-status.ts'
import type { RoomConfig } from '../../../src/room/state/config.ts'
import type { Observed } from '../../../src/room/state/observed.ts'
import { condition, decide, reasons, stored } from '../../support/decisions.ts'
import {
  aPod,
  aRoom,
  aStatus,
  aRoomInfo,
  CONFIG,
  merged,
  observed,
  onNode,
  running,
  unscheduled,
} from '../../support/room-fixtures.ts'

type Encoder = Partial<NonNullable<RoomInfo['encoder']>>

const ON_GPU: Encoder = { name: 'nvh264enc', type: 'hardware', renderer: 'NVIDIA L4', fallbackReason: '' }

function playing(encoder: Encoder, spec: Parameters<typeof aRoom>[0] = {}, vendor = 'nvidia'): Partial<Observed> {
  const annotations = {
    [ANNOTATIONS.gpuVendor]: vendor,
    [ANNOTATIONS.gpuResource]: `${vendor}.com/gpu`,
    [ANNOTATIONS.gpuAllocation]: 'extendedResource',
  }
  return {
    room: aRoom({ gpu: { mode: 'exclusive' }, ...spec }, aStatus()),
    pod: aPod({ ...running(), metadata: { annotations } }),
    info: merged(aRoomInfo(), { encoder } as Partial<RoomInfo>),
  }
}

test('a GPU that is reserved and draws nothing is told with what its vendor needs, and the room plays', () => {
  const plan = decide(playing({ renderer: 'software' }))
  assert.match(
    condition(plan, 'GPUUsed').message ?? '',
    /^nvidia\.com\/gpu is reserved, .* rendered on the CPU.*RuntimeClass/,
  )
  assert.equal(condition(plan, 'Ready').status, 'True')
  assert.ok(plan.events.some(({ type, reason }) => type === 'Warning' && reason === 'DrawnOnCPU'))
  const amd = decide(playing({ renderer: 'software' }, {}, 'amd'))
  assert.match(condition(amd, 'GPUUsed').message ?? '', /gpu\.deviceGroups/)
})

test('a GPU that draws and does not encode is told with the reason', () => {
  const plan = decide(playing({ renderer: 'NVIDIA A100', fallbackReason: 'it has no NVENC' }))
  assert.match(condition(plan, 'GPUUsed').message ?? '', /x264enc encodes on the CPU: it has no NVENC/)
})

test('what the spec leaves to the processor is no fault', () => {
  for (const what of [
    playing(ON_GPU),
    playing({ ...ON_GPU, renderer: 'software' }, { pipeline: { softwareRender: true } }),
    playing({ renderer: 'NVIDIA L4' }, { video: { encoder: { type: 'software' } } }),
    playing({ renderer: 'NVIDIA L4' }, { video: { encoder: { name: 'x264enc' } } }),
  ]) {
    assert.equal(reasons(decide(what))['GPUUsed'], 'Used')
  }
})

test('what is known of a GPU lasts as long as its runner, and rooms without one say nothing', () => {
  const what = playing({ renderer: 'software' })
  const room = stored(decide(what), what.room)
  assert.equal(reasons(decide({ ...what, room, info: undefined }))['GPUUsed'], 'DrawnOnCPU')
  assert.equal(reasons(decide({ room }))['GPUUsed'], 'NotKnown')
  assert.equal(reasons(decide({ room: merged(room, { spec: { suspend: true } }) }))['GPUUsed'], 'NotKnown')
  const without = decide({ room: aRoom({}, aStatus()), pod: aPod(running()), info: aRoomInfo() })
  assert.equal(reasons(without)['GPUUsed'], undefined)
})

test("the kinds of games that miss the card reach the room's status and the library's host", () => {
  const frames = ([64, 32] as const).map((bits) => ({
    api: 'OpenGL' as const,
    bits,
    onGpu: bits === 64,
    detail: `${bits}`,
  }))
  const what = playing({ ...ON_GPU, drawing: frames })
  const room = stored(decide(what), what.room)
  assert.deepEqual(room.status?.encoder?.drawing?.[1], { api: 'OpenGL', bits: 32, onGPU: false, detail: '32' })
  const { graphics } = statusOf(room) as { graphics: GraphicsView }
  assert.match(graphicsText(graphics), /drawn by .* \(not 32-bit OpenGL\)/)
})

test("direct frames reach the room's status and the library's host, and leave both again", () => {
  const what = playing({ ...ON_GPU, directFrames: true })
  const room = stored(decide(what), what.room)
  assert.equal(room.status?.encoder?.directFrames, true)
  const { graphics } = statusOf(room) as { graphics: GraphicsView }
  assert.match(graphicsText(graphics), /with frames directly from the game/)
  assert.equal(stored(decide({ ...playing(ON_GPU), room }), room).status?.encoder?.directFrames, undefined)
})

test("the runner's reason for drawing on the CPU reaches the condition and the library's host", () => {
  const what = playing({ ...ON_GPU, renderer: 'software', rendererReason: 'nvidia-drm is not loaded.' })
  const plan = decide(what)
  assert.match(condition(plan, 'GPUUsed').message ?? '', /on the CPU: nvidia-drm is not loaded\. Check/)
  assert.deepEqual(statusOf(stored(plan, what.room)), {
    step: 'ready',
    gpuResource: 'nvidia.com/gpu',
    graphics: {
      encoder: 'nvh264enc',
      encoderType: 'hardware',
      format: 'h264',
      zeroCopy: false,
      renderer: 'software',
      cpuReason: 'Drawing: nvidia-drm is not loaded.',
    },
  })
})

test("the format and the path of the frames reach the status and the library's host", () => {
  const copyReason = 'the trial gave black frames'
  for (const [info, encoder, graphics] of [
    [
      { h264Profile: 'high', copies: [] },
      { h264Profile: 'high', zeroCopy: true },
      { format: 'h264-high', zeroCopy: true },
    ],
    [
      { codec: 'av1', copies: ['upload'], copyReason },
      { codec: 'av1', zeroCopy: false, copyReason },
      { format: 'av1', zeroCopy: false, copyReason },
    ],
  ] satisfies [Encoder, object, object][]) {
    const what = playing({ ...ON_GPU, ...info })
    const plan = decide(what)
    assert.partialDeepStrictEqual(plan.status.encoder, encoder)
    assert.partialDeepStrictEqual(statusOf(stored(plan, what.room)), { graphics })
  }
})

test('mode auto on the CPU says why, and is no fault', () => {
  const plan = decide({ room: aRoom({ gpu: { mode: 'auto' } }, aStatus()), pod: aPod(running()), info: aRoomInfo() })
  assert.equal(plan.status.encoder?.cpuReason, 'No GPU was available when the room started.')
  assert.equal(reasons(plan)['GPUUsed'], undefined)
  assert.ok(plan.events.every(({ type }) => type !== 'Warning'))
})

test('a pod in a user namespace is told the udev rule on every vendor, and others the value that names groups', () => {
  const hint = (vendor: string, config: Partial<RoomConfig>): string =>
    condition(decide({ ...playing({ renderer: 'software' }, {}, vendor), config: { ...CONFIG, ...config } }), 'GPUUsed')
      .message ?? ''
  for (const vendor of ['nvidia', 'intel']) {
    assert.match(hint(vendor, {}), /gpu\.deviceGroups in the chart/)
    assert.match(hint(vendor, { userNamespaces: 'true' }), /KERNEL=="renderD\*", MODE="0666"/)
    assert.doesNotMatch(hint(vendor, { userNamespaces: 'true' }), /eviceGroups/)
  }
})

test('a room that waits for a whole GPU names mode shared if the nodes offer only shares', () => {
  const cluster = { ...observed().cluster, resources: new Set(['nvidia.com/gpu.shared']) }
  const pod = aPod(
    merged(unscheduled('0/1 nodes are available: 1 Insufficient nvidia.com/gpu.'), {
      metadata: { annotations: playing({}).pod?.metadata.annotations ?? {} },
    }),
  )
  const room = aRoom({ gpu: { mode: 'exclusive' } }, aStatus({ pod: {} }))
  assert.match(
    condition(decide({ room, pod, cluster }), 'PodScheduled').message ?? '',
    /nvidia\.com\/gpu\.shared.* mode: shared/,
  )
  assert.doesNotMatch(condition(decide({ room, pod }), 'PodScheduled').message ?? '', /mode: shared/)
})

test('a pod of 0.3.0 with a GPU is up to date, although a new one would get a trial and a group', () => {
  // What 0.3.0 wrote for this room.
  const spec = {
    flavor: 'steam',
    gpu: { mode: 'exclusive', vendor: 'nvidia', allocation: 'extendedResource', name: 'l4', minMemoryMiB: 8192 },
  } as const
  const metadata = { annotations: { [ANNOTATIONS.spec]: '282d741872f29c47', [ANNOTATIONS.settings]: 'a328be34' } }
  const what = { ...playing(ON_GPU, spec), config: { ...CONFIG, gpuGroupImage: 'operator:0.4.0' } }
  for (const state of [running(), onNode({ waiting: { reason: 'ContainerCreating' } })]) {
    const plan = decide({ ...what, pod: merged(aPod({ ...state, metadata: what.pod?.metadata ?? {} }), { metadata }) })
    assert.deepEqual([plan.deletePod, plan.create, plan.status.epoch], [undefined, undefined, 1])
    assert.equal(reasons(plan)['RunnerUpToDate'], undefined)
  }
})

test('a queued pod of 0.4.0 is not replaced for a group, nor for what its spec now implies', () => {
  const runner = { launchCommand: ['./run'] }
  const storage = { library: { image: 'game:1' }, home: { name: 'ada', size: '1Gi' } }
  const room = aRoom({ flavor: 'demo', runner, storage, gpu: { mode: 'exclusive' } }, aStatus({ pod: {} }))
  // What 0.4.0 wrote for this room.
  const annotations = { ...playing({}).pod?.metadata.annotations, [ANNOTATIONS.spec]: '8fed857cbaa4bbc0' }
  const pod = aPod({
    ...unscheduled('0/1 nodes are available: 1 Insufficient nvidia.com/gpu.'),
    metadata: { annotations },
  })
  const plan = decide({ room, pod, config: { ...CONFIG, gpuGroupImage: 'operator:1', homeJobImage: 'operator:1' } })
  assert.deepEqual([plan.deletePod, plan.create, plan.status.epoch], [undefined, undefined, 1])
})

test('a room with mode auto keeps its GPU while its pod is replaced for a group', () => {
  const initContainerStatuses = [{ name: 'gpu-group', state: { terminated: { exitCode: 75, message: '993' } } }]
  const what = playing({}, { gpu: { mode: 'auto' } })
  const pod = aPod({
    ...onNode({ waiting: {} }, 'Failed', { initContainerStatuses }),
    metadata: what.pod?.metadata ?? {},
  })
  const cluster = { ...observed().cluster, resources: new Set(['nvidia.com/gpu']) }
  const plan = decide({ ...what, pod, cluster, info: undefined })
  assert.partialDeepStrictEqual(plan, {
    deletePod: { uid: 'pod-uid' },
    nextGpu: { resource: 'nvidia.com/gpu' },
    status: { epoch: 2, restarts: 0 },
  })
  assert.deepEqual(plan.events, [])
})
