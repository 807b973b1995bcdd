// SPDX-License-Identifier: Apache-2.0
// A program for the virtual GPU machine. It streams one desktop with zero copy and by copying at the same time, takes both
// through a series of scenes, and prints their video for e2e/gpu-machine/zero-copy-picture.test.ts.
//
//   node record-scenes.ts 'vah264enc (DMABuf)'

import { encodeInput } from '@nestri/protocol'
import type { InputEvent, Resolution, VideoLayout } from '@nestri/protocol'
import { spawnChild, waitFor } from '@nestri/runtime'
import { H264Receiver } from '@nestri/testing/h264-receiver'
import { loadAddon } from '../../src/addon/addon.ts'
import type { NativeEncoder, NativeEvent, NativeSession } from '../../src/addon/addon.ts'
import { chooseGpu } from '../../src/gpu/choose-gpu.ts'
import { listGpus } from '../../src/gpu/inventory.ts'
import { listCandidates } from '../../src/pipeline/choose.ts'
import { describeEncoder, describeSession } from '../../src/pipeline/describe.ts'
import { startSession } from './native-session.ts'
import { aRequest } from './requests.ts'
import { HEIGHT, startDesktop, WIDTH } from './test-desktop.ts'
import { WINDOW } from './test-runner.ts'

const RENDER_NODE = '/dev/dri/renderD128'
const COPYING_ENCODER = 'x264enc (system)'
const WITHIN = { deadlineMs: 120_000, everyMs: 100 }
/** Frames of a still scene after which none of the previous one is on its way, and the encoder has refined it. */
const SETTLING_FRAMES = 6
const LEFT_BUTTON = 0x110

const size = (widthPx: number, heightPx: number): Resolution => ({ widthPx, heightPx })
const ROOM = size(WIDTH, HEIGHT)

/** Quality is high, so that differences come from scaling and conversion. */
const { video, preference } = aRequest({
  video: { ...ROOM, cores: 1, framerateFps: 4, bitrateKbps: 4_000 },
  preference: { frameMemory: 'DMABuf' },
})

interface Scene {
  name: string
  /** The size of a fixed window. Absent = a resizable one, which fills the desktop. */
  fixed?: Resolution
  desktop?: Resolution
  stream: Resolution
  second?: Resolution
  /** A click at these shares of the stream's sides, and the pixel of the window that is shown there. */
  click: { at: readonly [number, number]; hits: readonly [number, number] }
}

const SCENES: readonly Scene[] = [
  { name: 'unscaled', stream: ROOM, second: ROOM, click: { at: [0.25, 0.25], hits: [200, 120] } },
  { name: 'reduced', stream: size(600, 360), second: size(400, 240), click: { at: [0.5, 0.25], hits: [400, 120] } },
  { name: 'bars above and below', stream: size(600, 600), click: { at: [0.25, 0.35], hits: [200, 120] } },
  {
    name: 'a desktop that follows its player',
    desktop: size(360, 600),
    stream: size(360, 600),
    click: { at: [0.5, 0.5], hits: [180, 300] },
  },
  {
    name: 'a small fixed window',
    fixed: size(320, 240),
    stream: ROOM,
    second: size(400, 240),
    click: { at: [0.3, 0.25], hits: [80, 60] },
  },
  { name: 'unscaled again', stream: ROOM, click: { at: [0.75, 0.5], hits: [600, 240] } },
]

const PIXEL_ART: VideoLayout = {
  desktop: { widthPixels: WIDTH, heightPixels: HEIGHT },
  pixelArt: true,
  shape: { widthPixels: 4, heightPixels: 3 },
  maxSize: { widthPixels: 1920, heightPixels: 1080 },
}

const PIXEL_ART_SCENES: readonly Scene[] = [
  {
    name: 'enlarged pixel art',
    fixed: size(200, 160),
    stream: size(880, 640),
    click: { at: [(120 + 160) / 880, 0.25], hits: [50, 40] },
  },
  { name: 'reduced pixel art', stream: size(400, 240), click: { at: [0.3, 0.25], hits: [200, 120] } },
]

type Desktop = Awaited<ReturnType<typeof startDesktop>>

interface Stream {
  path: 'zero-copy' | 'copying'
  session: NativeSession
  encoder: NativeEncoder
  events: NativeEvent[]
  receiver: H264Receiver
}

const addon = loadAddon()

function encoderNamed(name: string): NativeEncoder {
  const { candidates, rejected } = listCandidates((element) => addon.inspectElement(element), preference)
  const candidate = candidates.find((one) => one.name === name)
  if (candidate === undefined) throw new Error(`${name} is not offered: ${JSON.stringify(rejected)}`)
  const { native } = describeEncoder(candidate, video)
  // With a room's lowest quantizer, VA-API never refines the pointer's outline to what the comparison allows.
  return { ...native, launch: native.launch.replace(/min-qp=\d+/, 'min-qp=1') }
}

async function openStream(
  stack: AsyncDisposableStack,
  { source }: Desktop,
  { name, layout }: { name: string; layout: VideoLayout | undefined },
): Promise<Stream> {
  const path = name === COPYING_ENCODER ? 'copying' : 'zero-copy'
  const encoder = encoderNamed(name)
  const { session, events, offer } = await startSession(
    addon,
    describeSession({
      ...aRequest(),
      source: path === 'copying' ? source : { ...source, gpu: RENDER_NODE },
      input: path === 'copying' ? null : { kind: 'wayland', display: source.display, layout: 'us' },
      video,
      encoder,
      audio: null,
      offersSecondRendition: true,
      ...(layout && { layout }),
    }),
  )
  stack.defer(async () => await session.close())
  const stream = { path, session, encoder, events, receiver: stack.use(new H264Receiver()) } as const
  await until([stream], 'an offer', () => events.some(({ type }) => type === 'offer'))
  await session.setAnswer(await stream.receiver.answer(await offer))
  return stream
}

/** Waits for a condition, but not after an error. */
async function until(streams: readonly Stream[], what: string, isSo: () => boolean): Promise<void> {
  await waitFor(
    () => {
      const error = streams.flatMap(({ events }) => events).find(({ type }) => type === 'error')
      if (error !== undefined) throw new Error(`while waiting for ${what}: ${JSON.stringify(error)}`)
      return isSo()
    },
    { what, ...WITHIN },
  )
}

function captures({ events }: Stream, { widthPx, heightPx }: Resolution): boolean {
  const last = events.findLast((event) => event.type === 'transition' && event.stage === 'capture')
  return last?.type === 'transition' && last.after.includes(`width=(int)${widthPx}, height=(int)${heightPx}`)
}

let seq = 0

/** Clicks through each stream that has input, and tells whether the window has reported a click on the target. */
function clickHits(streams: readonly Stream[], { at, hits }: Scene['click'], lines: readonly string[]): boolean {
  const isNear = (line: string): boolean =>
    line.startsWith('click') && hits.every((px, axis) => Math.abs(Number(line.split(' ')[axis + 1]) - px) <= 2)
  if (lines.some((line) => isNear(line))) return true
  const events: InputEvent[] = [
    { type: 'absolute', x: Math.round(at[0] * 65_535), y: Math.round(at[1] * 65_535) },
    { type: 'button', code: LEFT_BUTTON, pressed: true },
    { type: 'button', code: LEFT_BUTTON, pressed: false },
  ]
  for (const { session } of streams) {
    for (const event of events) session.injectInput('player', encodeInput({ ...event, seq: ++seq }))
  }
  return false
}

/** The first key frame is lost if it arrives before the receiver has finished its handshake. A relay also asks again. */
async function awaitKeyFrame(stream: Stream): Promise<void> {
  const clip = stream.receiver.first
  await until([stream], 'a frame', () => clip.frames > 0)
  if (!clip.hasKeyFrame) stream.session.requestKeyFrame('request')
  await until([stream], 'a key frame', () => clip.hasKeyFrame)
}

async function printVideo(streams: readonly Stream[], { name, second, click }: Scene): Promise<void> {
  const renditions = second === undefined ? (['first'] as const) : (['first', 'second'] as const)
  const clips = streams.flatMap(({ path, receiver }) =>
    renditions.map((rendition) => ({ path, rendition, clip: receiver[rendition], before: receiver[rendition].frames })),
  )
  await until(streams, `frames of ${name}`, () =>
    clips.every(({ clip, before }) => clip.frames >= before + SETTLING_FRAMES),
  )
  for (const { path, rendition, clip } of clips) {
    const line = { scene: name, path, rendition, pointer: click.at, h264: clip.bytes.toString('base64') }
    process.stdout.write(`${JSON.stringify(line)}\n`)
  }
}

async function record({ env, screen }: Desktop, streams: readonly Stream[], scene: Scene): Promise<void> {
  const { name, fixed, desktop = ROOM, stream, second } = scene
  await using stack = new AsyncDisposableStack()
  const frame = (): void => {
    for (const { session } of streams) session.setFraming({ size: stream, viewport: screen.framing.viewport })
  }
  stack.defer(screen.watch(frame))
  screen.update({ size: desktop })
  frame()
  for (const { session, encoder } of streams) {
    if (second !== undefined) session.setSecondTarget(video.bitrateKbps, second)
    await (second === undefined ? session.stopSecond() : session.startSecond(encoder))
  }
  const shown = fixed ?? desktop
  const lines: string[] = []
  const args = [fixed === undefined ? 'resizable' : 'fixed', String(shown.widthPx), String(shown.heightPx)]
  const window = spawnChild({ name, command: WINDOW, args, env, stdin: 'ignore', onStdout: (line) => lines.push(line) })
  stack.defer(async () => void (await window.stop({ graceMs: 200 })))
  await until(streams, `the window of ${name}`, () => lines.length > 0 && streams.every((one) => captures(one, shown)))
  await until(streams, `a click on target in ${name}`, () => clickHits(streams, scene.click, lines))
  for (const one of streams) await awaitKeyFrame(one)
  await printVideo(streams, scene)
}

async function main(zeroCopyEncoder: string): Promise<void> {
  const anyGpu = { gpuMode: 'shared', gpuVendor: 'auto', gpuName: '', gpuIndex: -1, gpuCardPath: '' } as const
  const choice = await chooseGpu(listGpus(), anyGpu, async (node) => addon.tryRenderNode(node))
  if (choice.gpu === undefined) throw new Error(`no GPU draws here: ${JSON.stringify(choice)}`)
  await using desktop = await startDesktop({ kind: 'labwc', gpu: choice.gpu })
  for (const [layout, scenes] of [
    [undefined, SCENES],
    [PIXEL_ART, PIXEL_ART_SCENES],
  ] as const) {
    await using stack = new AsyncDisposableStack()
    const streams: Stream[] = []
    for (const name of [zeroCopyEncoder, COPYING_ENCODER]) {
      streams.push(await openStream(stack, desktop, { name, layout }))
    }
    for (const scene of scenes) await record(desktop, streams, scene)
  }
}

await main(process.argv[2] ?? '')
process.stdout.write('', () => process.exit(0))
