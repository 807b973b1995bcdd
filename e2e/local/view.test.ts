// SPDX-License-Identifier: Apache-2.0
// A room played in the window of `nestri view`. The player's loudspeakers and gamepad are those of a second room, "home",
// whose pad a page holds: this machine has none.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { promisify } from 'node:util'
import { waitFor } from '@nestri/runtime'
import {
  evtestCommand,
  FAULTY_DECODERS,
  type ListeningRoom,
  openBrowser,
  openListeningRoom,
  openPage,
  openRelay,
  openScreen,
  plugInGamepad,
  pressGamepad,
  type Program,
  type Relay,
  rumblesOf,
  type Screen,
  showsNewFrames,
  SMALL_WINDOW,
  startProgram,
  startView,
  tiltGamepad,
  type View,
} from '../support/index.ts'

type Env = Readonly<Record<string, string>>
const WITHIN = { deadlineMs: 20_000 }
const SOUND = { AUDIO_CAPTURE_METHOD: 'pulseaudio' }
const TONE = 'gst-launch-1.0 audiotestsrc is-live=true ! pulsesink'

function shell(script: string, env: Env): Program {
  return startProgram({ name: 'sh', command: 'sh', args: ['-c', script], env })
}

async function outputOf(script: string, env: Env): Promise<string> {
  return (await promisify(execFile)('sh', ['-c', script], { env, timeout: 30_000, maxBuffer: 1e8 })).stdout
}

/** Waits until a device of a sound server has a tone, or silence. */
async function listen(env: Env, device: string, wanted: 'tone' | 'silence'): Promise<void> {
  const record = `parec -d ${device} --raw --format=s16le --rate=8000 --channels=1 --latency-msec=20 | od -An -v -td2 -N3200`
  const isSo = async (): Promise<boolean> => {
    const samples = (await outputOf(record, env)).match(/\d+/g)?.map(Number) ?? []
    const loud = samples.filter((level) => level > 2_000).length / samples.length
    return wanted === 'tone' ? loud > 0.85 : loud === 0
  }
  await waitFor(isSo, { what: `${wanted} at ${device}`, ...WITHIN })
}

async function playsByHand(screen: Screen, room: ListeningRoom): Promise<void> {
  // The way from the relay to the room may open after ours.
  await room.hears(/KeyPress 65 /, async () => await screen.act('mousemove 300 300 key space'))
  await screen.act('mousemove 400 300 sleep 0.2 click 3 click 5')
  await room.hears(/ButtonPress 3 400 300 [^]*ButtonPress 5 400 300 /)
  // The player's window manager would keep Super+D.
  await screen.act('key w super+d KP_Enter')
  await room.hears(/KeyPress 25 [^]*KeyPress 133 [^]*KeyPress 40 [^]*KeyRelease 104 /)
}

describe('nestri view', () => {
  const stack = new AsyncDisposableStack()
  let relay: Relay
  let screen: Screen
  let room: ListeningRoom
  let home: ListeningRoom
  let view: View
  const file = (name: string): string => join(screen.folder, name)

  before(async () => {
    screen = stack.use(await openScreen())
    relay = stack.use(await openRelay())
    room = stack.use(
      await openListeningRoom(relay, screen.folder, { room: 'game', env: { ...SOUND, NESTRI_MICROPHONE: 'true' } }),
    )
    home = stack.use(
      await openListeningRoom(relay, screen.folder, {
        room: 'home',
        env: { ...SOUND, RESOLUTION: '768x240', FRAMERATE: '5', NESTRI_GAMEPADS: '0' },
      }),
    )
    writeFileSync(file('user-dirs.dirs'), `XDG_PICTURES_DIR="${screen.folder}"\n`)
    const env = {
      ...home.env,
      ...screen.env,
      ...FAULTY_DECODERS,
      DECODER_FAULT: file('fault'),
      HOME: screen.folder,
      XDG_CONFIG_HOME: screen.folder,
      PULSE_SOURCE: '@DEFAULT_MONITOR@',
    }
    view = stack.use(
      startView(
        ['--mouse', 'desktop', '--name', 'Zoë', '--record', file('my game.mkv'), await relay.link('game', 'player')],
        env,
      ),
    )
  })
  after(async () => await stack.disposeAsync())

  test('shows the picture, by the first decoder that gives one', async () => {
    await view.says(/"after":"vah264dec"/)
    await view.says(/"streaming"/)
    await screen.showsNewFrame()
  })

  test('keys, buttons and wheel arrive, and the mouse points or moves', async () => {
    await view.canPlay()
    await playsByHand(screen, room)
    await screen.act('key ctrl+alt+m')
    await view.says(/^The mouse looks around/)
    await screen.act('sleep 0.5 mousemove_relative 30 20 sleep 0.1 click 1')
    await room.hears(/ButtonPress 1 430 320 /)
  })

  test('sound is heard until it is muted, and the microphone once it is on', async () => {
    {
      await using _tone = shell(TONE, room.env)
      await listen(home.env, '@DEFAULT_MONITOR@', 'tone')
      await screen.act('key ctrl+alt+u')
      await listen(home.env, '@DEFAULT_MONITOR@', 'silence')
    }
    await using _voice = shell(TONE, home.env)
    const microphone = room.env['PULSE_SOURCE'] ?? '@DEFAULT_SOURCE@'
    await listen(home.env, '@DEFAULT_MONITOR@', 'tone')
    await listen(room.env, microphone, 'silence')
    await screen.act('key ctrl+alt+v')
    await listen(room.env, microphone, 'tone')
    await screen.act('key ctrl+alt+v')
  })

  test('text is pasted and copied, once the clipboard is shared', async () => {
    const text = 'Grüße 日本語 🎮 '.repeat(200)
    const clipboardOf = async (env: Env): Promise<string> =>
      await outputOf('xclip -o -selection clipboard || true', env)
    await using _mine = shell(`printf '${text}' | xclip -quiet -selection clipboard`, screen.env)
    await waitFor(async () => (await clipboardOf(screen.env)) === text, { what: 'a text to paste', ...WITHIN })
    await screen.act('key ctrl+v')
    await room.hears(/KeyPress 55 /)
    assert.equal(await clipboardOf(room.env), '')
    await screen.act('key ctrl+alt+c')
    await view.says(/^The clipboard is shared/)
    await screen.act('sleep 0.5 key ctrl+v')
    await waitFor(async () => (await clipboardOf(room.env)) === text, { what: 'the text in the room', ...WITHIN })
    await using _theirs = shell("printf 'Ωμέγα' | xclip -quiet -selection clipboard", room.env)
    await waitFor(async () => (await clipboardOf(screen.env)) === 'Ωμέγα', { what: "the room's text", ...WITHIN })
  })

  test('a gamepad that is plugged in plays and rumbles, while a friend watches in Chromium', async () => {
    await using browser = await openBrowser()
    const hand = await browser.newPage({ viewport: SMALL_WINDOW })
    await hand.addInitScript(plugInGamepad)
    await hand.goto(await relay.link('home', 'player'))
    await pressGamepad(hand, 3, true)
    await view.says(/^Gamepad: /)
    await using game = shell(evtestCommand(0), room.env)
    const reads = async (pattern: RegExp): Promise<unknown> =>
      await waitFor(() => pattern.test(game.lines.join('\n')), { what: String(pattern), ...WITHIN })
    await reads(/Testing/)
    await pressGamepad(hand, 1, true)
    await reads(/BTN_EAST\), value 1/)
    await tiltGamepad(hand, 1, -1)
    await reads(/ABS_Y\), value -327\d\d/)
    await using _shake = shell('(echo 4; sleep 5) | fftest /dev/input/event0', room.env)
    await waitFor(async () => (await rumblesOf(hand)).some(({ strongMagnitude }) => strongMagnitude > 0.3), {
      what: 'a rumble',
      ...WITHIN,
    })
    const friend = await openPage(browser, await relay.link('game', 'spectator'), SMALL_WINDOW)
    await showsNewFrames(friend, "the friend's picture", 40_000)
    await friend.getByText('Zoë plays').first().waitFor({ state: 'attached' })
  })

  test('a screenshot has the size of the picture', async () => {
    await screen.act('key ctrl+alt+p')
    const png = readFileSync((await view.says(/^Saved /)).slice('Saved '.length))
    assert.deepEqual([png.toString('latin1', 1, 4), png.readUInt32BE(16), png.readUInt32BE(20)], ['PNG', 1280, 720])
  })

  test('picture and seat are back after the relay has crashed', async () => {
    await relay.crashAndRestart()
    await view.says(/^The relay is lost/)
    await screen.showsNewFrame()
    await view.canPlay()
    await room.hears(/KeyPress 38 /, async () => await screen.act('key a'))
  })

  test('and after the window was killed', async () => {
    view.killWindow()
    await view.says(/is open again/)
    await screen.showsNewFrame()
    await view.canPlay()
    await room.hears(/KeyPress 40 /, async () => await screen.act('key d'))
  })

  test('a decoder that stops giving pictures gets each cure, and is replaced', async () => {
    writeFileSync(file('fault'), 'stall')
    for (const cure of ['asking for a key frame', 'waiting longer', 'starting the decoder again', 'trying another']) {
      await view.says(new RegExp(`^The decoder outputs no frames: ${cure}`))
    }
    await view.says(/^The picture is back/)
    await screen.showsNewFrame()
  })

  test('who leaves has recordings with picture and sound, even from the window that was killed', async () => {
    await screen.act('key ctrl+alt+x')
    assert.deepEqual(await view.child.exited, { code: 0, signal: null })
    for (const name of ['my game.mkv', 'my game-2.mkv']) {
      const tracks =
        'd.video_0 ! queue ! h264parse ! avdec_h264 ! fakesink name=picture silent=false d.audio_0 ! queue ! opusdec ! fakesink name=sound silent=false'
      const played = await outputOf(
        `gst-launch-1.0 -v filesrc location='${file(name)}' ! matroskademux name=d ${tracks}`,
        room.env,
      )
      for (const track of ['picture', 'sound'])
        assert.ok(played.split(`${track}: last-message = chain`).length > 50, `${track} of ${name}`)
    }
  })

  test('it is played under Wayland, too, in the seat that was left', async () => {
    await using wayland = await openScreen('wayland')
    await using second = startView(['--mouse', 'desktop', await relay.link('game', 'player')], wayland.env)
    await second.says(/^You play/)
    await second.canPlay()
    await wayland.showsNewFrame()
    await playsByHand(wayland, room)
  })
})
