// SPDX-License-Identifier: Apache-2.0
// A found NES ROM, whose pixels are not square, in the page, in `nestri view` and in a Moonlight app.

import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { DEFAULT_VIDEO_RULES } from '@nestri/protocol/library'
import { freePorts } from '@nestri/runtime'
import { nesChequerboard } from '../support/game-roms.ts'
import { inboundStats, LONG, MoonlightApp, openScreen, startView } from '../support/index.ts'
import { descendants } from '../support/launcher.ts'
import { sceneOf } from '../support/library/first-journeys.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { pair, plays } from '../support/library/moonlight-journey.ts'
import { click, command, pressPlay, showsGame, until, urlOf } from '../support/library/pages.ts'
import { assertSharpFields, greenOf, readPng } from '../support/picture-grid.ts'
import type { Picture } from '../support/picture-grid.ts'
import { installPackages } from '../support/real-games.ts'
import { SCREEN } from '../support/screen.ts'

const port = await freePorts()

/** Waits, because notices cover the game at first. */
async function showsEveryPixel(look: () => Promise<Picture> | Picture): Promise<void> {
  const check = async () => {
    const picture = await look()
    const row = picture[picture.length / 3] ?? []
    assertSharpFields(row, 256, (picture.length * 4) / 3)
    assertSharpFields(
      picture.map((one) => one[row.length * 0.85] ?? 0),
      224,
      picture.length,
    )
    return true
  }
  await until('a sharp picture', async () => await check().catch(() => false), 15_000).catch(check)
}

describe('a found ROM', { skip: !LONG && 'it runs in npm run verify:long' }, () => {
  const prepare = async (home: string) => {
    await installPackages(['retroarch', 'libretro-nestopia'])
    mkdirSync(join(home, 'roms/nes'), { recursive: true })
    writeFileSync(join(home, 'roms/nes/Board.nes'), nesChequerboard())
  }
  const args = ['--moonlight', '--moonlight-port', String(port)]
  const scene = sceneOf(async () => await openMachineSite({ games: [], args, prepare }))
  const shot = () => join(scene.site.home, 'shot.png')
  const play = async () => {
    await scene.host.goto(urlOf(scene.host))
    await pressPlay(scene.host, /Board/)
    await showsGame(scene.host)
    return (await inboundStats(scene.host))?.frameHeight
  }
  const pageShowsEveryPixel = async () => {
    await scene.host.setViewportSize({ width: 1920, height: 1080 })
    await showsEveryPixel(async () => await scene.host.screenshot({ path: shot() }).then(() => readPng(shot())))
    await scene.host.setViewportSize({ width: 800, height: 600 })
  }
  const usesLlvmpipe = () => {
    const [pid] = descendants(scene.site.launcher().child.pid ?? 0, /^\S*retroarch /)
    return readFileSync(`/proc/${pid}/maps`, 'utf8').includes('LLVM')
  }
  const end = async () => {
    await command(scene.host, 'end', {})
    await until('the end', async () => (await scene.site.countRooms()) === 0)
  }

  test('is drawn without llvmpipe at twice its size, and the page shows it sharply at 4:3', async () => {
    await click(scene.host, 'Host', 'Games', /^Share/, 'Share')
    assert.equal(await play(), 448)
    await pageShowsEveryPixel()
    assert.ok(!usesLlvmpipe())
  })

  test('is as sharp in a Moonlight app', async () => {
    await using app = await MoonlightApp.start({ port })
    await scene.host.goto(urlOf(scene.host))
    await pair(app, scene.host)
    await app.resume({ widthPixels: 1920, heightPixels: 1080, bitrateKbps: 20_000 })
    await plays(app)
    await showsEveryPixel(async () => await app.screenshot(shot()).then(() => readPng(shot())))
  })

  test('is as sharp in nestri view', async () => {
    await using screen = await openScreen()
    const { room, token } = await command(scene.host, 'pass', {})
    await using view = startView([urlOf(scene.host, `?room=${room}#token=${token}`)], screen.env)
    await view.canPlay()
    await showsEveryPixel(() => Array.from({ length: SCREEN.height }, (_, y) => greenOf(screen.line(y))))
  })

  test("is as sharp with a player's own OpenGL driver", async () => {
    await end()
    await scene.site.inHome('host', `sed -i '/^video_driver/s/"gl"/"glcore"/' .config/retroarch/retroarch.cfg`)
    assert.equal(await play(), 448)
    await pageShowsEveryPixel()
    assert.ok(usesLlvmpipe())
  })

  test("gets an ordinary desktop for a player's own shape, and keeps a size that the host has chosen", async () => {
    await end()
    await scene.site.inHome('host', `sed -i '/^aspect_ratio_index/s/"22"/"21"/' .config/retroarch/retroarch.cfg`)
    assert.equal(await play(), 720)
    await end()
    const usual = { ...DEFAULT_VIDEO_RULES.usual, widthPixels: 640, heightPixels: 360 }
    await command(scene.host, 'set-video', { ...DEFAULT_VIDEO_RULES, usual })
    assert.equal(await play(), 360)
  })
})
