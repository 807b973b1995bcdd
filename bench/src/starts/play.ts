// SPDX-License-Identifier: Apache-2.0
// Presses Play on a library's page, and waits until the player sees the game move.

import { click, command, control, type Site, signIn, until, urlOf } from '@nestri/e2e/library'
import type { Page } from 'playwright-core'
import type { Times } from '../support/run-bench.ts'

/** The titles of the games, by the name of their row. */
export const TITLES = { rom: 'Scroll', doom: 'Freedoom' } as const

/** The portal allows six starts a minute. */
const START_EVERY_MS = 10_500
const MOVES_WITHIN_MS = 90_000

/** The host of a library that has both games. */
export class Player {
  readonly page: Page
  readonly #site: Pick<Site, 'countRooms'>
  #nextTurnMs = 0

  private constructor(page: Page, site: Pick<Site, 'countRooms'>) {
    this.page = page
    this.#site = site
  }

  static async signIn(site: Pick<Site, 'browser' | 'hostLink' | 'countRooms'>): Promise<Player> {
    return new Player(await signIn(site.browser, site.hostLink), site)
  }

  /** Plays each game once. */
  async playAll(): Promise<Times> {
    await until('the rate limit', () => Date.now() >= this.#nextTurnMs)
    this.#nextTurnMs = Date.now() + START_EVERY_MS * Object.keys(TITLES).length
    const times: Record<string, number> = {}
    for (const [row, title] of Object.entries(TITLES)) times[`play ${row}`] = await this.play(title)
    return times
  }

  /** Milliseconds from Play to the first moving frame. The session has ended afterwards. */
  async play(title: string): Promise<number> {
    const { page } = this
    await page.goto(urlOf(page))
    await click(page, new RegExp(title))
    const button = control(page, 'Play')
    await button.hover()
    const ms = await button.evaluate(pressAndWatch, MOVES_WITHIN_MS)
    await command(page, 'end', {})
    await until('the end of the room', async () => (await this.#site.countRooms()) === 0)
    return ms
  }
}

/** Runs in the page. A frame moves if it is not covered, and differs from the last one that showed more than a colour. */
async function pressAndWatch(button: HTMLElement, withinMs: number): Promise<number> {
  const SIDE = 32
  // Far more than an encoder changes while it sharpens a still image.
  const differs = (a = 0, b = 0): boolean => Math.abs(a - b) > 24
  const canvas = new OffscreenCanvas(SIDE, SIDE).getContext('2d', { willReadFrequently: true })
  const { promise, resolve, reject } = Promise.withResolvers<number>()
  const watched = new WeakSet<HTMLVideoElement>()
  let last: Uint8ClampedArray | undefined
  const onFrame = (video: HTMLVideoElement, shownMs: number): void => {
    canvas?.drawImage(video, 0, 0, SIDE, SIDE)
    const greens = canvas?.getImageData(0, 0, SIDE, SIDE).data.filter((_, i) => i % 4 === 1) ?? new Uint8ClampedArray()
    const changed = greens.filter((green, i) => differs(green, last?.[i] ?? green)).length
    if (changed >= 4 && video.closest('[inert]') === null) return resolve(shownMs)
    if (greens.filter((green) => differs(green, greens[0])).length > greens.length / 10) last = greens
    video.requestVideoFrameCallback((nextMs) => onFrame(video, nextMs))
  }
  const observer = new MutationObserver(() => {
    for (const video of document.querySelectorAll('video')) {
      if (!watched.has(video)) video.requestVideoFrameCallback((shownMs) => onFrame(video, shownMs))
      watched.add(video)
    }
  })
  observer.observe(document.body, { childList: true, subtree: true })
  setTimeout(() => reject(new Error(`no moving frame:\n${document.body.innerText}`)), withinMs)
  const pressedMs = performance.now()
  button.click()
  return (await promise.finally(() => observer.disconnect())) - pressedMs
}
