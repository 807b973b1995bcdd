// SPDX-License-Identifier: Apache-2.0
// Parses the URL paths of WHIP (publishing) and WHEP (playing): room endpoints and their sessions.

/** What a path under /whip/ or /whep/ names. */
export interface MediaPath {
  kind: 'whip' | 'whep'
  /** As in the path, percent-encoded. */
  room: string
  /** Id of a session; undefined = the room's endpoint. */
  session: string | undefined
  /** From this path to where the room's sessions are. */
  toSessions: string
}

/** Whether WHIP or WHEP answers for `path`. */
export function isMediaPath(path: string): boolean {
  return parseMediaPath(path) !== undefined
}

/** The parts of `path`, or undefined where it is none of these. */
export function parseMediaPath(path: string): MediaPath | undefined {
  const match = /^\/(whip|whep)\/([^/]+)(?:\/([^/]+))?$/.exec(path)
  if (match !== null) {
    const [, kind, room = '', session] = match
    return { kind: kind === 'whip' ? 'whip' : 'whep', room, session, toSessions: '' }
  }
  // Other servers have it the other way round, and so have the settings of people who come from them.
  const [, room, kind] = /^\/([^/]+)\/(whip|whep)$/.exec(path) ?? []
  if (room === undefined || (kind !== 'whip' && kind !== 'whep')) return undefined
  return { kind, room, session: undefined, toSessions: `../${kind}/` }
}
