// SPDX-License-Identifier: Apache-2.0
// The video of each zero-copy path looks like that of the copying path. streamer/test/support/record-scenes.ts records both
// from one desktop, and fails unless its clicks hit the pixel that the video shows.

import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { PROJECT } from '../../scripts/images/inside.mjs'
import { type GpuMachine, startGpuMachine } from '../support/gpu-machine.ts'
import { openMachineCard } from './machine-card.ts'
import { decodeLastFrame, largestDifference, pixelAt, pixelsAround, type Yuv, type YuvFrame } from './yuv-frame.ts'

const PATHS = [
  { encoder: 'x264enc (GLMemory)', card: undefined },
  { encoder: 'vah264enc (DMABuf)', card: 'amd' },
  { encoder: 'vah264lpenc (DMABuf)', card: 'intel' },
  { encoder: 'nvautogpuh264enc (GLMemory)', card: 'nvidia' },
] as const

interface Expected {
  scene: string
  rendition?: 'second'
  size: readonly [widthPx: number, heightPx: number]
  /** The width of the bars beside the window, and the height of those above and below it. */
  bars?: readonly [xPx: number, yPx: number]
  /** Absent = pixels are kept or repeated. */
  smoothly?: 'reduced' | 'enlarged'
}

const EXPECTED: readonly Expected[] = [
  { scene: 'unscaled', size: [800, 480] },
  { scene: 'unscaled', rendition: 'second', size: [800, 480] },
  { scene: 'reduced', size: [600, 360], smoothly: 'reduced' },
  { scene: 'reduced', rendition: 'second', size: [400, 240], smoothly: 'reduced' },
  { scene: 'bars above and below', size: [600, 600], bars: [0, 120], smoothly: 'reduced' },
  { scene: 'a desktop that follows its player', size: [360, 600] },
  { scene: 'a small fixed window', size: [800, 480], bars: [80, 0], smoothly: 'enlarged' },
  { scene: 'a small fixed window', rendition: 'second', size: [400, 240], bars: [40, 0] },
  { scene: 'unscaled again', size: [800, 480] },
  { scene: 'enlarged pixel art', size: [880, 640], bars: [120, 0] },
  { scene: 'reduced pixel art', size: [400, 240], bars: [40, 0], smoothly: 'reduced' },
]

/** The window's colours by BT.709 in limited range. BT.601 would move red's luma by 18 levels, and green's by 28. */
const COLOURS = {
  red: [63, 102, 240],
  green: [173, 42, 26],
  blue: [32, 240, 118],
  yellow: [219, 16, 138],
  grey: [126, 128, 128],
  black: [16, 128, 128],
} as const
/** What rounding and encoding may change, in levels. */
const NOISE = 8
/** videoscale interpolates up to half a pixel off the centre, which also changes the peak of the pointer's thin outline. */
const SMOOTH_LUMA = { shiftPx: 1, levels: 32 }
/** The CPU subsamples chroma before it scales, and the GPU after. So an enlarged edge of colour may lie this far off. */
const CHROMA_SHIFT_PX = 6
const POINTER_RADIUS_PX = 24

interface Recording {
  scene: string
  path: 'zero-copy' | 'copying'
  rendition: 'first' | 'second'
  /** As shares of the video's sides. */
  pointer: [number, number]
  /** Base64. */
  h264: string
}

/** As the encoder process has them, and with a log line for each use of a DMA-BUF. */
const ENV = { GST_GL_PLATFORM: 'egl', GST_GL_WINDOW: 'surfaceless', GST_DEBUG: 'fdmemory:5' }

let machine: GpuMachine
before(async () => {
  machine = await startGpuMachine()
})
after(async () => await machine?.[Symbol.asyncDispose]())

for (const { encoder, card: cardName } of PATHS) {
  test(`${encoder}: zero copy looks like copying`, async (t) => {
    const card = cardName && (await openMachineCard(machine, cardName))
    const script = `node --liftoff-only --conditions=source streamer/test/support/record-scenes.ts '${encoder}' 2>/tmp/scenes.log || { tail -40 /tmp/scenes.log; exit 1; }`
    const output = await machine.run(script, { cwd: PROJECT, env: { ...ENV, ...card?.env }, withinMs: 600_000 })
    const recordings = output.match(/^\{"scene".*/gm)?.map((line) => JSON.parse(line) as Recording) ?? []

    for (const expected of EXPECTED) {
      const { scene, rendition = 'first' } = expected
      await t.test(`${scene}, ${rendition} rendition`, () => {
        const find = (path: Recording['path']): Recording =>
          recordings.find((one) => one.scene === scene && one.rendition === rendition && one.path === path) ??
          assert.fail(`no video of the path ${path}`)
        const frame = decodeLastFrame(Buffer.from(find('zero-copy').h264, 'base64'))
        assert.deepEqual([frame.widthPx, frame.heightPx, frame.colorimetry], [...expected.size, 'bt709'])
        assertShowsWindow(frame, expected)
        assertShowsPointer(frame, find('zero-copy').pointer)
        assertAlike(frame, decodeLastFrame(Buffer.from(find('copying').h264, 'base64')), expected)
      })
    }

    await t.test('no frame is mapped or uploaded', async () => {
      const log = await machine.run('cat /tmp/scenes.log')
      assert.match(log, /gst_fd_allocator_alloc/)
      assert.doesNotMatch(log, /fd \d+: mapped/)
      if (card === undefined) return
      assert.ok((await card.calls('import')).length >= EXPECTED.length)
      assert.deepEqual(await card.calls('cpuAccess'), [])
    })
  })
}

function isNear(pixel: Yuv, colour: Yuv): boolean {
  return pixel.every((level, component) => Math.abs(level - (colour[component] ?? 0)) <= NOISE)
}

/** The grey window with its four corners fills what the bars leave. */
function assertShowsWindow(frame: YuvFrame, { bars: [left, top] = [0, 0], smoothly }: Expected): void {
  const [right, bottom] = [frame.widthPx - 1 - left, frame.heightPx - 1 - top]
  const points: [x: number, y: number, colour: keyof typeof COLOURS][] = [
    [left, top, 'red'],
    [right, top, 'green'],
    [left, bottom, 'blue'],
    [right, bottom, 'yellow'],
    [frame.widthPx / 2, bottom, 'grey'],
  ]
  if (left > 0) points.push([0, 0, 'black'], [left - 1, bottom, 'black'], [right + 1, top, 'black'])
  if (top > 0) points.push([0, 0, 'black'], [right, top - 1, 'black'], [left, bottom + 1, 'black'])
  for (const [x, y, colour] of points) {
    const pixel = pixelAt(frame, x, y)
    assert.ok(isNear(pixel, COLOURS[colour]), `${x},${y} is ${pixel.join(' ')}, not ${colour}`)
  }
  if (smoothly !== 'enlarged') return
  const row = Array.from({ length: frame.widthPx }, (_, x) => pixelAt(frame, x, top)[0])
  assert.ok(
    row.some((luma) => luma > COLOURS.red[0] + NOISE && luma < COLOURS.grey[0] - NOISE),
    'the edge of the red corner is not interpolated',
  )
}

function assertShowsPointer(frame: YuvFrame, [xShare, yShare]: Recording['pointer']): void {
  const [x, y] = [Math.round(xShare * frame.widthPx), Math.round(yShare * frame.heightPx)]
  assert.ok(
    pixelsAround(frame, x, y, POINTER_RADIUS_PX).some((pixel) => isNear(pixel, COLOURS.black)),
    `no pointer at ${x},${y}`,
  )
}

function assertAlike(frame: YuvFrame, copied: YuvFrame, { smoothly }: Expected): void {
  const { shiftPx, levels } = smoothly === undefined ? { shiftPx: 0, levels: NOISE } : SMOOTH_LUMA
  const luma = largestDifference(frame, copied, 0, shiftPx)
  assert.ok(luma <= levels, `luma differs from the copying path's by ${luma} levels`)
  for (const component of [1, 2] as const) {
    const chroma = largestDifference(frame, copied, component, CHROMA_SHIFT_PX)
    assert.ok(chroma <= NOISE, `chroma differs from the copying path's by ${chroma} levels`)
  }
}
