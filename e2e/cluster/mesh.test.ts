// SPDX-License-Identifier: Apache-2.0
// A relay with three pods: whoever comes to one of them sees the room that another one carries, and the room plays on while
// every pod is replaced, one is killed, and all but one go.

import assert from 'node:assert/strict'
import { after, before, describe } from 'node:test'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import type { Page } from 'playwright-core'
import { openPage } from '../support/browser.ts'
import { longestPauseMs } from '../support/frames.ts'
import { pageState, videoMoves } from '../support/cluster/screenshots.ts'
import { viewerPlace, type ViewerPlace } from '../support/cluster/place.ts'
import { condition, linksOf, relayIs, relayObject, roomIs, roomObject, roomOf } from '../support/cluster/rooms.ts'
import type { RelayObject, RelayPodStatus, RoomObject } from '../support/cluster/rooms.ts'
import { install, openNamespace, openSuite, step } from '../support/cluster/suite.ts'
import type { Place, Suite } from '../support/cluster/suite.ts'

const NAMESPACE = 'e2e-mesh'
const RELAY = 'nestri'
const ROOM = 'roaming'
const PODS = 3
/** A pod that cannot hand its room on would keep it for so long. */
const DRAIN_SECONDS = 90
/** Longest time without a new picture that is no fault, on a machine that is busy with all of it. */
const MAX_BLACK_MS = 10_000

/** What the pages did since the last measurement. It explains a pause, since the logs of replaced pods are gone. */
const signalling: string[] = []

async function openWatchedPage({ browser }: ViewerPlace, name: string, link: string): Promise<Page> {
  const page = await openPage(browser, 'about:blank')
  page.on('websocket', (socket) => {
    const note = (what: string): number =>
      signalling.push(`${Math.round(performance.now())} ms ${name} ${new URL(socket.url()).host} ${what}`)
    const noteMessage = ({ payload }: { payload: string | Buffer }): void => {
      const { type = '', code, state, reason, url } = JSON.parse(String(payload)) as Partial<Record<string, string>>
      if (/^(hello|welcome|migrate|offer|answer|restart|room-state|error)$/.test(type))
        note([type, code, state, reason, url].filter(Boolean).join(' '))
    }
    note('dialled')
    socket.on('framesent', noteMessage)
    socket.on('framereceived', noteMessage)
    socket.on('close', () => note('closed'))
  })
  await page.goto(link)
  return page
}

describe('a relay with several pods', () => {
  let suite: Suite
  let place: Place
  let viewers: ViewerPlace
  let player: Page
  let spectator: Page
  let first: RoomObject['status']

  before(async () => {
    suite = await openSuite()
    await install(suite)
    place = await openNamespace(suite, NAMESPACE)
    const relay = relayObject(RELAY, { replicas: PODS, drain: { timeoutSeconds: DRAIN_SECONDS } })
    await suite.kubectl.applyObjects(NAMESPACE, relay, roomObject(ROOM))
    await relayIs(suite, NAMESPACE, RELAY)
    first = (await roomIs(suite, NAMESPACE, ROOM, 'Streaming')).status
    viewers = await viewerPlace(suite.cluster)
  })
  after(async () => {
    await viewers?.[Symbol.asyncDispose]()
    await place?.[Symbol.asyncDispose]()
  })

  const relayPods = async (): Promise<RelayPodStatus[]> =>
    (await suite.kubectl.get<RelayObject>(NAMESPACE, ['nrl', RELAY]))?.status?.pods ?? []
  const carrier = async (): Promise<string> => (await roomOf(suite, NAMESPACE, ROOM)).status?.relay?.pod ?? ''
  const uidOf = async (pod: string): Promise<string | undefined> =>
    (await suite.kubectl.get(NAMESPACE, ['pod', pod]))?.metadata.uid

  /** Waits until all `count` pods of the relay are ready and know each other. */
  const untilMeshed = async (count: number): Promise<RelayPodStatus[]> => {
    const meshed = async (): Promise<RelayPodStatus[] | undefined> => {
      const relay = await suite.kubectl.get<RelayObject>(NAMESPACE, ['nrl', RELAY])
      const { pods = [] } = relay?.status ?? {}
      const ready = pods.filter(({ ready: isReady }) => isReady === true)
      const isMeshed = condition(relay, 'MeshReady')?.reason === (count > 1 ? 'Connected' : 'Alone')
      return isMeshed && pods.length === count && ready.length === count ? pods : undefined
    }
    return await waitFor(meshed, { what: `${count} pods that know each other`, deadlineMs: 180_000, everyMs: 500 })
  }

  /** It is the same runner still, and both pages are the viewers that they were. */
  const playsOn = async (): Promise<void> => {
    await videoMoves(player, 30_000)
    await videoMoves(spectator, 30_000)
    const { status } = await roomIs(suite, NAMESPACE, ROOM, 'Streaming')
    assert.deepEqual([status?.epoch, status?.pod?.uid], [first?.epoch, first?.pod?.uid], 'the same runner')
    assert.equal((await pageState(player)).seat, 0, 'the player has its seat')
  }

  const rows = async (what: string): Promise<void> => {
    for (const [name, page] of Object.entries({ player, spectator })) {
      const blackMs = Math.round(await longestPauseMs(page))
      console.log(`row: ${what} ${name} ${blackMs} ms`)
      assert.ok(blackMs < MAX_BLACK_MS, `${name}: ${blackMs} ms without a picture\n${signalling.join('\n')}`)
    }
    signalling.length = 0
  }

  step('shows a room on pods that do not carry it', async () => {
    const pods = await untilMeshed(PODS)
    assert.equal(new Set(pods.map(({ peerID }) => peerID)).size, PODS, 'each is somebody else')
    const home = await carrier()
    const [near, far] = pods.filter(({ name }) => name !== home).map(({ publicURL = '' }) => publicURL)
    const links = await linksOf(suite, NAMESPACE, ROOM)
    const linkAt = (link: string, origin = ''): string => link.replace(new URL(link).origin, origin)
    player = await openWatchedPage(viewers, 'player', linkAt(links.player, near))
    spectator = await openWatchedPage(viewers, 'spectator', linkAt(links.spectator, far))
    await playsOn()
    assert.equal(await carrier(), home)
    await Promise.all([longestPauseMs(player), longestPauseMs(spectator)])
  })

  step('plays on while every relay pod is replaced', async () => {
    const names = Array.from({ length: PODS }, (_, ordinal) => `${RELAY}-${ordinal}`)
    const before = await Promise.all(names.map(uidOf))
    await suite.kubectl.run(['rollout', 'restart', `statefulset/${RELAY}`, '-n', NAMESPACE])
    const replaced = async (): Promise<boolean> => {
      const uids = await Promise.all(names.map(uidOf))
      return uids.every((uid, at) => uid !== undefined && uid !== before[at])
    }
    // Were the room not handed on, each pod that carries it would take the whole time of its drain.
    await waitFor(replaced, { what: 'other relay pods', deadlineMs: DRAIN_SECONDS * 1_000 * 2, everyMs: 500 })
    await untilMeshed(PODS)
    await playsOn()
    await rows('drain-black')
  })

  step('plays on when the relay pod that carries it is killed', async () => {
    const home = await carrier()
    await suite.kubectl.run(['delete', 'pod', home, '-n', NAMESPACE, '--grace-period=0', '--force'])
    await waitFor(async () => (await carrier()) !== home, {
      what: 'another relay pod in the status',
      deadlineMs: 30_000,
      everyMs: 200,
    })
    await playsOn()
    await rows('kill-black')
    await untilMeshed(PODS)
  })

  step('gathers on the last pod when the others are scaled away, long before they would have to go', async () => {
    const startedMs = performance.now()
    await suite.kubectl.run(['scale', `nrl/${RELAY}`, '-n', NAMESPACE, '--replicas=1'])
    await waitFor(async () => (await relayPods()).length === 1, {
      what: 'one relay pod',
      deadlineMs: 120_000,
      everyMs: 300,
    })
    const seconds = (performance.now() - startedMs) / 1_000
    assert.ok(seconds < DRAIN_SECONDS, `the others went after ${seconds.toFixed(1)} s`)
    assert.equal(await carrier(), `${RELAY}-0`)
    await playsOn()
    await rows('scale-black')
  })
})
