// SPDX-License-Identifier: Apache-2.0
// Carries out the requests of `nestri invite`. It checks no rights.

import { hashOf, waitFor } from '@nestri/runtime'
import { refusal } from './core/facts.ts'
import { addPlayer, invite } from './core/people.ts'
import { addTestLink, revokeTestLink } from './core/test-links.ts'
import type { Services } from './http/context.ts'
import type { InviteAnswer, InviteRequest } from './invites.ts'

type Request<A> = Extract<InviteRequest, { action: A }>
type Outcome = InviteAnswer & { target: string }

/** A pipeline applies its game just before it asks for a link. */
const NEW_GAME_WITHIN_MS = 3_000
const SAVE_WITHIN_MS = 2_000

/**
 * @param origin the library's address, without a slash at its end
 * @throws {NestriError} with the reason for a refusal
 */
export async function runInvite(services: Services, request: InviteRequest, origin: string): Promise<InviteAnswer> {
  const { target, ...answer } =
    request.action === 'invite'
      ? await invitePerson(services, request, origin)
      : request.action === 'add-test-link'
        ? await inviteTesters(services, request, origin)
        : await revoke(services, request)
  services.audit.record({ actor: '', action: request.action, target, address: '', result: 'ok' })
  return answer
}

async function invitePerson(
  { library, backend }: Services,
  request: Request<'invite'>,
  origin: string,
): Promise<Outcome> {
  const homes = await backend.homes()
  const { handle, secret } = await library.update(({ accounts }, facts) =>
    invite(addPlayer(accounts, request, homes), facts),
  )
  const note = `${request.name} has the handle ${handle}. The link signs in one device, within 7 days.`
  return { target: handle, link: `${origin}/#invite=${secret}`, note }
}

async function inviteTesters(
  { library }: Services,
  { action: _action, ...body }: Request<'add-test-link'>,
  origin: string,
): Promise<Outcome> {
  const { game, visitors, minutes, sessions } = body
  const isListed = (): boolean => library.facts().games.has(game)
  // `addTestLink` words the refusal.
  await waitFor(isListed, { what: 'the game', deadlineMs: NEW_GAME_WITHIN_MS }).catch(() => undefined)
  const { secret, expiresUnixMs } = await library.update(({ accounts }, facts) => addTestLink(accounts, body, facts))
  const until = `${new Date(expiresUnixMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`
  const note = `The link admits ${visitors} visitors for ${minutes} min each, ${sessions} at once, until ${until}.`
  return { target: game, link: `${origin}/#test=${secret}`, note: note.replace(' 1 visitors', ' 1 visitor') }
}

async function revoke({ library }: Services, { secret }: Request<'revoke-test-link'>): Promise<Outcome> {
  const hash = hashOf(secret)
  const target = await library.updateNow(({ accounts }) => revokeTestLink(accounts, (link) => link.hash === hash))
  await library.save(SAVE_WITHIN_MS)
  if (library.storedAccounts.some(({ testLinks }) => testLinks?.some((link) => link.hash === hash && !link.ended)))
    throw refusal('the link is revoked, but that could not be stored yet, so a restart would undo it')
  return { target, note: 'The link is revoked, and its sessions end.' }
}
