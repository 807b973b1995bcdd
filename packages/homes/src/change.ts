// SPDX-License-Identifier: Apache-2.0
// Goes back to a copy, applies an upload or attaches unused saves, or says what that would do.

import { createReadStream } from 'node:fs'
import { ANY_GAME } from '@nestri/protocol/library'
import type { ChangePreview, HomeJob, HomeJobResult } from '@nestri/protocol/library'
import { captureForUndo, hashFiles, survey } from './copies/capture.ts'
import { HISTORY, loadHistory, loadSnapshot } from './copies/copies.ts'
import { gameScope } from './copies/game-scope.ts'
import { withCopy } from './copies/history.ts'
import type { History } from './copies/history.ts'
import { planSteps } from './copies/plan.ts'
import type { PlannedStep } from './copies/plan.ts'
import { pruned } from './copies/retention.ts'
import { damagedCopy } from './copies/store.ts'
import type { Store } from './copies/store.ts'
import { commit, stage } from './copies/swap.ts'
import { refusal } from './files/problems.ts'
import { UPLOADS_FOLDER } from './files/rules.ts'
import { checkSnapshot, shown, totalBytes, withOutsideLinks, withParents } from './files/snapshot.ts'
import type { FileEntry, Snapshot } from './files/snapshot.ts'
import type { Tree } from './files/tree.ts'
import { withoutHostCopies } from './layers/unsettled.ts'
import { translated } from './mirror/translate.ts'
import { predatesMove } from './ownership/claim.ts'
import { withAttached } from './ownership/unused.ts'
import { forCopy, forUndo } from './saves/budget.ts'
import { decide, hasChanges, movable } from './saves/decide.ts'
import { nameOf } from './saves/game-saves.ts'
import type { GameSave } from './saves/game-saves.ts'
import { withScopeOfCopy } from './saves/scope.ts'
import { nameList, previewOf, sentence } from './saves/summary.ts'
import { spareBytes } from './space.ts'

type Change = Extract<HomeJob, { kind: 'restore' | 'restore-game' | 'upload' | 'upload-rom-save' | 'attach' }>

interface Wanted {
  /** With `parts`, the change concerns only those. */
  snapshotFrom: (found: Snapshot) => Promise<{ snapshot: Snapshot; parts?: readonly string[] }>
  /** Whose saves may change. */
  games: readonly string[]
  notes: string[]
}

const UPLOADS = `home/${UPLOADS_FOLDER}`

interface Plan {
  steps: PlannedStep[]
  preview: ChangePreview
  notes: string[]
  /** The saves that the copy for undo holds. */
  present: Snapshot
  replacedBytes: number
  /** Whose saves may change. */
  games: readonly string[]
  history: History
}

/** Replaces each game's save whole, or leaves it alone and names it. Call `recover` and `sweep` afterwards. */
export async function change(tree: Tree, store: Store, job: Change, file: string): Promise<Partial<HomeJobResult>> {
  const { steps, preview, notes, present, replacedBytes, games, history } = await planChange(tree, store, job, file)
  if (job.isPreview === true) return { preview, notes }
  if (job.confirms !== undefined && job.confirms !== preview.id)
    throw refusal('your saves have changed since you were asked; try again')
  // A second press must not replace the way back.
  if (steps.length > 0) {
    const copy = await captureForUndo(tree, store, present, 'copy' in job ? 'restore' : 'upload')
    const cause = { game: onlyGameOf(job) ?? '', ...(job.kind === 'attach' && { isBeforeAttach: true }) }
    const withUndo = withCopy(history, { ...copy, ...cause, replacedBytes }, games)
    await apply(tree, store, steps, { ...withUndo, undo: copy.id, room: undefined })
  }
  const removed = job.kind === 'upload' ? sentence('Removed', preview.removed) : []
  return { notes: [...sentence('Not replaced', preview.kept), ...removed, ...notes] }
}

async function planChange(tree: Tree, store: Store, job: Change, file: string): Promise<Plan> {
  const { snapshotFrom, games, notes } = await wantedBy(tree, store, job, file)
  const { found, ownersAfter } = await survey(tree, store)
  const history = { ...loadHistory(store), owners: ownersAfter(found) }
  const { snapshot: listed, parts: only } = await snapshotFrom(found)
  checkSnapshot(listed)
  const withLinks = (copy: Snapshot): Snapshot => ('copy' in job ? withOutsideLinks(copy, found) : copy)
  const game = onlyGameOf(job)
  const scope = game ? await gameScope(tree, store, { game, history, present: found, copy: listed }) : undefined
  const sides = scope ?? { present: found, copy: withLinks(listed) }
  const { kept, replaced } = decide(sides.present, sides.copy, tree.limits)
  const spare = spareBytes(store.folder.place('.'), tree.places.freeDisk)
  const present = forUndo(found, tree.limits, new Set(replaced.flatMap(movable)), spare)
  await hashFiles(tree, present)
  const wanted = scope ? withLinks(withScopeOfCopy(present, scope)) : sides.copy
  const untouched = [...kept.keys()].flatMap((save) => [...save.present.entries, ...save.wanted.entries])
  const { steps, skipped } = planSteps(present, wanted, new Set(untouched.map(({ path }) => path)))
  notes.push(...sentence('Not replaced, because copies leave it out', nameList(skipped.map(shown))))
  const concerned = [...kept].filter(([{ parts }]) => only?.some((part) => parts.includes(part)) ?? true)
  if (job.kind === 'attach') refuseKept(concerned)
  const preview = previewOf({ kept: new Map(concerned), replaced }, scope ? 'files' : 'saves')
  const replacedBytes = totalBytes(replaced.filter(hasChanges).flatMap(movable))
  const plan = { steps, preview, notes, present, replacedBytes, games, history }
  if (!game || !scope) return plan
  const sharedWith = scope.sharedWith.filter((one) => games.includes(one) || games.includes(ANY_GAME))
  return { ...plan, preview: { ...preview, sharedWith }, games: [game, ...sharedWith] }
}

/** Saves are attached whole or not at all. */
function refuseKept([first]: readonly [GameSave, string][]): void {
  if (first !== undefined)
    throw refusal(`${nameOf(first[0])} cannot be moved: ${first[1]}. The host can raise the limits`)
}

function onlyGameOf(job: Change): string | undefined {
  return job.kind === 'restore-game' ? job.game : undefined
}

async function apply(tree: Tree, store: Store, steps: readonly PlannedStep[], history: History): Promise<void> {
  await stage(tree, store, steps)
  store.save(HISTORY, history)
  await commit(tree, store, steps)
  try {
    store.save(HISTORY, pruned(history, tree.limits))
  } catch {
    // The change is made. The next copy prunes instead.
  }
}

async function wantedBy(tree: Tree, store: Store, job: Change, file: string): Promise<Wanted> {
  if (job.kind === 'upload') {
    const { snapshot, notes } = await (await import('./archive/unpack.ts')).unpack(file, tree, store, job.titles)
    return { snapshotFrom: async () => ({ snapshot: translated(snapshot, tree.places) }), games: [ANY_GAME], notes }
  }
  if (job.kind === 'attach')
    return { snapshotFrom: async (found) => await withAttached(tree, store, found, job), games: [job.game], notes: [] }
  if ('copy' in job) {
    const copy = loadHistory(store).copies.find(({ id }) => id === job.copy)
    const snapshot = copy && loadSnapshot(store, copy.id)
    if (copy === undefined || snapshot === undefined) throw damagedCopy()
    if (job.kind === 'restore-game' && predatesMove(tree, job.game, copy.atUnixMs))
      throw refusal("this game's saves have moved since that copy was made; go back to it under All games")
    // A volume has a machine's copies after its backup was restored there.
    const own = tree.places.layers === undefined ? translated(snapshot, tree.places) : snapshot
    const snapshotFrom: Wanted['snapshotFrom'] = async (found) => ({
      snapshot: withoutHostCopies(own, found, tree.places),
    })
    return { snapshotFrom, games: copy.affects, notes: [] }
  }
  const path = `${UPLOADS}/${job.game}`
  const content = await store.add(createReadStream(file))
  const save: FileEntry = { type: 'file', path, ...content, mode: 0o600, mtimeMs: Date.now(), stamp: '' }
  const snapshotFrom: Wanted['snapshotFrom'] = async (found) => {
    const own = new Set(found.entries.filter((entry) => entry.path.startsWith(UPLOADS)))
    const { entries, leftOut } = forCopy(found, tree.limits, own)
    const others = entries.filter((entry) => entry.path !== path)
    return { snapshot: { entries: withParents([...others, save]), leftOut }, parts: [UPLOADS] }
  }
  return { snapshotFrom, games: [job.game], notes: [] }
}
