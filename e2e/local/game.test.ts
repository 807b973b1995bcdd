// SPDX-License-Identifier: Apache-2.0
// What the page says over a picture without a game. The room is real; what its runner tells of the game is put into the
// relay's messages on their way to the page.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { GameInfo, RelayToViewer } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { openBrowser } from '../support/browser.ts'
import { openRelay, openStreamer } from '../support/programs.ts'

test('the page says that the game starts, has ended or has stopped, and nothing while it plays', async () => {
  await using relay = await openRelay()
  await using streamer = await openStreamer(relay, { room: 'game', env: { RESOLUTION: '640x360', FRAMERATE: '30' } })
  await using browser = await openBrowser()
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 } })
  let game: GameInfo | undefined
  await page.routeWebSocket(/\/signal$/, (socket) => {
    const server = socket.connectToServer()
    server.onMessage((data) => {
      const message = typeof data === 'string' ? (JSON.parse(data) as RelayToViewer) : undefined
      if (message?.type !== 'room-stats' || message.stats === null) {
        socket.send(data)
        return
      }
      const { game: _, ...stats } = message.stats
      socket.send(JSON.stringify({ ...message, stats: game === undefined ? stats : { ...stats, game } }))
    })
  })
  await page.goto(await relay.link('game', 'player'))
  await page.getByRole('button', { name: 'Play with sound' }).click()
  await says(page, '')

  game = { state: 'starting', reason: '', againInMs: 0 }
  await says(page, 'The game is starting')
  game = { state: 'ended', reason: 'it ended with exit code 0', againInMs: 3_000 }
  await says(page, /^The game has ended It starts again in [123] s\.$/)
  await says(page, 'The game has ended It starts again in a moment.')
  game = { state: 'failed', reason: 'game.sh ended with exit code 3', againInMs: 8_000 }
  await says(page, /^The game has stopped It starts again in \d s\. game.sh ended with exit code 3$/)
  game = { state: 'playing', reason: '', againInMs: 0 }
  await says(page, '')
  const warning = page.getByText('The disk for saved games is almost full')
  game = { state: 'playing', reason: '', againInMs: 0, isHomeLow: true }
  await warning.waitFor()
  game = undefined
  await warning.waitFor({ state: 'hidden' })
  await says(page, '')
  assert.equal(streamer.child.status, undefined)
})

/** Waits until the words over the picture are these, as they are read. */
async function says(page: Page, words: string | RegExp): Promise<void> {
  const read = async (): Promise<string> => {
    const parts = await page.locator('.screen :is(.screen-title, .screen-text, .screen-hint):visible').allTextContents()
    return parts.filter((part) => part !== '').join(' ')
  }
  const isSaid = async (): Promise<boolean> => {
    const text = await read()
    return typeof words === 'string' ? text === words : words.test(text)
  }
  await waitFor(isSaid, { what: `"${String(words)}"`, deadlineMs: 10_000, everyMs: 100 }).catch(
    async (error: unknown) => {
      throw new Error(`${String(error)}; it says "${await read()}"`)
    },
  )
}
