// SPDX-License-Identifier: Apache-2.0
// The commands of signed-in people. Each runs within one change of the state, where the caller's rights are checked.

import { NestriError } from '@nestri/protocol'
import { codecChoice, exceededVideoLimit } from '@nestri/protocol/library'
import type {
  Command,
  CommandBody,
  PairingCommand,
  playtestCommands,
  publicCommands,
  SavesCommand,
} from '@nestri/protocol/library'
import { messageOf } from '@nestri/runtime'
import { admitMember } from '../core/admissions.ts'
import { confirmedBy, creatorsOf, previewRemoval, revoke } from '../core/creators.ts'
import { addDevice, deviceId, isHost } from '../core/devices.ts'
import type { Caller } from '../core/devices.ts'
import { isTimeZone } from '../core/documents.ts'
import type { Session, State } from '../core/documents.ts'
import { refusal } from '../core/facts.ts'
import type { Facts } from '../core/facts.ts'
import { previewShare, searchFound } from '../core/game-views.ts'
import { editGame, foundGame, setFavourite, share } from '../core/games.ts'
import { friendsFor, inviteFriend, newPartyLink } from '../core/party.ts'
import { addPlayer, editPerson, hasHome, invite, newHandle, personOf, removePerson, rename } from '../core/people.ts'
import { isOwnPhone, joinOwnPhone, newPhoneCode } from '../core/phones.ts'
import { removePin, setPin } from '../core/pins.ts'
import { hasMinutes } from '../core/playing-along.ts'
import { dismiss, endSession, isRepeated, play, sessionOf } from '../core/sessions.ts'
import type { PlayRequest } from '../core/sessions.ts'
import { addGuestLink, answer, ask, removeVisitor, setOpen, visibleSession } from '../core/visitors.ts'
import { addToken, revokeToken } from '../testers/tokens.ts'
import { applyChange, authorize, guess, signPass } from './context.ts'
import type { Context } from './context.ts'
import type { CoverCommand } from './cover-commands.ts'
import { storeCover } from './covers.ts'
import type { ProgramCommand } from './program-commands.ts'
import type { TesterCommand } from './tester-commands.ts'

export type MemberCommand = Exclude<
  Command,
  | keyof typeof publicCommands
  | 'add-result-files'
  | SavesCommand
  | PairingCommand
  | ProgramCommand
  | CoverCommand
  | TesterCommand
  | keyof typeof playtestCommands
>

interface Change extends Context, Caller {
  state: State
  facts: Facts
  /** Listed only for the commands that choose a handle. */
  homes: readonly string[]
}

interface Outcome {
  /** For the audit log. */
  target?: string
  result?: object
  /** Runs once the change counts, and gives the result. */
  after?: () => Promise<object> | object
}

function ownSession(change: Change): Session {
  return visibleSession(change.state, change, change.person.handle, change.facts)
}

/** A group waits in the queue with its owner. */
function ownOrQueuedSession(change: Change): Session {
  return sessionOf(change.state.play, change.person.handle) ?? ownSession(change)
}

/** If the owner's phone chooses the next game, that game still has to suit the screen. */
function screenTraits(before: Session | undefined, { device }: Caller): Partial<PlayRequest> {
  if (!before?.visitors.some((visitor) => isOwnPhone(visitor, device))) return {}
  const { codecs = [], keyboardLayout = 'us', playerScreen } = before
  return { codecs: [...codecs], keyboardLayout, screen: playerScreen && { ...playerScreen } }
}

/** One of the caller's own devices, or anybody's for a host. */
function removableDevice(change: Change, id: string): Caller {
  for (const person of isHost(change) ? change.library.state.accounts.people : [change.person]) {
    const device = person.devices.find((one) => deviceId(one) === id)
    if (device !== undefined) return { person, device }
  }
  throw refusal('there is no such device')
}

/** Reads the accounts from before the change, because walking a whole draft is slow. */
function creators(change: Change): string[] {
  return creatorsOf(change.library.state.accounts, change)
}

/** Closes the library, or replaces the message and countdown. `target` is for the audit log. */
export function closeLibrary(
  { message, countdownSeconds }: CommandBody<'close-library'>,
  { state, facts }: Pick<Change, 'state' | 'facts'>,
): { target: string } {
  state.accounts.closed = { message, endsAt: facts.nowMs + countdownSeconds * 1_000 }
  return { target: `in ${countdownSeconds} s: ${message}` }
}

/** Opens the library, and cancels a countdown. */
export function openLibrary(_: object, { state }: Pick<Change, 'state'>): { target: string } {
  delete state.accounts.closed
  return { target: '' }
}

const HANDLERS: { [C in MemberCommand]: (body: CommandBody<C>, change: Change) => Outcome } = {
  play: (body, change) => {
    const { state, person, facts, rates, settings } = change
    const before = sessionOf(state.play, person.handle)
    if (isRepeated(before, body)) return {}
    const traits = body.keepGroup === true && screenTraits(before, change)
    play(state, person, { ...body, ...traits, hasGateway: settings.gatewaySecret !== '' }, facts)
    rates.take('starts', person.handle)
    return { target: body.game }
  },
  end: ({ untouched }, { state, person, facts }) => {
    const session = sessionOf(state.play, person.handle)
    if (session !== undefined) endSession(state, session, { reason: untouched === true ? 'untouched' : 'left' }, facts)
    return {}
  },
  favourite: (body, { state, person, facts }) => {
    setFavourite(state.accounts, person, body, facts)
    return {}
  },
  dismiss: (_, { state, person }) => {
    dismiss(state.play, person.handle)
    return {}
  },
  pass: (body, change) => {
    const { state, person, facts } = change
    const session = visibleSession(state, change, body.owner ?? person.handle, facts)
    const admission = admitMember(session, change, body, facts)
    return { target: session.person, after: async () => await signPass(change, admission) }
  },
  'phone-code': (_, change) => ({
    target: change.device.name,
    result: newPhoneCode(ownSession(change), change.device, change.facts),
  }),
  'use-as-gamepad': (_, change) => ({
    target: change.device.name,
    result: { secret: joinOwnPhone(ownOrQueuedSession(change), change, change.facts) },
  }),
  'set-screen': ({ isOnly }, change) => {
    ownSession(change).screen = { device: deviceId(change.device), isOnly }
    return {}
  },
  open: ({ isOpen }, change) => {
    setOpen(change.state.accounts, ownSession(change), isOpen, change.facts)
    return { target: isOpen ? 'open' : 'private' }
  },
  ask: ({ owner }, change) => {
    if (!hasMinutes(change.state, change.person, change.facts.nowMs)) throw new NestriError('ERR_NO_MINUTES')
    ask(visibleSession(change.state, change, owner, change.facts), change, change.facts)
    return { target: owner }
  },
  'list-friends': (_, change) => ({
    result: { friends: friendsFor(change.library.state.accounts, ownSession(change), change.facts) },
  }),
  'invite-friend': ({ person }, change) => {
    inviteFriend(change.state, ownSession(change), person, change.facts)
    return { target: person }
  },
  'party-link': (body, { person, device, facts }) => ({
    target: device.name,
    result: newPartyLink({ person, device }, body, facts),
  }),
  'revoke-party-link': (_, { person }) => {
    if (person.party === undefined) return {}
    delete person.party
    return { target: '' }
  },
  answer: ({ id, yes }, change) => ({
    target: `${answer(change.state.play, ownOrQueuedSession(change), id, yes)}: ${yes ? 'yes' : 'no'}`,
  }),
  'remove-visitor': ({ id }, change) => ({
    target: removeVisitor(change.state.play, ownOrQueuedSession(change), id, change.facts),
  }),

  'guest-link': ({ role }, change) => ({
    target: role,
    result: { secret: addGuestLink(ownSession(change), role, change.device, change.facts) },
  }),
  'read-code': ({ code }, change) => {
    const { device, address } = guess(change, () => change.codes.find(code))
    return { result: { device, address } }
  },
  'confirm-code': ({ code }, change) => {
    const { codes, library, person, facts } = change
    const open = guess(change, () => codes.find(code))
    const token = addDevice(person, { name: open.device, ...confirmedBy(library.state.accounts, change) }, facts)
    const after = (): object => {
      open.token = token
      return {}
    }
    return { target: `${open.device} at ${open.address}`, after }
  },
  rename: ({ name }, { state, person }) => {
    rename(state.accounts, person, name)
    return { target: name }
  },
  'set-pin': ({ pin }, { person, facts }) => {
    if (pin === null) removePin(person)
    else setPin(person, pin, facts)
    return { target: pin === null ? 'removed' : 'set' }
  },
  'read-device-removal': ({ id }, change) => ({
    result: previewRemoval(change.state, removableDevice(change, id), change.facts.nowMs),
  }),
  'remove-device': ({ id }, change) => {
    const removed = removableDevice(change, id)
    revoke(change.state.accounts, removed)
    return { target: removed.person.handle }
  },

  'read-handle': (body, { state, homes }) => {
    const handle = newHandle(state.accounts, body)
    return { result: { handle, hasHome: hasHome(handle, homes) } }
  },
  invite: (body, change) => {
    const result = invite(addPlayer(change.state.accounts, body, change.homes), change.facts, creators(change))
    return { target: result.handle, result }
  },
  'invite-again': ({ person }, change) => ({
    target: person,
    result: invite(personOf(change.state.accounts, person), change.facts, creators(change)),
  }),
  'add-test-token': ({ name }, change) => ({
    target: name,
    result: addToken(change.state.accounts, name, change.facts, creators(change)),
  }),
  'revoke-test-token': ({ id }, { state }) => ({ target: revokeToken(state.accounts, id) }),
  'edit-person': (body, { state }) => {
    editPerson(state.accounts, body)
    const { person, limits, ...rest } = body
    return { target: `${person}: ${describe({ ...rest, ...limits })}` }
  },
  'remove-pin': ({ person }, { state }) => {
    removePin(personOf(state.accounts, person))
    return { target: person }
  },
  'trust-groups-header': (_, { state, settings }) => {
    state.accounts.groupsTrustedWith = settings.proxyUserHeader
    return { target: settings.proxyGroupsHeader }
  },
  'read-person-removal': ({ person }, { state, facts }) => ({
    result: previewRemoval(state, { person: personOf(state.accounts, person) }, facts.nowMs),
  }),
  'remove-person': ({ person }, { state }) => {
    removePerson(state.accounts, person)
    return { target: person }
  },
  'end-session': ({ person }, { state, facts }) => {
    const session = sessionOf(state.play, person)
    if (session !== undefined) endSession(state, session, { reason: 'host' }, facts)
    return { target: person }
  },
  'close-library': closeLibrary,
  'open-library': openLibrary,
  'set-limits': (limits, { state, facts: { capacity } }) => {
    if (!isTimeZone(limits.timeZone)) throw refusal(`${limits.timeZone} is not a time zone, such as Europe/Paris`)
    if (limits.sessions > capacity.most) throw refusal(`at most ${capacity.most} sessions can run here`)
    state.accounts.limits = limits
    return { target: describe(limits) }
  },
  'set-video': (rules, { state }) => {
    const exceeded = exceededVideoLimit(rules)
    if (exceeded !== undefined) throw refusal(`the default ${exceeded} is above its limit`)
    state.accounts.video = rules
    return { target: `${describe(rules.usual)}, at most ${describe(rules.most)}` }
  },
  'set-saves-limits': (limits, { state }) => {
    state.accounts.savesLimits = limits
    return { target: `${limits.bytes} bytes, ${limits.fileBytes} per file, ${limits.files} files` }
  },
  'set-graphics': (choice, { state }) => {
    state.accounts.graphics = choice
    return { target: [choice.vendor, choice.name, codecChoice(choice)].filter(Boolean).join(', ') }
  },
  share: (body, { state, facts, backend, library }) => {
    const { games, isShared, groups, isPreview } = body
    if (isPreview === true) return { result: previewShare(library.state, body, facts) }
    share(state.accounts, body, facts)
    return {
      target: `${nameGames(games)}: ${describe({ isShared, groups })}`,
      after: async () => await (isShared ? backend.sandbox?.onShared() : backend.sandbox?.onHidden(games)),
    }
  },
  'search-games': (filter, { library, facts }) => ({ result: searchFound(library.state.accounts, filter, facts) }),
  'edit-game': (body, { state, facts }) => {
    editGame(state.accounts, body, facts)
    return { target: describe(body) }
  },
  'set-cover': (body, change) => ({
    target: foundGame(change.facts, body.game).id,
    after: async () => await storeCover(change, body),
  }),
  'set-folders': ({ folders }, { backend }) => {
    if (backend.folders === undefined) throw refusal('only a library on one machine searches folders')
    const refuse = (error: unknown): never => {
      throw refusal(messageOf(error))
    }
    return { target: folders.join(', '), after: async () => await backend.folders?.set(folders).catch(refuse) }
  },
  'set-network': ({ games, network }, { facts, backend }) => {
    if (games.some((id) => facts.games.get(id)?.sandbox === undefined)) throw new NestriError('ERR_NO_GAME')
    return {
      target: `${nameGames(games)}: ${network}`,
      after: async () => await backend.sandbox?.setNetwork(games, network === 'default' ? undefined : network),
    }
  },
  'confirm-file': ({ file }, { backend: { sandbox } }) => {
    const changed = sandbox?.changedFiles().find(({ id }) => id === file)
    if (changed === undefined) throw refusal('the file has changed again, or is gone')
    return { target: changed.path, after: async () => await sandbox?.confirm(file) }
  },
  'confirm-same-game': ({ game }, { facts, backend }) => {
    const { mayBe } = foundGame(facts, game)
    if (mayBe === undefined) throw refusal('the earlier game is back, or this one has been shared as a new game')
    return { target: `${game}: ${mayBe}`, after: async () => await backend.sandbox?.confirmSameGame(game) }
  },
}

function nameGames(games: readonly string[]): string {
  return games.length === 1 ? games.join() : `${games.length} games`
}

export function describe(fields: object): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${String(value)}`)
    .join(' ')
}

async function listHomes({ backend }: Context): Promise<string[]> {
  return await backend.homes().catch((error: unknown) => {
    throw refusal(`the existing homes cannot be listed: ${messageOf(error)}`)
  })
}

export async function runMemberCommand<C extends MemberCommand>(
  command: C,
  body: CommandBody<C>,
  context: Context,
): Promise<object> {
  const homes = command === 'invite' || command === 'read-handle' ? await listHomes(context) : []
  const { target, result, after } = await applyChange(context, (state, facts) => {
    // An earlier change in the queue may have taken the right away.
    const { person, device } = authorize(context)
    return HANDLERS[command](body, {
      ...context,
      state,
      facts,
      homes,
      device,
      person: personOf(state.accounts, person.handle),
    })
  })
  context.exchange.target = target
  return (await after?.()) ?? result ?? {}
}
