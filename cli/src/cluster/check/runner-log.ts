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
const PNG_SIGNATURE = Buffer.from('89504e470d0a1a0a', 'hex')
const TOO_OLD = "its runner's image is older than the check. Use the images of this version, or rebuild yours on them"

const runnerLine = v.pipe(
  v.string(),
  v.parseJson(),
  v.variant('type', [
    v.object({ type: v.literal('status'), step: v.literal('game') }),
    v.object({
      type: v.literal('check'),
      state: v.picklist(['waiting', 'picture', 'screenshot', 'passed', 'failed']),
      problem: v.optional(v.string(), 'the runner gave no reason'),
      output: v.optional(v.array(v.string()), []),
      part: v.optional(v.string(), ''),
      pngBytes: v.optional(v.number(), 0),
    }),
  ]),
)

type RunnerLine = v.InferOutput<typeof runnerLine>

export class RunnerLog {
  /** Stays once it is set. */
  verdict: Verdict | undefined
  hasPicture = false
  /** The game's last lines. Undefined until a runner has written anything. */
  output: string[] | undefined
  /** Why the cluster did not deliver the log at the last attempt, although the runner had started. */
  readError: string | undefined
  #isChecking = false

  /** Takes the end of the log, which may overlap the one before. */
  read(text: string): void {
    if (text === '' || this.verdict !== undefined) return
    // The last line may be incomplete.
    const lines = text.split('\n').slice(0, -1)
    const reports = lines.map(parseLine)
    const end = reports.findIndex((report) => report?.type === 'check' && ['passed', 'failed'].includes(report.state))
    const output = (end < 0 ? lines : lines.slice(0, end))
      .filter((line) => line.startsWith(GAME_OUTPUT_PREFIX) && line.trimEnd().length > GAME_OUTPUT_PREFIX.length)
      .slice(-LAST_LINES)
      .map((line) => bounded(line.slice(GAME_OUTPUT_PREFIX.length)))
    if (output.length > 0 || this.output === undefined) this.output = output
    const parts: Buffer[] = []
    for (const report of reports) if (report !== undefined) this.verdict ??= this.#onReport(report, parts)
  }

  /** @param parts collects the screenshot, which comes before the verdict */
  #onReport(report: RunnerLine, parts: Buffer[]): Verdict | undefined {
    if (report.type === 'status') return this.#isChecking ? undefined : { problem: TOO_OLD }
    const { state, problem, output, part, pngBytes } = report
    this.#isChecking = true
    this.hasPicture ||= state === 'picture'
    if (state === 'screenshot') parts.push(Buffer.from(part, 'base64'))
    if (state !== 'passed' && state !== 'failed') return undefined
    const png = Buffer.concat(parts)
    const isWhole = png.length === pngBytes && png.subarray(0, PNG_SIGNATURE.length).equals(PNG_SIGNATURE)
    return {
      problem: state === 'failed' ? bounded(problem) : undefined,
      output: this.#withLastWords(output.slice(-LAST_LINES).map(bounded)),
      png: isWhole ? png : undefined,
    }
  }

  /** The log drops the lines of a game that prints too fast. The report's few lines are always the last ones. */
  #withLastWords(lastWords: readonly string[]): readonly string[] {
    const logged = this.output ?? []
    const isComplete = lastWords.every((line, index) => logged.at(index - lastWords.length)?.startsWith(line))
    return isComplete ? logged : lastWords
  }
}

function parseLine(line: string): RunnerLine | undefined {
  const result = line.startsWith('{"type"') ? v.safeParse(runnerLine, line) : undefined
  return result?.success === true ? result.output : undefined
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
