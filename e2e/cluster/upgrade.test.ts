// SPDX-License-Identifier: Apache-2.0
// The chart is upgraded from one with older definitions while a room streams, rolled back and upgraded again: the room's
// pods are the same all along, and its viewers miss no packet. The release's own test passes.

import assert from 'node:assert/strict'
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe } from 'node:test'
import { CHART, RELEASE } from '@nestri/deploy'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import type { Receiver } from '../support/receiver.ts'
import { linksOf, receive, relayIs, relayObject, roomIs, roomObject, roomOf } from '../support/cluster/rooms.ts'
import { install, openNamespace, openSuite, OPERATOR_NAMESPACE, step, table } from '../support/cluster/suite.ts'
import type { Place, Suite } from '../support/cluster/suite.ts'

const NAMESPACE = 'e2e-upgrade'
const ROOM = 'lasting'
const DEFINITION = 'files/crds/nestriroom.yaml'

/** A copy of the chart as an earlier version may have been: rooms had no queue names, and no column for their relay. */
async function olderChart(folder: string): Promise<string> {
  const chart = join(folder, 'nestri')
  await cp(CHART, chart, { recursive: true })
  const edit = async (file: string, change: (line: string) => string | undefined): Promise<void> => {
    const lines = (await readFile(join(chart, file), 'utf8')).split('\n')
    const changed = lines.flatMap((line) => change(line) ?? [])
    assert.notDeepEqual(changed, lines, `${file} differs from today's`)
    await writeFile(join(chart, file), changed.join('\n'))
  }
  await edit(DEFINITION, (line) => (/^\s+(queueName:|- \{name: Relay,)/.test(line) ? undefined : line))
  await edit('Chart.yaml', (line) => line.replace(/^version: .*/, 'version: 0.0.1'))
  return chart
}

describe('an upgrade under a live room', () => {
  let suite: Suite
  let place: Place
  let folder: string
  let viewer: Receiver
  let pods: (string | undefined)[]

  before(async () => {
    suite = await openSuite()
    folder = await mkdtemp(join(tmpdir(), 'nestri-chart-'))
    await install(suite, ['operator.podAnnotations.from=older'], await olderChart(folder))
    place = await openNamespace(suite, NAMESPACE)
    const relay = relayObject('nestri', { allowedNamespaces: 'all' })
    await suite.kubectl.applyObjects(NAMESPACE, relay, roomObject(ROOM))
    await relayIs(suite, NAMESPACE, 'nestri')
    await roomIs(suite, NAMESPACE, ROOM, 'Streaming')
    viewer = receive((await linksOf(suite, NAMESPACE, ROOM)).player)
    await viewer.playing()
    pods = await roomPods()
  })
  after(async () => {
    viewer?.[Symbol.dispose]()
    await place?.[Symbol.asyncDispose]()
    await rm(folder, { recursive: true, force: true })
    await install(suite)
  })

  const uid = async (name: string): Promise<string | undefined> =>
    (await suite.kubectl.get(NAMESPACE, ['pod', name]))?.metadata.uid
  const roomPods = async (): Promise<(string | undefined)[]> =>
    await Promise.all(['nestri-0', `${ROOM}-runner`].map(uid))
  const operatorPods = async (): Promise<string[]> => {
    const found = await suite.kubectl.list(OPERATOR_NAMESPACE, ['pods', '-l', 'app.kubernetes.io/name=nestri-operator'])
    return found.filter(({ metadata }) => metadata.deletionTimestamp === undefined).map(({ metadata }) => metadata.name)
  }
  const columns = async (): Promise<string[]> =>
    Object.keys((await table(suite, ['nr', ROOM, '-n', NAMESPACE]))[0] ?? {})

  /** The room noticed nothing of what `change` did to the operator. */
  const unnoticed = async (change: () => Promise<void>): Promise<void> => {
    const operators = await operatorPods()
    const { videoPackets } = viewer.received
    await change()
    await waitFor(async () => (await operatorPods()).every((name) => !operators.includes(name)), {
      what: 'other operators',
      deadlineMs: 60_000,
      everyMs: 300,
    })
    await waitFor(() => viewer.received.videoPackets > videoPackets + 300, { what: 'packets', deadlineMs: 30_000 })
    assert.equal(viewer.received.lost, 0, 'no gap in the sequence numbers')
    assert.deepEqual(await roomPods(), pods, 'the same pods')
    const { status } = await roomOf(suite, NAMESPACE, ROOM)
    assert.equal(status?.epoch, 1)
  }

  step('replaces definitions and operator, and the room goes on', async () => {
    assert.ok(!(await columns()).includes('RELAY'), 'the definition is the older one')
    await unnoticed(async () => await install(suite))
    assert.ok((await columns()).includes('RELAY'), 'the definition is the newer one')
    await waitFor(async () => (await roomOf(suite, NAMESPACE, ROOM)).status?.phase === 'Streaming', {
      what: 'a room that is looked after',
      deadlineMs: 60_000,
      everyMs: 500,
    })
  })

  step('is rolled back, and the room goes on', async () => {
    const args = ['rollback', RELEASE, '--namespace', OPERATOR_NAMESPACE, '--wait', '--timeout', '120s']
    await unnoticed(async () => void (await suite.helm.run(args, { timeoutMs: 130_000 })))
    await unnoticed(async () => await install(suite))
  })

  step("passes the release's own test, which plays a room", async () => {
    const text = await suite.helm.run(['test', RELEASE, '--namespace', OPERATOR_NAMESPACE, '--timeout', '120s'], {
      timeoutMs: 130_000,
    })
    assert.match(text, /Succeeded/)
    assert.deepEqual(await suite.kubectl.list(OPERATOR_NAMESPACE, ['nr']), [], 'its room is gone')
  })
})
