// SPDX-License-Identifier: Apache-2.0
// Which files a push leaves out, by default and by the user's patterns, and how it names them. Pure.

import { posix } from 'node:path'

export interface Patterns {
  exclude?: readonly string[] | undefined
  include?: readonly string[] | undefined
}

export interface LeftOut {
  path: string
  /** Completes "Left out as". */
  reason: string
}

export const SECRET = 'secret'
const EXCLUDED = 'you asked with --exclude'
/** By the name of a file or folder. */
const DEFAULTS: readonly [reason: string, name: RegExp][] = [
  [SECRET, /^\.env|^\.(ssh|aws|azure|gnupg|kube|docker|netrc|npmrc|pypirc|git-credentials)$/i],
  [SECRET, /^(id_(rsa|dsa|ecdsa|ed25519)|butler_creds|export_credentials\.cfg)$|\.(p12|ppk|jks|keystore)$/i],
  ['version control', /^\.(git(ignore|attributes|modules)?|svn|hg(ignore)?|bzr|jj|plastic|p4(config|ignore))$/i],
  ['not for shipping', /_(BackUpThisFolder_ButDontShipItWithYourGame|DoNotShip)$/i],
  ['debug symbols', /.\.(pdb|debug|dbg|dwp|dsym|(dll|exe)\.mdb)$/i],
]
/** Secrets get more, because a game may need one of them, and only its author knows. */
const MAX_NAMED = { secret: 20, other: 5 }

/** A pattern without a slash matches a name at any depth. One with a slash counts from the build's folder. */
class Pattern {
  hasMatched = false
  readonly text: string
  readonly isPath: boolean
  readonly #glob: string

  constructor(text: string) {
    const trimmed = text.replace(/\/+$/, '')
    this.text = text
    this.isPath = trimmed.includes('/')
    this.#glob = trimmed.replace(/^\.?\//, '')
  }

  matches(path: string): boolean {
    // Node's wildcards skip names that begin with a dot, so both sides get another character in its place.
    const plain = (text: string): string => text.replaceAll('.', '\ue000')
    const subject = this.isPath ? path : posix.basename(path)
    const matches = subject === this.#glob || posix.matchesGlob(plain(subject), plain(this.#glob))
    this.hasMatched ||= matches
    return matches
  }
}

/** What holds for a file, or for a folder and its content. */
export interface Verdict {
  /** Undefined if it is pushed. */
  reason?: string | undefined
  /** Whether the user has decided, so that no default applies. */
  isChosen?: boolean
}

/** `--exclude` wins over `--include`, and that over the defaults. */
export class Selection {
  readonly #exclude: Pattern[]
  readonly #include: Pattern[]

  constructor({ exclude = [], include = [] }: Patterns = {}) {
    this.#exclude = exclude.map((text) => new Pattern(text))
    this.#include = include.map((text) => new Pattern(text))
  }

  /** @param above the verdict of its folder */
  judge(path: string, above: Verdict): Verdict {
    const anyOf = (patterns: readonly Pattern[]): boolean => patterns.filter((one) => one.matches(path)).length > 0
    if (anyOf(this.#exclude)) return { reason: EXCLUDED, isChosen: true }
    // Otherwise `--include '*.pdb'` would also take those from a folder that must not be shipped.
    if (anyOf(this.#include.filter(({ isPath }) => isPath || above.reason === undefined))) return { isChosen: true }
    if (above.isChosen === true || above.reason !== undefined) return above
    const name = posix.basename(path)
    return { reason: DEFAULTS.find(([, pattern]) => pattern.test(name))?.[0] }
  }

  /** Whether something within a folder with this verdict may be pushed. */
  enters({ reason, isChosen }: Verdict): boolean {
    return reason === undefined || (isChosen !== true && this.#include.some(({ isPath }) => isPath))
  }

  /** A sentence for each pattern that has matched nothing so far. A mistyped one may publish what it should hide. */
  unmatched(): string[] {
    return Object.entries({ exclude: this.#exclude, include: this.#include }).flatMap(([option, patterns]) =>
      patterns.filter(({ hasMatched }) => !hasMatched).map(({ text }) => `--${option} ${text} matches nothing.`),
    )
  }
}

/** One line for each reason, so that a thousand files of one kind hide none of another. */
export function describeLeftOut(leftOut: readonly LeftOut[]): string[] {
  const lines = [...Map.groupBy(leftOut, ({ reason }) => reason)].map(([reason, all]) => {
    // The first of each extension comes first, so that an odd file is named.
    const firsts = [...Map.groupBy(all, ({ path }) => posix.extname(path)).values()].map(([first]) => first)
    const named = [...new Set([...firsts, ...all])].slice(0, MAX_NAMED[reason === SECRET ? 'secret' : 'other'])
    const more = all.length > named.length ? ` and ${all.length - named.length} more` : ''
    return `Left out as ${reason}: ${named.map((one) => one?.path).join(', ')}${more}`
  })
  const isDefault = leftOut.some(({ reason }) => DEFAULTS.some(([one]) => one === reason))
  return isDefault
    ? [...lines, 'If the game needs one of these, add --include with its name. Players may read it.']
    : lines
}
