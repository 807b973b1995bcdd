// SPDX-License-Identifier: Apache-2.0
// Inno Setup files in GOG's layout, and other downloads for Windows, in the sandbox of an ordinary user on Debian 13.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { basename, join } from 'node:path'
import { test } from 'node:test'
import { look } from '../support/game-picture.ts'
import {
  answerInstaller,
  beginInstall,
  chooseDownload,
  installation,
  installed,
  shareInstalled,
  writeDownload,
} from '../support/library/installs.ts'
import type { MachineSite } from '../support/library/machine.ts'
import { click, control, inspect, newFriend, sees, until, urlOf } from '../support/library/pages.ts'
import { buildProbe } from '../support/pc/games.ts'
import { buildInnoInstallers, caveShows, saveInCave } from '../support/pc/inno.ts'
import { end, openPcLibrary, start } from '../support/pc/journeys.ts'
import { holdUntilShown, probeShows } from '../support/pc/screen.ts'
import { NEEDS_ROOT, openDebian13 } from '../support/pc/system.ts'
import { installPackages } from '../support/real-games.ts'

const OPTIONS = { skip: NEEDS_ROOT, timeout: 600_000 }
const INSTALL_MS = 180_000
const DOCUMENTS = 'nestri-windows/drive_c/users/steamuser/Documents'
/** Debian's package of a game that GOG also has. */
const SKY = { debianPackage: 'beneath-a-steel-sky', folder: '/usr/share/scummvm/beneath-a-steel-sky' }

function download({ home }: MachineSite, ...files: string[]): void {
  for (const file of files) fs.cpSync(file, join(home, 'Downloads', basename(file)))
}

test(
  'a DOSBox game installs in German without its host, and installing it again keeps the saves',
  OPTIONS,
  async () => {
    await using system = await openDebian13(32)
    const { setup_cave_diver: setup } = await buildInnoInstallers(system)
    await using library = await openPcLibrary(system)
    const { site, host, pc } = library
    const [ada, folder] = [await newFriend(host, 'Ada'), join(pc, 'Cave Diver')]
    download(site, setup)
    await chooseDownload(host, 'cave', { title: 'Cave Diver', language: 'German' })
    await inspect(host, 'install-language')
    await control(host.getByRole('dialog'), 'Install').click()
    await sees(host, 'runs by itself')
    await inspect(host, 'install-unattended')
    const games = urlOf(host, '?host=games')
    await host.goto('about:blank')
    await until("the game's folder", () => fs.existsSync(folder), INSTALL_MS)
    await host.goto(games)
    await shareInstalled(host)
    const registry = fs.readFileSync(join(folder, 'nestri-windows/system.changes.reg'), 'latin1')
    assert.match(registry, /Cave Diver\].*\n(#.*\n)*"Path"="C:\\\\Game"/)
    assert.ok(fs.existsSync(join(folder, DOCUMENTS, 'Cave Diver/user.ini')))
    await start(ada, 'Cave Diver')
    await caveShows(ada, 'green')
    await saveInCave(ada)
    await end(site, ada)

    fs.rmSync(join(folder, 'Disc.iso'))
    let hadWindow = false
    await beginInstall(host, 'cave', { replaces: 'Cave Diver', language: 'Russian' })
    await until(
      'its end, without a window',
      async () => {
        const text = await installation(host).innerText()
        hadWindow ||= text.includes('opened a window')
        return text.includes('Ready to replace')
      },
      INSTALL_MS,
    )
    assert.equal(hadWindow, false)
    await inspect(host, 'install-confirm')
    assert.equal(fs.existsSync(join(folder, 'Disc.iso')), false)
    await click(host, "Replace the game's files")
    await installed(host)
    for (const [page, colour] of [
      [ada, 'yellow'],
      [host, 'red'],
    ] as const) {
      await start(page, 'Cave Diver')
      await caveShows(page, colour)
      await end(site, page)
    }
  },
)

test(
  "a zipped installer's dialog is offered as a stream, and its patch goes into the game's folder",
  OPTIONS,
  async () => {
    await using system = await openDebian13(32)
    const { setup_probe: setup, patch_probe: patch } = await buildInnoInstallers(system)
    await using library = await openPcLibrary(system)
    const { site, host, pc } = library
    writeDownload(join(site.home, 'Downloads/probe-windows.zip'), { 'probe/setup_probe.exe': fs.readFileSync(setup) })
    download(site, patch)
    await beginInstall(host, 'probe-windows', { title: 'Probe' })
    await sees(host, 'may be waiting for your answer', INSTALL_MS)
    await inspect(host, 'install-waiting')
    await click(host, 'Show the installer')
    await answerInstaller(host)
    await shareInstalled(host)
    await beginInstall(host, 'patch_probe', { patches: 'Probe' })
    await installed(host)
    await inspect(host, 'install-new-program')
    assert.equal(fs.existsSync(join(pc, 'Probe/nestri-windows/drive_c/Elsewhere')), false)
    await start(host, 'Probe')
    await probeShows(host, { isInstalled: true, isPatched: true })
    await end(site, host)
    await host.goto(urlOf(host, '?host=games'))
    await click(host, 'Start probe2.exe from now on')
    await sees(host, 'Everybody gets the change')
    assert.match(fs.readFileSync(join(pc, 'Probe/nestri-game.json'), 'utf8'), /"program": "probe2\.exe"/)
  },
)

test("without Wine for 32 bits, GOG's layout is unpacked in the chosen language", OPTIONS, async () => {
  await using system = await openDebian13(32)
  const { setup_cave_diver: setup } = await buildInnoInstallers(system)
  fs.rmSync(join(system.tree, 'usr/lib/i386-linux-gnu/wine'), { recursive: true })
  fs.rmSync(join(system.tree, 'usr/lib/wine/wine'))
  await using library = await openPcLibrary(system)
  const { site, host, pc } = library
  download(site, setup)
  await beginInstall(host, 'cave', { title: 'Cave Diver', language: 'German' })
  await sees(host, /only unpacked.*wine32:i386/, INSTALL_MS)
  await inspect(host, 'install-unpacked')
  await shareInstalled(host)
  assert.ok(fs.existsSync(join(pc, 'Cave Diver', DOCUMENTS, 'Cave Diver/user.ini')))
  await start(host, 'Cave Diver')
  await caveShows(host, 'green')
})

test('a ScummVM game plays with its own settings, and a batch file starts its engine', OPTIONS, async () => {
  await installPackages([SKY.debianPackage, 'libarchive-tools'])
  const probe = fs.readFileSync(await buildProbe())
  await using system = await openDebian13(32)
  await using library = await openPcLibrary(system)
  const { site, host } = library
  const task = {
    isPrimary: true,
    path: 'ScummVM\\scummvm.exe',
    workingDir: 'ScummVM',
    arguments: '-c "..\\beneath.ini" beneath',
  }
  writeDownload(join(site.home, 'Downloads/sky.zip'), {
    ...Object.fromEntries(
      fs.readdirSync(SKY.folder).map((name) => [`Data/${name}`, fs.readFileSync(join(SKY.folder, name))]),
    ),
    'ScummVM/scummvm.exe': probe,
    'beneath.ini':
      '[scummvm]\r\nfullscreen=true\r\n[beneath]\r\nengineid=sky\r\ngameid=sky\r\npath=C:\\Game\\data\\\r\n',
    'goggame-8.info': JSON.stringify({ playTasks: [task] }),
  })
  await beginInstall(host, 'sky', { title: 'Sky' })
  await shareInstalled(host)
  await start(host, 'Sky')
  await until(
    "the publisher's red logo",
    async () => {
      const pixels = await look(host)
      const red = pixels.filter((value, at) => at % 4 === 0 && value - Math.max(...pixels.slice(at + 1, at + 3)) > 128)
      return red.length > pixels.length / 4 / 25
    },
    INSTALL_MS,
  )
  await inspect(host, 'scummvm')
  await end(site, host)

  const files = { 'engine/run.exe': probe, 'base/a.dat': '', 'Play.bat': 'engine\\run.exe d3d9=800x600\r\n' }
  writeDownload(join(site.home, 'Downloads/batch.zip'), files)
  await beginInstall(host, 'batch', { title: 'Batch' })
  await shareInstalled(host)
  await start(host, 'Batch')
  await probeShows(host, { aspect: 1.3 }, INSTALL_MS)
  await holdUntilShown(host, 'a', { background: 'green' })
})
