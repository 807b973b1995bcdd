// SPDX-License-Identifier: Apache-2.0
// What the terminal says about a library.

import type { AuditEntry } from '@nestri/protocol/library'
import type { Host } from '../host.ts'
import type { Internet } from '../internet.ts'
import { certificateNotes } from '../terminal/link-notes.ts'
import type { Screen } from '../terminal/screen.ts'
import type { Catalog } from './catalog.ts'

export function librarySummary({ games }: Catalog, folder: string): string {
  const found = games.filter(({ source }) => source !== undefined).length
  const own = games.length - found
  return `library ${folder}: ${own} ${own === 1 ? 'game' : 'games'}${found === 0 ? '' : `, and ${found} found on this machine that you can share`}`
}

/** Where friends open the library. */
export function publicOrigin({ input, plan }: Host, internet: Internet | undefined): string {
  return input.remote?.origin ?? internet?.origin ?? plan.origins[0] ?? ''
}

export function showLinks(
  screen: Screen,
  host: Host,
  internet: Internet | undefined,
  { invite, url }: { invite: string; url: string },
): void {
  const { lan, remote } = host.input
  const origin = url || publicOrigin(host, internet)
  // Many routers do not lead from the inside to their own public address.
  const link = (internet === undefined ? origin : host.plan.origins[0]) + invite
  const isAlone = !lan && remote === undefined && url === ''
  if (!isAlone) screen.qrCode(link)
  screen.linkTable({ Library: [`${origin}/`], Host: [link] }, [
    'The Host link signs you in, once. Invite your friends on the page.',
    ...(internet?.notes ?? []).map((note) => `Note: ${note}.`),
    ...certificateNotes(host.fingerprint, internet !== undefined),
    ...(isAlone ? ['Only this machine can open the library. For friends, add --lan or --internet.'] : []),
    'Ctrl-C ends the library and lets the games save.',
  ])
}

export function eventLine({ actor, action, target, result }: AuditEntry, { games }: Catalog): string | undefined {
  const title = games.find(({ id }) => id === target)?.title ?? target
  if (action === 'session-start') return `${actor} starts ${title}`
  if (action === 'session-end') return `${actor} has stopped playing ${title} (${result})`
  const isSignIn = ['accept-invite', 'confirm-code', 'oidc-callback', 'proxy-login'].includes(action)
  return isSignIn && result === 'ok' ? `${actor} has signed in: ${target}` : undefined
}
