// SPDX-License-Identifier: Apache-2.0
// Works out the renames that turn the present saves into others, and keep what either side leaves out. Pure.

import { dirname } from 'node:path'
import { refusal } from '../files/problems.ts'
import { contentOf, isRuledOut, parentsOf, shown } from '../files/snapshot.ts'
import type { Entry, Snapshot } from '../files/snapshot.ts'

export interface Step {
  path: string
  /** `put` and `remove` move whatever is at the path aside. The other two change a folder of a layer. */
  action: 'put' | 'remove' | 'make-opaque' | 'make-plain'
}

export interface PlannedStep extends Step {
  /** What is put there, parents first. */
  entries: Entry[]
}

/**
 * Returns steps that do not depend on each other, and the wanted files that give way to left-out ones.
 * @param untouched the paths of the saves that stay as they are
 * @throws {NestriError} if a wanted file would replace a folder with left-out files
 */
export function planSteps(
  present: Snapshot,
  wanted: Snapshot,
  untouched: ReadonlySet<string>,
): { steps: PlannedStep[]; skipped: string[] } {
  const [before, after] = [byPath(present), byPath(wanted)]
  // Earlier releases left absolute links out, so their copies must not remove them.
  const leftOut = [...present.leftOut, ...wanted.leftOut].filter(
    ({ path, reason }) => reason !== 'special' || before.get(path)?.type === 'link',
  )
  const kept = new Set([...untouched, ...leftOut.map(({ path }) => path)])
  const isKept = (path: string): boolean => [path, ...parentsOf(path)].some((one) => kept.has(one)) || isRuledOut(path)
  const staying = [...present.leftOut, ...present.entries.filter(({ path }) => kept.has(path))]
  const holdsKept = new Set(staying.flatMap(({ path }) => parentsOf(path)))
  const steps: PlannedStep[] = []
  const skipped: string[] = []
  /** The step that moves a path, by itself or with a folder above it. */
  const movedBy = new Map<string, PlannedStep>()
  for (const path of [...new Set([...before.keys(), ...after.keys()])].sort()) {
    const entry = after.get(path)
    if (isKept(path)) {
      if (entry?.type === 'file') skipped.push(path)
      continue
    }
    const step = movedBy.get(dirname(path)) ?? stepFor(path, before.get(path), entry, holdsKept.has(path))
    if (step === undefined) continue
    if (step.path === path) steps.push(step)
    if (step.action !== 'put' && step.action !== 'remove') continue
    movedBy.set(path, step)
    if (entry !== undefined) step.entries.push(entry)
  }
  return { steps: [...steps, ...wineSteps(present, steps)], skipped: skipped.filter((path) => !untouched.has(path)) }
}

/** Wine builds a missing registry only if the timestamp beside it is missing too. Copies leave that file out. */
function wineSteps({ leftOut }: Snapshot, steps: readonly Step[]): PlannedStep[] {
  const removed = new Set(steps.filter(({ action }) => action === 'remove').map(({ path }) => path))
  return leftOut
    .filter(({ path }) => path.endsWith('/.update-timestamp') && removed.has(`${dirname(path)}/system.reg`))
    .map(({ path }) => ({ path, action: 'remove', entries: [] }))
}

function stepFor(
  path: string,
  before: Entry | undefined,
  after: Entry | undefined,
  holdsKept: boolean,
): PlannedStep | undefined {
  const step = (action: Step['action']): PlannedStep => ({ path, action, entries: [] })
  if (before?.type === 'folder' && (after?.type === 'folder' || (holdsKept && after === undefined))) {
    const isOpaque = after?.type === 'folder' && after.isOpaque
    return isOpaque === before.isOpaque ? undefined : step(isOpaque ? 'make-opaque' : 'make-plain')
  }
  if (holdsKept) throw refusal(`${shown(path)} is now a folder with files that no copy has`)
  if (after === undefined) return step('remove')
  return isSame(before, after) ? undefined : step('put')
}

/** Times count, because games choose the newest save by them. */
function isSame(before: Entry | undefined, after: Entry): boolean {
  const timeOf = (entry: Entry): number => (entry.type === 'file' ? entry.mtimeMs : 0)
  return before !== undefined && contentOf(before) === contentOf(after) && timeOf(before) === timeOf(after)
}

function byPath({ entries }: Snapshot): Map<string, Entry> {
  return new Map(entries.map((entry) => [entry.path, entry]))
}
