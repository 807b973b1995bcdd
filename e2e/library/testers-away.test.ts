// SPDX-License-Identifier: Apache-2.0
// Testers who are elsewhere: in the frame of another site, behind a firewall, gone, or left by their link or their server.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import { createServer as createHttpServer } from 'node:http'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { after, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { enterOwnNetwork, TestNetwork } from '@nestri/cluster'
import { chromium } from 'playwright-core'
import { BROWSER_ARGS, SMALL_WINDOW } from '../support/browser.ts'
import { CHROMIUM, ROOT } from '../support/config.ts'
import { type Scene, sceneOf } from '../support/library/first-journeys.ts'
import { type MachineSite, openMachineSite } from '../support/library/machine.ts'
import {
  click,
  command,
  control,
  inspect,
  openDevice,
  sees,
  showsGame,
  until,
  urlOf,
} from '../support/library/pages.ts'
import { FOR_MEMBERS, newLink, recordsOf, watchTexts } from './testers.support.ts'

const skip = enterOwnNetwork(import.meta.url)
/** The test's own address in its network. */
const HERE = '10.77.0.250'
const [STUDIO_PORT, PROXY_PORT] = [8001, 8002]
const STUDIO = `http://localhost:${STUDIO_PORT}`
const ABSENT_MS = 45_000
/** The portal learns from the relay's next report that a tab has closed. */
const NOTICED_SECONDS = 5

const network = new TestNetwork()
// The switch also gives the other browsers more than loopback, which WebRTC needs.
const lan = skip === false ? await network.segment('10.77.0') : undefined
const open = async (): Promise<MachineSite> => await openMachineSite({ env: { NESTRI_ALLOWED_ORIGINS: STUDIO } })
const scene = skip === false ? sceneOf(open) : ({} as Scene<MachineSite>)
after(async () => await network[Symbol.asyncDispose]())

test('the example page embeds a game without storage, and hears of its start and end', { skip }, async () => {
  const link = await newLink(scene.host, { game: 'doom' })
  const example = await readFile(join(ROOT, 'examples/embed.html'), 'utf8')
  const html = example.replace(/https:\S+#test=SECRET/, link.replace('localhost', '127.0.0.1'))
  const studio = createHttpServer((_, response) => response.setHeader('content-type', 'text/html').end(html))
  await once(studio.listen(STUDIO_PORT, 'localhost'), 'listening')
  using _close = { [Symbol.dispose]: () => void studio.close() }
  await using page = await scene.site.browser.newPage({ viewport: { width: 480, height: 400 } })
  await page.addInitScript(() => {
    const heard: unknown[] = []
    if (parent === window) addEventListener('message', ({ data }) => heard.push(data))
    Object.assign(window, { heard })
    const refuse = (): never => {
      throw new DOMException('refused', 'SecurityError')
    }
    for (const name of ['localStorage', 'sessionStorage']) Object.defineProperty(window, name, { get: refuse })
    navigator.getGamepads = refuse
  })
  const [first] = await Promise.all([page.waitForRequest(/read-test/), page.goto(STUDIO)])
  const frame = page.frameLocator('iframe')
  const play = frame.getByRole('button', { name: 'Play' })
  const { y = 0, height = 0 } = (await play.boundingBox()) ?? {}
  assert.ok(y + height < 320, 'Play is in sight')
  assert.equal(await page.evaluate(() => document.activeElement?.tagName), 'BODY')
  const reload = page.frames()[1]?.evaluate(() => void setTimeout(() => location.reload()))
  const [second] = await Promise.all([page.waitForRequest(/read-test/), reload])
  assert.deepEqual(second.postDataJSON(), first.postDataJSON(), 'a reload is the same visitor')
  await play.waitFor()
  const [third] = await Promise.all([page.waitForRequest(/read-test/), page.goto(`${STUDIO}?again`)])
  assert.deepEqual(third.postDataJSON(), first.postDataJSON(), 'so is a new load of the outer page')
  await play.waitFor()
  await play.click()
  await sees(page, 'Have fun!')
  await until('the menu', async () => {
    await page.keyboard.press('F10')
    return await frame
      .getByRole('button', { name: 'Quit' })
      .waitFor({ timeout: 2_000 })
      .then(
        () => true,
        () => false,
      )
  })
  for (const name of ['Quit', 'End the game']) await frame.getByRole('button', { name }).click()
  await sees(page, 'Thanks for playing (left).')
  await frame.getByText('You ended the game.').waitFor()
  assert.deepEqual(await page.evaluate('heard'), [{ type: 'nestri:started' }, { type: 'nestri:ended', end: 'left' }])
})

async function behindFirewall(): Promise<void> {
  const link = await newLink(scene.host, { game: 'doom', minutes: 3 })
  const host = await network.host({ at: [[lan ?? assert.fail(), 2]] })
  const rules = `table inet f { chain out { type filter hook output priority 0; policy drop; tcp dport ${PROXY_PORT} accept; }; }`
  execFileSync(...host.command('nft', [rules]))
  const { port, hash } = new URL(link)
  const proxy = createServer((socket) => pipeline(socket, connect(Number(port), '127.0.0.1'), socket, () => undefined))
  await once(proxy.listen(PROXY_PORT, HERE), 'listening')
  using _close = { [Symbol.dispose]: () => void proxy.close() }
  const executablePath = join(scene.site.home, 'chromium')
  await writeFile(executablePath, `#!/bin/sh\nexec ${host.command(CHROMIUM, []).flat().join(' ')} "$@"\n`, {
    mode: 0o755,
  })
  await using browser = await chromium.launch({ executablePath, args: [...BROWSER_ARGS] })
  const page = await openDevice(browser, `http://${HERE}:${PROXY_PORT}/${hash}`)
  const texts = await watchTexts(page)
  await click(page, 'Play')
  await sees(page, 'over UDP and over TCP')
  await sees(page, 'Video by WebSocket needs HTTPS')
  await inspect(page, 'tester-no-path')
  await sees(scene.host, 'no video reaches this tester')
  await sees(page, 'no video reached this browser', 90_000)
  await sees(page, 'You can play for 3 minutes.')
  assert.doesNotMatch(await texts(), FOR_MEMBERS)
  assert.doesNotMatch(await texts(), /^live$/im)
  assert.partialDeepStrictEqual(await recordsOf(scene.host, link), [{ end: 'unreachable', playedSeconds: 0 }])
}

async function closedTab(): Promise<void> {
  const link = await newLink(scene.host, { game: 'doom', minutes: 3 })
  const page = await openDevice(scene.site.browser, link)
  const startedMs = performance.now()
  await click(page, 'Play')
  await showsGame(page)
  await page.close()
  // Three games start at once, so the tab may have been open for a long time.
  const openSeconds = (performance.now() - startedMs) / 1_000
  await sleep(ABSENT_MS)
  const [running] = await recordsOf(scene.host, link)
  await command(scene.host, 'revoke-test-link', { id: running?.link ?? '' })
  const record = await until('the end', async () => (await recordsOf(scene.host, link)).find(({ end }) => end))
  assert.ok(record.playedSeconds < openSeconds + NOTICED_SECONDS, `${record.playedSeconds} s of ${openSeconds} s`)
}

async function expiringLink(): Promise<void> {
  const link = await newLink(scene.host, { game: 'doom', validMinutes: 1 })
  await using page = await openDevice(scene.site.browser, link, { hasTouch: true, viewport: SMALL_WINDOW })
  await sees(page, 'You can play for 1 minute.')
  const texts = await watchTexts(page)
  await click(page, 'Play')
  await sees(page, 'It has expired.', 90_000)
  await inspect(page, 'tester-expired')
  for (const name of ['5', 'Send feedback']) await control(page, name).tap()
  await sees(page, 'The host has your feedback.')
  assert.doesNotMatch(await texts(), FOR_MEMBERS)
  assert.partialDeepStrictEqual(await recordsOf(scene.host, link), [{ end: 'expired', rating: 5 }])
}

test('three ends that take a minute each', { skip, concurrency: true }, async (t) => {
  await command(scene.host, 'set-limits', { sessions: 3, minutesPerSession: 0, minutesPerDay: 0, timeZone: 'UTC' })
  await scene.host.goto(urlOf(scene.host, '?host'))
  await Promise.all([
    t.test('a browser that reaches only the page pays no minutes, and is told why its game ends', behindFirewall),
    t.test('a closed tab costs no minutes', closedTab),
    t.test('a link that expires during play says so, and still takes a rating', expiringLink),
  ])
})

test('a server that stops promises nothing, and says afterwards what happened', { skip }, async () => {
  const link = await newLink(scene.host, { game: 'doom', sessions: 1 })
  await using player = await openDevice(scene.site.browser, link)
  await click(player, 'Play')
  await showsGame(player)
  await using waiter = await openDevice(scene.site.browser, link)
  await click(waiter, 'Play')
  await sees(waiter, 'You are next in the queue.')
  const texts = await watchTexts(player)
  await scene.site.launcher().child.stop({ graceMs: 40_000 })
  for (const page of [player, waiter]) await sees(page, 'The server does not answer')
  assert.doesNotMatch(await waiter.innerText('body'), /starts by itself/)
  await inspect(player, 'tester-away')
  await scene.site.restart()
  for (const page of [player, waiter]) await sees(page, 'The game ended because the server stopped.')
  assert.doesNotMatch(await texts(), FOR_MEMBERS)
})
