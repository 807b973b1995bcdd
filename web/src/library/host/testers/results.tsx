// SPDX-License-Identifier: Apache-2.0
// The records of testers' sessions, by game and build. Testers and their games wrote the texts, so all are shown as text.

import { formatBytes, RESULT_LIMITS } from '@nestri/protocol/library'
import type { TestResult, TestResults } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { counted } from '../../../shared/text.ts'
import { findGame } from '../../data/play.ts'
import { send } from '../../data/portal.ts'
import { Button } from '../../parts/controls.tsx'
import { useAnswer } from '../../parts/hooks.ts'
import { Section } from '../../parts/page.tsx'
import { durationText, groupResults, HOST_END_TEXTS, lagText, type ResultGroup, totalsText } from './result-groups.ts'

const PAGE = 20
/** A crowd changes the records many times a second, and each answer has all of them. */
const REFRESH_MS = 2_000
const TURN_HINT = 'If this happens often, set up a TURN server: see docs/networking.md.'

export function Results({ version }: { version: number | undefined }): VNode {
  const { value, problem } = useResults(version)
  const { results, dropped = 0 } = value ?? {}
  const groups = useMemo(() => groupResults(results ?? []), [results])
  const [shown, more] = usePages(groups, 'More builds')
  return (
    <Section title="Results">
      {problem !== undefined && <p class="callout">{problem}</p>}
      {results?.length === 0 && <p class="panel">Each session of a tester leaves a record here.</p>}
      {dropped > 0 && (
        <p class="callout">
          The limits have dropped the oldest {counted(dropped, 'record')}. The library keeps at most{' '}
          {RESULT_LIMITS.records.toLocaleString('en')} records, for {RESULT_LIMITS.days} days, and fewer if their texts
          are long.
        </p>
      )}
      {shown.map((group, at) => (
        <Group key={group.key} group={group} isNewest={at === 0} />
      ))}
      {more}
    </Section>
  )
}

/** The last answer stays while the next one loads. A request is never given up for a newer version, so slow ones arrive too. */
function useResults(version: number | undefined): { value: TestResults | undefined; problem: string | undefined } {
  const [asked, setAsked] = useState(version)
  const [last] = useState<{ value?: TestResults; atMs: number }>({ atMs: 0 })
  const { value, problem } = useAnswer(async () => await send('list-results', {}), String(asked))
  if (value !== undefined && value !== last.value) Object.assign(last, { value, atMs: performance.now() })
  const isAnswered = (value ?? problem) !== undefined
  useEffect(() => {
    if (!isAnswered || version === asked) return undefined
    const timer = setTimeout(() => setAsked(version), last.atMs + REFRESH_MS - performance.now())
    return () => clearTimeout(timer)
  }, [version, asked, isAnswered])
  return { value: last.value, problem }
}

/** The beginning of a list, and the button for more. A list that grew by scrolling would hide what follows it. */
function usePages<T>(all: readonly T[], label: string): [T[], VNode | false] {
  const [count, setCount] = useState(PAGE)
  const more = count < all.length && (
    <div class="actions">
      <Button onClick={() => setCount(2 * count)}>
        {label} ({all.length - count})
      </Button>
    </div>
  )
  return [all.slice(0, count), more]
}

function Group({ group: { game, build, results }, isNewest }: { group: ResultGroup; isNewest: boolean }): VNode {
  const [isOpen, setOpen] = useState(isNewest)
  const [shown, more] = usePages(results, 'More sessions')
  const totals = useMemo(() => totalsText(results), [results])
  return (
    <details class="results" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <strong>
          <bdi>{findGame(game)?.title ?? game}</bdi>
          {build !== '' && <bdi>, build {build}</bdi>}
        </strong>
        <small>{totals}</small>
      </summary>
      <div class="stack">
        <ul class="rows">{isOpen && shown.map((result) => <Result key={result.session} result={result} />)}</ul>
        {more}
      </div>
    </details>
  )
}

function Result({ result }: { result: TestResult }): VNode {
  const { session, tester, linkName, startedUnixMs, playedSeconds, end, lag, rating, feedback, detail, output } = result
  const facts = [
    new Date(startedUnixMs).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' }),
    `${durationText(playedSeconds)} played`,
    lag && lagText(lag),
  ]
  return (
    <li>
      <div class="row-text">
        <bdi>
          Tester {tester}
          {linkName !== '' && ` of ${linkName}`}
        </bdi>
        <p>{facts.filter(Boolean).join(' · ')}</p>
      </div>
      {rating !== undefined && <span class="chip">Rated {rating} of 5</span>}
      <p class="row-note">
        <strong>{end === undefined ? 'Still running.' : HOST_END_TEXTS[end]}</strong>{' '}
        <bdi>{detail ?? (end === 'unreachable' && TURN_HINT)}</bdi>
      </p>
      {feedback && <blockquote dir="auto">{feedback}</blockquote>}
      {output && <pre class="output">{output}</pre>}
      {result.files?.map(({ name, bytes }) => (
        <a
          key={name}
          class="button"
          download={name}
          href={`portal/result-file?${new URLSearchParams({ session, name })}`}
        >
          <bdi>{name}</bdi> ({formatBytes(bytes)})
        </a>
      ))}
      {result.filesNote !== undefined && <p class="row-note">{result.filesNote}</p>}
    </li>
  )
}
