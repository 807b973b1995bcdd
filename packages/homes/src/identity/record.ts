// SPDX-License-Identifier: Apache-2.0
// The user name and the paths under which a home's games have saved. The record lies in the home, so that it travels
// with downloads and backups. A game can write it, so it is untrusted.

import { normalize } from 'node:path'
import * as v from 'valibot'
import type { Folder } from '../files/folder.ts'

export const RECORD_FILE = '.nestri-identity'
export const MAX_PATHS = 8
/** The start of a path that is a home on one machine or in a pod. No other path counts as an earlier one. */
export const HOME_PATH: RegExp = /^(?:.*\/nestri\/homes\/[^/]+|\/home\/nestri)(?=\/|$)/
const MAX_RECORD_BYTES = 16 * 1024
/** Then no name in it is too long either. */
const MAX_PATH_BYTES = 255

export interface UserNames {
  /** What USER says, or else `account`. Wine names a folder of saves after it. */
  user: string
  /** What getpwuid(3) says. */
  account: string
}

export interface Identity extends UserNames {
  /** Newest first. */
  paths: string[]
}

const userName = v.pipe(v.string(), v.check(isUserName))
const schema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ user: userName, account: userName, paths: v.array(v.string()) }),
)

/** Whether a name is safe in a path and in /etc/passwd. */
export function isUserName(name: string): boolean {
  return /^[\p{L}\w][\p{L}\w.@-]{0,63}$/u.test(name)
}

/** Whether a home can have been at this path. */
export function isHomePath(path: string): boolean {
  const isPlain = /^\/\P{C}+$/u.test(path) && path === normalize(path) && Buffer.byteLength(path) <= MAX_PATH_BYTES
  return isPlain && HOME_PATH.exec(path)?.[0] === path
}

/** Undefined if the record is missing, unreadable or invalid. Its paths are not checked. */
export function readRecord(home: Folder): Identity | undefined {
  try {
    const bytes = Math.min(home.stat(RECORD_FILE)?.size ?? 0, MAX_RECORD_BYTES)
    return v.parse(schema, Buffer.concat([...home.read(RECORD_FILE, bytes)]).toString())
  } catch {
    return undefined
  }
}
