// SPDX-License-Identifier: Apache-2.0
// Carries out the requests of `nestri invite` and `results`. It checks no rights.

import { buffer } from 'node:stream/consumers'
import { NestriError } from '@nestri/protocol'
import type { TestLinkView } from '@nestri/protocol/library'
import { hashOf, waitFor } from '@nestri/runtime'
import type { TestLink } from './core/documents.ts'
import { refusal } from './core/facts.ts'
import { addPlayer, invite } from './core/people.ts'
import { addTestLink, revokeTestLink } from './core/test-links.ts'
import { linkViews } from './core/test-sessions.ts'
import type { Services } from './http/context.ts'
import { utcMinute } from './invites.ts'
import type { FilePart, InviteAnswer, InviteRequest, ReadPart } from './invites.ts'

type Request<A> = Extract<InviteRequest, { action: A }>
/** `target` is for the audit log, and missing if nothing has changed. */
type Outcome = InviteAnswer & { target?: string }

/** A pipeline applies its game just before it asks for a link. */
const NEW_GAME_WITHIN_MS = 3_000
const SAVE_WITHIN_MS = 2_000
/** For a cluster to attach the volume of testers' files. `nestri results` waits a little longer. */
const OPEN_WITHIN_MS = 150_000

/**
 * @param origin the library's address, without a slash at its end
 * @throws {NestriError} with the reason for a refusal
 */
export async function runInvite(services: Services, request: InviteRequest, origin: string): Promise<InviteAnswer> {
  if (request.action === 'read-result-files') {
    const data: ReadPart[] = []
    for (const part of request.parts) data.push(await readPart(services, part))
    return { note: '', data }
  }
  const { target, ...answer } = await outcomeOf(services, await withGameId(services, request), origin)
  if (target !== undefined)
    services.audit.record({ actor: '', action: request.action, target, address: '', result: 'ok' })
  return answer
}

/** A game that the library has found has an id that nobody can guess, so its title names it too. */
async function withGameId<R extends InviteRequest>({ library }: Services, request: R): Promise<R> {
  const name = 'game' in request ? request.game : undefined
  if (name === undefined) return request
  const isListed = (): boolean => library.facts().games.has(name)
  const withinMs = request.action === 'add-test-link' ? NEW_GAME_WITHIN_MS : 0
  // The command words its own refusal.
  await waitFor(isListed, { what: 'the game', deadlineMs: withinMs }).catch(() => undefined)
  if (isListed()) return request
  const ids = [...library.facts().games].flatMap(([id, { title }]) =>
    title.toLowerCase() === name.toLowerCase() ? id : [],
  )
  if (ids.length > 1) throw refusal(`several games have the title ${name}; name one of ${ids.toSorted().join(', ')}`)
  return { ...request, game: ids[0] ?? name }
}

async function outcomeOf(
  services: Services,
  request: Exclude<InviteRequest, Request<'read-result-files'>>,
  origin: string,
): Promise<Outcome> {
  const { library, results } = services
  switch (request.action) {
    case 'invite':
      return await invitePerson(services, request, origin)
    case 'add-test-link':
      return await inviteTesters(services, request, origin)
    case 'revoke-test-link':
      return await revoke(services, request)
    case 'list-test-links': {
      const data = linkViews(library.state, library.facts(), request.game)
      return { note: data.length === 0 ? 'There is no such link for testers.' : '', data }
    }
    case 'list-results': {
      const data = await results.list(request)
      // A mistyped name must not read as a playtest without sessions.
      if (data.results.length === 0 && request.game !== undefined && !library.facts().games.has(request.game))
        throw refusal(`the library has no game ${request.game}`)
      return { note: '', data }
    }
  }
}

async function readPart({ resultFiles }: Services, part: FilePart): Promise<ReadPart> {
  const read: ReadPart = {}
  try {
    await resultFiles.read(part, OPEN_WITHIN_MS, async (chunks) => {
      read.base64 = (await buffer(chunks)).toString('base64')
    })
  } catch (error) {
    if (!(error instanceof NestriError) || error.code !== 'ERR_NO_RESULT_FILE') throw error
  }
  return read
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
  const link = `${origin}/#invite=${secret}`
  const note = `${request.name} has the handle ${handle}. The link signs in one device, within 7 days.`
  return { target: handle, link, note, data: { link, handle } }
}

async function inviteTesters(
  { library }: Services,
  { action: _action, ...body }: Request<'add-test-link'>,
  origin: string,
): Promise<Outcome> {
  const { id, secret, isNew } = await library.update(({ accounts }, facts) => addTestLink(accounts, body, facts))
  const view = viewOf(library, id)
  const { limits, sessionsAtOnce, expiresUnixMs } = view
  const visitors = limits.visitors === 1 ? '1 visitor' : `${limits.visitors} visitors`
  const note = [
    isNew ? 'The link admits' : 'This link exists already, and keeps its limits. It admits',
    `${visitors} for ${limits.minutes} min each, ${sessionsAtOnce} at once, until ${utcMinute(expiresUnixMs)}.`,
  ].join(' ')
  const link = `${origin}/#test=${secret}`
  return { ...(isNew && { target: body.game }), link, note, data: { link, isNew, ...view } }
}

async function revoke({ library }: Services, request: Request<'revoke-test-link'>): Promise<Outcome> {
  const id = meantLink(library.state.accounts.testLinks ?? [], request)
  const target = await library.updateNow(({ accounts }) => revokeTestLink(accounts, id))
  await library.save(SAVE_WITHIN_MS)
  if (library.storedAccounts.some(({ testLinks }) => testLinks?.some((link) => link.id === id && !link.ended)))
    throw refusal('the link is revoked, but that could not be stored yet, so a restart would undo it')
  return { target, note: 'The link is revoked, and its sessions end.', data: viewOf(library, id) }
}

/** The id of the link, or empty. A name means the newest link that has it, which is the only one that can be open. */
function meantLink(links: readonly TestLink[], { secret, which, game }: Request<'revoke-test-link'>): string {
  if (secret !== undefined) return links.find(({ hash }) => hash === hashOf(secret))?.id ?? ''
  const found = links.filter(
    (link) => [link.id, link.name ?? link.id].includes(which ?? '') && link.game === (game ?? link.game),
  )
  if (new Set(found.map((link) => link.game)).size > 1) throw refusal('several games have such a link; add --game')
  return found.at(-1)?.id ?? ''
}

function viewOf(library: Services['library'], id: string): TestLinkView {
  const view = linkViews(library.state, library.facts()).find((one) => one.id === id)
  if (view === undefined) throw refusal('there is no such link for testers')
  return view
}
