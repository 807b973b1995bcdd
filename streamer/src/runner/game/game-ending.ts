// SPDX-License-Identifier: Apache-2.0
// Ends a game so that it can save: close requests to its windows, SIGTERM after half the grace period, SIGKILL at its end.

import { pause, signalAll, untilAborted } from '@nestri/runtime'
import type { ProcessEntry } from '@nestri/runtime'
import { closeWindows } from './close-windows.ts'
import { isDesktopBusy } from '../desktop/screen.ts'
import { isHelper } from './game-tree.ts'
import type { GameTree } from './game-tree.ts'
import type { GameWindows } from './game-windows.ts'
import { sharedWineServices } from '../windows/wine-prefix.ts'

const POLL_MS = 50
/** Time for helpers to exit after SIGTERM, and for the kernel to remove what was killed. */
const HELPERS_MS = 400

export interface GameEnding {
  tree: Pick<GameTree, 'list'>
  openWindows: () => Promise<GameWindows>
  hadWindow: boolean
  graceMs: number
  /** Aborts when the game must not write any more: it is killed at once. */
  kill: AbortSignal
  onStopping: () => void
  /** Told the names of the programs that were still running at the end of the grace period. */
  onKilled: (programs: readonly string[]) => void
}

/** Resolves when the game's processes are gone. */
export async function endGame(ending: GameEnding): Promise<void> {
  const { tree, graceMs, kill, onStopping } = ending
  const deadline = AbortSignal.any([kill, timeout(graceMs)])
  const players = (): ProcessEntry[] => tree.list().filter(({ program }) => !isHelper(program))
  if ((await isAnyLeft(players, kill)) && !kill.aborted) {
    onStopping()
    await closePhase(ending, players)
    if (!kill.aborted) signalAll(pidsOf(players()), 'SIGTERM')
    await untilGone(players, deadline)
  }
  // Before the deadline the game has quit, so new processes belong to helpers: xdg-screensaver runs mv, for example.
  const killed = deadline.aborted ? await killAll(players) : []
  report(ending, [...killed, ...(await endHelpers(tree, deadline, kill))])
}

/** Ends what a game that is over has left behind. */
export async function endLeftovers(ending: Pick<GameEnding, 'tree' | 'graceMs' | 'kill' | 'onKilled'>): Promise<void> {
  const { tree, graceMs, kill } = ending
  report(ending, await endHelpers(tree, AbortSignal.any([kill, timeout(graceMs)]), kill))
}

function report({ kill, onKilled }: Pick<GameEnding, 'kill' | 'onKilled'>, killed: readonly ProcessEntry[]): void {
  if (killed.length > 0 && !kill.aborted) onKilled([...new Set(killed.map(({ program }) => program))])
}

/** Lasts until the game is gone, cannot be asked, or half its time is over. */
async function closePhase(ending: GameEnding, players: () => readonly ProcessEntry[]): Promise<void> {
  const over = new AbortController()
  const signal = AbortSignal.any([over.signal, ending.kill, timeout(ending.graceMs / 2)])
  await Promise.race([askWindows(ending, signal), untilGone(players, signal), untilAborted(signal)])
  over.abort()
}

async function askWindows({ openWindows, hadWindow }: GameEnding, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    try {
      using windows = await openWindows()
      await closeWindows(windows, hadWindow, signal)
      return
    } catch (error) {
      // Without a desktop only signals are left.
      if (!isDesktopBusy(error)) return
    }
  }
}

/** Ends what the game has left behind, except Wine's services while programs outside the room use them. */
async function endHelpers(tree: GameEnding['tree'], deadline: AbortSignal, kill: AbortSignal): Promise<ProcessEntry[]> {
  const shared = kill.aborted ? [] : sharedWineServices(pidsOf(tree.list()))
  const helpers = (): ProcessEntry[] => tree.list().filter(({ pid }) => !shared.includes(pid))
  // It writes the registry, where many Windows games keep their progress.
  const wineservers = (): ProcessEntry[] => helpers().filter(({ program }) => program.startsWith('wineserver'))
  if (!kill.aborted) {
    signalAll(pidsOf(helpers()), 'SIGTERM')
    await untilNone(helpers, AbortSignal.any([kill, timeout(HELPERS_MS)]))
    await untilNone(wineservers, deadline)
  }
  const unsaved = wineservers()
  await killAll(helpers)
  return unsaved
}

/** Kills until nothing is found: what is being killed may start others. Returns what it found first. */
async function killAll(find: () => ProcessEntry[]): Promise<ProcessEntry[]> {
  const first = find()
  const endMs = performance.now() + HELPERS_MS
  for (let left = first; left.length > 0 && performance.now() < endMs; left = find()) {
    signalAll(pidsOf(left), 'SIGKILL')
    await pause(POLL_MS)
  }
  return first
}

/** A scan misses a game that starts another process and exits during it, so an empty scan is repeated. */
async function isAnyLeft(find: () => readonly ProcessEntry[], signal: AbortSignal): Promise<boolean> {
  if (find().length > 0) return true
  await pause(POLL_MS, signal)
  return find().length > 0
}

async function untilGone(players: () => readonly ProcessEntry[], signal: AbortSignal): Promise<void> {
  while (!signal.aborted && (await isAnyLeft(players, signal))) await pause(POLL_MS, signal)
}

async function untilNone(find: () => readonly ProcessEntry[], signal: AbortSignal): Promise<void> {
  while (!signal.aborted && find().length > 0) await pause(POLL_MS, signal)
}

function pidsOf(processes: readonly ProcessEntry[]): number[] {
  return processes.map(({ pid }) => pid)
}

/** Unlike AbortSignal.timeout(), it cannot be garbage-collected while only AbortSignal.any() refers to it. */
function timeout(ms: number): AbortSignal {
  const aborter = new AbortController()
  setTimeout(() => aborter.abort(), ms).unref()
  return aborter.signal
}
