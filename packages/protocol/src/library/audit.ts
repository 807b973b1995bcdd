// SPDX-License-Identifier: Apache-2.0
// What the audit log can record, and what the Host page needs to put an entry into words.

import type { Command } from './commands.ts'

/** The routes below `/portal/` that are read with GET. */
export type GetPath =
  | 'me'
  | 'events'
  | 'game'
  | 'covers/:id'
  | 'saves-file'
  | 'result-file'
  | 'oidc-login'
  | 'oidc-callback'
  | 'proxy-login'

/** Any route may be refused, and so be logged. The page's table of sentences must have each of these. */
export type AuditAction = Command | GetPath | 'session-start' | 'session-end' | 'host-link' | 'expire-person'

/** The log's file does not have these, and portals before 0.5.0 leave them out. */
export interface AuditNotes {
  /** By handle: the names, at that time, of the people and testers in `actor` and `target`. */
  people?: [handle: string, name: string][]
  /** The same for games. */
  games?: [id: string, title: string][]
  /** What a refused caller was told. */
  problem?: string
}
