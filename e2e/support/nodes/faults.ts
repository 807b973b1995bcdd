// SPDX-License-Identifier: Apache-2.0
// Faults on three nodes. Each waits for the recovery, brings all nodes back, and returns what it measured.

import assert from 'node:assert/strict'
import type { TestContext } from 'node:test'
import type { Conditioned } from '@nestri/deploy'
import { pause } from '@nestri/runtime'
import { condition, type RelayObject, relayIs, type RoomObject } from '../cluster/rooms.ts'
import { command, showsGame } from '../library/pages.ts'
import { NAMESPACE, NODES, onNode, type Part, PARTS, poll, readyPod } from './installation.ts'
import { acceptsPlay, gameRun, patch, resume, type Scene } from './scene.ts'

/** How long a recovery took. */
export interface Recovery {
  what: string
  seconds: number
}

function since(what: string, startMs: number): Recovery {
  return { what, seconds: (Date.now() - startMs) / 1000 }
}

/** Prints the time of a recovery, and asserts its target if it has one. */
export function report(t: TestContext, { what, seconds }: Recovery, targetSeconds: number = Infinity): void {
  t.diagnostic(`${what}: ${seconds.toFixed(1)} s`)
  assert.ok(seconds <= targetSeconds, `${what}: more than ${targetSeconds} s`)
}

/** Restarts those of the parts on `node` that run elsewhere. */
export async function moveTo(scene: Scene, node: string, ...parts: Part[]): Promise<void> {
  for (const part of parts) {
    const pod = await readyPod(scene, part)
    if (pod.spec.nodeName === node) continue
    await onNode(scene, node, async () => {
      await scene.run('delete', 'pod', pod.metadata.name)
      await readyPod(scene, part, pod)
    })
    await showsGame(scene.friend)
  }
}

/** Powers off a node that has this part but not the runner. Returns when it turned NotReady. */
async function killNodeOf(scene: Scene, part: Part): Promise<{ node: string; notReadyMs: number }> {
  const node = (await readyPod(scene, 'runner')).spec.nodeName === 'node1' ? 'node2' : 'node1'
  await moveTo(scene, node, part)
  return await powerOff(scene, node)
}

async function powerOff(scene: Scene, node: string): Promise<{ node: string; notReadyMs: number }> {
  await assertOnePortalLeads(scene)
  await scene.cluster.worker(node).powerOff()
  await scene.run('wait', `node/${node}`, '--for=condition=Ready=Unknown', '--timeout=90s')
  const changedAt = await scene.run(
    'get',
    'node',
    node,
    '-o',
    'jsonpath={.status.conditions[?(@.type=="Ready")].lastTransitionTime}',
  )
  return { node, notReadyMs: Date.parse(changedAt) }
}

/** Brings a node back, and waits until portal and relay have settled. */
export async function restore(scene: Scene, node: string): Promise<void> {
  await scene.cluster.worker(node).restore()
  await scene.run('wait', `node/${node}`, '--for=condition=Ready', '--timeout=90s')
  await assertOnePortalLeads(scene)
  await relayIs(scene, NAMESPACE, 'nestri', 'Ready')
}

async function assertOnePortalLeads({ run }: Scene): Promise<void> {
  await poll('one portal that holds the Lease', async () => {
    const holder = await run('get', 'lease', 'nestri-portal', '-o', 'jsonpath={.spec.holderIdentity}')
    return (await run('get', 'pods', '-l', PARTS.portal, '-o', 'name')) === `pod/${holder}`
  })
}

export async function relayNodeDies(scene: Scene): Promise<Recovery> {
  const game = await gameRun(scene)
  const { node, notReadyMs } = await killNodeOf(scene, 'relay')
  await poll('statuses that show the loss', async () => {
    const relay = await scene.kubectl.get<RelayObject>(NAMESPACE, ['nrl/nestri'])
    const [room] = await scene.kubectl.list<RoomObject>(NAMESPACE, ['nr', '-l', 'nestri.io/person'])
    const isDown = (object: Conditioned | undefined): boolean => condition(object, 'Ready')?.status === 'False'
    return isDown(relay) && isDown(room) && relay?.status?.viewers === 0
  })
  await showsGame(scene.friend)
  const measured = since('video after NotReady', notReadyMs)
  assert.equal(await gameRun(scene), game)
  assert.match(await scene.run('events', '--for', 'nrl/nestri'), /Warning +NodeLost .* of pod nestri-0 is not ready/)
  await restore(scene, node)
  return measured
}

/** The usual case: the scheduler has put the runner beside its relay, and that node dies. */
export async function sharedNodeDies(scene: Scene): Promise<Recovery> {
  // The control plane is on node0. Only the relay is moved; the next runner follows it by itself.
  await moveTo(scene, 'node1', 'relay')
  await runnerIsDeleted(scene)
  const [game, pod] = [await gameRun(scene), await readyPod(scene, 'runner')]
  assert.equal(pod.spec.nodeName, 'node1')
  const { node, notReadyMs } = await powerOff(scene, 'node1')
  await readyPod(scene, 'runner', pod)
  await showsGame(scene.friend)
  const measured = since('a restarted game after NotReady', notReadyMs)
  assert.notEqual(await gameRun(scene), game)
  await restore(scene, node)
  return measured
}

/** Deletes the relay's pod, or upgrades it. */
export async function relayIsReplaced(scene: Scene, isUpgrade: boolean): Promise<Recovery> {
  const [game, pod] = [await gameRun(scene), await readyPod(scene, 'relay')]
  const startMs = Date.now()
  if (isUpgrade) await patch(scene, 'nrl/nestri', { pod: { annotations: { replaces: pod.metadata.uid } } })
  else await scene.run('delete', 'pod', pod.metadata.name, '--wait=false')
  await readyPod(scene, 'relay', pod)
  await showsGame(scene.friend)
  const measured = since('pause of the video', startMs)
  await scene.friend.reload()
  await showsGame(scene.friend)
  assert.equal(await gameRun(scene), game)
  return measured
}

/** The host presses Play. When the game streams, the session is ended and removed. */
export async function hostPlays({ host, run }: Scene, startMs: number): Promise<Recovery> {
  await poll('Play', async () => await acceptsPlay(host))
  const ofHost = ['get', 'nr', '-l', 'nestri.io/person=host', '-o', 'jsonpath={.items[*].metadata.name}']
  const room = await poll("the host's room", async () => (await run(...ofHost)) || undefined)
  await run('wait', `nr/${room}`, '--for=condition=Streaming', '--timeout=60s')
  const measured = since('a new game streams', startMs)
  await command(host, 'end-session', { person: 'host' })
  await poll('the end of the session', async () => !(await run('get', 'nr,pods,secrets', '-o', 'name')).includes(room))
  return measured
}

export async function portalNodeDies(scene: Scene): Promise<Recovery> {
  const game = await gameRun(scene)
  const { node, notReadyMs } = await killNodeOf(scene, 'portal')
  const measured = await hostPlays(scene, notReadyMs)
  assert.equal(await gameRun(scene), game)
  await restore(scene, node)
  return measured
}

export async function runnerIsDeleted(scene: Scene): Promise<Recovery> {
  const pod = await readyPod(scene, 'runner')
  const startMs = Date.now()
  await scene.run('delete', 'pod', pod.metadata.name)
  await readyPod(scene, 'runner', pod)
  await showsGame(scene.friend)
  return since('a new runner', startMs)
}

export async function nodesAreDrained(scene: Scene): Promise<Recovery> {
  const startMs = Date.now()
  for (const node of NODES) {
    await scene.run('drain', node, '--ignore-daemonsets', '--delete-emptydir-data', '--timeout=150s')
    await scene.run('uncordon', node)
  }
  await showsGame(scene.friend)
  return since('three drains', startMs)
}

export async function nodeIsCutOff(scene: Scene, node: string, ms: number): Promise<Recovery> {
  await scene.cluster.worker(node).disconnect()
  await pause(ms)
  const startMs = Date.now()
  await restore(scene, node)
  await resume(scene)
  return since(`video after ${node} was away for ${ms / 1000} s`, startMs)
}
