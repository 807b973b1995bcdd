// SPDX-License-Identifier: Apache-2.0
// What the terminal says about a library.

import type { Portal } from '@nestri/portal'
import type { AuditEntry } from '@nestri/protocol/library'
import type { Host } from '../host/host.ts'
import type { Internet } from '../host/internet.ts'
import type { Served } from '../control/presence.ts'
import { certificateNotes } from '../terminal/link-notes.ts'
import { nameNotes, proxyNotes } from '../terminal/reach-notes.ts'
import type { Screen } from '../terminal/screen.ts'
import type { Catalog } from './catalog/catalog.ts'

export function librarySummary({ games }: Catalog, folder: string): string {
  const found = games.filter(({ source }) => source !== undefined).length
  const own = games.length - found
  return `library ${folder}: ${own} ${own === 1 ? 'game' : 'games'}${found === 0 ? '' : `, and ${found} found on this machine that you can share`}`
}

/** Where friends open the library. */
export function publicOrigin({ input, plan }: Host, internet: Internet | undefined): string {
  return input.remote?.origin ?? internet?.origin ?? plan.origins[0] ?? ''
}

/** Many routers do not lead from the inside to their own public address. */
function hostOrigin(host: Host, internet: Internet | undefined, url: string): string {
  return internet === undefined ? url || publicOrigin(host, internet) : (host.plan.origins[0] ?? '')
}

/** @param invite undefined for a service, whose log must not have it */
export function showLinks(
  screen: Screen,
  host: Host,
  internet: Internet | undefined,
  { invite, url, moonlight = [] }: { invite: string | undefined; url: string; moonlight?: string[] | undefined },
): void {
  const { lan, remote } = host.input
  const Library = [`${url || publicOrigin(host, internet)}/`]
  const isAlone = !lan && remote === undefined && url === ''
  const notes = [
    ...moonlight,
    ...[...(internet?.notes ?? []), ...proxyNotes(host.input), ...nameNotes(lan ? host.plan.origins : [])].map(
      (note) => `Note: ${note}.`,
    ),
    ...certificateNotes(host.fingerprint, internet !== undefined),
    ...(isAlone ? ['Only this machine can open the library. For friends, add --lan or --internet.'] : []),
  ]
  if (invite === undefined) return screen.linkTable({ Library }, ['nestri host-link signs you in.', ...notes])
  const link = hostOrigin(host, internet, url) + invite
  if (!isAlone) screen.qrCode(Library.join(), 'Scan this to open the library. It signs nobody in.')
  screen.linkTable({ Library, Host: [link] }, [
    'The Host link signs you in, once. Invite your friends on the page.',
    ...notes,
    'Ctrl-C ends the library and lets the games save.',
  ])
}

/** What commands such as `nestri status` get from a library. */
export function servedLibrary(portal: Portal, host: Host, internet: Internet | undefined, url: string): Served {
  const origins = (): string[] => [url || publicOrigin(host, internet), ...(host.input.lan ? host.plan.origins : [])]
  return {
    addresses: () => [...new Set(origins())].filter((origin) => origin !== '').map((origin) => `${origin}/`),
    sessions: () => portal.sessions,
    warnings: () => portal.warnings.map(({ message, hint }) => `${message} ${hint}`),
    closed: () => portal.closed,
    maintain: async (request) => await portal.maintain(request),
    invite: async (request) => await portal.invite(request, url || publicOrigin(host, internet)),
    links: async () => ({ Host: [hostOrigin(host, internet, url) + (await portal.hostInvite())] }),
  }
}

/** Reminds a host who has restarted the machine that nobody can play yet. */
export function closedNotes({ closed }: Portal): string[] {
  return closed ? [`The library is closed (${closed.message}). Open it under Host → Now, or with nestri open.`] : []
}

export function eventLine({ actor, action, target, result }: AuditEntry, { games }: Catalog): string | undefined {
  const title = games.find(({ id }) => id === target)?.title ?? target
  if (action === 'session-start') return `${actor} starts ${title}`
  if (action === 'session-end') return `${actor}'s session of ${title} has ended (${result})`
  if (action === 'close-library' && result === 'ok') return `${actor || 'nestri close'} closes the library ${target}`
  if (action === 'open-library' && result === 'ok') return `${actor || 'nestri open'} has opened the library`
  const isSignIn = ['accept-invite', 'confirm-code', 'finish-pairing', 'oidc-callback', 'proxy-login'].includes(action)
  return isSignIn && result === 'ok' ? `${actor} has signed in: ${target}` : undefined
}
