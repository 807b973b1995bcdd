// SPDX-License-Identifier: Apache-2.0
// Creates the room of a check, follows its status and its runner's log until there is a verdict, and removes it.

import { conditionOf } from '@nestri/operator/api/conditions'
import { adviceForGame } from '@nestri/operator/api/obstacles'
import { childNames, ROOMS } from '@nestri/operator/api/room'
import type { Room } from '@nestri/operator/api/room'
import { isApiError } from '@nestri/operator/kube/errors'
import { resources } from '@nestri/operator/kube/objects'
import { objectPath } from '@nestri/operator/kube/paths'
import { CHECK_ANNOTATION } from '@nestri/operator/room/decide/check-deadline'
import { ExitError, messageOf, pause } from '@nestri/runtime'
import { say } from '../backup/report.ts'
import type { Connection } from '../connect.ts'
import { followRoom } from '../rooms/follow-room.ts'
import { LEASE_SECONDS } from './check-room.ts'
import type { CheckRoom, CheckTimes } from './check-room.ts'
import { roomProblem } from './room-problem.ts'
import { RunnerLog } from './runner-log.ts'
import type { Verdict } from './runner-log.ts'

const POLL_MS = 500
const RENEWALS_PER_LEASE = 4
/** The wait for a node, unless the game has `maxQueueSeconds`. An autoscaler needs a few minutes. */
const NODE_WITHIN_SECONDS = 300
/** Longer than the kubelet's first retry. */
const RETRY_WITHIN_MS = 15_000
/** The runner's verdict says more than the room's status, and may come a moment after it. */
const VERDICT_WITHIN_MS = 2_000
/** Covers a slow log, and the 30 s that the runner waits for a window. */
const SLACK_SECONDS = 45
/** Enough for a screenshot that does not compress, which has 2,100 lines, and the game's lines before it. */
const LOG_TAIL = { lines: 2_500, bytes: 16 * 1024 * 1024, withinMs: 30_000 }
const REMOVED_WITHIN_MS = 60_000
/** CI systems kill a job some seconds after they have asked it to end. */
const REMOVED_AFTER_SIGNAL_MS = 5_000

/** @throws {ApiError} if the cluster refuses a request */
export async function playRoom(connection: Connection, room: CheckRoom, times: CheckTimes): Promise<Verdict> {
  await using stack = new AsyncDisposableStack()
  // Without the signal, so that the deletion cannot overtake it.
  await connection.kube.client.create(ROOMS, room)
  stack.defer(async () => await remove(connection, room))
  say(`Playing in room ${room.metadata.name}.`)
  stack.use(await keepAlive(connection, room))
  const over = new AbortController()
  stack.defer(() => over.abort())
  const running = { ...connection, signal: AbortSignal.any([connection.signal, over.signal]) }
  const log = new RunnerLog()
  return await Promise.race([followLog(running, room, log), followStatus(running, room, times, log)])
}

async function keepAlive({ kube, signal }: Connection, { metadata }: CheckRoom): Promise<Disposable> {
  const startMs = performance.now()
  const renew = async (): Promise<unknown> => {
    const seconds = Math.ceil((performance.now() - startMs) / 1_000) + LEASE_SECONDS
    const patch = { metadata: { annotations: { [CHECK_ANNOTATION]: String(seconds) } } }
    return await kube.client.mergePatch(ROOMS, metadata, patch, signal)
  }
  // The first one shows a missing right. Later, one failure is harmless, and after all the room says that it has ended.
  await renew()
  return setInterval(() => void renew().catch(() => undefined), (LEASE_SECONDS * 1_000) / RENEWALS_PER_LEASE)
}

/** Waits until the pod is gone too, so that the job's next step finds its GPU free. Never rejects. */
async function remove({ kube: { client }, signal }: Connection, { metadata }: CheckRoom): Promise<void> {
  try {
    await client.delete(ROOMS, metadata, { propagation: 'Foreground' })
    const startMs = performance.now()
    const hasTime = (): boolean =>
      performance.now() - startMs < (signal.aborted ? REMOVED_AFTER_SIGNAL_MS : REMOVED_WITHIN_MS)
    while (hasTime() && (await client.get(ROOMS, metadata)) !== undefined) await pause(POLL_MS)
  } catch (error) {
    say(`Room ${metadata.name} was not deleted, and goes by itself within minutes: ${messageOf(error)}`)
  }
}

/** It reads all along, because the operator deletes the pod of a game that has quit. */
async function followLog({ kube, signal }: Connection, { metadata }: CheckRoom, log: RunnerLog): Promise<Verdict> {
  const pod = objectPath(resources.pods, { namespace: metadata.namespace, name: childNames.pod(metadata.name) })
  const path = `${pod}/log?container=runner&tailLines=${LOG_TAIL.lines}&limitBytes=${LOG_TAIL.bytes}`
  const limits = { timeoutMs: LOG_TAIL.withinMs, maxBytes: 2 * LOG_TAIL.bytes }
  for (; ; await pause(POLL_MS, signal)) {
    signal.throwIfAborted()
    try {
      log.read((await kube.transport.request({ method: 'GET', path, verb: 'get', ...limits, signal })).text)
      log.readError = undefined
    } catch (error) {
      if (isApiError(error, 'Forbidden')) throw error
      const hasNoRunner = isApiError(error, 'NotFound') || isApiError(error, 'BadRequest')
      log.readError = hasNoRunner ? undefined : messageOf(error)
    }
    if (log.verdict !== undefined) return log.verdict
  }
}

/** Returns only failures: those that the room's status shows, and a missed deadline. */
async function followStatus(
  connection: Connection,
  { metadata: { name }, spec: { session } }: CheckRoom,
  { playSeconds, darkSeconds }: CheckTimes,
  log: RunnerLog,
): Promise<Verdict> {
  let failingSinceMs: number | undefined
  const until = async (lack: string, seconds: number, isDone: (room: Room) => boolean): Promise<void> => {
    await followRoom(connection, { name, withinMs: seconds * 1_000, lack }, (room) => {
      const found = roomProblem(room, log.hasPicture)
      failingSinceMs = found && (failingSinceMs ?? performance.now())
      if (found && performance.now() - (failingSinceMs ?? 0) >= (found.mayPass ? RETRY_WITHIN_MS : VERDICT_WITHIN_MS))
        throw new ExitError(1, found.problem)
      return isDone(room) || undefined
    })
  }
  try {
    const hasNode = ({ status }: Room): boolean => conditionOf(status?.conditions, 'PodScheduled')?.status === 'True'
    await until('has no node', session.maxQueueSeconds || NODE_WITHIN_SECONDS, hasNode)
    await until('has no picture', session.startTimeoutSeconds + darkSeconds + SLACK_SECONDS, () => log.hasPicture)
    say(`The game shows a picture. Watching it for ${playSeconds} s.`)
    await until('has no verdict', playSeconds + darkSeconds + SLACK_SECONDS, () => false)
    throw new Error('the last wait ends only by an error')
  } catch (error) {
    if (!(error instanceof ExitError)) throw error
    const unread = log.readError === undefined ? '' : ` The runner's log cannot be read: ${log.readError}`
    const problem = adviceForGame(error.message.replace(`Room ${name} `, 'its room ')) + unread
    return { problem, output: log.output }
  }
}
