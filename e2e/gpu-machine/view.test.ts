// SPDX-License-Identifier: Apache-2.0
// `nestri view` on a GPU: it runs on the headless labwc of a room in the machine, and shows a room of this one.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import { PROJECT } from '../../scripts/images/inside.mjs'
import { OUTSIDE, startGpuMachine } from '../support/gpu-machine.ts'
import {
  LONG,
  openBrowser,
  openPage,
  openRelay,
  openRunner,
  receivedInput,
  runnerEnv,
  VIEW,
  X11_CLOCK,
} from '../support/index.ts'

const SMALL = { RESOLUTION: '800x480', FRAMERATE: '5' }
const SLOWLY = { deadlineMs: 240_000, everyMs: 500 }

test('its window is drawn by OpenGL on the card, and a key goes through it', { skip: !LONG }, async (t) => {
  await using machine = await startGpuMachine()
  await using relay = await openRelay({ WEBRTC_NAT_IPS: `127.0.0.1,${OUTSIDE}` })
  await using _game = await openRunner(relay, { room: 'game', game: `${X11_CLOCK} --static --fps 5`, env: SMALL })
  const settings = {
    ...SMALL,
    RELAY_URL: `ws://${OUTSIDE}:${relay.port}`,
    NESTRI_CAPTURE: 'auto',
    NESTRI_LAUNCH_CMD: 'sleep infinity',
  }
  const env = await runnerEnv(relay, { room: 'home', env: settings })
  machine.start(['node', '/opt/nestri/streamer/dist/src/runner/main.js'], { cwd: '/home/nestri', env })
  await waitFor(async () => (await relay.room('home'))?.state === 'live', { what: 'a desktop', ...SLOWLY })

  const link = (await relay.link('game', 'player')).replace('127.0.0.1', OUTSIDE)
  const desktop = { WAYLAND_DISPLAY: (await machine.run('echo /tmp/nestri-room-*/wayland-0')).trim() }
  const view = machine.start(['node', '--conditions=source', `${PROJECT}/${VIEW}`, '--fullscreen', '--verbose', link], {
    env: desktop,
  })
  await waitFor(() => /"streaming"|ERR_/.test(view.output()), { what: 'a picture in the window', ...SLOWLY })
  assert.match(view.output(), /wayland, OpenGL on virgl[^]*"streaming"/)
  t.diagnostic(/wayland, OpenGL[^"]*/.exec(view.output())?.[0] ?? '')

  await using browser = await openBrowser()
  const page = await openPage(browser, await relay.link('home', 'player'))
  await page.locator('.play').click({ timeout: SLOWLY.deadlineMs })
  const showsKey = async (): Promise<boolean> => {
    await page.keyboard.press('KeyW')
    return (await receivedInput(page))?.code === 17
  }
  await waitFor(showsKey, { what: "the key W in the game's picture", deadlineMs: 60_000, everyMs: 1_000 })
})
