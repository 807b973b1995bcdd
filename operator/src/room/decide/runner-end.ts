// SPDX-License-Identifier: Apache-2.0
// How a runner failed, in the words of the reason catalogue, and whether another one follows. Pure.

import {
  TERMINATED_MESSAGE,
  EXIT_STATUS,
  GAME_CRASHES_PREFIX,
  GAME_OUTPUT_PREFIX,
  GAME_QUIT_MESSAGE,
} from '@nestri/protocol'
import type { GameCrashes, NestriRoomSpec } from '@nestri/protocol'
import { findExitMessage } from '@nestri/runtime'
import type { ExitMessage } from '@nestri/runtime'
import { timeMs } from '../../api/conditions.ts'
import { disruptionOf } from '../../api/own-container.ts'
import type { ContainerStatus } from '../../api/own-container.ts'
import type { ReasonOf, ReasonValues } from '../../api/reasons.ts'
import { CONFIG_REASONS, IMAGE_PULL_REASONS } from '../../api/waiting-reasons.ts'
import type { Pod } from '../../kube/objects.ts'
import { runnerContainer } from '../state/observed.ts'
import { gameImageIn, lacksImageVolumes } from './game-image.ts'
import { failedInjection, isStopped } from './injected.ts'

type Terminated = NonNullable<NonNullable<ContainerStatus['state']>['terminated']>

/** A runner that cannot start, and is tried again by the kubelet. */
export interface StartProblem {
  reason: ReasonOf<'RunnerReady'>
  values: ReasonValues
}

/** A runner that ended. */
export interface RunnerEnd {
  reason: ReasonOf<'RunnerReady'>
  values: ReasonValues
  kind: EndKind
  /** When, in Unix ms; undefined where the pod does not say. */
  atMs: number | undefined
  ranMs: number
  /** Code of the error catalogue in its last words. */
  code: string | undefined
  /** Its last words. */
  message: string
  /** The last lines of the game, if its failure was the cause. */
  gameOutput: string[]
  /** The game's crashes under this runner, if its last words count them. */
  crashes: GameCrashes | undefined
}

/** What keeps the container from starting; undefined where nothing does. */
export function startProblem(pod: Pod): StartProblem | undefined {
  const injected = failedInjection(pod)
  if (injected !== undefined) return { reason: 'InjectedContainerFailed', values: injected }
  const container = runnerContainer(pod)
  const waiting = container?.state?.waiting
  if (waiting?.reason === undefined) return undefined
  const detail = waiting.message ?? waiting.reason
  const image = gameImageIn(detail, pod) ?? container?.image ?? ''
  if (lacksImageVolumes(detail, pod)) return { reason: 'NoImageVolumes', values: { detail: short(detail) } }
  if (IMAGE_PULL_REASONS.has(waiting.reason))
    return { reason: 'ImagePullFailed', values: { image, detail: short(detail) } }
  if (CONFIG_REASONS.has(waiting.reason)) return { reason: 'ConfigError', values: { detail: short(detail) } }
  return undefined
}

/** Whether the scheduler took the pod away for one of higher priority. */
export function isPreempted(pod: Pod): boolean {
  return disruptionOf(pod)?.reason === 'PreemptionByScheduler'
}

/**
 * Whether a runner ended because somebody deleted it. Its exit code then says nothing about the game: it is 0 after
 * SIGTERM, and 137 if the grace period was too short.
 */
export function isEndedByDeletion(pod: Pod): boolean {
  const isDeleted = pod.metadata.deletionTimestamp !== undefined && disruptionOf(pod) === undefined
  return isDeleted && exitMessageOf(pod) !== GAME_QUIT_MESSAGE
}

/**
 * Why the runner has failed; undefined = it ended in order.
 * @param notRunner the values of NotRunnerImage, if the image has no runner
 */
export function runnerEnd(pod: Pod, limits: { memory: string }, notRunner?: ReasonValues): RunnerEnd | undefined {
  const terminated = terminatedOf(pod)
  const node = pod.spec?.nodeName ?? ''
  const cause = clusterEnd(pod, node) ?? nodeRestart(pod, node) ?? unexplainedNodeEnd(pod, node)
  const known = { ...timesOf(pod, terminated), ...lastWords(terminated?.message) }
  if (cause !== undefined) return { ...known, ...cause, kind: 'disruption' }
  if (terminated === undefined) return { ...known, ...nodeEnd(pod) }
  const isInOrder = terminated.exitCode === EXIT_STATUS.ended
  const end = isInOrder ? undefined : byItself(terminated, known.message, { ...limits, node, code: known.code })
  if (notRunner === undefined) return end && { ...known, ...end }
  // A script that fails before it starts the runner may succeed at its next attempt.
  return { ...known, reason: 'NotRunnerImage', values: notRunner, kind: end?.kind ?? 'permanent' }
}

/** Reads a termination message. The game's own lines never count as the runner's. */
function lastWords(text: string | undefined): Pick<RunnerEnd, 'code' | 'message' | 'gameOutput' | 'crashes'> {
  const lines = linesOf(text)
  const after = (prefix: string): string[] =>
    lines.filter((line) => line.startsWith(prefix)).map((line) => line.slice(prefix.length))
  const gameOutput = after(GAME_OUTPUT_PREFIX)
  const [, count, exit = ''] = /^(\d{1,9}), (.*)/.exec(after(GAME_CRASHES_PREFIX)[0] ?? '') ?? []
  const crashes = count === undefined ? undefined : { count: Number(count), exit, output: gameOutput }
  const own = lines.filter((line) => !line.startsWith(GAME_OUTPUT_PREFIX) && !line.startsWith(GAME_CRASHES_PREFIX))
  const sentence = findExitMessage(own)
  return { code: sentence?.code, message: exitDetail(own, sentence), gameOutput, crashes }
}

function timesOf(pod: Pod, terminated: Terminated | undefined): Pick<RunnerEnd, 'atMs' | 'ranMs'> {
  const atMs = timeMs(terminated?.finishedAt) ?? disruptionMs(pod)
  // A container that the node has lost has no times of its own.
  const startMs = terminated && timeMs(terminated.startedAt ?? pod.status?.startTime)
  const ranMs = startMs === undefined || atMs === undefined ? 0 : Math.max(0, atMs - startMs)
  return { atMs, ranMs }
}

function terminatedOf(pod: Pod): Terminated | undefined {
  const container = runnerContainer(pod)
  return container?.state?.terminated ?? container?.lastState?.terminated
}

/** Ends before the runner had a container: an injected one failed, or the node could not give a device that it had promised. */
function nodeEnd(pod: Pod): Cause & { kind: EndKind } {
  const injected = failedInjection(pod)
  if (injected !== undefined) return { reason: 'InjectedContainerFailed', values: injected, kind: 'disruption' }
  const { status } = pod
  const values = { status: status?.reason ?? 'no status', detail: short(status?.message ?? 'the node gave no reason') }
  return { reason: 'RunnerFailed', values, kind: 'disruption' }
}

type Cause = Pick<RunnerEnd, 'reason' | 'values'>

/** Who ends a pod, by the reason of its status or of its DisruptionTarget condition. Any other disruption is an eviction. */
const CLUSTER_ENDS: Readonly<Record<string, 'Evicted' | 'NodeLost' | 'Preempted'>> = {
  Evicted: 'Evicted',
  NodeLost: 'NodeLost',
  DeletionByTaintManager: 'NodeLost',
  DeletionByPodGC: 'NodeLost',
  PreemptionByScheduler: 'Preempted',
}

/** Ends that the cluster decided. */
function clusterEnd(pod: Pod, node: string): Cause | undefined {
  const target = disruptionOf(pod)
  const { reason: why = 'no reason given', message: text = why } = target ?? {}
  const end = CLUSTER_ENDS[pod.status?.reason ?? ''] ?? (target && (CLUSTER_ENDS[why] ?? 'Evicted'))
  if (end === undefined) return undefined
  const message = pod.status?.message ?? text
  const reason = end === 'Evicted' && isDiskFull(message) ? 'DiskFull' : end
  return { reason, values: { node, detail: short(message) } }
}

/** What containerd and the kubelet report for a container that vanished, with exit codes that they make up. */
const LOST_CONTAINER: ReadonlySet<string> = new Set(['Unknown', 'ContainerStatusUnknown'])

/**
 * After a reboot the container is gone, or the kubelet rejects the pod that it ran before: with UnexpectedAdmissionError if the
 * GPU's device plugin is not back yet, or with OutOfcpu, NodeAffinity and the like. Only the cluster gives a pod such a reason.
 */
function nodeRestart(pod: Pod, node: string): Cause | undefined {
  const terminated = terminatedOf(pod)
  // The reason DeadlineExceeded of a stopped pod is the operator's doing, after the runner's end.
  if (terminated === undefined || (isStopped(pod) && pod.status?.reason === 'DeadlineExceeded')) return undefined
  const { reason = '', message } = pod.status ?? {}
  if (reason === '' && !LOST_CONTAINER.has(terminated.reason ?? '')) return undefined
  return { reason: 'NodeRestarted', values: { node, detail: short(message ?? (reason || 'its container is gone')) } }
}

/**
 * A kubelet that evicts may tell of the container's end before it tells why: the runner was asked to end, and nobody
 * deleted its pod.
 */
function unexplainedNodeEnd(pod: Pod, node: string): Cause | undefined {
  const { exitCode, message = '' } = terminatedOf(pod) ?? {}
  const wasAsked = exitCode === EXIT_STATUS.ended && message.startsWith(TERMINATED_MESSAGE)
  if (!wasAsked || pod.metadata.deletionTimestamp !== undefined) return undefined
  return { reason: 'Evicted', values: { node, detail: 'no reason given' } }
}

function isDiskFull(text: string): boolean {
  return /ephemeral.?(?:local.)?storage|disk ?pressure|no space left|ENOSPC|EDQUOT|disk quota|inodes|usage of EmptyDir/i.test(
    text,
  )
}

/** Ends that the program decided. */
function byItself(
  { exitCode, signal, reason }: Terminated,
  message: string,
  { memory, node, code }: { memory: string; node: string; code: string | undefined },
): Cause & { kind: EndKind } {
  if (reason === 'OOMKilled') return { reason: 'OOMKilled', values: { limit: memory }, kind: 'crash' }
  if (code === 'ERR_HOME_IN_USE') return { reason: 'HomeLocked', values: { detail: message }, kind: 'wait' }
  if (code === 'ERR_HOME_FULL') return { reason: 'DiskFull', values: { node, detail: message }, kind: 'permanent' }
  if (code === 'ERR_SANDBOX') return { reason: 'SandboxRefused', values: { detail: message }, kind: 'permanent' }
  if (exitCode === EXIT_STATUS.config) return { reason: 'ConfigError', values: { detail: message }, kind: 'permanent' }
  if (isDiskFull(message)) return { reason: 'DiskFull', values: { node, detail: message }, kind: 'crash' }
  const status = formatStatus(exitCode, signal)
  const kind = exitCode === EXIT_STATUS.unavailable ? 'permanent' : 'crash'
  if (reason === 'StartError' || reason === 'ContainerCannotRun') {
    return { reason: 'ConfigError', values: { detail: message }, kind: 'permanent' }
  }
  return { reason: 'RunnerFailed', values: { status, detail: message }, kind }
}

function formatStatus(exitCode: number, signal: number | undefined): string {
  const number = signal ?? (exitCode > 128 ? exitCode - 128 : 0)
  return number > 0 ? `exit code ${exitCode} (signal ${number})` : `exit code ${exitCode}`
}

function disruptionMs(pod: Pod): number | undefined {
  const times = (pod.status?.conditions ?? []).flatMap(({ lastTransitionTime }) => timeMs(lastTransitionTime) ?? [])
  return times.length === 0 ? undefined : Math.max(...times)
}

/** What the runner said last, as one line for people: the sentence that explains its end, else its last lines. */
function exitDetail(lines: readonly string[], sentence: ExitMessage | undefined): string {
  const detail = sentence === undefined ? lines.slice(-3).join(' | ') : `${sentence.message} (${sentence.code})`
  return detail === '' ? 'it gave no message' : short(detail)
}

/** Lines of a termination message; log lines are reduced to what they say. */
function linesOf(message: string | undefined): string[] {
  return (message ?? '')
    .split('\n')
    .map((line) => (line.startsWith('{') ? logMessage(line) : line.trim()))
    .filter((line) => line !== '')
}

function logMessage(line: string): string {
  try {
    const record = JSON.parse(line) as { msg?: unknown; err?: { message?: unknown } }
    return [record.msg, record.err?.message].filter((part) => typeof part === 'string').join(': ')
  } catch {
    return line.trim()
  }
}

/** What a runner said that ended in order. */
export function exitMessageOf(pod: Pod): string {
  const message = runnerContainer(pod)?.state?.terminated?.message?.trim() ?? ''
  return message === '' ? 'it gave no message' : message.replace(/\s+/g, ' ').slice(0, 300)
}

function short(text: string): string {
  const line = text.replace(/\s+/g, ' ').trim()
  return line.length > 500 ? `${line.slice(0, 497)}...` : line
}

/**
 * What kind of end it was. `permanent`: the same would happen again (a wrong configuration, an encoder that is not
 * there). `disruption`: the cluster took the pod away, the game is not to blame. `wait`: the runner could not get or keep
 * the lock of its home. `crash`: everything else.
 */
export type EndKind = 'permanent' | 'disruption' | 'wait' | 'crash'

/** Wait before the first replacement; it doubles from there. */
export const BASE_MS = 10_000
export const MAX_MS = 300_000
/** Failures in a row after which no replacement is made. */
export const RESTART_LIMIT = 5
/** A run at least this long counts as good: what ended it is not what ended the one before. */
export const GOOD_RUN_MS = 600_000
/** Wait before the next attempt at a home that is locked. */
const HOME_RETRY_MS = 30_000

export interface EndedRunner {
  policy: NestriRoomSpec['session']['restartPolicy']
  kind: EndKind
  /** Whether the session was ever ready. */
  everReady: boolean
  /** Replacements in a row so far. */
  restarts: number
  /** How long this one ran. */
  ranMs: number
}

export type Verdict =
  | { kind: 'restart'; afterMs: number; restarts: number }
  | { kind: 'giveUp'; because: 'permanent' | 'policy' | 'limit'; failures: number }

/** What follows from the end of a runner. */
export function afterEnd({ policy, kind, everReady, restarts, ranMs }: EndedRunner): Verdict {
  // Nothing has failed, so neither the policy nor the limit applies.
  if (kind === 'wait') return { kind: 'restart', afterMs: HOME_RETRY_MS, restarts }
  const earlier = ranMs >= GOOD_RUN_MS ? 0 : restarts
  const failures = earlier + 1
  if (kind === 'permanent') return { kind: 'giveUp', because: 'permanent', failures }
  const allowed = policy !== 'Never' && (policy === 'Always' || kind === 'disruption' || !everReady)
  if (!allowed) return { kind: 'giveUp', because: 'policy', failures }
  if (failures > RESTART_LIMIT) return { kind: 'giveUp', because: 'limit', failures }
  return { kind: 'restart', afterMs: Math.min(MAX_MS, BASE_MS * 2 ** earlier), restarts: failures }
}
