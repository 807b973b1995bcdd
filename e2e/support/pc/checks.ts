// SPDX-License-Identifier: Apache-2.0
// Games made of checks.c, which need codecs, a language, their own libraries or typed text, and what their players get.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { inboundStats } from '../browser.ts'
import { look } from '../game-picture.ts'
import { sees, until, urlOf } from '../library/pages.ts'
import type { Site } from '../library/site.ts'
import { installPackages } from '../real-games.ts'
import { buildProgram, putGame } from './games.ts'
import { end, start } from './journeys.ts'
import { inGameMenu } from '../page/game-menu.ts'

/** A shell's line that prints the reports in a home. */
export const READ_REPORTS = 'find .windows-games -name report.txt -exec cat {} +'
/** The first game of a library builds Wine's template. */
const START_MS = 150_000
/** Each video has one colour, and no sound. In the order of the screen's quarters. */
const VIDEOS = [
  { file: 'a.wmv', colour: 'magenta', options: ['-c:v', 'wmv2'] },
  { file: 'a.mpg', colour: 'yellow', options: ['-c:v', 'mpeg1video'] },
  { file: 'a.mp4', colour: 'cyan', options: ['-pix_fmt', 'yuv420p'] },
  { file: 'a.avi', colour: 'red', options: ['-c:v', 'cinepak'] },
]
/** By whether red, green and blue are bright. */
const COLOURS = ['black', 'blue', 'green', 'cyan', 'red', 'magenta', 'yellow', 'white']
/** One middle C. */
const MIDI = '4d546864000000060000000100604d54726b0000000c00903c4060803c4000ff2f00'
const OWN_LIBRARIES = ['ddraw.dll', 'DINPUT8.DLL', 'd3d9.dll', 'winhttp.dll']
/** The size of what `look` returns. */
const [COLUMNS, ROWS] = [64, 48]

export async function buildChecks(bits: 32 | 64): Promise<string> {
  return await buildProgram('checks', bits, ['-lole32', '-lstrmiids', '-luuid'])
}

/** Fills a `pc` folder with the four games of the journeys below. It may need the network. */
export async function putChecks(pc: string): Promise<void> {
  await installPackages(['ffmpeg'])
  const put = async (title: string, bits: 32 | 64, words: string[]): Promise<string> => {
    const files = { 'nestri-game.json': JSON.stringify({ arguments: words }), 'データ/a.txt': '' }
    putGame(join(pc, title), ['game.exe', await buildChecks(bits)], files)
    return join(pc, title)
  }
  for (const bits of [32, 64] as const) {
    const videos = VIDEOS.map(({ file }) => `video=${file}`)
    const cwd = await put(`Intro ${bits}`, bits, ['open=a.wma', 'open=a.mid', ...videos, 'sound=a.mp3'])
    const encode = (source: string, ...rest: string[]): void =>
      void execFileSync('ffmpeg', ['-v', 'error', '-f', 'lavfi', '-i', source, ...rest], { cwd })
    for (const { file, colour, options } of VIDEOS) encode(`color=${colour}:size=160x120:d=4`, ...options, file)
    for (const file of ['a.mp3', 'a.wma']) encode('sine=d=4', file)
    fs.writeFileSync(join(cwd, 'a.mid'), MIDI, 'hex')
  }
  await put('Novel', 32, ['japanese'])
  const modded = await put('Modded', 32, [...[...OWN_LIBRARIES, 'dsound.dll'].map((name) => `dll=${name}`), 'field'])
  const input = '__declspec(dllexport) void OfTheGame(void) {}'
  for (const name of OWN_LIBRARIES)
    execFileSync('i686-w64-mingw32-gcc', ['-shared', '-x', 'c', '-', '-o', join(modded, name)], { input })
}

/** The host sees four kinds of video and hears an MP3, in a game of 32 bits and in one of 64. */
export async function playsMedia(site: Site, host: Page): Promise<void> {
  for (const title of ['Intro 32', 'Intro 64']) {
    await start(host, title)
    await showsColours(host, ...VIDEOS.map(({ colour }) => colour))
    await until('the MP3', async () => ((await inboundStats(host, 'audio'))?.totalAudioEnergy ?? 0) > 0.01)
    assert.doesNotMatch(await site.inHome('host', READ_REPORTS), /fails/)
    await end(site, host)
  }
}

/** The game misses its folder in English. Then it gets its language, and runs in the same prefix. */
export async function playsJapanese(site: Site, pc: string, phone: Page): Promise<void> {
  await start(phone, 'Novel')
  await showsColours(phone, 'red', 'red', 'red', 'red')
  await end(site, phone)
  const japanese = { title: 'Monogatari', language: 'ja', arguments: ['japanese'] }
  fs.writeFileSync(join(pc, 'Novel/nestri-game.json'), JSON.stringify(japanese))
  await phone.goto(urlOf(phone))
  await sees(phone, japanese.title, 90_000)
  await start(phone, japanese.title)
  await showsJapanese(phone)
  await end(site, phone)
}

/** The game loads the libraries beside it, and the person `ada` types into it. */
export async function playsModded(site: Site, phone: Page): Promise<void> {
  await start(phone, 'Modded')
  const reports = async (): Promise<string> => await site.inHome('ada', READ_REPORTS)
  await typesWhole(phone, ['Jörg ABCD-1234 データ'], reports)
  const libraries = [...OWN_LIBRARIES.map((name) => `${name}: the game's`), "dsound.dll: Wine's"]
  assert.deepEqual((await reports()).split('\n').slice(0, -1), libraries)
  await end(site, phone)
}

/** Enters each line with a phone's keyboard, and waits until the game's field has reported exactly that. */
export async function typesWhole(phone: Page, lines: string[], reports: () => Promise<string>): Promise<void> {
  await showsColours(phone, 'blue', 'blue', 'blue', 'blue')
  const typed = async (): Promise<string[]> => (await reports()).match(/(?<=^typed: ).*/gm) ?? []
  for (const line of lines) {
    const count = (await typed()).length
    await inGameMenu(phone, 'Controls', 'Type or paste text')
    await phone.getByRole('textbox', { name: 'Text for the game' }).fill(line)
    // With a gamepad, the game gets no input for a moment after the menu.
    await until('the input', async () => await phone.evaluate<boolean>('nestri.engaged'))
    await phone.keyboard.press('Enter')
    await until('the typed line', async () => (await typed()).length > count)
    assert.deepEqual((await typed()).slice(count), [line])
  }
}

/** Waits until the game has found its folder, and draws its three crosses and no boxes. */
async function showsJapanese(page: Page): Promise<void> {
  await showsColours(page, 'green', 'green', 'green', 'green')
  const hasCross = async (third: number): Promise<boolean> => isCross(await look(page, [third / 3, 0, 1 / 3, 1]))
  await shows('the crosses', async () => await Promise.all([0, 1, 2].map(hasCross)), [true, true, true])
}

/** Waits for these colours near the lower left corners of the screen's quarters. */
async function showsColours(page: Page, ...wanted: string[]): Promise<void> {
  const colourOf = async (quarter: number): Promise<string | undefined> => {
    const pixel = (await look(page, [0.01 + (quarter % 2) / 2, quarter < 2 ? 0.48 : 0.98, 0.01, 0.01])).slice(0, 3)
    return COLOURS[pixel.reduce((sum, value) => 2 * sum + Number(value > 128), 0)]
  }
  await shows('the colours', async () => await Promise.all([0, 1, 2, 3].map(colourOf)), wanted)
}

async function shows<T>(what: string, read: () => Promise<T[]>, wanted: T[]): Promise<void> {
  let seen: T[] = []
  await until(what, async () => String((seen = await read())) === String(wanted), START_MS).catch(() =>
    assert.deepEqual(seen, wanted),
  )
}

/** Whether the white pixels on green form one large bar in each direction, which leave the corners empty. */
function isCross(pixels: readonly number[]): boolean {
  const ink = Array.from({ length: COLUMNS * ROWS }, (_, at) => at)
    .filter((at) => (pixels[4 * at] ?? 0) > 128)
    .map((at) => ({ x: at % COLUMNS, y: Math.floor(at / COLUMNS) }))
  const [xs, ys] = [ink.map(({ x }) => x), ink.map(({ y }) => y)]
  const [left, top] = [Math.min(...xs), Math.min(...ys)]
  const [width, height] = [Math.max(...xs) - left, Math.max(...ys) - top]
  const isOuter = (offset: number, length: number): boolean => Math.abs(offset / length - 0.5) > 0.3
  const hasCorner = ink.some(({ x, y }) => isOuter(x - left, width) && isOuter(y - top, height))
  return width > COLUMNS / 2 && height > ROWS / 4 && !hasCorner
}
