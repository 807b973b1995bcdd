// SPDX-License-Identifier: Apache-2.0
// A scraped collection in ES-DE's layout, as a NAS holds it.

import { link, mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import sharp from 'sharp'
import { ROOT } from '../config.ts'
import { rememberingRom } from '../game-roms.ts'

const STORY = 'A long road leads through caves &amp; castles to the last of the seven towers. '.repeat(8)
const ART = ['blobby', 'freedoom', 'kobo', 'lbreakout']

/** Writes a file with its folders. */
export async function putFile(volume: string, path: string, content: string | Buffer): Promise<void> {
  await mkdir(dirname(join(volume, path)), { recursive: true })
  await writeFile(join(volume, path), content)
}

/** The ROM of the game `Tower Road NUMBER`. */
export function towerRom(number: number): string {
  return `ROMs/gb/tower ${number} (Europe).gb`
}

/** Writes `count` Game Boy games. Each has a description, and a PNG of 680x960 as its cover. */
export async function writeRomVolume(volume: string, count: number): Promise<void> {
  const coverOf = (number: number): string => `ES-DE/downloaded_media/gb/covers/tower ${number} (Europe).png`
  const entries: string[] = []
  for (let number = 0; number < count; number++) {
    await putFile(volume, towerRom(number), rememberingRom().fill(`${number} `, 0x1000))
    const art = ART[number]
    if (art === undefined) await link(join(volume, coverOf(number % ART.length)), join(volume, coverOf(number)))
    else
      await putFile(
        volume,
        coverOf(number),
        await sharp(`${ROOT}examples/games/${art}.jpg`).resize(680, 960).png().toBuffer(),
      )
    entries.push(
      `<game><path>./tower ${number} (Europe).gb</path><name>Tower Road ${number}</name><desc>${number}: ${STORY}</desc></game>\n`,
    )
  }
  await putFile(volume, 'ES-DE/gamelists/gb/gamelist.xml', `<gameList>\n${entries.join('')}</gameList>\n`)
}
