// SPDX-License-Identifier: Apache-2.0
// Moonlight's protocol core plays Doom from the hardware encoders, on the test drivers.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { test } from 'node:test'
import { openTestGpu } from '@nestri/gpu-drivers'
import { freePorts } from '@nestri/runtime'
import { difference } from '../support/game-picture.ts'
import { LONG, MoonlightApp } from '../support/index.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { appId, pair, plays, SMALL } from '../support/library/moonlight-journey.ts'
import { signIn, until } from '../support/library/pages.ts'
import { gameObject } from '../support/library/site.ts'
import { hasShape, readPng } from '../support/picture-grid.ts'

const CODECS = ['h264', 'h265'] as const
const VK_LEFT = 0x25
const DISPLAY = { widthPixels: 640, heightPixels: 400, pixelArt: true, aspectRatio: '4:3' }
const GAMES = CODECS.map((codec) =>
  gameObject(codec, codec, {
    room: {
      flavor: 'demo',
      display: DISPLAY,
      video: { codec, maxSize: '1920x1080', encoder: { fallback: 'deny' } },
      sandbox: { network: 'none' },
    },
  }),
)

/** The app's newest frame as 64x48 RGBA values. */
async function frameOf(app: MoonlightApp, file: string): Promise<number[]> {
  await app.screenshot(file)
  const scale =
    '! pngdec ! videoconvert ! videoscale add-borders=false ! video/x-raw,format=RGBA,width=64,height=48 ! fdsink'
  return [...execFileSync('gst-launch-1.0', ['-q', 'filesrc', `location=${file}`, ...scale.split(' ')])]
}

for (const [card, encoder] of [
  ['nvidia', 'nvautogpu'],
  ['amd', 'va'],
] as const) {
  test(`an app plays H.264 and H.265 on ${card}`, { skip: !LONG && 'it runs in npm run verify:long' }, async () => {
    using gpu = await openTestGpu([card])
    const port = await freePorts()
    await using site = await openMachineSite({
      games: GAMES,
      args: ['--moonlight', '--moonlight-port', String(port)],
      prefix: gpu.withCards,
    })
    await using app = await MoonlightApp.start({ port })
    await pair(app, await signIn(site.browser, site.hostLink))
    const look = async () => await frameOf(app, join(site.home, 'frame.png'))
    for (const codec of CODECS) {
      await app.launch(await appId(app, codec), { ...SMALL, codecs: [codec] })
      const { video } = await plays(app)
      assert.deepEqual([video.codec, video.widthPixels], [codec, SMALL.widthPixels])
      assert.match(site.launcher().lines.join('\n'), new RegExp(`${encoder}${codec}enc \\(hardware\\)`))
      await app.requestKeyFrame()
      await app.untilStats((stats) => stats.video.keyFrames > video.keyFrames)

      const standing = await until('a still scene', async () => {
        const before = await look()
        await plays(app)
        return difference(before, []) > 0.2 && difference(before, await look()) < 0.02 && before
      })
      await app.key(VK_LEFT, true)
      await until('a turn', async () => difference(standing, await look()) > 0.1)
      await app.resume({ widthPixels: 1920, heightPixels: 1080, codecs: [codec] })
      await plays(app)
      await look()
      assert.ok(hasShape(readPng(join(site.home, 'frame.png')), 4 / 3), 'Doom lies between black bars')
      await app.disconnect()
      await app.quit()
    }
  })
}
