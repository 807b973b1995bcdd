// SPDX-License-Identifier: Apache-2.0
// Pods die under a room that is watched: the viewer's page stays open and shows the picture again by itself.

import assert from 'node:assert/strict'
import { after, before, describe } from 'node:test'
import { pause, waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import type { Page } from 'playwright-core'
import { openPage } from '../support/browser.ts'
import { framesDecoded, pageState, videoMoves } from '../support/cluster/screenshots.ts'
import { viewerPlace, type ViewerPlace } from '../support/cluster/place.ts'
import { linksOf, receive, relayIs, relayObject, roomIs, roomObject, roomOf } from '../support/cluster/rooms.ts'
import type { PodObject } from '../support/cluster/rooms.ts'
import { install, openNamespace, openSuite, OPERATOR_NAMESPACE, step } from '../support/cluster/suite.ts'
import type { Place, Suite } from '../support/cluster/suite.ts'

const NAMESPACE = 'e2e-failures'
const ROOM = 'steady'
const BACK_WITHIN_MS = 60_000

describe('a room that is watched', () => {
  let suite: Suite
  let place: Place
  let viewers: ViewerPlace
  let page: Page

  before(async () => {
    suite = await openSuite()
    await install(suite)
    place = await openNamespace(suite, NAMESPACE)
    const persistence = { enabled: true, size: '64Mi', retain: false }
    const relay = relayObject('nestri', { persistence, drain: { timeoutSeconds: 3 } })
    // Whatever ends it, the runner is to come back.
    const room = roomObject(ROOM, { session: { restartPolicy: 'Always', terminationGracePeriodSeconds: 5 } })
    await suite.kubectl.applyObjects(NAMESPACE, relay, room)
    await relayIs(suite, NAMESPACE, 'nestri')
    await roomIs(suite, NAMESPACE, ROOM, 'Streaming')
    viewers = await viewerPlace(suite.cluster)
    page = await openPage(viewers.browser, (await linksOf(suite, NAMESPACE, ROOM)).player)
    await videoMoves(page, 30_000)
  })
  after(async () => {
    await viewers?.[Symbol.asyncDispose]()
    await place?.[Symbol.asyncDispose]()
  })

  const podUid = async (name: string): Promise<string | undefined> =>
    (await suite.kubectl.get(NAMESPACE, ['pod', name]))?.metadata.uid

  /** Waits for a picture on the page as it is: it is neither reloaded nor opened again. */
  const videoAgain = async (what: string, startedMs: number): Promise<void> => {
    await videoMoves(page, BACK_WITHIN_MS)
    console.log(`row: picture again after ${what} ${((performance.now() - startedMs) / 1000).toFixed(1)} s`)
  }

  /** Waits until the picture that is shown no longer moves. */
  const videoStops = async (): Promise<void> => {
    let last = -1
    const stopped = async (): Promise<boolean> => {
      const before = last
      last = await framesDecoded(page)
      return last === before
    }
    await waitFor(stopped, { what: 'a picture that stands still', deadlineMs: 30_000, everyMs: 700 })
  }

  step('comes back in a higher epoch when its runner is killed, and the page stays', async () => {
    const { epoch = 0, pod } = (await roomOf(suite, NAMESPACE, ROOM)).status ?? {}
    const { viewer } = await pageState(page)
    const startedMs = performance.now()
    await suite.kubectl.run(['delete', 'pod', `${ROOM}-runner`, '-n', NAMESPACE, '--grace-period=0', '--force'])
    await waitFor(async () => ((await roomOf(suite, NAMESPACE, ROOM)).status?.epoch ?? 0) > epoch, {
      what: 'a higher epoch',
      deadlineMs: BACK_WITHIN_MS,
      everyMs: 200,
    })
    await videoStops().catch(() => undefined)
    await videoAgain('the runner was killed', startedMs)
    const back = await roomIs(suite, NAMESPACE, ROOM, 'Streaming')
    assert.equal(back.status?.epoch, epoch + 1)
    assert.notEqual(back.status?.pod?.uid, pod?.uid)
    assert.equal((await pageState(page)).viewer, viewer, 'the page is the same viewer still')
  })

  step('comes back when its relay pod is deleted, and the page stays', async () => {
    const before = await podUid('nestri-0')
    const startedMs = performance.now()
    await suite.kubectl.run(['delete', 'pod', 'nestri-0', '-n', NAMESPACE, '--wait=false'])
    await waitFor(async () => ![before, undefined].includes(await podUid('nestri-0')), {
      what: 'another relay pod',
      deadlineMs: BACK_WITHIN_MS,
      everyMs: 200,
    })
    await videoAgain('the relay pod was deleted', startedMs)
    await roomIs(suite, NAMESPACE, ROOM, 'Streaming')
  })

  step('notices nothing when all operators are killed', async () => {
    const { epoch, pod } = (await roomIs(suite, NAMESPACE, ROOM, 'Streaming')).status ?? {}
    const selector = ['-l', 'app.kubernetes.io/name=nestri-operator']
    using receiver = receive((await linksOf(suite, NAMESPACE, ROOM)).spectator)
    await receiver.playing()
    const framesBefore = await framesDecoded(page)
    const { lost } = receiver.received
    await suite.kubectl.run([
      ...['delete', 'pods', '-n', OPERATOR_NAMESPACE, ...selector],
      ...['--grace-period=0', '--force', '--wait=false'],
    ])
    const restarted = async (): Promise<boolean> => {
      const pods = await suite.kubectl.list<PodObject>(OPERATOR_NAMESPACE, ['pods', ...selector])
      const ready = ({ status }: PodObject): boolean =>
        status?.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True') ?? false
      return pods.length === 2 && pods.every(ready)
    }
    await waitFor(restarted, { what: 'two new operators', deadlineMs: BACK_WITHIN_MS, everyMs: 500 })
    // The lease of the dead runs out, another one leads and looks at everything.
    await pause(20_000)
    assert.ok((await framesDecoded(page)) > framesBefore + 300, 'the picture went on')
    assert.equal(receiver.received.lost, lost)
    const after = (await roomOf(suite, NAMESPACE, ROOM)).status ?? {}
    assert.deepEqual([after.epoch, after.pod?.uid], [epoch, pod?.uid])
    // And they work: a change is carried out.
    await suite.kubectl.run(['patch', 'nr', ROOM, '-n', NAMESPACE, '--type=merge', '-p', '{"spec":{"suspend":true}}'])
    await roomIs(suite, NAMESPACE, ROOM, 'Suspended')
  })
})
