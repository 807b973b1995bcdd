// SPDX-License-Identifier: Apache-2.0
// What people do on the library's page.

import assert from 'node:assert/strict'
import type { Command, CommandBody, CommandResult } from '@nestri/protocol/library'
import { waitFor } from '@nestri/runtime'
import type { Browser, BrowserContextOptions, Locator, Page, ViewportSize } from 'playwright-core'
import { inboundStats, logPage } from '../browser.ts'
import { LONG, ROOT } from '../config.ts'
import { plugInGamepad, pressGamepad } from '../gamepad.ts'
import { accessibilityProblems } from './accessibility.ts'

export const PAD = { a: 0, b: 1, up: 12, down: 13, left: 14, right: 15, menu: [4, 5, 8, 9] } as const
const TOO_MANY_REQUESTS = 429
const SCREENS = {
  desktop: { width: 1440, height: 900 },
  phone: { width: 375, height: 740 },
  tv: { width: 1920, height: 1080 },
}

export async function until<T>(
  what: string,
  condition: () => T | Promise<T>,
  deadlineMs = 60_000,
): Promise<Exclude<T, undefined | false>> {
  return await waitFor(condition, { what, deadlineMs, everyMs: 100 })
}

/** A browser of its own, with a gamepad. */
export async function openDevice(browser: Browser, link: string, options: BrowserContextOptions = {}): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 800, height: 600 }, ...options })
  page.setDefaultTimeout(60_000)
  await page.addInitScript(plugInGamepad)
  logPage(page)
  await page.goto(link)
  return page
}

export function control(within: Page | Locator, name: string | RegExp): Locator {
  return within
    .getByRole('button', { name, exact: true })
    .or(within.getByRole('link', { name, exact: true }))
    .last()
}

export async function click(page: Page, ...names: (string | RegExp)[]): Promise<void> {
  for (const name of names) await control(page, name).click()
}

export async function sees(page: Page, text: string | RegExp, timeout = 60_000): Promise<void> {
  await page
    .getByText(text)
    .first()
    .waitFor({ timeout })
    .catch(async (cause: unknown) => {
      throw new Error(`the page lacks ${String(text)}:\n${await page.innerText('body')}`, { cause })
    })
}

export async function signIn(browser: Browser, link: string, options?: BrowserContextOptions): Promise<Page> {
  const page = await openDevice(browser, link, options)
  await click(page, 'Sign in')
  await control(page, 'Library').waitFor()
  return page
}

/** Sends a command as the page's person. A refusal has `code`. */
export async function command<C extends Command>(
  page: Page,
  name: C,
  body: CommandBody<C>,
): Promise<CommandResult<C> & { code?: string }> {
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
  return await page.evaluate(async ([path, request]) => (await (await fetch(path, request)).json()) as never, [
    `portal/${name}`,
    init,
  ] as const)
}

export function urlOf(page: Page, rest = ''): string {
  return new URL(`./${rest}`, page.url()).href
}

/** Invites somebody, who signs in. */
export async function newFriend(host: Page, name: string, options?: BrowserContextOptions): Promise<Page> {
  const { secret } = await command(host, 'invite', { name })
  return await signIn(host.context().browser() as Browser, urlOf(host, `#invite=${secret}`), options)
}

export async function pressPlay(page: Page, title: string | RegExp = 'Doom'): Promise<void> {
  await click(page, title, 'Play')
}

/** Repeats `press` while the portal refuses it. On a fast machine, a journey reaches a person's limit of starts per minute. */
export async function startWithinRateLimit(page: Page, press: () => Promise<void>): Promise<void> {
  const isAccepted = async (): Promise<boolean> => {
    const [answer] = await Promise.all([page.waitForResponse(/portal\/play$/), press()])
    return answer.status() !== TOO_MANY_REQUESTS
  }
  await waitFor(isAccepted, { what: 'the start of the game', deadlineMs: 90_000, everyMs: 5_000 })
}

/** Waits for the game, and five more frames. */
export async function showsGame(page: Page): Promise<void> {
  await page
    .locator('.stream:not([inert]) .room[data-state="playing"]')
    .waitFor()
    .catch(async (cause: unknown) => {
      throw new Error(`no game on the page:\n${await page.innerText('body')}`, { cause })
    })
  const decoded = async (): Promise<number> => (await inboundStats(page))?.framesDecoded ?? 0
  let lowest = Infinity
  await until('video', async () => (await decoded()) - (lowest = Math.min(lowest, await decoded())) > 5)
}

/** Waits for video with many colours, which the empty desktop does not have. */
export async function drawsGame(page: Page): Promise<void> {
  await showsGame(page)
  const colours = async (): Promise<number> =>
    await page.locator('#video').evaluate((video: HTMLVideoElement) => {
      const canvas = new OffscreenCanvas(64, 64).getContext('2d')
      canvas?.drawImage(video, 0, 0, 64, 64)
      return new Set(canvas?.getImageData(0, 0, 64, 64).data).size
    })
  await until('what the game draws', async () => (await colours()) > 100)
}

/** Presses buttons until the page has read them, and releases them. Both happen in the page, or a slow test would cause repeats. */
export async function tap(page: Page, ...buttons: number[]): Promise<void> {
  await page.evaluate(async (which) => {
    const { played } = window as unknown as { played: { press: (button: number, isDown: boolean) => void } }
    for (const isDown of [true, false]) {
      for (const button of which) played.press(button, isDown)
      // Timers fire in order, and the page polls every 16 ms.
      await new Promise((resolve) => setTimeout(resolve, 40))
    }
  }, buttons)
}

/** Walks to a control with the gamepad's directions, and presses A. */
export async function padClick(page: Page, name: string | RegExp): Promise<void> {
  for (let presses = 0; presses < 30; presses++) {
    await until(`${String(name)} to take presses`, async () => await control(page, name).isEnabled())
    const button = await control(page, name).evaluate((target) => {
      if (target === document.activeElement) return 'a'
      const [to, from] = [
        target.getBoundingClientRect(),
        (document.activeElement ?? document.body).getBoundingClientRect(),
      ]
      return to.top >= from.bottom ? 'down' : to.bottom <= from.top ? 'up' : to.left > from.left ? 'right' : 'left'
    })
    await tap(page, PAD[button])
    if (button === 'a') return
  }
  assert.fail(`the gamepad does not reach ${String(name)}`)
}

/** Presses a button until `size` grows. */
export async function padReaches(page: Page, size: () => Promise<string>): Promise<void> {
  const before = Number(await size())
  let isDown = false
  await until('a button in the game', async () => {
    await pressGamepad(page, 3, (isDown = !isDown))
    return Number(await size()) > before
  })
  await pressGamepad(page, 3, false)
}

/** Checks the screen against WCAG 2.2 AA. The long run does so in three sizes, and keeps screenshots in build/screenshots. */
export async function inspect(page: Page, name: string, sizes?: Record<string, ViewportSize>): Promise<void> {
  const own = page.viewportSize() ?? SCREENS.desktop
  for (const [kind, size] of Object.entries(sizes ?? (LONG ? SCREENS : { own }))) {
    await page.setViewportSize(size)
    await page.waitForFunction(() => !document.getAnimations().some((one) => one instanceof CSSTransition))
    if (LONG) await page.screenshot({ path: `${ROOT}build/screenshots/library/${name}.${kind}.png` })
    const inaccessible = await accessibilityProblems(page)
    const problems = await page.evaluate(() => {
      const overflow = document.body.scrollWidth > innerWidth ? ['the page is wider than the screen'] : []
      const bare = [...document.querySelectorAll('.panel:not(.rail, .pane)')].filter(
        (one) => getComputedStyle(one).borderRadius === '0px',
      )
      return [
        ...overflow,
        ...[...document.querySelectorAll('dialog[open]')]
          .filter((one) => one.scrollWidth > one.clientWidth || one.getBoundingClientRect().bottom > innerHeight)
          .map(() => 'a dialog does not fit the screen'),
        ...bare.map(() => 'a panel has lost its style'),
      ]
    })
    assert.deepEqual([...problems, ...inaccessible], [], `${name} on ${kind}`)
  }
  await page.setViewportSize(own)
}
