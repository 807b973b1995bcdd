// SPDX-License-Identifier: Apache-2.0
// A program plays six tones in a 5.1 room. Each viewer plays into a sound server of its own, which tells what arrived on
// which speaker.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { chmod, mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { promisify } from 'node:util'
import { waitFor } from '@nestri/runtime'
import { type Browser, chromium, type Page } from 'playwright-core'
import { PROJECT } from '../../scripts/images/inside.mjs'
import {
  baseEnv,
  BROWSER_ARGS,
  CHROMIUM,
  inboundStats,
  inviteClaims,
  openFirefox,
  openPage,
  openRelay,
  openRunner,
  openScreen,
  type Program,
  type Relay,
  roomIsLive,
  ROOT,
  runnerEnv,
  type Screen,
  SMALL_WINDOW,
  startOursInDebian13,
  startView,
} from '../support/index.ts'
import {
  DOWNMIX,
  type Heard,
  openSpeakers,
  type Speakers,
  SURROUND,
  toneCommand,
  tonesIn,
} from '../support/speakers.ts'

const ROOM = 'cinema'
const MESH = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false' }
/** VP8, because Firefox would have to download H.264. */
const SMALL_ROOM = {
  NESTRI_AUDIO_CHANNELS: '6',
  VIDEO_CODEC: 'vp8',
  RESOLUTION: '320x240',
  FRAMERATE: '10',
  NESTRI_GRACE: '0',
}
const FRONT: Heard = { 'front-left': ['front-left'], 'front-right': ['front-right'] }

async function openChromium({ env }: Speakers): Promise<Browser> {
  return await chromium.launch({
    executablePath: CHROMIUM,
    args: [...BROWSER_ARGS],
    ignoreDefaultArgs: ['--mute-audio'],
    env: { ...baseEnv(), ...env },
  })
}

/** Waits for video, then clicks to turn the sound on. */
async function watch(page: Page): Promise<void> {
  const hasVideo = async (): Promise<boolean> => ((await inboundStats(page))?.framesDecoded ?? 0) > 0
  await waitFor(hasVideo, { what: 'video', deadlineMs: 30_000 })
  await page.locator('.play').click()
}

describe('a room with six channels', () => {
  const stack = new AsyncDisposableStack()
  let origin: Relay
  let edge: Relay
  let screen: Screen
  let surround: Speakers
  let stereo: Speakers

  const startRoom = async (room: string, { channels = 6, epoch = 1, tones = SURROUND } = {}): Promise<Program> =>
    await openRunner(origin, {
      room,
      epoch,
      env: { ...SMALL_ROOM, AUDIO_CAPTURE_METHOD: 'pulseaudio', NESTRI_AUDIO_CHANNELS: String(channels) },
      game: `sh -c '${await toneCommand(screen.folder, Object.keys(tones))}'`,
    })

  before(async () => {
    screen = stack.use(await openScreen())
    // Firefox does not connect to media on loopback alone.
    origin = stack.use(await openRelay({ ...MESH, NESTRI_MEDIA_ADDRESSES: '0.0.0.0' }))
    edge = stack.use(await openRelay({ ...MESH, NESTRI_MESH_PEERS: `127.0.0.1:${origin.port}` }, origin.keys))
    surround = stack.use(await openSpeakers('5.1'))
    stereo = stack.use(await openSpeakers('stereo'))
    stack.use(await startRoom(ROOM))
  })
  after(async () => await stack.disposeAsync())

  test('Chromium plays each channel on its speaker, as a spectator on another relay', async () => {
    await using browser = await openChromium(surround)
    await watch(await openPage(browser, await edge.link(ROOM, 'spectator'), SMALL_WINDOW))
    await surround.play(SURROUND)
  })

  test('nestri view plays each channel on its speaker, and records all six', async () => {
    await surround.play({})
    const file = join(screen.folder, 'cinema.mkv')
    {
      const args = ['--record', file, await origin.link(ROOM, 'player')]
      await using view = startView(args, { ...screen.env, ...surround.env })
      await view.says(/"streaming"/)
      await surround.play(SURROUND)
    }
    const decode = 'matroskademux ! opusdec ! audioresample ! audio/x-raw,format=S16LE,rate=8000 ! fdsink'
    const args = ['-q', 'filesrc', `location=${file}`, '!', ...decode.split(' ')]
    const { stdout } = await promisify(execFile)('gst-launch-1.0', args, { encoding: 'buffer', maxBuffer: 1e8 })
    assert.deepEqual(tonesIn(stdout, Object.keys(SURROUND)), SURROUND)
  })

  test('stereo speakers get all six channels mixed down, in nestri view', async () => {
    await using _view = startView([await edge.link(ROOM, 'player')], { ...screen.env, ...stereo.env })
    await stereo.play(DOWNMIX)
  })

  test('stereo speakers get all six channels mixed down, in Chromium', async () => {
    await stereo.play({})
    await using browser = await openChromium(stereo)
    await watch(await openPage(browser, await origin.link(ROOM, 'player'), SMALL_WINDOW))
    await stereo.play(DOWNMIX)
  })

  test('Firefox shows the video and gets the downmix', async (t) => {
    await surround.play({})
    const browser = await openFirefox({}, surround.env)
    t.after(async () => await browser.close())
    await watch(await openPage(browser, await origin.link(ROOM, 'spectator'), SMALL_WINDOW))
    await surround.play(DOWNMIX)
  })

  test('a WHEP player gets the downmix', async () => {
    await stereo.play({})
    await using browser = await openChromium(stereo)
    const page = await openPage(browser, `${origin.url}/readyz`, SMALL_WINDOW)
    const token = await origin.keys.sign(inviteClaims(ROOM, 'spectator'))
    await page.evaluate(playByWhep, { url: `/whep/${ROOM}`, token })
    await stereo.play(DOWNMIX)
  })

  const asRoot = { skip: process.getuid?.() !== 0 && "only root can enter the image's system" }
  test("the runner's image sends both streams from PipeWire", asRoot, async (t) => {
    // Only the project's folder is visible in that system, whose runner is another user.
    const folder = await mkdtemp(join(ROOT, 'build/tones-'))
    t.after(async () => await rm(folder, { recursive: true, force: true }))
    await chmod(folder, 0o755)
    const game = `sh -c '${(await toneCommand(folder)).replace(ROOT, `${PROJECT}/`)}'`
    const env = { ...SMALL_ROOM, AUDIO_CAPTURE_METHOD: 'pipewire', NESTRI_CAPTURE: 'x11', NESTRI_LAUNCH_CMD: game }
    await Promise.all([surround.play({}), stereo.play({})])
    const settings = await runnerEnv(origin, { room: 'pipewire', env })
    await using runner = await startOursInDebian13('streamer/src/runner/main.ts', settings)
    await roomIsLive(origin, 'pipewire', runner, 60_000)
    const link = await origin.link('pipewire', 'spectator')
    for (const [speakers, tones] of [
      [surround, SURROUND],
      [stereo, DOWNMIX],
    ] as const) {
      await using _view = startView([link], { ...screen.env, ...speakers.env })
      await speakers.play(tones)
    }
  })

  test('viewers follow when the room restarts with another number of channels', async () => {
    await using speakers = await openSpeakers('5.1')
    await using browser = await openChromium(surround)
    await using _view = startView([await origin.link('changing', 'spectator')], { ...screen.env, ...speakers.env })
    const page = await openPage(browser, await origin.link('changing', 'player'), SMALL_WINDOW)
    const runs = [
      { channels: 6, tones: SURROUND },
      { channels: 2, tones: FRONT },
      { channels: 6, tones: SURROUND },
      { channels: 6, tones: FRONT },
    ]
    for (const [index, run] of runs.entries()) {
      await using _runner = await startRoom('changing', { ...run, epoch: index + 1 })
      if (index === 0) await watch(page)
      await Promise.all([surround.play(run.tones), speakers.play(run.tones)])
    }
  })
})

/** Runs in the page. */
async function playByWhep({ url, token }: { url: string; token: string }): Promise<void> {
  const pc = new RTCPeerConnection()
  const tracks = ['video', 'audio'].map((kind) => pc.addTransceiver(kind, { direction: 'recvonly' }).receiver.track)
  const body = ((await pc.createOffer()).sdp ?? '').replace('useinbandfec=1', '$&;stereo=1')
  await pc.setLocalDescription({ type: 'offer', sdp: body })
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/sdp' }
  const response = await fetch(url, { method: 'POST', headers, body })
  await pc.setRemoteDescription({ type: 'answer', sdp: await response.text() })
  const video = document.body.appendChild(document.createElement('video'))
  video.srcObject = new MediaStream(tracks)
  await video.play()
}
