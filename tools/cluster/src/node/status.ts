// SPDX-License-Identifier: Apache-2.0
// What the supervisor inside of a node tells the commands outside, and what these ask of it: two small files.

import { readFile, rename, writeFile } from 'node:fs/promises'
import { renameSync, writeFileSync } from 'node:fs'

/** `waiting` for another one, `starting`, `ready`, or `restarting` after its end. */
export type ComponentState = 'waiting' | 'starting' | 'ready' | 'restarting'

export interface ComponentStatus {
  name: string
  state: ComponentState
  /** When the state began, Unix ms. */
  sinceMs: number
  /** How often it was started again after an end that nobody asked for. */
  restarts: number
  /** How it ended last, or ''. */
  lastEnd: string
}

export interface NodeStatus {
  /** `failed` = the start was given up; the components run no more. */
  phase: 'starting' | 'ready' | 'failed'
  /** Why it failed, or ''. */
  problem: string
  startedAtMs: number
  readyAtMs: number
  components: ComponentStatus[]
}

/** Optional components that are wanted. */
export interface Wanted {
  devicePlugin: boolean
  dra: boolean
}

/** Reads a JSON file that its writer replaces at once; undefined where there is none. `T` is what its writer wrote. */
export async function readJson<T>(path: string): Promise<T | undefined> {
  const text = await readFile(path, 'utf8').catch(() => undefined)
  return text === undefined ? undefined : (JSON.parse(text) as T)
}

/** Replaces a JSON file. */
export async function writeJson(path: string, value: unknown): Promise<void> {
  const aside = `${path}.${process.pid}.new`
  await writeFile(aside, `${JSON.stringify(value, undefined, 2)}\n`, { mode: 0o600 })
  await rename(aside, path)
}

/** Replaces a JSON file before anything else happens. */
export function writeJsonNow(path: string, value: unknown): void {
  const aside = `${path}.${process.pid}.new`
  writeFileSync(aside, `${JSON.stringify(value, undefined, 2)}\n`, { mode: 0o600 })
  renameSync(aside, path)
}
