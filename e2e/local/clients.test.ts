// SPDX-License-Identifier: Apache-2.0
// Programs of others play rooms by WHEP and publish them by WHIP, as they come. What they publish is decoded by Chromium.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { ensureTools } from '@nestri/cluster'
import { waitFor } from '@nestri/runtime'
import type { Browser } from 'playwright-core'
import {
  condaWith,
  gstreamerWebrtcPlugin,
  inboundStats,
  inviteClaims,
  LONG,
  openBrowser,
  openPage,
  openRelay,
  openRunner,
  pythonWith,
  ROOT,
  roomIsLive,
  runnerClaims,
  startProgram,
  without,
} from '../support/index.ts'
import type { Program, Relay } from '../support/index.ts'

const CLIENTS = `${ROOT}e2e/support/clients`
/** Of every picture that is published here. */
const WIDTH_PX = 640

/** The command of the documents that has these words, for a shell in which URL and TOKEN are set. */
async function documented(words: string): Promise<string> {
  const page = await readFile(`${ROOT}docs/protocol-whip-whep.md`, 'utf8')
  const command = page.match(/^(ffmpeg|gst-launch-1\.0) (.*\\\n)*.*/gm)?.find((one) => one.includes(words))
  assert.ok(command !== undefined, `no command has ${words}`)
  return `exec ${command.replace(/https:\S+/, '"$URL"')}`
}

describe('programs of others', { skip: !LONG && 'they are installed for npm run verify:long' }, () => {
  let relay: Relay
  let browser: Browser
  let folder: string
  let python: string
  let pion: string
  const stack = new AsyncDisposableStack()

  before(async () => {
    python = join(await pythonWith('aiortc==1.17.2', 'av==18.1.1'), 'python')
    pion = (await ensureTools(['pion'])).bin('pion-client')
    folder = await mkdtemp(join(tmpdir(), 'nestri-clients-'))
    stack.defer(async () => await rm(folder, { recursive: true, force: true }))
    relay = stack.use(await openRelay())
    browser = stack.use(await openBrowser())
  })
  after(async () => await stack.disposeAsync())

  const start = (command: string, args: string[], env = {}): Program =>
    startProgram({ name: 'client', command, args, env })

  /** Starts a publisher, sees its picture in a page, and ends it. */
  async function isSeen(
    room: string,
    publish: (url: string, token: string) => Program,
    end: NodeJS.Signals = 'SIGTERM',
  ): Promise<void> {
    await using publisher = publish(`${relay.url}/whip/${room}`, await relay.keys.sign(runnerClaims(room)))
    await roomIsLive(relay, room, publisher)
    await using page = await openPage(browser, await relay.link(room, 'spectator'))
    const isMoving = async (): Promise<boolean> => ((await inboundStats(page))?.framesDecoded ?? 0) > 60
    await waitFor(isMoving, { what: `the picture of ${room}`, deadlineMs: 30_000, everyMs: 200 })
    assert.equal((await inboundStats(page))?.frameWidth, WIDTH_PX)
    publisher.child.signal(end)
    await waitFor(() => publisher.child.status, { what: 'the end of the publisher', deadlineMs: 10_000 })
    assert.match((await relay.room(room))?.reason ?? '', /goodbye|closed its connection/, publisher.lines.join('\n'))
  }

  for (const codec of ['h264', 'vp8']) {
    test(`aiortc and pion get picture and sound of a room in ${codec}, by their own offers`, async () => {
      const env = { VIDEO_CODEC: codec, FRAMERATE: '30', AUDIO_CAPTURE_METHOD: 'pulseaudio' }
      await using _runner = await openRunner(relay, { room: codec, env })
      const words = ['whep', `${relay.url}/whep/${codec}`, await relay.keys.sign(inviteClaims(codec, 'spectator'))]
      for (const play of [() => start(python, [`${CLIENTS}/aiortc_client.py`, ...words]), () => start(pion, words)]) {
        await using player = play()
        const hasBoth = (): boolean => player.lines.length >= 2 || player.child.status !== undefined
        await waitFor(hasBoth, { what: 'picture and sound', deadlineMs: 30_000 })
        await player.child.stop({ graceMs: 10_000 })
        assert.deepEqual(player.lines.toSorted(), ['audio', 'video'])
      }
    })
  }

  for (const codec of ['H264', 'VP8']) {
    test(`aiortc publishes ${codec}`, async () => {
      const script = `${CLIENTS}/aiortc_client.py`
      const room = `aiortc-${codec.toLowerCase()}`
      await isSeen(room, (url, token) => start(python, [script, 'whip', url, token, `video/${codec}`]))
    })
  }

  test('pion publishes a file', async () => {
    const file = join(folder, 'film.ivf')
    const film = `videotestsrc num-buffers=30 ! video/x-raw,width=${WIDTH_PX},height=480 ! vp8enc deadline=1 ! avmux_ivf`
    execFileSync('gst-launch-1.0', ['--quiet', ...film.split(' '), '!', 'filesink', `location=${file}`])
    await isSeen('pion', (url, token) => start(pion, ['whip', url, token, file]))
  })

  test('FFmpeg with GnuTLS publishes, although its certificate is on a curve that OpenSSL does not offer', async () => {
    await isSeen('gnutls', (url, token) => start(python, [`${CLIENTS}/pyav_client.py`, url, token]))
  })

  test('ffmpeg publishes by the command of the documents', { skip: without('micromamba') }, async () => {
    const programs = await condaWith('ffmpeg=8.1.2=gpl*')
    const sources = ['-f', 'lavfi', '-i', `testsrc2=size=${WIDTH_PX}x480:rate=30`, '-f', 'lavfi', '-i', 'sine']
    const film = [...sources, '-t', '40', '-preset', 'ultrafast', join(folder, 'game.mkv')]
    execFileSync(join(programs, 'ffmpeg'), ['-loglevel', 'error', ...film])
    const typed = `cd "$FOLDER" && ${await documented('-f whip')}`
    const env = { FOLDER: folder, PATH: `${programs}:/usr/bin:/bin` }
    await isSeen('ffmpeg', (url, token) => start('/bin/sh', ['-c', typed], { ...env, URL: url, TOKEN: token }))
  })

  /** Types a line of the documents where GStreamer has its plugins in Rust. */
  async function withGstreamer(line: string): Promise<(url: string, token: string) => Program> {
    const plugins = await gstreamerWebrtcPlugin('0.15.4')
    const env = { GST_PLUGIN_PATH: plugins, GST_REGISTRY: join(folder, 'registry'), PATH: '/usr/bin:/bin' }
    // As they come, they ask a server on the internet for their address.
    const typed = line.replace(/wh[ie]pclient\w+/, '$& stun-server=NULL')
    return (url, token) => start('/bin/sh', ['-c', typed], { ...env, URL: url, TOKEN: token })
  }

  test('GStreamer publishes by the command of the documents', { skip: without('cargo') }, async () => {
    const line = (await documented('whipclientsink')).replace('width=1280', `width=${WIDTH_PX}`)
    // It says goodbye at Ctrl-C alone.
    await isSeen('gstreamer', await withGstreamer(line), 'SIGINT')
  })

  test('GStreamer plays by the command of the documents', { skip: without('cargo') }, async () => {
    const line = await documented('whepclientsrc')
    const play = await withGstreamer(line.replaceAll(/auto(video|audio)sink/g, 'fakesink name=$1 silent=false -v'))
    await using _runner = await openRunner(relay, { room: 'watched', env: { AUDIO_CAPTURE_METHOD: 'pulseaudio' } })
    await using player = play(`${relay.url}/whep/watched`, await relay.keys.sign(inviteClaims('watched', 'spectator')))
    const decoded = (kind: string): number => player.lines.filter((one) => one.includes(`(${kind}:sink) (`)).length
    const hasBoth = (): boolean => decoded('video') > 60 && decoded('audio') > 60
    await waitFor(hasBoth, { what: 'picture and sound', deadlineMs: 30_000, everyMs: 200 }).catch((error: unknown) =>
      assert.fail(`${String(error)}: ${player.lines.slice(-20).join('\n')}`),
    )
  })

  for (const [bits, format] of [
    ['8', 'I420'],
    ['10', 'I420_10LE'],
  ] as const) {
    test(`GStreamer plays H.265 with ${bits} bits`, { skip: without('cargo') }, async () => {
      const line = (await documented('whepclientsrc')).replace('whepclientsrc', '$& video-codecs="<H265>"')
      const play = await withGstreamer(line.replaceAll(/auto(video|audio)sink/g, 'fakesink name=$1 silent=false -v'))
      const [room, size] = [`hevc-${bits}`, { RESOLUTION: '960x540', FRAMERATE: '10' }]
      await using _runner = await openRunner(relay, {
        room,
        env: { ...size, VIDEO_CODEC: 'h265', VIDEO_BIT_DEPTH: bits, AUDIO_CAPTURE_METHOD: 'pulseaudio' },
      })
      await using player = play(`${relay.url}/whep/${room}`, await relay.keys.sign(inviteClaims(room, 'spectator')))
      const plays = (): boolean => player.lines.filter((one) => one.includes('(video:sink) (')).length > 30
      await waitFor(plays, { what: 'video', deadlineMs: 30_000, everyMs: 200 }).catch((error: unknown) =>
        assert.fail(`${String(error)}: ${player.lines.slice(-20).join('\n')}`),
      )
      assert.ok(player.lines.some((one) => one.includes(`video/x-raw, format=(string)${format},`)))
    })
  }
})
