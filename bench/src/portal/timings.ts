// SPDX-License-Identifier: Apache-2.0
// The times that a person waits in a library. The page's own clock says when a frame or a cover was there.

import { click, command, control, gameObject, type Site, type TestGame, until, urlOf } from '@nestri/e2e/library'
import { roomLink } from '@nestri/protocol'
import type { Page } from 'playwright-core'
import { type Row, valueRow } from '../report.ts'
import { median } from '../stats.ts'
import { expectingRestarts } from '../support/restarts.ts'
import { progress } from '../support/run-bench.ts'

/** The demo, at 720p60. */
const DEMO_ROOM: object = { gpu: { mode: 'none' }, resources: { requests: { cpu: '100m', memory: '256Mi' } } }
export const DEMO: TestGame = gameObject('demo', 'Demo', { room: DEMO_ROOM })

/** Unix ms at which the page has such an element. */
async function appears(page: Page, selector: string): Promise<number> {
  const handle = await page.waitForFunction(
    (wanted) => document.querySelector(wanted) !== null && Date.now(),
    selector,
    { polling: 10 },
  )
  return Number(await handle.jsonValue())
}

/** Milliseconds from `begin` to the first frame on the page. */
async function toFirstFrame(page: Page, begin: () => unknown): Promise<number> {
  const startedMs = Date.now()
  await begin()
  return (await appears(page, 'video:not(.coming)')) - startedMs
}

async function afterButton(page: Page, home: string, name: string): Promise<number> {
  await page.goto(home)
  const button = await control(page, name).elementHandle()
  return await toFirstFrame(page, async () => await button?.dispatchEvent('click'))
}

async function pairs(
  names: [string, string],
  where: string,
  count: number,
  measures: (() => Promise<number>)[],
): Promise<Row[]> {
  const times: [number[], number[]] = [[], []]
  // The first pair warms the caches.
  for (let pair = 0; pair <= count; pair++) {
    for (const i of pair % 2 === 0 ? ([0, 1] as const) : ([1, 0] as const)) {
      const ms = (await measures[i]?.()) ?? Number.NaN
      progress(`${names[i]} ${where}: ${ms} ms`)
      if (pair > 0) times[i].push(ms)
    }
  }
  const extra = valueRow({ name: `${names[0]}-extra ${where}`, unit: 'ms' }, [median(times[0]) - median(times[1])])
  return [...times.map((values, i) => valueRow({ name: `${names[i]} ${where}`, unit: 'ms' }, values)), extra]
}

/** Starts the demo, and joins it in turns by Continue and by a plain link. */
export async function measureJoins(where: string, site: Site, page: Page, count: number): Promise<Row[]> {
  const home = urlOf(page)
  await afterButton(page, home, 'Play')
  const plainJoin = async (): Promise<number> => {
    const link = roomLink({ origin: home, ...(await command(page, 'pass', {})) })
    await page.goto(home)
    return await toFirstFrame(page, async () => await page.goto(link, { waitUntil: 'commit' }))
  }
  const joins = await expectingRestarts(
    async () =>
      await pairs(['continue', 'plain-join'], where, count, [
        async () => await afterButton(page, home, 'Continue'),
        plainJoin,
      ]),
  )
  await page.goto(home)
  await command(page, 'end', {})
  await until('no room', async () => (await site.countRooms()) === 0)
  return joins
}

/** From opening the address, with an empty cache, until a loaded cover has the focus. */
export async function measureFocus(name: string, site: Pick<Site, 'browser'>, host: Page): Promise<Row> {
  await click(host, 'Library')
  const storageState = await host.context().storageState()
  const times: number[] = []
  for (let i = 0; i < 5; i++) {
    await using page = await site.browser.newPage({ storageState, viewport: { width: 1_920, height: 1_080 } })
    const startedMs = Date.now()
    await page.goto(urlOf(host), { waitUntil: 'commit' })
    times.push((await appears(page, '.tile:focus [data-fit]')) - startedMs)
  }
  return valueRow({ name: `first-covers ${name}`, unit: 'ms' }, times)
}
