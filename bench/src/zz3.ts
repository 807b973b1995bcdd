import { setTimeout as wait } from 'node:timers/promises'
import { openBrowser, openRelay, openRunner, X11_CLOCK } from '@nestri/e2e'
import { runnerParts, treeOf } from './latency/scene.ts'
import { restingPictureDb } from './peers/resting-picture.ts'
await using relay = await openRelay()
await using runner = await openRunner(relay, { room:'r', game: `${X11_CLOCK} --fps 59`, env: { FRAMERATE:'60', VIDEO_BITRATE: '6000', VIDEO_BITRATE_MAX: '6000' } })
await using browser = await openBrowser()
const page = await browser.newPage({ viewport: { width: 1280, height: 720 } })
await page.goto(await relay.link('r','player')); await wait(3000); await page.mouse.click(640,400); await wait(2000)
for (let i=0;i<4;i++) console.log(await restingPictureDb(page, runnerParts(treeOf(runner)), {x:640,y:400}))
