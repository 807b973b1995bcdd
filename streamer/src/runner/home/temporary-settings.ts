// SPDX-License-Identifier: Apache-2.0
// Replaces a game's default settings for one run. Games store all of their settings at exit, so a record beside them
// tells ours from the player's, also after a crash.

import * as v from 'valibot'
import type { UntrustedFolder } from './untrusted-folder.ts'

type Values = Record<string, string>

export interface SettingsFile {
  get: (key: string) => string | undefined
  set: (values: Values) => void
}

/** By setting, the values that the game chooses itself. The first one stands for a missing setting. */
export type GameDefaults = Readonly<Record<string, readonly [string, ...string[]]>>

const recordSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    replaced: v.record(v.string(), v.object({ before: v.string(), ours: v.string() })),
    /** The player has changed these from our value, perhaps back to the game's default. */
    chosen: v.array(v.string()),
  }),
)
type SettingsRecord = v.InferOutput<typeof recordSchema>

export class TemporarySettings {
  readonly #settings: SettingsFile
  readonly #defaults: GameDefaults
  readonly #files: UntrustedFolder
  readonly #recordFile: string
  readonly #record: SettingsRecord

  /** @throws {Error} if the record is behind a link, or is not a regular file */
  constructor(settings: SettingsFile, defaults: GameDefaults, files: UntrustedFolder, recordFile: string) {
    const parsed = v.safeParse(recordSchema, files.read(recordFile)?.toString())
    this.#settings = settings
    this.#defaults = defaults
    this.#files = files
    this.#recordFile = recordFile
    this.#record = parsed.success ? parsed.output : { replaced: {}, chosen: [] }
  }

  /** The player's own value; undefined if the setting is the game's default or ours. */
  chosen(key: string): string | undefined {
    const value = this.#settings.get(key)
    const replaced = this.#record.replaced[key]
    if (replaced !== undefined) return value === replaced.ours ? undefined : value
    return !this.#record.chosen.includes(key) && this.#defaults[key]?.includes(value ?? '') ? undefined : value
  }

  /**
   * Sets those of `wanted` that the player has not chosen, and undoes all our other changes. Call it once.
   * @param forced settings without which the game cannot run here. The player's values come back afterwards
   */
  apply(wanted: Values, forced: readonly string[] = []): void {
    const record: SettingsRecord = { replaced: {}, chosen: [] }
    const changes: Values = {}
    for (const [key, [usual]] of Object.entries(this.#defaults)) {
      const [replaced, ours] = [this.#record.replaced[key], wanted[key]]
      const own = this.chosen(key)
      if (this.#staysChosen(key)) record.chosen.push(key)
      if (own !== undefined && !forced.includes(key)) continue
      if (ours !== undefined) {
        record.replaced[key] = { before: own ?? replaced?.before ?? this.#settings.get(key) ?? usual, ours }
        changes[key] = ours
      } else if (replaced !== undefined) changes[key] = replaced.before
    }
    // The record comes first: without it, our values would pass for the player's, and stay on a machine with a GPU.
    this.#store({ ...record, replaced: { ...this.#record.replaced, ...record.replaced } })
    try {
      if (Object.keys(changes).length > 0) this.#settings.set(changes)
    } catch (error) {
      this.#store(this.#record)
      throw error
    }
    this.#store(record)
  }

  #staysChosen(key: string): boolean {
    const [isOwn, isReplaced] = [this.chosen(key) !== undefined, key in this.#record.replaced]
    return this.#record.chosen.includes(key) ? isOwn || isReplaced : isOwn && isReplaced
  }

  #store(record: SettingsRecord): void {
    const text = JSON.stringify(record)
    if (Object.keys(record.replaced).length + record.chosen.length === 0) this.#files.remove(this.#recordFile)
    else if (text !== this.#files.read(this.#recordFile)?.toString()) this.#files.write(this.#recordFile, text)
  }
}
