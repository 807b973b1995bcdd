// SPDX-License-Identifier: Apache-2.0
// How sharp a game of 30 frames/s is in a room of 60. Two seconds of Freedoom's first demo are recorded, and replayed in a
// loop, so that each frame that Chromium decodes has a known original.

import { execFileSync } from 'node:child_process'
import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { baseEnv, inboundStats, openBrowser, openPage, SMALL_WINDOW, startProgram } from '@nestri/e2e'
import { waitFor } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { openOurs } from '../peers/ours.ts'

const SIZE = { widthPx: 1280, heightPx: 720 }
const PIXELS = SIZE.widthPx * SIZE.heightPx
const FRAMES = 60
/** Shares no factor with FRAMES. */
const SAMPLE_EVERY = 7
const SAMPLES = 17
/** Every so many pixels find a frame's original. */
const SEARCH_STEP = 97
const CAPS = 'video/x-raw,format=BGRx,width=1280,height=720,framerate=30/1'
const DOOM_ARGS = '-iwad /usr/share/games/doom/freedoom1.wad -window -geometry 1280x720 -nosound -playdemo demo1'
/** Until the demo's player runs. */
const DEMO_START_MS = 5_000

export interface Clip extends AsyncDisposable {
  /** The files of its frames, with `%d` for their numbers. */
  pattern: string
  lumas: Uint8Array[]
}

/** Records the clip, which takes 220 MB until it is disposed. */
export async function recordClip(): Promise<Clip> {
  await using stack = new AsyncDisposableStack()
  const { path } = stack.use(await mkdtempDisposable(join(tmpdir(), 'nestri-clip-')))
  const args = '-displayfd 1 -nolisten tcp -screen 0 1280x720x24'.split(' ')
  await using server = startProgram({ name: 'Xvfb', command: 'Xvfb', args, env: {} })
  const number = await waitFor(() => server.lines.find((line) => /^\d+$/.test(line)), {
    what: 'Xvfb',
    deadlineMs: 10_000,
  })
  const env = { DISPLAY: `:${number}`, HOME: path }
  await using doom = startProgram({
    name: 'doom',
    command: '/usr/games/chocolate-doom',
    args: DOOM_ARGS.split(' '),
    env,
  })
  await wait(DEMO_START_MS)
  const pattern = join(path, '%d')
  const capture = `ximagesrc use-damage=false show-pointer=false num-buffers=${FRAMES} ! ${CAPS} ! multifilesink`
  execFileSync('gst-launch-1.0', [...capture.split(' '), `location=${pattern}`], { env: { ...baseEnv(), ...env } })
  // After SIGTERM it would ask whether to quit.
  doom.child.signal('SIGKILL')
  const lumas: Uint8Array[] = []
  for (let i = 0; i < FRAMES; i++) lumas.push(lumaOf(await readFile(join(path, String(i)))))
  const kept = stack.move()
  return { pattern, lumas, [Symbol.asyncDispose]: async () => await kept.disposeAsync() }
}

/** The luma PSNR of the decoded frames and their bitrate, at 6 Mbit/s. */
export async function measureQuality(clip: Clip): Promise<{ psnrDb: number; kbps: number }> {
  const source = `multifilesrc location=${clip.pattern} loop=true`
  const parse = 'rawvideoparse format=bgrx width=1280 height=720 framerate=30/1'
  const game = ['gst-launch-1.0', source, '!', parse, '! ximagesink']
  await using room = await openOurs({ size: SIZE, framerateFps: 60, bitrateKbps: 6_000, game })
  await using browser = await openBrowser()
  const page = await openPage(browser, room.link, SMALL_WINDOW)
  const isSettled = async (): Promise<boolean> => ((await inboundStats(page))?.framesDecoded ?? 0) > 2 * FRAMES
  await waitFor(isSettled, { what: 'the clip', deadlineMs: 30_000, everyMs: 200 })
  const [before, startMs] = [await inboundStats(page), performance.now()]
  const sampled = await sampleLumas(page)
  const bytes = ((await inboundStats(page))?.bytesReceived ?? 0) - (before?.bytesReceived ?? 0)
  const kbps = (8 * bytes) / (performance.now() - startMs)
  const errors = (await sampled()).map((luma) => {
    const roughly = clip.lumas.map((original) => meanSquaredError(original, luma, SEARCH_STEP))
    return meanSquaredError(clip.lumas[roughly.indexOf(Math.min(...roughly))] ?? luma, luma, 1)
  })
  return { psnrDb: 10 * Math.log10((255 ** 2 * errors.length) / errors.reduce((sum, error) => sum + error)), kbps }
}

/** Keeps some frames in the page. The result fetches them, which would disturb the stream. */
async function sampleLumas(page: Page): Promise<() => Promise<Uint8Array[]>> {
  const handle = await page.locator('video').evaluateHandle(
    async (video: HTMLVideoElement, { count, every, pixels }) => {
      const lumas: Uint8Array[] = []
      for (let i = 0; lumas.length < count; i++) {
        await new Promise((resolve) => video.requestVideoFrameCallback(resolve))
        if (i % every !== 0) continue
        const frame = new VideoFrame(video)
        const planes = new Uint8Array(frame.allocationSize())
        await frame.copyTo(planes)
        frame.close()
        lumas.push(planes.slice(0, pixels))
      }
      return lumas
    },
    { count: SAMPLES, every: SAMPLE_EVERY, pixels: PIXELS },
  )
  return async () => await handle.jsonValue()
}

/** BGRx to the luma of BT.709, with the range of video. */
function lumaOf(bgrx: Buffer): Uint8Array {
  const luma = new Uint8Array(PIXELS)
  for (let i = 0; i < PIXELS; i++)
    luma[i] = 16.5 + 0.062 * (bgrx[4 * i] ?? 0) + 0.6142 * (bgrx[4 * i + 1] ?? 0) + 0.1826 * (bgrx[4 * i + 2] ?? 0)
  return luma
}

function meanSquaredError(one: Uint8Array, other: Uint8Array, step: number): number {
  let squares = 0
  for (let i = 0; i < PIXELS; i += step) squares += ((one[i] ?? 0) - (other[i] ?? 0)) ** 2
  return (squares * step) / PIXELS
}
