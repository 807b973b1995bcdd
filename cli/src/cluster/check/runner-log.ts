// SPDX-License-Identifier: Apache-2.0
// Reads the log of a check's runner: the game's output, and the reports of streamer/src/runner/check. The game runs as
// the same user and could write any line, so each is bounded, checked and made printable. Pure.

import { GAME_OUTPUT_PREFIX } from '@nestri/protocol'
import { printable } from '@nestri/runtime'
import * as v from 'valibot'

export interface Verdict {
  /** Undefined = the game has passed. */
  problem?: string | undefined
  /** The game's last lines. Undefined if no runner has started. */
  output?: readonly string[] | undefined
  png?: Buffer | undefined
}

const LAST_LINES = 20
const MAX_TEXT_CHARS = 2_000
/** A report with a screenshot that does not compress has 8.3 MB. */
const MAX_LINE_BYTES = 12 * 1024 * 1024
const NEWLINE = 0x0a
const PNG_SIGNATURE = Buffer.from('89504e470d0a1a0a', 'hex')
const TOO_OLD = "its runner's image is older than the check. Use the images of this version, or rebuild yours on them"

const runnerLine = v.pipe(
  v.string(),
  v.parseJson(),
  v.variant('type', [
    v.object({ type: v.literal('status'), step: v.literal('game') }),
    v.object({
      type: v.literal('check'),
      state: v.picklist(['waiting', 'picture', 'passed', 'failed']),
      problem: v.optional(v.string(), 'the runner gave no reason'),
      output: v.optional(v.array(v.string()), []),
      png: v.optional(v.string(), ''),
    }),
  ]),
)

export class RunnerLog {
  /** Stays once it is set. */
  verdict: Verdict | undefined
  hasPicture = false
  /** The game's last lines. Undefined until a runner has written anything. */
  output: string[] | undefined
  /** Why the cluster did not deliver the log at the last attempt, if that was its own fault. */
  readError: string | undefined
  #isChecking = false
  #pending: Buffer[] = []
  #pendingBytes = 0

  /** Takes the log from its beginning, until it ends or has a verdict. */
  async read(chunks: AsyncIterable<Buffer> | Iterable<Buffer>): Promise<void> {
    // A connection that broke may have left half a line.
    this.#takeLine(Buffer.alloc(0))
    let isFirst = true
    for await (const chunk of chunks) {
      if (isFirst) this.output = []
      isFirst = false
      this.#onChunk(chunk)
      if (this.verdict !== undefined) return
    }
  }

  #onChunk(chunk: Buffer): void {
    let start = 0
    for (let end; (end = chunk.indexOf(NEWLINE, start)) >= 0; start = end + 1)
      this.#onLine(this.#takeLine(chunk.subarray(start, end)))
    this.#pendingBytes += chunk.length - start
    if (this.#pendingBytes <= MAX_LINE_BYTES) this.#pending.push(chunk.subarray(start))
  }

  #takeLine(end: Buffer): string {
    const text = Buffer.concat([...this.#pending, end]).toString()
    this.#pending = []
    this.#pendingBytes = 0
    return text
  }

  #onLine(line: string): void {
    if (this.verdict !== undefined) return
    if (line.startsWith(GAME_OUTPUT_PREFIX)) {
      const text = bounded(line.slice(GAME_OUTPUT_PREFIX.length))
      if (text.trim() !== '') this.output = [...(this.output ?? []), text].slice(-LAST_LINES)
      return
    }
    const { success, output: report } = v.safeParse(runnerLine, line)
    if (!success) return
    if (report.type === 'status') {
      if (!this.#isChecking) this.verdict = { problem: TOO_OLD }
      return
    }
    this.#isChecking = true
    this.hasPicture ||= report.state === 'picture'
    if (report.state !== 'passed' && report.state !== 'failed') return
    const png = Buffer.from(report.png, 'base64')
    this.verdict = {
      problem: report.state === 'failed' ? bounded(report.problem) : undefined,
      output: this.#withLastWords(report.output.slice(-LAST_LINES).map(bounded)),
      png: png.subarray(0, PNG_SIGNATURE.length).equals(PNG_SIGNATURE) ? png : undefined,
    }
  }

  /** The log drops the lines of a game that prints too fast. The report's few lines are always the last ones. */
  #withLastWords(lastWords: readonly string[]): readonly string[] {
    const logged = this.output ?? []
    const isComplete = lastWords.every((line, index) => logged.at(index - lastWords.length)?.startsWith(line))
    return isComplete ? logged : lastWords
  }
}

function bounded(text: string): string {
  return printable(text.slice(0, MAX_TEXT_CHARS))
}

/** What a failed check prints. No line begins with the game's own text, because CI systems read commands there. */
export function failureText(game: string, problem: string, output: readonly string[] | undefined): string {
  const sentence = printable(`Game ${game} has failed the check: ${problem.replace(/[.\s]+$/, '')}.`)
  if (output === undefined) return sentence
  const lines = output.map((line) => GAME_OUTPUT_PREFIX + printable(line))
  return [sentence, lines.length === 0 ? 'The game has printed nothing.' : 'Its last output:', ...lines].join('\n')
}
