// SPDX-License-Identifier: Apache-2.0
// A room falls asleep because nobody watches. Its links go on working: a spectator reads that it sleeps, and a player presses
// Play and is in the game. What its host has suspended stays as it is.

import assert from 'node:assert/strict'
import { after, before, describe } from 'node:test'
import { pause, waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import type { Page } from 'playwright-core'
import { openPage, switchLink } from '../support/browser.ts'
import { pageState, videoMoves } from '../support/cluster/screenshots.ts'
import { viewerPlace, type ViewerPlace } from '../support/cluster/place.ts'
import {
  linksOf,
  relayIs,
  relayObject,
  roomIs,
  roomObject,
  roomOf,
  roomSays,
  untilGone,
} from '../support/cluster/rooms.ts'
import type { Links } from '../support/cluster/rooms.ts'
import { install, openNamespace, openSuite, step } from '../support/cluster/suite.ts'
import type { Place, Suite } from '../support/cluster/suite.ts'

const NAMESPACE = 'e2e-wake'
const ROOM = 'doom'
/** An operator that wakes a room does so within a second. */
const POLL_MS = 5_000

describe('a room that is asleep', () => {
  let suite: Suite
  let place: Place
  let viewers: ViewerPlace
  let links: Links
  let spectator: Page
  let player: Page

  before(async () => {
    suite = await openSuite()
    await install(suite)
    place = await openNamespace(suite, NAMESPACE)
    viewers = await viewerPlace(suite.cluster)
    await suite.kubectl.applyObjects(NAMESPACE, relayObject('nestri', { replicas: 2 }))
    await relayIs(suite, NAMESPACE, 'nestri')
  })
  after(async () => {
    await viewers?.[Symbol.asyncDispose]()
    await place?.[Symbol.asyncDispose]()
  })

  const patch = async (spec: object): Promise<void> => {
    const text = JSON.stringify({ spec })
    await suite.kubectl.run(['patch', 'nr', ROOM, '-n', NAMESPACE, '--type=merge', '-p', text])
  }
  const says = async (page: Page, title: string): Promise<void> =>
    await page.getByRole('heading', { name: title }).waitFor({ timeout: 30_000 })

  step('falls asleep when nobody watches', async () => {
    await suite.kubectl.applyObjects(NAMESPACE, roomObject(ROOM))
    await roomIs(suite, NAMESPACE, ROOM, 'Streaming')
    links = await linksOf(suite, NAMESPACE, ROOM)
    await patch({ session: { idleTimeoutSeconds: 1 } })
    await roomSays(suite, NAMESPACE, ROOM, { type: 'Suspended', reason: 'IdleTimeout' })
    await untilGone(suite, NAMESPACE, [`pod/${ROOM}-runner`])
    await patch({ session: { idleTimeoutSeconds: 900 } })
  })

  step('is not woken by the link of a spectator, who reads that it sleeps', async () => {
    spectator = await openPage(viewers.browser, links.spectator)
    await says(spectator, `${NAMESPACE}.${ROOM} is asleep`)
    assert.equal(await spectator.getByRole('button', { name: 'Play', exact: true }).count(), 0)
    await pause(POLL_MS)
    const { status } = await roomOf(suite, NAMESPACE, ROOM)
    assert.deepEqual([status?.phase, status?.epoch], ['Suspended', 1])
  })

  step("is woken by Play on the player's page, which then shows the game, as does the spectator's", async (t) => {
    player = await openPage(viewers.browser, links.player)
    await says(player, `${NAMESPACE}.${ROOM} is asleep`)
    const startedMs = performance.now()
    await player.getByRole('button', { name: 'Play', exact: true }).click()
    await videoMoves(player, 90_000)
    t.diagnostic(`a moving picture ${((performance.now() - startedMs) / 1000).toFixed(1)} s after the click`)
    await waitFor(async () => (await pageState(player)).state === 'playing', { what: 'the game', deadlineMs: 10_000 })
    assert.equal((await pageState(player)).seat, 0)
    await videoMoves(spectator, 30_000)
    assert.equal((await roomIs(suite, NAMESPACE, ROOM, 'Streaming')).status?.epoch, 2)
  })

  step('stays as it is where its host has suspended it, and the player reads so', async () => {
    await patch({ suspend: true })
    await untilGone(suite, NAMESPACE, [`pod/${ROOM}-runner`])
    await says(player, `${NAMESPACE}.${ROOM} is switched off`)
    assert.equal(await player.getByRole('button', { name: 'Play', exact: true }).count(), 0)
    await patch({ suspend: false })
    await videoMoves(player, 90_000)
  })

  step('disconnects both viewers when its links are revoked, and plays on for the new link', async (t) => {
    await patch({ session: { accessGeneration: 1 } })
    const startedMs = performance.now()
    await Promise.all([player, spectator].map(async (page) => await says(page, 'You need a new link')))
    t.diagnostic(`both pages said so ${Math.round(performance.now() - startedMs)} ms after kubectl had ended`)
    const newLink = async (): Promise<string | false> => {
      const link = (await linksOf(suite, NAMESPACE, ROOM)).player
      return link !== links.player && link
    }
    await switchLink(player, await waitFor(newLink, { what: 'a new link', deadlineMs: 30_000 }))
    await waitFor(async () => (await pageState(player)).seat === 0, {
      what: 'the seat',
      deadlineMs: 30_000,
    })
    await videoMoves(player, 30_000)
    assert.equal((await roomOf(suite, NAMESPACE, ROOM)).status?.epoch, 3, 'the runner was not replaced')
  })
})
