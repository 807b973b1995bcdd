// SPDX-License-Identifier: Apache-2.0
// `nestri view` with other links, codecs and networks, and where it cannot play. Most of it is for `npm run verify:long`.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { freePorts, pause, waitFor } from '@nestri/runtime'
import {
  clockRoom,
  FAULTY_DECODERS,
  linkThrough,
  LONG,
  openLauncher,
  openListeningRoom,
  openMediaProxies,
  openRelay,
  openScreen,
  openStreamer,
  PROCESS,
  type Relay,
  roomIsLive,
  runnerEnv,
  type Screen,
  startOursInDebian13,
  startProgram,
  startView,
  type View,
} from '../support/index.ts'

const long = { skip: !LONG }

async function endsWith(view: View, words: RegExp, code = 1): Promise<void> {
  await view.says(words)
  assert.deepEqual(await view.child.exited, { code, signal: null })
}

type Figures = Record<'fps' | 'shownFps' | 'keyFrames' | 'lossPercent', number>

/** Of each of the next seconds. */
async function statsOf(view: View, seconds: number): Promise<Figures[]> {
  const from = view.lines.length
  await pause(1_000 * seconds)
  return view.lines
    .slice(from)
    .filter((line) => line.includes('"type":"stats"'))
    .map((line) => (JSON.parse(line) as { stats: Figures }).stats)
}

function mean(all: readonly Figures[], name: keyof Figures): number {
  return all.reduce((sum, figures) => sum + figures[name], 0) / all.length
}

test('without a back end or a screen it says so', async () => {
  const link = 'http://127.0.0.1:1/?room=a'
  await endsWith(
    startView([link], { OPENNOW_NATIVE_STREAMER_BACKEND: 'vlc' }),
    /cannot play here: there is no back end "vlc"/,
  )
  await endsWith(startView([link], { SDL_VIDEODRIVER: 'x11' }), /no window can be opened/i)
})

describe('nestri view', () => {
  const stack = new AsyncDisposableStack()
  let relay: Relay
  let screen: Screen

  before(async () => {
    screen = stack.use(await openScreen())
    relay = stack.use(await openRelay())
  })
  after(async () => await stack.disposeAsync())

  test('--doctor names the chosen decoder of each codec, and why others are refused', async () => {
    const view = startView(['--doctor'], { ...screen.env, ...FAULTY_DECODERS })
    for (const line of [
      /nvh264dec +refused: it starts, but decodes no frame/,
      /vah264dec +chosen/,
      /avdec_h264 +works/,
      /av1d?dec +chosen/,
      /vp8dec +chosen/,
      /vp9dec +chosen/,
    ])
      await view.says(line)
    await endsWith(view, /^Window: x11/, 0)
  })

  test('asks once for the certificate of --lan, outlives an encoder, and ends with its room', long, async () => {
    const env = { ...screen.env, XDG_DATA_HOME: screen.folder }
    await using room = await openLauncher(clockRoom('lan'), { XDG_DATA_HOME: screen.folder }, ['--lan'])
    const link = room.player.replace(/^https?:\/\/[^:]+/, 'https://127.0.0.1')
    await endsWith(startView([link, '--trust', 'ab'.repeat(32)], env), /a certificate that does not match/)
    {
      await using view = startView([link], env)
      const half = await view.says(/^(\w\w:){16}$/)
      assert.ok(room.program.lines.join('\n').includes(half))
      await screen.act('search --sync --onlyvisible --name Nestri sleep 1 key ctrl+alt+y')
      await screen.showsNewFrame()
    }
    await using view = startView([`nestri:${link}`], env)
    await screen.showsNewFrame()
    room.kill(PROCESS.encoder)
    await screen.showsNewFrame()
    await room[Symbol.asyncDispose]()
    await endsWith(view, /^lan has ended/, 0)
  })

  test('from the menu it opens the link that is copied, and the seat is taken and given by keys', long, async () => {
    await using _room = await openStreamer(relay, { room: 'menu' })
    await using view = startView(['--watch'], screen.env)
    await view.says(/^Copy a room's link/)
    const file = join(screen.folder, 'copied')
    writeFileSync(file, `Come and play: ${await relay.link('menu', 'player')}`)
    await using _copy = startProgram({
      name: 'xclip',
      command: 'xclip',
      args: ['-quiet', '-selection', 'clipboard', file],
      env: screen.env,
    })
    await screen.showsNewFrame()
    await view.says(/^The seat is free/)
    await screen.act('key ctrl+alt+j')
    await view.says(/^You play/)
    await screen.act('key ctrl+alt+g')
    await view.says(/^The seat is free/)
  })

  test('a link that is cut, or leads nowhere, is told', long, async () => {
    const closedPort = await freePorts(1)
    await Promise.all([
      endsWith(startView([`${relay.url}/?room=a`], screen.env), /ERR_TOKEN_MISSING/),
      endsWith(
        startView([`http://127.0.0.1:${closedPort}/?room=a`], screen.env),
        /cannot be reached: nothing listens there/,
      ),
    ])
  })

  test('a decoder that fails or crashes is replaced, unless the player has named it', long, async () => {
    await using _room = await openStreamer(relay, { room: 'faults' })
    const link = await relay.link('faults', 'spectator')
    const env = { ...screen.env, ...FAULTY_DECODERS, DECODER_FAULT: join(screen.folder, 'fault') }
    for (const [fault, decoder] of [
      ['error', 'auto'],
      ['crash', 'auto'],
      ['error', 'vaapi'],
    ] as const) {
      writeFileSync(env.DECODER_FAULT, '')
      await using view = startView([link], { ...env, OPENNOW_NATIVE_VIDEO_API: decoder })
      await screen.showsNewFrame()
      writeFileSync(env.DECODER_FAULT, fault)
      if (decoder === 'auto') await view.says(/"after":"avdec_h264"/).then(async () => await screen.showsNewFrame())
      else await endsWith(view, /decoder va cannot show .*the GPU is gone/)
    }
  })

  test('a spectator who comes early sees VP8, then AV1, in another size, and records both', long, async () => {
    await using view = startView(
      ['--record', join(screen.folder, 'a.mkv'), await relay.link('codecs', 'spectator')],
      screen.env,
    )
    await view.says(/^Waiting for codecs/)
    const env = { FRAMERATE: '20', RESOLUTION: '960x540' }
    await using _vp8 = await openStreamer(relay, { room: 'codecs', env: { ...env, VIDEO_CODEC: 'vp8' } })
    await screen.showsNewFrame({ scale: 4 / 3 })
    const settings = await runnerEnv(relay, { room: 'codecs', epoch: 2, env: { FRAMERATE: '20', VIDEO_CODEC: 'av1' } })
    await using av1 = await startOursInDebian13('streamer/src/main.ts', settings)
    await view.says(/"after":"AV1"/)
    await roomIsLive(relay, 'codecs', av1)
    await screen.showsNewFrame()
    await view[Symbol.asyncDispose]()
    for (const [name, width] of [
      ['a.mkv', 960],
      ['a-2.mkv', 1280],
    ] as const) {
      const played = execFileSync('gst-launch-1.0', `-v filesrc location=${name} ! decodebin ! fakesink`.split(' '), {
        cwd: screen.folder,
        encoding: 'utf8',
      })
      assert.ok(played.includes(`video/x-raw, format=(string)I420, width=(int)${width}`), played)
    }
  })

  test('one decoder of H.264 shows sizes that are no whole number of blocks, one after the other', long, async () => {
    await using view = startView([await relay.link('sizes', 'spectator')], screen.env)
    for (const [index, height] of [540, 1080, 720].entries()) {
      const env = { FRAMERATE: '15', RESOLUTION: `${(height * 16) / 9}x${height}` }
      await using _room = await openStreamer(relay, { room: 'sizes', epoch: index + 1, env })
      await screen.showsNewFrame({ scale: 720 / height })
    }
    assert.doesNotMatch(view.lines.join('\n'), /video-stall/)
  })

  test('a room of another relay is played, and goes on when the relay of the link drains', long, async () => {
    const mesh = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false', NESTRI_WORKERS: '1' }
    await using origin = await openRelay(mesh)
    await using edge = await openRelay({ ...mesh, NESTRI_MESH_PEERS: `127.0.0.1:${origin.port}` }, origin.keys)
    await using room = await openListeningRoom(origin, screen.folder, { room: 'mesh' })
    await using view = startView([await edge.link('mesh', 'player')], screen.env)
    for (const [code, next] of [
      [25, edge.drain],
      [38, edge[Symbol.asyncDispose]],
    ] as const) {
      await view.canPlay()
      await screen.showsNewFrame()
      // The way from the relay to the room may open after ours.
      await room.hears(new RegExp(`KeyPress ${code} `), async () => await screen.act(`key ${code}`))
      await next()
    }
    await screen.showsNewFrame()
    assert.doesNotMatch(view.lines.join('\n'), /relay is lost|video-stall/)
  })

  test('lost packets are sent again, the bitrate follows the line, and a dead one is told', long, async (t) => {
    await using _room = await openStreamer(relay, { room: 'far', env: { FRAMERATE: '30' } })
    await using line = await openMediaProxies(relay, 'far')
    using link = await linkThrough(line, relay, await relay.link('far', 'player'))
    line.impair({ delayMs: 15 })
    await using view = startView(['--max-fps', '10', link.href], screen.env)
    await screen.showsNewFrame()
    await pause(2_000)
    line.impair({ loss: 0.02 })
    const lossy = await statsOf(view, 10)
    const keyFrames = (lossy.at(-1)?.keyFrames ?? 0) - (lossy[0]?.keyFrames ?? 0)
    t.diagnostic(
      `${mean(lossy, 'lossPercent').toFixed(1)} % lost: ${mean(lossy, 'fps').toFixed(1)} frames a second, ${keyFrames} key frames`,
    )
    assert.ok(mean(lossy, 'lossPercent') > 0.5 && mean(lossy, 'fps') > 26 && keyFrames <= 3)
    assert.equal(Math.round(mean(lossy, 'shownFps')), 10)
    line.impair({ loss: 0, rateKbps: 1_500 })
    const targetKbps = async (): Promise<number> => (await relay.room('far'))?.stats?.targetBitrateKbps ?? Number.NaN
    // x264 spends three quarters of the target, so one above the line's rate may fit.
    const fits = async (): Promise<boolean> =>
      (await targetKbps()) < 1_500 / 0.75 && ((await relay.room('far'))?.stats?.bitrateKbps ?? Number.NaN) < 1_500
    await waitFor(fits, { what: 'a lower bitrate', deadlineMs: 20_000 })
    await screen.showsNewFrame()
    line.impair({ rateKbps: Infinity })
    await waitFor(async () => (await targetKbps()) > 3_000, { what: 'a higher bitrate', deadlineMs: 60_000 })
    line.impair({ loss: 1 })
    await view.says(/^No packets come from the relay: making a new connection/)
    line.impair({ loss: 0 })
    await view.says(/^The picture is back/)
    line.impair({ loss: 1 })
    await endsWith(view, /ERR_NO_MEDIA/)
  })
})
