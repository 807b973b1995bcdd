// SPDX-License-Identifier: Apache-2.0
// Codecs, sound layouts and every kind of input, between Moonlight's protocol core and real rooms.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, afterEach, before, describe, test } from 'node:test'
import { freePorts, pause } from '@nestri/runtime'
import { evtestCommand, LONG, MoonlightApp } from '../support/index.ts'
import { descendants } from '../support/launcher.ts'
import { sceneOf } from '../support/library/first-journeys.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { appId, pair, plays, SMALL } from '../support/library/moonlight-journey.ts'
import { until } from '../support/library/pages.ts'
import { gameObject, SMALL_ROOM } from '../support/library/site.ts'
import { SURROUND, toneCommand } from '../support/speakers.ts'

/** Notes its input in the home, and runs each script that the test puts there. */
const RECORDER = `cd
  for n in 0 1 2 3; do
    (${evtestCommand('$n')}) >pad$n &
  done
  while sleep 0.1; do [ -s next ] && mv next script && sh script; done &
  exec stdbuf -oL xev -geometry 320x240+0+0 >events`
const CODECS = ['h265', 'av1'] as const
const GAMES = [
  gameObject('recorder', 'Recorder', {
    room: { ...SMALL_ROOM, audio: { channels: 6 }, runner: { launchCommand: ['sh', '-c', RECORDER] } },
  }),
  gameObject('stereo', 'Stereo', { room: { ...SMALL_ROOM, runner: { launchCommand: ['sh', '-c', RECORDER] } } }),
  ...CODECS.map((codec) => gameObject(codec, codec, { room: { ...SMALL_ROOM, capture: 'test', video: { codec } } })),
]
const HAS_AV1 = spawnSync('pkg-config', ['--atleast-version=1.24', 'gstreamer-1.0']).status === 0
const ROUNDS = 6
const RELEASED = /ButtonRelease.*\n.*\n.*button 3,/
/** Without ICE consent checks, the relay replaces the connection every 30 s, and the room releases all input. */
const PAST_CONSENT_TIMEOUTS_MS = 65_000
const VK_W = 0x57
const AUDIBLE = 0.03

const port = await freePorts()

describe("an app's media and input", { skip: !LONG && 'it runs in npm run verify:long' }, () => {
  const args = ['--moonlight', '--moonlight-port', String(port)]
  const scene = sceneOf(async () => await openMachineSite({ games: GAMES, args }))
  let app: MoonlightApp
  const inHome = (name = '') => join(scene.site.home, '.local/share/nestri/homes/host', name)
  const notes = async (name: string, pattern: RegExp) => {
    let text = ''
    const read = async () => pattern.test((text = await readFile(inHome(name), 'utf8').catch(String)))
    await until(name, read).catch(() => assert.match(text, pattern))
  }
  const soundsAlone = async (speaker: number, channel: string) => {
    const tone = (await toneCommand(inHome(), [channel])).replace(inHome(), '.')
    await writeFile(inHome('next'), `${tone} --no-remix & until [ -s next ]; do sleep 0.1; done; kill $!`)
    const isAlone = (level: number, index: number) => (index === speaker ? level > AUDIBLE : level < AUDIBLE)
    await app.untilStats(({ audio }) => audio.levels.length === 6 && audio.levels.every(isAlone))
  }

  before(async () => {
    app = await MoonlightApp.start({ port })
    await pair(app, scene.host)
  })
  afterEach(async () => {
    await app.disconnect()
    await app.quit()
  })
  after(async () => await app[Symbol.asyncDispose]())

  test('keyboard, mouse and text reach the game, and a held button is released only at the end', async () => {
    await app.launch(await appId(app, 'Recorder'), SMALL)
    await plays(app)
    await notes('events', /Expose/)
    await app.placeMouse(100, 80)
    await notes('events', /root:\(100,80\)/)
    await app.moveMouse(-10, 20)
    await notes('events', /root:\(90,100\)/)
    await app.mouseButton('right', true)
    await notes('events', /button 3,/)
    await app.wheel(120)
    await notes('events', /button 4,/)
    await app.wheel(0, 120)
    await notes('events', /button 7,/)
    await app.press(VK_W)
    await notes('events', /keycode 25 /)
    // The digit 2 with the flag for Shift, as Android's keyboard sends it.
    for (const isDown of [true, false]) await app.key(0x32, isDown, 1)
    await notes('events', /, at\)/)
    await app.text('Zé')
    await notes('events', /, Z\).*, eacute\)/s)
    await pause(PAST_CONSENT_TIMEOUTS_MS)
    assert.doesNotMatch(await readFile(inHome('events'), 'utf8'), RELEASED)
    await app.disconnect()
    await notes('events', RELEASED)
  })

  test('four gamepads reach the game, and one of them rumbles and stops', async () => {
    await app.launch(await appId(app, 'Recorder'), SMALL)
    await plays(app)
    const buttons = [
      ['a', 'SOUTH'],
      ['b', 'EAST'],
      ['start', 'START'],
      ['leftShoulder', 'TL'],
    ] as const
    for (const [pad, [button, code]] of buttons.entries()) {
      await app.gamepad(pad, { leftTrigger: 255 })
      await notes(`pad${pad}`, /Testing/)
      await app.gamepad(pad, { buttons: [button], leftY: 20_000, rightTrigger: 200 })
      for (const event of [`BTN_${code}., value 1`, 'ABS_Y., value -20000', 'ABS_RZ., value 200']) {
        await notes(`pad${pad}`, new RegExp(event))
      }
    }
    await writeFile(inHome('next'), '(echo 4; sleep 1; echo -1) | fftest /dev/input/event2')
    await until('rumble', async () => app.rumbles.some(({ strong, weak }) => strong > 20_000 && weak === 0))
    await until('its end', async () => app.rumbles.at(-1)?.strong === 0)
    assert.ok(app.rumbles.every(({ pad }) => pad === 2))
    await app.unplugGamepad(0)
    await notes('pad0', /BTN_SOUTH., value 0/)
  })

  for (const audioPacketMs of [5, 10] as const) {
    test(`each channel of 5.1 reaches its own speaker, in packets of ${audioPacketMs} ms`, async () => {
      await app.launch(await appId(app, 'Recorder'), { ...SMALL, channels: 6, audioPacketMs })
      for (const [speaker, channel] of Object.keys(SURROUND).entries()) await soundsAlone(speaker, channel)
      assert.equal((await plays(app)).audio.packetMs, audioPacketMs)
    })

    test(`an app with 5.1 plays a stereo game on its front speakers, in packets of ${audioPacketMs} ms`, async () => {
      await app.launch(await appId(app, 'Stereo'), { ...SMALL, channels: 6, audioPacketMs })
      for (const [speaker, channel] of Object.keys(SURROUND).slice(0, 2).entries()) await soundsAlone(speaker, channel)
      await plays(app)
    })
  }

  test('ended streams leave no threads or files in the media process', async () => {
    const [pid] = descendants(scene.site.launcher().child.pid ?? 0, /^\S+node .*media\/main/)
    const used = async () => (await readdir(`/proc/${pid}/fd`)).length + (await readdir(`/proc/${pid}/task`)).length
    await app.launch(await appId(app, 'Recorder'), SMALL)
    await plays(app)
    const first = await used()
    for (let round = 0; round < ROUNDS; round++) {
      await app.disconnect()
      await app.resume(SMALL)
      await plays(app)
    }
    // A leak grows with each round, while GLib's pool of threads varies a little.
    await until('as few as with the first stream', async () => (await used()) < first + ROUNDS)
  })

  test('a game in H.265 changes to H.264 for an app that decodes nothing else', async () => {
    await app.launch(await appId(app, 'h265'), { ...SMALL, codecs: ['h264'] })
    assert.equal((await plays(app)).video.codec, 'h264')
  })

  for (const codec of CODECS) {
    const skip = codec === 'av1' && !HAS_AV1 && 'rooms need GStreamer 1.24 for AV1'
    test(`${codec} decodes beside stereo of 10 ms, and a key frame comes on request`, { skip }, async () => {
      await app.launch(await appId(app, codec), { ...SMALL, codecs: ['h264', codec], audioPacketMs: 10 })
      const first = await plays(app)
      assert.deepEqual([first.video.codec, first.audio.packetMs], [codec, 10])
      await app.requestKeyFrame()
      await app.untilStats(({ video }) => video.keyFrames > first.video.keyFrames)
      await plays(app)
    })
  }
})
