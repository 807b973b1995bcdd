// SPDX-License-Identifier: Apache-2.0
// A relay with three pods and a room, whose player and spectator are on the two pods that do not carry it.

import assert from 'node:assert/strict'
import { waitFor } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { openPage } from '../support/browser.ts'
import { viewerPlace, type ViewerPlace } from '../support/cluster/place.ts'
import { condition, linksOf, relayIs, relayObject, roomIs, roomObject, roomOf } from '../support/cluster/rooms.ts'
import type { RelayObject, RelayPodStatus } from '../support/cluster/rooms.ts'
import { pageState, videoMoves } from '../support/cluster/screenshots.ts'
import { install, openNamespace, openSuite, type Suite } from '../support/cluster/suite.ts'

export const RELAY = 'nestri'
export const PODS = 3
/** A pod that cannot hand its room on would keep it for so long. */
export const DRAIN_SECONDS = 90
const ROOM = 'roaming'

/** What the pages did since the last measurement. It explains a pause, since the logs of replaced pods are gone. */
export const signalling: string[] = []

async function openWatchedPage({ browser }: ViewerPlace, name: string, link: string): Promise<Page> {
  const page = await openPage(browser, 'about:blank')
  page.on('websocket', (socket) => {
    const note = (what: string): number =>
      signalling.push(`${Math.round(performance.now())} ms ${name} ${new URL(socket.url()).host} ${what}`)
    const noteMessage = ({ payload }: { payload: string | Buffer }): void => {
      // Media is binary.
      if (typeof payload !== 'string') return
      const { type = '', code, state, reason, url } = JSON.parse(payload) as Partial<Record<string, string>>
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

/** Waits until all `count` pods of the relay are ready and know each other. */
export async function untilMeshed(suite: Suite, namespace: string, count: number): Promise<RelayPodStatus[]> {
  const meshed = async (): Promise<RelayPodStatus[] | undefined> => {
    const relay = await suite.kubectl.get<RelayObject>(namespace, ['nrl', RELAY])
    const { pods = [] } = relay?.status ?? {}
    const ready = pods.filter(({ ready: isReady }) => isReady === true)
    const isMeshed = condition(relay, 'MeshReady')?.reason === (count > 1 ? 'Connected' : 'Alone')
    return isMeshed && pods.length === count && ready.length === count ? pods : undefined
  }
  return await waitFor(meshed, { what: `${count} pods that know each other`, deadlineMs: 180_000, everyMs: 500 })
}

export interface Mesh {
  suite: Suite
  pods: RelayPodStatus[]
  /** The pod that carried the room when the pages opened. */
  home: string
  pages: { player: Page; spectator: Page }
  /** The pod that carries the room now. */
  carrier: () => Promise<string>
  /** Asserts that both videos move, and that the runner and the player's seat are the same as at first. */
  playsOn: () => Promise<void>
}

/** `stack` gets the namespace and the browser. */
export async function openMesh(stack: AsyncDisposableStack, namespace: string): Promise<Mesh> {
  const suite = await openSuite()
  await install(suite)
  stack.use(await openNamespace(suite, namespace))
  const relay = relayObject(RELAY, { replicas: PODS, drain: { timeoutSeconds: DRAIN_SECONDS } })
  await suite.kubectl.applyObjects(namespace, relay, roomObject(ROOM))
  await relayIs(suite, namespace, RELAY)
  const first = (await roomIs(suite, namespace, ROOM, 'Streaming')).status
  const viewers = stack.use(await viewerPlace(suite.cluster))
  const pods = await untilMeshed(suite, namespace, PODS)
  const carrier = async (): Promise<string> => (await roomOf(suite, namespace, ROOM)).status?.relay?.pod ?? ''
  const home = await carrier()
  const [near, far] = pods.filter(({ name }) => name !== home).map(({ publicURL = '' }) => publicURL)
  const links = await linksOf(suite, namespace, ROOM)
  const linkAt = (link: string, origin = ''): string => link.replace(new URL(link).origin, origin)
  const player = await openWatchedPage(viewers, 'player', linkAt(links.player, near))
  const spectator = await openWatchedPage(viewers, 'spectator', linkAt(links.spectator, far))
  const playsOn = async (): Promise<void> => {
    await videoMoves(player, 30_000)
    await videoMoves(spectator, 30_000)
    const { status } = await roomIs(suite, namespace, ROOM, 'Streaming')
    assert.deepEqual([status?.epoch, status?.pod?.uid], [first?.epoch, first?.pod?.uid], 'the same runner')
    assert.equal((await pageState(player)).seat, 0, 'the player has its seat')
  }
  return { suite, pods, home, pages: { player, spectator }, carrier, playsOn }
}
