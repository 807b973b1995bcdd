// SPDX-License-Identifier: Apache-2.0
// Checks a screen of a game at the sizes of phones, both ways up, and keeps screenshots in build/screenshots/phone.

import type { Page } from 'playwright-core'
import { accessibilityProblems } from './accessibility.ts'
import { ROOT } from '../config.ts'

/** What browsers leave to a page on a small, a usual and a large phone. */
const SIZES = [
  [375, 550],
  [390, 664],
  [430, 840],
  [550, 375],
  [750, 330],
  [932, 430],
] as const

/** What overlaps, lies outside, is cut off, breaks WCAG 2.2 AA, or is not in a phone user's words. */
export async function phoneProblems(page: Page, name: string): Promise<string[]> {
  const own = page.viewportSize()
  const problems: string[] = []
  for (const [width, height] of SIZES) {
    await page.setViewportSize({ width, height })
    await page.evaluate(settle)
    await page.screenshot({ path: `${ROOT}build/screenshots/phone/${name}.${width}x${height}.png` })
    const found = [
      ...(await page.evaluate(layoutProblems)),
      ...(await accessibilityProblems(page, { 'label-content-name-mismatch': { enabled: true } })),
      ...(await page.evaluate(findJargon)),
    ]
    problems.push(...found.map((problem) => `${name} at ${width}x${height}: ${problem}`))
  }
  if (own !== null) await page.setViewportSize(own)
  await page.evaluate(settle)
  return problems
}

async function settle(): Promise<void> {
  // A spectator's bars fade when nothing moves.
  document.querySelector('.room')?.dispatchEvent(new Event('pointermove'))
  for (let frames = 0; frames < 3 || document.getAnimations().some((one) => one instanceof CSSTransition); frames++)
    await new Promise(requestAnimationFrame)
}

/** Runs in the page. Only dialogs and the statistics may scroll, and only the video may be covered. */
function layoutProblems(): string[] {
  const dialog = [...document.querySelectorAll('dialog[open]')].at(-1)
  const selector = `button:not(.play, .pad-button), a, input, select, h1, h2, p:not(.sr-only), dt, dd, .top-room,
    .seat-text, .pad-part, .ask, .screen-card, .stats, .text-box, .qr-code`
  const items = [...(dialog ? [dialog] : []), ...(dialog ?? document).querySelectorAll(selector)]
    .filter((element) => element.checkVisibility({ opacityProperty: true, visibilityProperty: true }))
    .map((element) => ({
      element,
      box: element.getBoundingClientRect(),
      // A modal dialog is laid out against the screen, also if it is a child of the menu.
      scroller: element === dialog ? null : (element.parentElement?.closest('dialog, .stats') ?? null),
      name: `${element.className || element.tagName} "${element.textContent.slice(0, 24)}"`,
    }))
    .filter(({ box }) => box.width > 0 && box.height > 0)
  return items.flatMap(({ element, box, scroller, name }, i) => {
    const area = (scroller ?? element.closest('.messages') ?? document.documentElement).getBoundingClientRect()
    const beyondX = Math.max(area.left - box.left, box.right - area.right)
    const beyondY = scroller === null ? Math.max(area.top - box.top, box.bottom - area.bottom) : 0
    const covered = items
      .slice(i + 1)
      .filter(
        (other) =>
          other.scroller === scroller &&
          !element.contains(other.element) &&
          Math.min(box.right, other.box.right) - Math.max(box.left, other.box.left) > 1 &&
          Math.min(box.bottom, other.box.bottom) - Math.max(box.top, other.box.top) > 1,
      )
    const outside = Math.max(beyondX, beyondY) > 1 ? [`${name} lies outside`] : []
    return [...outside, ...covered.map((other) => `${name} overlaps ${other.name}`)]
  })
}

/** Runs in the page. */
function findJargon(): string[] {
  const titles = [...document.querySelectorAll<HTMLElement>('[title]')].map(({ title }) => title)
  const words = navigator.maxTouchPoints > 0 ? /.*(relay|ERR_|spec\.|Ctrl\+).*/g : /.*(relay|ERR_|spec\.).*/g
  return [document.body.innerText, ...titles].join('\n').match(words) ?? []
}
