// SPDX-License-Identifier: Apache-2.0
// YAML as kubectl reads it: version 1.1 with the exceptions that its library makes, so that a file means the same with and
// without a cluster. Pure.

import { isScalar, Lexer, LineCounter, parseAllDocuments } from 'yaml'
import type { CollectionTag, Document, DocumentOptions, ParseOptions, ScalarTag, SchemaOptions, Tags } from 'yaml'
import type { TextProblem } from './room-text.ts'

/** How a file is read. */
export type Rules = 'kubectl' | 'yaml-1.2'

/** Pieces of YAML that no room has; a parser takes minutes and gigabytes for a megabyte of them. */
const MAX_TOKENS = 20_000
/** Aliases that a file may use; a few of them can stand for millions of values. */
const MAX_ALIASES = 100

/** What a file holds beside its comments. */
export interface Documents {
  ok: true
  documents: { document: Document.Parsed; value: unknown }[]
  lines: LineCounter
}

type Tag = CollectionTag | ScalarTag

const OCTAL: ScalarTag = {
  tag: 'tag:yaml.org,2002:int',
  default: true,
  test: /^[-+]?0o[0-7]+$/,
  resolve: (text) => Number.parseInt(text.replace('0o', ''), 8),
}

/** Times and dates are texts for kubectl. */
function isTime({ tag, format }: Tag & { format?: string }): boolean {
  return format === 'TIME' || tag === 'tag:yaml.org,2002:timestamp'
}

const OPTIONS: Readonly<Record<Rules, ParseOptions & DocumentOptions & SchemaOptions>> = {
  kubectl: {
    version: '1.1',
    customTags: (tags: Tags) => [OCTAL, ...tags.filter((tag) => typeof tag === 'string' || !isTime(tag))],
  },
  'yaml-1.2': {},
}

/**
 * Reads all documents of a file; those without content are left out.
 * @param count multiplies the limit on its length
 */
export function readDocuments(
  text: string,
  rules: Rules,
  count = 1,
): Documents | { ok: false; problems: TextProblem[] } {
  const whole = (message: string): { ok: false; problems: TextProblem[] } => ({
    ok: false,
    problems: [{ line: 1, column: 1, message }],
  })
  let tokens = 0
  for (const _ of new Lexer().lex(text))
    if (++tokens > MAX_TOKENS * count) return whole('the file is too long for a room')
  const lines = new LineCounter()
  const parsed = parseAllDocuments(text, {
    lineCounter: lines,
    prettyErrors: false,
    stringKeys: true,
    ...OPTIONS[rules],
  })
  const documents = (Array.isArray(parsed) ? parsed : []).filter(
    ({ contents, errors }) => errors.length > 0 || !(isScalar(contents) && contents.value === null),
  )
  const problems = documents
    .flatMap(({ errors }) => errors)
    .map(({ pos, message }) => {
      const { line, col } = lines.linePos(pos[0])
      return { line, column: col, message: `is not YAML: ${message}` }
    })
  if (problems.length > 0) return { ok: false, problems: slashComments(text) ?? problems }
  try {
    const read = documents.map((document) => ({
      document,
      value: document.toJS({ maxAliasCount: MAX_ALIASES }) as unknown,
    }))
    return { ok: true, documents: read, lines }
  } catch (error) {
    return whole(`is not YAML: ${error instanceof Error ? error.message : String(error)}`)
  }
}

/** Editors allow these in JSON. The parser stumbles only in later lines, and does not name them. */
function slashComments(text: string): TextProblem[] | undefined {
  const line = text.split('\n').findIndex((one) => /^\s*\/[/*]/.test(one)) + 1
  return line === 0 ? undefined : [{ line, column: 1, message: 'a comment must begin with #' }]
}

/** What pages and programs add to a file that is copied from them, at the end of each match. */
const ADDED: readonly [RegExp, string][] = [
  [/^ *`(?=``)/m, 'this is a line of Markdown: remove the lines that begin with ```'],
  // Spaces that are letters for YAML, where a real one belongs: in front of a line, or behind `:`, `-` or `,`.
  [
    /(?:^[ -]*|[:,[{-] *)[\u00a0\u2000-\u200b\u202f\u3000\ufeff]/m,
    'this is a special space, as web pages and office programs write it: type an ordinary one',
  ],
]

/** Names the first of it; asked where a file cannot be read. */
export function addedByCopying(text: string): TextProblem | undefined {
  for (const [pattern, message] of ADDED) {
    const found = pattern.exec(text)
    if (found === null) continue
    const before = text.slice(0, found.index + found[0].length - 1)
    return { line: before.split('\n').length, column: before.length - before.lastIndexOf('\n'), message }
  }
  return undefined
}
