// SPDX-License-Identifier: Apache-2.0
// Applies an administrator's choices for ROMs and folders. Pure.

import { folded } from '../read/text.ts'
import type { Override, VolumeRom } from './listing.ts'

/** Paths match in any case and Unicode form, since a miss would show a game to the wrong people. */
export class Overrides {
  readonly #byPath: Map<string, Override[]>
  readonly #unused: Set<Override>

  constructor(overrides: readonly Override[]) {
    this.#byPath = Map.groupBy(overrides, ({ path }) => namesOf(path).join('/'))
    this.#unused = new Set(overrides)
  }

  /** For each field, the deepest path wins. A folder's title does not count. */
  of({ path, aliases }: Pick<VolumeRom, 'path' | 'aliases'>): Omit<Override, 'path'> {
    const ways = [path, ...aliases].map(namesOf)
    const result: Omit<Override, 'path'> = {}
    for (let depth = Math.max(...ways.map(({ length }) => length)); depth >= 0; depth--)
      for (const names of ways.filter(({ length }) => length >= depth))
        for (const override of this.#byPath.get(names.slice(0, depth).join('/')) ?? []) {
          this.#unused.delete(override)
          result.hidden ??= override.hidden
          result.groups ??= override.groups
          result.title ??= depth === names.length ? override.title : undefined
        }
    return result
  }

  /** Those that have matched no ROM so far. */
  get unused(): Override[] {
    return [...this.#unused]
  }
}

/** The names in an override's path, in the form in which they are compared. */
export function namesOf(path: string): string[] {
  return folded(path)
    .split(/[\\/]/)
    .filter((name) => name !== '' && name !== '.')
}
