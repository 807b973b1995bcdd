// SPDX-License-Identifier: Apache-2.0
// Every route below `/portal/`, with who may call it, how large its body may be, and how often. routes.ts enforces it.

import { MAX_COVER_CHARS, RESULT_PART_BYTES, UPLOAD_PART_BYTES } from '@nestri/protocol/library'
import type { Command, GetPath } from '@nestri/protocol/library'
import type { SignInMethod } from '../state/metrics.ts'
import type { RateName } from './rates.ts'

/**
 * Each kind needs what the one before needs, and more:
 * `device` a valid token, `signed-in` a profile that no PIN locks, `player` a person whom the host has let in, `account` a
 * device that did not sign in by code, and `host` that role. `gateway` stands apart, and needs only its secret.
 * `playtest` is a host, or a token for playtests. `collector` has the token for one session's files.
 */
export type CallerKind =
  'anybody' | 'device' | 'signed-in' | 'player' | 'account' | 'host' | 'playtest' | 'gateway' | 'collector'

export interface Route {
  method: 'GET' | 'POST'
  caller: CallerKind
  maxBodyChars: number
  /** Counts every request: by person if it needs a sign-in, else by network. Hosts may send any number of commands. */
  rate: RateName | 'unlimited'
  /** Counts wrong secrets in the same way, also those of hosts. */
  guesses?: RateName
  /** Its change counts at once, also while the disk is full. Other changes are refused unless they can be stored. */
  fromMemory?: true
  /** Its label in the metric of sign-ins. */
  signIn?: SignInMethod
  /** Its refusals are routine, and stay out of the audit log. */
  isQuiet?: true
  /** A browser navigates to it, so a refusal leads back to the page. */
  isNavigation?: true
}

export type RoutePath = GetPath | Command

const BODY_CHARS = 4_096
/** Enough for the ids of all games. */
const GAME_LIST_CHARS = 512 * 1024

function get(caller: CallerKind, rate: Route['rate'], more: Partial<Route> = {}): Route {
  return { method: 'GET', caller, rate, maxBodyChars: 0, ...more }
}

function post(caller: CallerKind, rate: Route['rate'], more: Partial<Route> = {}): Route {
  return { method: 'POST', caller, rate, maxBodyChars: BODY_CHARS, ...more }
}

/** Ending and signing out are unlimited, so that a stolen device cannot use up its owner's means against it. */
export const ROUTES: Readonly<Record<RoutePath, Route>> = {
  me: get('anybody', 'unlimited'),
  events: get('signed-in', 'unlimited'),
  game: get('player', 'unlimited', { isQuiet: true }),
  'covers/:id': get('signed-in', 'unlimited', { isQuiet: true }),
  'oidc-login': get('anybody', 'sign-ins', { signIn: 'oidc', isNavigation: true }),
  'oidc-callback': get('anybody', 'sign-ins', { signIn: 'oidc', isNavigation: true }),
  'proxy-login': get('anybody', 'unlimited', { guesses: 'sign-ins', signIn: 'proxy', isNavigation: true }),

  'read-invite': post('anybody', 'unlimited', { guesses: 'wrong links', signIn: 'invite' }),
  'accept-invite': post('anybody', 'unlimited', { guesses: 'wrong links', signIn: 'invite' }),
  'new-code': post('anybody', 'new codes'),
  'poll-code': post('anybody', 'unlimited', { isQuiet: true }),
  'guest-pass': post('anybody', 'unlimited', { guesses: 'wrong links' }),
  'read-guest': post('anybody', 'unlimited', { guesses: 'wrong links', isQuiet: true }),
  'join-phone': post('anybody', 'unlimited', { guesses: 'wrong links' }),
  'read-party': post('anybody', 'unlimited', { guesses: 'wrong links', isQuiet: true }),
  'join-party': post('anybody', 'unlimited', { guesses: 'wrong links' }),
  'leave-party': post('anybody', 'unlimited', { guesses: 'wrong links', isQuiet: true }),
  'read-test': post('anybody', 'unlimited', { guesses: 'wrong links', isQuiet: true }),
  'play-test': post('anybody', 'unlimited', { guesses: 'wrong links', isQuiet: true }),
  'test-pass': post('anybody', 'unlimited', { guesses: 'wrong links', isQuiet: true }),
  'end-test': post('anybody', 'unlimited', { guesses: 'wrong links', isQuiet: true, fromMemory: true }),
  'rate-test': post('anybody', 'unlimited', { guesses: 'wrong links', isQuiet: true, maxBodyChars: 2 * BODY_CHARS }),
  'add-result-files': post('collector', 'unlimited', { isQuiet: true, maxBodyChars: 1.5 * RESULT_PART_BYTES }),
  switch: post('device', 'commands', { fromMemory: true }),
  lock: post('device', 'unlimited', { fromMemory: true }),
  'sign-out': post('signed-in', 'unlimited', { fromMemory: true }),

  play: post('player', 'commands'),
  end: post('player', 'unlimited', { fromMemory: true }),
  favourite: post('player', 'commands'),
  dismiss: post('player', 'commands', { fromMemory: true }),
  pass: post('player', 'commands', { fromMemory: true }),
  'phone-code': post('player', 'commands'),
  'use-as-gamepad': post('player', 'commands'),
  'set-screen': post('player', 'commands', { fromMemory: true }),
  open: post('player', 'commands', { fromMemory: true }),
  ask: post('player', 'requests to play along'),
  'list-friends': post('player', 'commands', { fromMemory: true }),
  'invite-friend': post('player', 'commands'),
  'revoke-party-link': post('player', 'unlimited', { fromMemory: true }),
  answer: post('player', 'commands'),
  'remove-visitor': post('player', 'commands', { fromMemory: true }),

  'guest-link': post('account', 'commands'),
  'party-link': post('account', 'commands'),
  'read-code': post('account', 'commands', { guesses: 'wrong codes', signIn: 'code' }),
  'confirm-code': post('account', 'commands', { guesses: 'wrong codes', signIn: 'code' }),
  rename: post('account', 'commands'),
  'set-pin': post('account', 'commands'),
  'read-device-removal': post('account', 'unlimited', { fromMemory: true }),
  'remove-device': post('account', 'unlimited', { fromMemory: true }),

  'offer-pairing': post('gateway', 'pairing requests'),
  'await-pin': post('gateway', 'unlimited'),
  'finish-pairing': post('gateway', 'unlimited', { signIn: 'moonlight' }),
  'list-pairings': post('account', 'unlimited'),
  'confirm-pairing': post('account', 'pairing attempts'),
  'read-pairing': post('account', 'unlimited', { isQuiet: true }),

  'list-saves': post('player', 'commands'),
  'read-saves': post('player', 'requests for saved games'),
  'restore-saves': post('player', 'requests for saved games'),
  'attach-saves': post('player', 'requests for saved games'),
  'read-job': post('player', 'unlimited', { isQuiet: true }),
  'download-saves': post('account', 'requests for saved games'),
  'saves-file': get('account', 'requests for saved games'),
  'upload-saves': post('account', 'requests for saved games'),
  'upload-part': post('account', 'unlimited', { maxBodyChars: 2 * UPLOAD_PART_BYTES }),
  'confirm-upload': post('account', 'requests for saved games'),
  'list-homes': post('host', 'unlimited'),
  'measure-home': post('host', 'unlimited'),
  'assign-home': post('host', 'unlimited'),
  'delete-home': post('host', 'unlimited'),

  'read-handle': post('host', 'unlimited'),
  invite: post('host', 'unlimited'),
  'invite-again': post('host', 'unlimited'),
  'add-test-link': post('playtest', 'unlimited'),
  'revoke-test-link': post('playtest', 'unlimited', { fromMemory: true }),
  'list-test-links': post('playtest', 'unlimited'),
  'list-results': post('playtest', 'unlimited'),
  'result-file': get('playtest', 'unlimited', { isQuiet: true }),
  'add-test-token': post('host', 'unlimited'),
  'revoke-test-token': post('host', 'unlimited', { fromMemory: true }),
  'edit-person': post('host', 'unlimited'),
  'remove-pin': post('host', 'unlimited'),
  'trust-groups-header': post('host', 'unlimited'),
  'read-person-removal': post('host', 'unlimited', { fromMemory: true }),
  'remove-person': post('host', 'unlimited', { fromMemory: true }),
  'end-session': post('host', 'unlimited', { fromMemory: true }),
  'close-library': post('host', 'unlimited', { fromMemory: true }),
  'open-library': post('host', 'unlimited', { fromMemory: true }),
  'set-limits': post('host', 'unlimited'),
  'set-video': post('host', 'unlimited'),
  'set-saves-limits': post('host', 'unlimited'),
  'set-graphics': post('host', 'unlimited'),
  share: post('host', 'unlimited', { maxBodyChars: GAME_LIST_CHARS }),
  'search-games': post('host', 'unlimited', { fromMemory: true }),
  'edit-game': post('host', 'unlimited'),
  'set-cover': post('host', 'unlimited', { maxBodyChars: MAX_COVER_CHARS + BODY_CHARS }),
  'read-covers': post('host', 'unlimited', { isQuiet: true }),
  'fetch-covers': post('host', 'unlimited'),
  'stop-covers': post('host', 'unlimited'),
  'set-folders': post('host', 'unlimited', { maxBodyChars: GAME_LIST_CHARS }),
  'list-programs': post('host', 'unlimited'),
  'read-program': post('host', 'unlimited', { isQuiet: true }),
  'set-program': post('host', 'unlimited', { maxBodyChars: 4 * BODY_CHARS }),
  'remove-program': post('host', 'unlimited'),
  'list-installers': post('host', 'unlimited'),
  install: post('host', 'unlimited'),
  'confirm-install': post('host', 'unlimited'),
  'end-install': post('host', 'unlimited'),
  'set-network': post('host', 'unlimited', { maxBodyChars: GAME_LIST_CHARS }),
  'confirm-file': post('host', 'unlimited'),
  'confirm-same-game': post('host', 'unlimited'),
}

export function needsSignIn({ caller }: Route): boolean {
  return caller !== 'anybody' && caller !== 'gateway' && caller !== 'collector'
}

/** The table's key for a request, or undefined if no route has this method and path. */
export function findRoute(method: string, path: string): RoutePath | undefined {
  const key = (path.startsWith('covers/') ? 'covers/:id' : path) as RoutePath
  return Object.hasOwn(ROUTES, key) && ROUTES[key].method === method ? key : undefined
}
