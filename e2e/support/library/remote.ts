// SPDX-License-Identifier: Apache-2.0
// A TV whose page gets nothing but a remote's arrows, OK and Back.

import assert from 'node:assert/strict'
import type { Browser, Locator, Page } from 'playwright-core'
import { openAs, PROFILES } from '../browser-profiles.ts'
import { click, control, until, urlOf } from './pages.ts'

export type Back = 'tizen' | 'webOS' | 'fireTv' | 'keyboard' | 'history'
type Arrow = 'Up' | 'Down' | 'Left' | 'Right'

/** How Back arrives: as a key, as a step in the history, or as both. */
export const BACKS: Readonly<Record<Back, { key?: object; steps?: true }>> = {
  tizen: { key: { key: 'XF86Back', windowsVirtualKeyCode: 10_009 } },
  webOS: { key: { key: 'Unidentified', windowsVirtualKeyCode: 461 }, steps: true },
  fireTv: { key: { key: 'GoBack', windowsVirtualKeyCode: 4 } },
  keyboard: { key: { key: 'BrowserBack', code: 'BrowserBack', windowsVirtualKeyCode: 166 } },
  history: { steps: true },
}

const USER_AGENT = 'Mozilla/5.0 (SMART-TV; Linux; Tizen 7.0) AppleWebKit/537.36 Chrome/94.0.4606.31 TV Safari/537.36'
const MAX_PRESSES = 60
/** The page takes a step in the history this soon after a Back key for the same press. */
const SAME_BACK_MS = 600
const SIZES = {
  tv540: { width: 960, height: 540 },
  tv1080: { width: 1920, height: 1080 },
  desktop: { width: 1440, height: 900 },
  phone: { width: 375, height: 740 },
}

export interface Tv {
  page: Page
  /** The page's uncaught errors. */
  errors: string[]
  /** For `inspect`. */
  sizes: typeof SIZES
  /** Walks to each control with the arrows, and presses OK. */
  choose: (...targets: (string | RegExp | Locator)[]) => Promise<void>
  /** Opens the on-screen keyboard of a field, types, and chooses Done. */
  type: (field: Locator, text: string) => Promise<void>
  back: (how?: Back) => Promise<void>
  /** Waits until exactly these dialogs are open, by their titles from the lowest. */
  showsDialogs: (...titles: string[]) => Promise<void>
}

/** Opens the library of `beside` on a TV of 2023 that is not signed in. */
export async function openTv(browser: Browser, beside: Page): Promise<Tv> {
  const { page, errors } = await openAs(browser, PROFILES.tv2023, urlOf(beside), { userAgent: USER_AGENT })
  const devtools = await page.context().newCDPSession(page)
  const choose: Tv['choose'] = async (...targets) => {
    for (const target of targets) {
      await walkTo(page, typeof target === 'string' || target instanceof RegExp ? control(page, target) : target)
      await page.keyboard.press('Enter')
    }
  }
  let backKeyMs = -Infinity
  return {
    page,
    errors,
    sizes: SIZES,
    choose,
    type: async (field, text) => {
      await choose(field, ...[...text].map((char) => control(page.locator('.keys'), char === ' ' ? 'Space' : char)))
      await choose(control(page.locator('.keys'), 'Done'))
    },
    back: async (how = 'tizen') => {
      const back = BACKS[how]
      if (back.key === undefined) await page.waitForTimeout(Math.max(0, backKeyMs + SAME_BACK_MS - performance.now()))
      else {
        for (const type of ['rawKeyDown', 'keyUp'] as const)
          await devtools.send('Input.dispatchKeyEvent', { type, ...back.key })
        backKeyMs = performance.now()
      }
      if (back.steps) await page.evaluate(stepBack)
    },
    showsDialogs: async (...titles) => {
      // The page learns only with the next frame that a dialog has closed, and then removes its panel.
      const headings = page.locator('dialog:is([open], .panel) h2')
      const open = async (): Promise<string> => (await headings.allInnerTexts()).join()
      await until(`the dialogs [${titles.join()}]`, async () => (await open()) === titles.join(), 20_000)
    },
  }
}

/** The TV shows a code, and `phone`, which is signed in, confirms it. */
export async function signInByCode({ page, choose }: Tv, phone: Page): Promise<void> {
  await choose('Sign in with a code')
  await phone.goto(urlOf(phone, '?account'))
  await phone.getByLabel('The code that it shows').fill(await page.locator('.code', { hasText: '-' }).innerText())
  await click(phone, 'Add device', 'Confirm')
  await until('a signed-in TV', async () => (await page.locator('.masthead, .profiles').count()) > 0)
}

/** The controls of the top dialog, or else of the screen, to which no sequence of arrows leads. */
export async function unreachable(page: Page): Promise<string[]> {
  return await page.evaluate(() => {
    const within = [...document.querySelectorAll('dialog[open]')].at(-1) ?? document.body
    const start = document.activeElement as HTMLElement
    const reached = new Set([start])
    for (const from of reached)
      for (const key of ['ArrowUp', 'ArrowDown', 'ArrowLeft', 'ArrowRight']) {
        from.focus()
        // A made-up key does not move the caret to the field's end.
        const end = from instanceof HTMLInputElement && key === 'ArrowRight' ? from.value.length : 0
        if (from instanceof HTMLInputElement) from.setSelectionRange(end, end)
        from.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }))
        reached.add(document.activeElement as HTMLElement)
      }
    start.focus()
    return [...within.querySelectorAll<HTMLElement>('a[href], button:enabled, input, select, textarea, summary')]
      .filter((one) => one.offsetWidth > 0 && !reached.has(one))
      .map((one) => one.outerHTML)
  })
}

/** Runs in the page. Returns once the history has come to rest. */
async function stepBack(): Promise<void> {
  await new Promise((resolve) => {
    let timer: ReturnType<typeof setTimeout> | undefined
    addEventListener('popstate', () => {
      clearTimeout(timer)
      timer = setTimeout(resolve, 300)
    })
    history.back()
  })
}

async function walkTo(page: Page, target: Locator): Promise<void> {
  for (let presses = 0; presses < MAX_PRESSES; presses++) {
    const arrow = await target.evaluate((element): Arrow | undefined => {
      const focused = document.activeElement ?? document.body
      if (element === focused) return undefined
      const [to, from] = [element.getBoundingClientRect(), focused.getBoundingClientRect()]
      if (to.top >= from.bottom || to.bottom <= from.top) return to.top > from.top ? 'Down' : 'Up'
      return to.left > from.left ? 'Right' : 'Left'
    })
    if (arrow === undefined) return
    await page.keyboard.press(`Arrow${arrow}`)
  }
  assert.fail(`the remote does not reach ${String(target)}`)
}
