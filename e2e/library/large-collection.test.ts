// SPDX-License-Identifier: Apache-2.0
// The page with a large, untidy collection: 2,000 shared games among 7,000.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Page } from 'playwright-core'
import { LONG, ROOT } from '../support/config.ts'
import { openMachineSite } from '../support/library/machine.ts'
import {
  click,
  control,
  inspect,
  newFriend,
  PAD,
  padClick,
  sees,
  signIn,
  tap,
  until,
  urlOf,
} from '../support/library/pages.ts'
import { MARKUP } from '../support/library/site.ts'
import { installPackages } from '../support/real-games.ts'

const SYSTEMS = { gb: 1_200, gbc: 800, nes: 5_000 }
const WORDS = ['Amber', 'Brass', 'cobalt', 'Dusk', 'Écho', 'FROST', '星空', 'نجمة', 'Zephyr', 'Iron', '007']
const ENDINGS = [
  'Road',
  'Kart (Europe) (En,Fr,De) [!]',
  'Quest: The Very Long Return of the Forgotten Lighthouse Keeper',
]
const ART = { kobo: '500x500', blobby: '680x500', freedoom: '500x700', lbreakout: '160x144' }
const DESCRIPTION = `${MARKUP}\n\n${'Guide a small robot through a flooded city, and repair its pumps. '.repeat(12)}`
const escaped = (text: string) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')

function prepare(home: string): void {
  for (const [system, count] of Object.entries(SYSTEMS)) {
    const folder = join(home, 'My disk/roms', system)
    mkdirSync(join(folder, 'images'), { recursive: true })
    for (const [at, [name, size]] of Object.entries(ART).entries()) {
      const scale = `! jpegdec ! videoscale add-borders=false ! video/x-raw,width=${size.replace('x', ',height=')} ! jpegenc ! filesink`
      const [from, to] = [`location=${ROOT}examples/games/${name}.jpg`, `location=${folder}/images/${at}.jpg`]
      execFileSync('gst-launch-1.0', ['-q', 'filesrc', from, ...scale.split(' '), to])
    }
    const entries = Array.from({ length: count }, (_, at) => {
      const title = at === 0 ? MARKUP : `${WORDS[at % WORDS.length]} ${at} ${ENDINGS[at % ENDINGS.length]}`
      writeFileSync(join(folder, `${at}.${system}`), `${system} ${at}`)
      return `<game><path>./${at}.${system}</path><name>${escaped(title)}</name><desc>${escaped(DESCRIPTION)}</desc>
        <image>./images/${at % 5}.jpg</image></game>`
    })
    writeFileSync(join(folder, 'gamelist.xml'), `<gameList>${entries.join('')}</gameList>`)
  }
  copyFileSync(`${ROOT}examples/games/kobo.jpg`, join(home, 'cover.jfif'))
}

const counts = async (page: Page, text: string) => await sees(page, new RegExp(`^${text}$`))

test('a large collection', { skip: !LONG && 'RetroArch is installed for npm run verify:long' }, async (t) => {
  await installPackages(['retroarch', 'libretro-gambatte', 'libretro-core-info'])
  await using site = await openMachineSite({ games: [], prepare })
  const host = await signIn(site.browser, site.hostLink, { viewport: { width: 1366, height: 650 } })
  const ada = await newFriend(host, 'Ada', { viewport: { width: 1280, height: 720 } })

  await t.test('the host adds its folder, searches all of it, and shares two systems', async () => {
    await click(host, 'Host', 'Games', 'Folders')
    await host.getByLabel('Path').fill(join(site.home, 'No disk'))
    await click(host, 'Add')
    await host.locator('dialog .callout', { hasText: 'No disk' }).waitFor()
    await host.getByLabel('Path').fill(join(site.home, 'My disk/roms'))
    await click(host, 'Add')
    await counts(host, '7000 games')
    await inspect(host, 'collection-folders')
    await click(host, 'Done')
    await inspect(host, 'collection-host')
    await host.getByLabel('Search titles').fill('星空 4989')
    await counts(host, '1 game')
    await host.getByLabel('Search titles').fill('game boy')
    await click(host, 'Share all 2000', 'Share')
    await counts(ada, '2000 games')
    await inspect(ada, 'collection')
  })

  await t.test('on a laptop, the library opens with its menu in sight', async () => {
    await host.goto(urlOf(host))
    await host.locator('.tile:focus').waitFor()
    assert.equal(await host.evaluate(() => scrollY), 0)
  })

  await t.test('a friend filters, reads a description as text, and keeps a favourite, by gamepad', async () => {
    await padClick(ada, 'System: All')
    await inspect(ada, 'collection-systems')
    await padClick(ada, /^Game Boy Color/)
    await counts(ada, '800 games')
    await padClick(ada, 'I')
    await padClick(ada, MARKUP)
    await sees(ada, 'flooded city')
    assert.ok((await ada.innerText('.description')).startsWith(MARKUP))
    await padClick(ada, 'More')
    await padClick(ada, 'Add to favourites')
    await control(ada, 'Remove favourite').waitFor()
    await inspect(ada, 'collection-game')
    await tap(ada, PAD.b)
    await padClick(ada, 'Favourites')
    await counts(ada, '1 game')
  })

  await t.test(
    "the host edits a game's title, cover, seats and controls, and all of it survives a restart",
    async () => {
      await host.goto(urlOf(host, (await ada.getAttribute('.tile', 'href')) ?? ''))
      await padClick(host, 'More')
      await padClick(host, /^Edit/)
      await host.setInputFiles('[type=file]', `${ROOT}README.md`)
      await sees(host, 'cannot read README.md as an image')
      await host.setInputFiles('[type=file]', join(site.home, 'cover.jfif'))
      await sees(host, 'The cover is saved')
      await host.getByLabel('Title').fill('Pumps')
      await padClick(host, 'More players')
      await padClick(host, /^Gamepad:/)
      await inspect(host, 'collection-presets')
      await tap(host, PAD.b)
      await host.getByRole('switch').click()
      await inspect(host, 'collection-edit')
      await padClick(host, 'Save')
      await sees(host, '1–2 players')
      await site.restart()
      await ada.reload()
      await click(ada, '2+ players')
      await counts(ada, '1 game')
      await click(ada, 'Favourites')
      await sees(ada, 'Game Boy Color · Needs a keyboard')
      await control(ada, 'Pumps').scrollIntoViewIfNeeded()
      await until('the new cover', async () => (await ada.getAttribute('.tile .cover', 'data-fit')) === 'fill')
      await click(ada, 'No keyboard', 'Clear filters')
      await counts(ada, '2000 games')
    },
  )
})
