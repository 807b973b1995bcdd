// SPDX-License-Identifier: Apache-2.0
// A room whose game notes what its gamepad does, and a friend who plays it.

import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { waitFor } from '@nestri/runtime'
import type { Browser, Page } from 'playwright-core'
import {
  clockRoom,
  inboundStats,
  logPage,
  plugInGamepad,
  pressGamepad,
  SMALL_WINDOW,
  X11_CLOCK,
} from '../../support/index.ts'
import { ACME, type Command, type Lab } from './lab.ts'

const GAME = `stdbuf -oL evtest /dev/input/event0 >~/pad & exec ${X11_CLOCK} --fps 10`
/** The clock exits on a screen of less than 768 pixels. */
const SPEC = '  display: { widthPixels: 800, heightPixels: 240, framerate: 10 }\n  session: { seats: 1 }\n'

export interface Room extends Command {
  play: string
  watch: string
  /** The host's own link. */
  own: string
}

export function roomFile(lab: Lab): string {
  const file = join(lab.folder, 'room.yaml')
  writeFileSync(file, clockRoom('kart', SPEC, ['sh', '-c', GAME]))
  return file
}

export async function linksOf(command: Command): Promise<Room> {
  const [play, watch, own] = [/^ +Play +(\S+)$/, /^ +Watch +(\S+)$/, /^ +(?:At home|Yours) +(\S+)$/]
  return { ...command, play: await command.says(play), watch: await command.says(watch), own: await command.says(own) }
}

export async function startRoom(
  lab: Lab,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<Room> {
  return await linksOf(lab.nestri(lab.home, ['start', roomFile(lab), ...args], env))
}

export async function startRelay(lab: Lab): Promise<Command & { line: string }> {
  const relay = lab.nestri(lab.server, ['relay', '--public', ...ACME])
  return { ...relay, line: await relay.says(/nestri start --relay '(.*)'$/) }
}

export async function visit(browser: Browser, link: string, ignoreHTTPSErrors = false): Promise<Page> {
  const context = await browser.newContext({ viewport: SMALL_WINDOW, ignoreHTTPSErrors })
  await context.addInitScript(plugInGamepad)
  const page = await context.newPage()
  logPage(page)
  await page.goto(link)
  return page
}

/** Waits for five more frames. */
export async function hasVideo(page: Page): Promise<Page> {
  const decoded = async (): Promise<number> => (await inboundStats(page))?.framesDecoded ?? 0
  const before = await decoded()
  await waitFor(async () => Math.abs((await decoded()) - before) > 5, {
    what: 'video',
    deadlineMs: 30_000,
    everyMs: 100,
  })
  return page
}

/** The friend has video on a secure page, and the game reads a button of the friend's gamepad. */
export async function plays(lab: Lab, page: Page): Promise<Page> {
  await hasVideo(page)
  assert.ok(await page.evaluate(() => isSecureContext))
  const file = join(lab.homeOf(lab.home), '.local/share/nestri/homes/room.kart/pad')
  const presses = (): number => readFileSync(file, 'utf8').match(/BTN_SOUTH\), value 1/g)?.length ?? 0
  const before = presses()
  let isDown = false
  const isRead = async (): Promise<boolean> => {
    await pressGamepad(page, 0, (isDown = !isDown))
    return presses() > before
  }
  await waitFor(isRead, { what: 'a button in the game', deadlineMs: 20_000, everyMs: 150 })
  await pressGamepad(page, 0, false)
  return page
}

/** Where the page's media comes from, such as `udp 11.0.0.10:8089`, and all that the relay has offered. */
export async function mediaPath(page: Page): Promise<{ used: string; offer: string }> {
  return await page.evaluate(async () => {
    const connection = (
      window as unknown as { nestri: { peerConnection: () => RTCPeerConnection } }
    ).nestri.peerConnection()
    const stats = (await connection.getStats()) as unknown as Map<string | undefined, Record<string, string>>
    const transport = [...stats.values()].find(({ type }) => type === 'transport')
    const remote = stats.get(stats.get(transport?.['selectedCandidatePairId'])?.['remoteCandidateId']) ?? {}
    return {
      used: `${remote['protocol']} ${remote['address']}:${remote['port']}`,
      offer: connection.remoteDescription?.sdp ?? '',
    }
  })
}
