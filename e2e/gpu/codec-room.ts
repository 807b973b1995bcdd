// SPDX-License-Identifier: Apache-2.0
// A small room with `matchDevice` on a test card, and viewers whose pauses are measured.

import { openTestGpu } from '@nestri/gpu-drivers'
import { formatOfCodec, INPUT_ROW } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { type Program, runnerClaims, startOurs } from '@nestri/testing'
import type { Page } from 'playwright-core'
import {
  descendants,
  FAULTY_DECODERS,
  inboundStats,
  openScreen,
  PROCESS,
  readFrames,
  recordFrames,
  type Relay,
  roomIsLive,
  runnerEnv,
  showsNewFrames,
  startView,
  type View,
  X11_CLOCK,
} from '../support/index.ts'

const SCALE = 1.6
const KEY_W = 17
export const DEADLINE_MS = 40_000
/** For Firefox, which otherwise ignores a relay that has no other address. */
export const ON_LOOPBACK = {
  'media.peerconnection.ice.loopback': true,
  'media.peerconnection.ice.force_interface': 'lo',
  'permissions.default.microphone': 1,
} as const

export interface CodecRoom extends AsyncDisposable {
  runner: Program
  gamePid: () => number | undefined
  /** Waits until the room is encoded so, such as `h265 hardware`. */
  encodes: (wanted: string) => Promise<void>
  /** The formats that the relay has asked for so far. */
  chosen: () => string[]
}

export async function openCodecRoom(relay: Relay, room: string, more: Record<string, string> = {}): Promise<CodecRoom> {
  await using stack = new AsyncDisposableStack()
  const gpu = stack.use(await openTestGpu(['amd']))
  const env = {
    ...gpu.env,
    NESTRI_TOKEN: await relay.keys.sign(runnerClaims(room, { seats: 3 })),
    NESTRI_CAPTURE: 'x11',
    NESTRI_LAUNCH_CMD: `${X11_CLOCK} --static --fps 10`,
    AUDIO_CAPTURE_METHOD: 'pulseaudio',
    RESOLUTION: '800x450',
    FRAMERATE: '10',
    VIDEO_ENCODER_TYPE: 'hardware',
    VIDEO_MATCH_DEVICE: 'true',
    ...more,
  }
  const runner = stack.use(startOurs('streamer/src/runner/main.ts', await runnerEnv(relay, { room, env })))
  await roomIsLive(relay, room, runner, 120_000)
  const encoding = async (): Promise<string> => {
    const encoder = (await relay.room(room))?.encoder
    return encoder ? `${formatOfCodec(encoder.codec, encoder.h264Profile)} ${encoder.type}` : 'none'
  }
  const opened = stack.move()
  return {
    runner,
    gamePid: () => descendants(runner.child.pid ?? 0, PROCESS.game).at(-1),
    encodes: async (wanted) =>
      void (await waitFor(async () => (await encoding()) === wanted, { what: wanted, deadlineMs: DEADLINE_MS })),
    chosen: () =>
      relay.log
        .filter((line) => line.includes('video format chosen') && line.includes(room))
        .flatMap((line) => /format\W+([\w-]+)/.exec(line.replace('video format chosen', ''))?.[1] ?? []),
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}

export interface Window extends AsyncDisposable {
  view: View
  /** The file whose content breaks its imitated hardware decoders. */
  faultFile: string
  /** Waits until it shows new frames by this GStreamer element. */
  playsBy: (decoder: string) => Promise<void>
  /** The longest time without a new frame since the last call. */
  longestPauseMs: () => number
}

/** `nestri view` on a machine that seems to decode H.264 and H.265 in hardware. */
export async function openWindow(link: string, args: readonly string[] = []): Promise<Window> {
  await using stack = new AsyncDisposableStack()
  const screen = stack.use(await openScreen())
  const faultFile = `${screen.folder}/fault`
  const decoders = { ...FAULTY_DECODERS, DECODER_H265: '1', DECODER_FAULT: faultFile }
  const view = stack.use(startView([...args, link], { ...screen.env, ...decoders }))
  const seen = { clock: undefined as number | undefined, atMs: Number.NaN, longestMs: 0 }
  const timer = setInterval(() => {
    const clock = screen.clock(SCALE)
    if (clock === undefined || clock === seen.clock) return
    const atMs = performance.now()
    Object.assign(seen, { clock, atMs, longestMs: Math.max(seen.longestMs, atMs - seen.atMs || 0) })
  }, 20)
  stack.defer(() => clearInterval(timer))
  const opened = stack.move()
  return {
    view,
    faultFile,
    playsBy: async (decoder) => {
      await view.says(new RegExp(`"stage":"decoder".*"after":"${decoder}"`))
      await screen.showsNewFrame({ scale: SCALE })
    },
    longestPauseMs: () => {
      const { longestMs } = seen
      seen.longestMs = 0
      return longestMs
    },
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}

/** Waits until the page shows new frames on a connection whose only video codec is `codec`, such as `H264`. */
export async function playsIn(page: Page, codec: string): Promise<void> {
  const hasCodec = async (): Promise<boolean> => {
    const sdp = await page.evaluate<string | undefined>(
      'window.nestri?.peerConnection()?.currentRemoteDescription?.sdp',
    )
    return sdp?.includes(` ${codec}/90000`) === true
  }
  try {
    await waitFor(hasCodec, { what: `a connection with ${codec}`, deadlineMs: DEADLINE_MS })
    await showsNewFrames(page, `new frames of ${codec}`, DEADLINE_MS)
  } catch (error) {
    const seen = [await page.evaluate('navigator.userAgent'), await page.locator('body').innerText()]
    throw new Error(`${String(error)}\n${seen.join('\n')}\n${JSON.stringify(await inboundStats(page))}`)
  }
}

/** Waits until a key of the page shows in its video, and sound arrives. */
export async function hasInputAndSound(page: Page): Promise<void> {
  await recordFrames(page)
  const presses = new Set<number>()
  const showsKey = async (): Promise<boolean> => {
    await page.keyboard.press('KeyW', { delay: 50 })
    for (const { rows } of await readFrames(page))
      if (Math.floor((rows[INPUT_ROW] ?? 0) / 2 ** 24) === KEY_W) presses.add(rows[INPUT_ROW] ?? 0)
    return presses.size > 1
  }
  await waitFor(showsKey, { what: 'new key presses in the video', deadlineMs: DEADLINE_MS, everyMs: 200 })
  const packets = async (): Promise<number> => (await inboundStats(page, 'audio'))?.packetsReceived ?? 0
  const before = await packets()
  await waitFor(async () => (await packets()) > before, { what: 'sound', deadlineMs: DEADLINE_MS })
}

/** Records the page's screens from now on. The result lists those that it has shown. */
export async function watchScreens(page: Page): Promise<() => Promise<string[]>> {
  const seen = await page.evaluateHandle(() => {
    const states = new Set<string>()
    setInterval(() => states.add((window as unknown as { nestri: { state: string } }).nestri.state), 20)
    return states
  })
  return async () => await seen.evaluate((states) => [...states])
}
