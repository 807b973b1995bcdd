// SPDX-License-Identifier: Apache-2.0
// The words for each action of the audit log. A command without a row here does not compile. Pure.

import { formatBytes } from '@nestri/protocol/library'
import type { AuditAction, Network } from '@nestri/protocol/library'
import { counted } from '../../shared/text.ts'
import { NETWORK_TEXTS } from './reach.ts'

/** Both return a text that they do not know as it is. */
export interface Names {
  person: (handle: string) => string
  game: (id: string) => string
}

type Done = (target: string, names: Names) => string
/** The attempt follows "Could not". An action that is logged only if it is refused needs no more. */
type Wording = readonly [attempt: string, done?: Done]

export const WORDINGS: Readonly<Record<AuditAction, Wording>> = {
  'session-start': ['start a game', (id, { game }) => `Started ${game(id)}`],
  'session-end': ['stop playing', (id, { game }) => `Stopped playing ${game(id)}`],
  'host-link': ['make a sign-in link', (who, { person }) => `Made a sign-in link for ${person(who)}`],
  'expire-person': ['remove an unused account', (who, { person }) => `Removed the unused account of ${person(who)}`],

  me: ['open the library'],
  events: ['open the library'],
  game: ["open a game's page"],
  'covers/:id': ['load a cover'],
  'oidc-login': ['start a sign-in at the provider'],
  'oidc-callback': ['sign in through the provider', (device) => `Signed in through the provider on ${device}`],
  'proxy-login': ['sign in through the proxy', (device) => `Signed in through the proxy on ${device}`],
  'read-invite': ['open an invite'],
  'accept-invite': ['sign in with an invite', (device) => `Signed in with an invite on ${device}`],
  'new-code': ['get a code to sign in with'],
  'poll-code': ['sign in with a code'],
  'read-code': ["look up a device's code"],
  'confirm-code': ['sign in a device by its code', (device) => `Signed in ${device} by its code`],
  switch: ['switch to a profile', (who, { person }) => `Unlocked the profile of ${person(who)}`],
  lock: ['lock a profile'],
  'sign-out': ['sign out', (device) => `Signed out on ${device}`],
  rename: ['change their name', (name) => `Changed their name to ${name}`],
  'set-pin': ['change their PIN', (how) => (how === 'removed' ? 'Removed their PIN' : 'Set their PIN')],
  'read-device-removal': ['prepare the removal of a device'],
  'remove-device': ['remove a device', (who, { person }) => `Removed a device of ${person(who)}`],

  'offer-pairing': ['ask to pair a Moonlight app'],
  'await-pin': ["wait for a Moonlight app's PIN"],
  'list-pairings': ['list the waiting Moonlight apps'],
  'confirm-pairing': ["enter a Moonlight app's PIN", (app) => `Entered the PIN of the Moonlight app ${app}`],
  'read-pairing': ['check the pairing of a Moonlight app'],
  'finish-pairing': ['pair a Moonlight app', (app) => `Paired the Moonlight app ${app}`],

  play: ['start a game', (id, { game }) => `Pressed Play for ${game(id)}`],
  end: ['end their session'],
  favourite: ['change their favourites'],
  dismiss: ['dismiss a message'],
  pass: ['join a session', (who, { person }) => `Joined the session of ${person(who)}`],
  open: ['choose who can watch', (how) => (how === 'open' ? 'Let friends watch' : 'Made their session private')],
  ask: ['ask to play along', (who, { person }) => `Asked to play along with ${person(who)}`],
  answer: ['answer a request to play along', answered],
  'list-friends': ['list their friends'],
  'invite-friend': ['invite a friend into a game', (who, { person }) => `Invited ${person(who)} to play along`],
  'remove-visitor': ['remove a visitor', removedVisitor],
  'phone-code': ['show a code for phones', (device) => `Showed a code for phones on ${device}`],
  'join-phone': ['join with a phone', (who, { person }) => `Joined the session of ${person(who)} with a phone`],
  'use-as-gamepad': ['use a device as a gamepad', (device) => `Used ${device} as a gamepad`],
  'set-screen': ['choose who plays on the screen'],
  'guest-link': ['make a guest link', (role) => `Made a guest link to ${role === 'player' ? 'play' : 'watch'}`],
  'guest-pass': ['join a session as a guest', (who, { person }) => `Joined the session of ${person(who)} as a guest`],
  'read-guest': ['open a guest link'],
  'party-link': ['make a party link', (device) => `Made a party link on ${device}`],
  'revoke-party-link': ['revoke their party link', () => 'Revoked their party link'],
  'read-party': ['open a party link'],
  'join-party': ['ask to join a party', (who, { person }) => `Asked to join the party of ${person(who)}`],
  'leave-party': ['leave a party'],

  'add-test-link': ['make a link for testers', madeTestLink],
  'revoke-test-link': ['revoke a link for testers', (id, { game }) => `Revoked a link for testers of ${game(id)}`],
  'read-test': ['open a link for testers'],
  'play-test': ['start a game as a tester'],
  'test-pass': ['join their game as a tester'],
  'end-test': ['end their game as a tester'],
  'rate-test': ['send feedback as a tester', () => 'Sent feedback as a tester'],
  'list-test-links': ['list the links for testers'],
  'list-results': ["read the testers' results"],
  'add-result-files': ["hand over a tester's files"],
  'result-file': ["download a tester's file", (name) => `Downloaded the tester's file ${name}`],
  'add-test-token': ['make a token for playtests', (name) => `Made the token ${name} for playtests`],
  'revoke-test-token': ['revoke a token for playtests', (name) => `Revoked the token ${name} for playtests`],

  'list-saves': ['list their saved games'],
  'read-saves': ['open their saved games'],
  'read-job': ['follow a request for saved games'],
  'restore-saves': ['restore a copy of their saves', () => 'Restored a copy of their saves'],
  'attach-saves': ['attach saves to a game', (text, { game }) => `Attached saves to ${game(split(text, ' ')[1])}`],
  'download-saves': ['prepare a download of their saves', () => 'Prepared a download of their saves'],
  'saves-file': ['download their saves', () => 'Downloaded their saves'],
  'upload-saves': ['upload saves', uploaded],
  'upload-part': ['send a part of an upload'],
  'confirm-upload': ['confirm an upload'],
  'list-homes': ['list the homes'],
  'measure-home': ['measure a home'],
  'assign-home': ['reassign a home', assigned],
  'delete-home': ['delete a home', (home) => `Deleted the home ${home}`],

  'read-handle': ['choose a handle for an invite'],
  invite: ['invite a person', (who, { person }) => `Invited ${person(who)}`],
  'invite-again': ['make a new invite', (who, { person }) => `Made a new invite for ${person(who)}`],
  'edit-person': ['edit a person', editedPerson],
  'remove-pin': ['remove a PIN', (who, { person }) => `Removed the PIN of ${person(who)}`],
  'read-person-removal': ['prepare the removal of a person'],
  'remove-person': ['remove a person', (who, { person }) => `Removed ${person(who)}`],
  'trust-groups-header': ["trust the proxy's groups header", (header) => `Trusted the proxy's header ${header}`],
  'end-session': ["end somebody's session", (who, { person }) => `Ended the session of ${person(who)}`],
  'close-library': ['close the library', closed],
  'open-library': ['end the maintenance', () => 'Opened the library'],
  'set-limits': ['change the limits', (text) => `Changed the limits${listed(text)}`],
  'set-video': ['change the quality', changedQuality],
  'set-graphics': [
    'choose the GPU and codec',
    (choice) => `Chose the GPU and codec (${choice.replaceAll(/\bauto\b/g, 'automatic')})`,
  ],
  'set-saves-limits': ['change the limits of copies', changedSavesLimits],

  share: ['share or hide games', shared],
  'search-games': ['search the found games'],
  'edit-game': ['edit a game', (text, { game }) => `Edited ${game(fieldsOf(text).get('game') ?? '')}${listed(text)}`],
  'set-cover': ['change a cover', (id, { game }) => `Changed the cover of ${game(id)}`],
  'read-covers': ['check for missing covers'],
  'fetch-covers': ['fetch covers', (server) => `Started to fetch covers from ${server}`],
  'stop-covers': ['stop fetching covers', (server) => `Stopped fetching covers from ${server}`],
  'set-folders': [
    'change the folders with games',
    (list) => `Changed the added folders with games to ${list || 'none'}`,
  ],
  'list-programs': ['search for programs'],
  'read-program': ['examine a program'],
  'set-program': ["choose a game's program", (path) => `Chose ${path} as a game's program`],
  'remove-program': ['remove a game', (path) => `Removed the game ${path}`],
  'list-installers': ['search for installers'],
  install: ['start an installation', (text) => `Started to install ${split(text, ': ')[0]}`],
  'confirm-install': ['confirm an installation', (title) => `Confirmed the installation of ${title}`],
  'end-install': ['close an installation', (path) => `Closed the installation of ${path}`],
  'set-network': ["change a game's network", changedNetwork],
  'confirm-file': ['confirm a game file', (path) => `Confirmed the game file ${path}`],
  'confirm-same-game': ['confirm that a game is an earlier one', confirmedSame],
}

const FIELDS: Readonly<Record<string, (value: string) => string>> = {
  name: (name) => `name ${name}`,
  title: (title) => `title ${title}`,
  role: (role) => role,
  groups: (groups) => (groups === '' ? 'no groups' : `groups ${groups.replaceAll(',', ', ')}`),
  sessions: (count) =>
    count === '0' ? 'automatic number of sessions' : `${counted(Number(count), 'session')} at once`,
  minutesPerSession: (count) => `${count === '0' ? 'no limit' : `${count} min`} per session`,
  minutesPerDay: (count) => `${count === '0' ? 'no limit' : `${count} min`} per day`,
  timeZone: (zone) => `time zone ${zone}`,
  visitors: (count) => counted(Number(count), 'visitor'),
  minutes: (count) => `${count} min each`,
  seats: (count) => counted(Number(count), 'player'),
  needsKeyboard: (needs) => `needs ${needs === 'true' ? 'a' : 'no'} keyboard`,
  gamepadPreset: (preset) => `gamepad ${preset}`,
}
/** Only the portal's own names begin a field, because a name or title may contain `=`. */
const FIELD_START = new RegExp(`(?:^| )(${[...Object.keys(FIELDS), 'game', 'isShared', 'validMinutes'].join('|')})=`)

/** Reads `name=value name=value`. */
function fieldsOf(text: string): Map<string, string> {
  const [, ...parts] = text.split(FIELD_START)
  return new Map(parts.flatMap((name, at) => (at % 2 === 0 ? [[name, parts[at + 1] ?? ''] as const] : [])))
}

function listed(text: string): string {
  const facts = [...fieldsOf(text)].flatMap(([name, value]) => FIELDS[name]?.(value) ?? [])
  return facts.length === 0 ? '' : ` (${facts.join('; ')})`
}

function split(text: string, separator: string): [before: string, after: string] {
  const [before = '', ...rest] = text.split(separator)
  return [before, rest.join(separator)]
}

function answered(text: string, { person }: Names): string {
  const who = person(text.replace(/: (yes|no)$/, ''))
  return text.endsWith(': yes') ? `Let ${who} play along` : `Declined the request of ${who} to play along`
}

function removedVisitor(who: string, { person }: Names): string {
  return `Removed ${who === 'guest link' || who === 'phone' ? `a ${who}` : person(who)} from their session`
}

/** `nestri invite` logs only the game. */
function madeTestLink(text: string, { game }: Names): string {
  return `Made a link for testers of ${game(fieldsOf(text).get('game') ?? text)}${listed(text)}`
}

function uploaded(text: string, { game }: Names): string {
  const [, id] = split(text, ' ')
  return id === '' ? 'Uploaded saves' : `Uploaded a save of ${game(id)}`
}

function assigned(text: string, { person }: Names): string {
  const [home, who] = split(text, ' to ')
  return `Gave the home ${home} to ${person(who)}`
}

function editedPerson(text: string, { person }: Names): string {
  const [who, fields] = split(text, ': ')
  return `Edited ${person(who)}${listed(fields)}`
}

function closed(text: string): string {
  const [, seconds = '0', message = text] = /^in (\d+) s: (.*)$/.exec(text) ?? []
  const time = Number(seconds) >= 60 ? `${Math.round(Number(seconds) / 60)} min` : `${seconds} s`
  return `Closed the library, with ${time} to save and the message “${message}”`
}

function changedQuality(text: string): string {
  const [usual, most] = split(text, ', at most ').map((mode) => {
    const value = (name: string): number => Number(new RegExp(`${name}=(\\d+)`).exec(mode)?.[1])
    return `${value('heightPixels')}p, ${value('framerate')} fps and ${value('maxKbps') / 1_000} Mbit/s`
  })
  return `Changed the default quality to ${usual}, and its limit to ${most}`
}

function changedSavesLimits(text: string): string {
  const [bytes = 0, fileBytes = 0, files = 0] = (text.match(/\d+/g) ?? []).map(Number)
  return `Limited each copy of saves to ${formatBytes(bytes)}, ${formatBytes(fileBytes)} per file and ${counted(files, 'file')}`
}

function shared(text: string, { game }: Names): string {
  const [games, rest] = split(text, ': ')
  const fields = fieldsOf(rest)
  if (fields.get('isShared') === 'false') return `Hid ${game(games)}`
  // Without groups it need not be everybody, because a game may have kept its own.
  const groups = fields.get('groups')?.replaceAll(',', ', ')
  return `Shared ${game(games)}${groups ? ` with ${groups}` : ''}`
}

function changedNetwork(text: string, { game }: Names): string {
  const [games, network] = split(text, ': ')
  const choice = Object.hasOwn(NETWORK_TEXTS, network) ? `“${NETWORK_TEXTS[network as Network]}”` : 'the default'
  return `Changed the network of ${game(games)} to ${choice}`
}

function confirmedSame(text: string, { game }: Names): string {
  const [id, folder] = split(text, ': ')
  return `Confirmed that ${game(id)} is the game that was in the folder ${folder}`
}
