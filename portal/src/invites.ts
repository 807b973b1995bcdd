// SPDX-License-Identifier: Apache-2.0
// `nestri invite` and `results`, apart from how they reach the portal: by the launcher's control socket on one machine, and by a command in
// the portal's pod on a cluster.

import { fragmentValue } from '@nestri/protocol'
import { bytesOfFiles, hostCommands, TEST_LIMITS } from '@nestri/protocol/library'
import type { TestLinkView } from '@nestri/protocol/library'
import { ExitError, printable, standardOutput } from '@nestri/runtime'
import * as v from 'valibot'

const optionalText = v.optional(v.pipe(v.string(), v.maxLength(64, 'must have at most 64 characters')))

/** Of one `read-result-files`. Its answer is held in memory several times over, and its request fits a URL. */
export const MAX_READ_BYTES: number = 8 * 2 ** 20
export const MAX_READ_PARTS = 50
const amount = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const filePart = v.object({ session: v.string(), name: v.string(), start: amount, bytes: amount })
export type FilePart = v.InferOutput<typeof filePart>
/** `read-result-files` answers with one for each part. `base64` is missing if the file is no longer stored. */
export interface ReadPart {
  base64?: string
}

export const inviteRequest = v.variant('action', [
  v.object({ action: v.literal('invite'), ...v.omit(hostCommands.invite, ['handle']).entries }),
  v.object({ action: v.literal('add-test-link'), ...hostCommands['add-test-link'].entries }),
  /** By its secret, or else by an id or name in `which`. */
  v.object({ action: v.literal('revoke-test-link'), secret: optionalText, which: optionalText, game: optionalText }),
  v.object({ action: v.literal('list-test-links'), ...hostCommands['list-test-links'].entries }),
  v.object({ action: v.literal('list-results'), ...hostCommands['list-results'].entries }),
  v.object({
    action: v.literal('read-result-files'),
    parts: v.pipe(
      v.array(filePart),
      v.maxLength(MAX_READ_PARTS),
      v.check((parts) => bytesOfFiles(parts) <= MAX_READ_BYTES, 'are too large'),
    ),
  }),
])
export type InviteRequest = v.InferOutput<typeof inviteRequest>

export interface InviteAnswer {
  /** Set if one was asked for. */
  link?: string
  /** Sentences about what was done. */
  note: string
  /** What `--json` prints: the link with its view, an array of views, or the records. */
  data: object
}

/** Whether a request makes a link, which needs the library's address. */
export function makesLink({ action }: InviteRequest): boolean {
  return action === 'invite' || action === 'add-test-link'
}

export interface InviteOptions
  extends Partial<Record<(typeof FOR_TESTERS)[number] | 'game' | 'revoke', string | undefined>> {
  groups?: string | undefined
  list?: boolean
}

const EXIT_USAGE = 64
const FOR_TESTERS = ['name', 'visitors', 'minutes', 'sessions', 'expires'] as const
const MINUTES_PER_UNIT: Readonly<Record<string, number>> = { m: 1, h: 60, d: 24 * 60 }

function refuse(problem: string): never {
  throw new ExitError(EXIT_USAGE, printable(problem))
}

/**
 * The request for the arguments of `nestri invite`.
 * @throws {ExitError} 64 with the option that is wrong
 */
export function parseInvite(names: readonly string[], options: InviteOptions): InviteRequest {
  assertOneRequest(names, options)
  const { success, output, issues } = v.safeParse(inviteRequest, uncheckedRequest(names[0], options))
  if (success) return output
  const field = String(issues[0].path?.[0]?.key)
  const subject = field === 'name' && names.length > 0 ? 'The name' : `--${field === 'which' ? 'revoke' : field}`
  return refuse(`${subject} ${issues[0].message}.`)
}

function assertOneRequest(names: readonly string[], options: InviteOptions): void {
  const { game, revoke, groups, list = false } = options
  // With these, --game only narrows the choice.
  const others = Number(revoke !== undefined) + Number(list)
  if (names.length + (others || Number(game !== undefined)) !== 1)
    refuse('Give one of these: a name, in quotes if it has spaces; --game NAME; --revoke LINK; or --list.')
  const stray = FOR_TESTERS.find((option) => options[option] !== undefined)
  if (stray !== undefined && others > 0) refuse(`--${stray} is only for a new link.`)
  if (stray !== undefined && game === undefined) refuse(`--${stray} needs --game.`)
  if (names.length === 0 && groups !== undefined) refuse('--groups needs the name of a person.')
}

function uncheckedRequest(name: string | undefined, options: InviteOptions): object {
  const { game, revoke, groups = '', visitors, minutes, sessions, expires } = options
  const count = (text: string | undefined): number | undefined => (text === undefined ? undefined : Number(text))
  if (name !== undefined) return { action: 'invite', name, groups: groups.split(',').filter((one) => one.trim()) }
  if (options.list === true) return { action: 'list-test-links', ...(game !== undefined && { game }) }
  if (revoke !== undefined) {
    if (!/^https?:\/\//.test(revoke)) return { action: 'revoke-test-link', which: revoke, game }
    const secret = fragmentValue(URL.parse(revoke)?.hash ?? '', 'test')
    return { action: 'revoke-test-link', secret: secret ?? refuse('--revoke needs a whole link for testers.') }
  }
  const limits = { visitors: count(visitors), minutes: count(minutes), sessions: count(sessions) }
  return {
    action: 'add-test-link',
    game,
    ...(options.name !== undefined && { name: options.name }),
    ...limits,
    validMinutes: expires === undefined ? undefined : minutesOf(expires),
  }
}

function minutesOf(duration: string): number {
  const [, count, unit = ''] = /^(\d+)([mhd])$/.exec(duration) ?? []
  const minutes = Number(count) * (MINUTES_PER_UNIT[unit] ?? 0)
  const { max } = TEST_LIMITS.validMinutes
  if (minutes >= 1 && minutes <= max) return minutes
  return refuse(`--expires must be a time such as 90m, 12h or 7d, of at most ${max / (24 * 60)}d, not "${duration}".`)
}

/** Only the link, the list or the JSON goes to standard output, so that scripts can use it. */
export function printInvite({ link, note, data }: InviteAnswer, isJson: boolean): void {
  if (note !== '') process.stderr.write(`${printable(note)}\n`)
  const lines = Array.isArray(data) ? (data as TestLinkView[]).flatMap(linkLines) : link === undefined ? [] : [link]
  for (const line of isJson ? [JSON.stringify(data, undefined, 2)] : lines.map(printable))
    standardOutput.write(`${line}\n`)
}

export function utcMinute(unixMs: number): string {
  return `${new Date(unixMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`
}

function linkLines({
  id,
  name,
  game,
  title,
  state,
  expiresUnixMs,
  visitors,
  limits,
  problem,
  builds,
}: TestLinkView): string[] {
  const life = state === 'open' ? `open until ${utcMinute(expiresUnixMs)}` : state
  return [
    `${title === game ? game : `${title} (${game})`}: ${name === '' ? id : `${name} (${id})`}, ${life}, ${visitors} of ${limits.visitors} visitors`,
    ...(problem === undefined ? [] : [`  it starts no session now: ${problem}`]),
    ...builds.map(
      (build) =>
        `  build ${build.name || 'unknown'}: visits ${build.visits}, minutes ${build.minutes}, crashes ${build.crashes}`,
    ),
  ]
}
