// SPDX-License-Identifier: Apache-2.0
// Links for testers: making and revoking them, and what their visitors did with each build.

import { matcher, MAX_LINK_NAME_CHARS, TEST_LIMITS } from '@nestri/protocol/library'
import type { BuildView, CommandResult, TestLinkView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { act } from '../../data/portal.ts'
import { linkTo, store } from '../../data/store.ts'
import { Button, Field, Form, Search, Stepper } from '../../parts/controls.tsx'
import { Confirm, Dialog, LinkDialog } from '../../parts/dialog.tsx'
import { Row, Section } from '../../parts/page.tsx'
import { Picker } from '../../parts/picker.tsx'

const DAY_MINUTES = 24 * 60
/** A larger library gets a search field. */
const MAX_CHOICES = 30
/** Older ones are folded away, so that the results below stay in reach. */
const RECENT_LINKS = 5
const FIELDS = [
  { key: 'visitors', label: 'Visitors', step: 10, unit: 1 },
  { key: 'minutes', label: 'Minutes for each visitor', step: 15, unit: 1 },
  { key: 'sessions', label: 'Sessions at once', step: 1, unit: 1 },
  { key: 'validMinutes', label: 'Days until it expires', step: 1, unit: DAY_MINUTES },
] as const

type Made = CommandResult<'add-test-link'>

export function Links({ links }: { links: readonly TestLinkView[] }): VNode {
  const [isOpen, setOpen] = useState(false)
  const [showsAll, setShowsAll] = useState(false)
  const shown = links.filter(({ state }, at) => showsAll || state === 'open' || at < RECENT_LINKS)
  return (
    <Section title="Links for testers" tools={<Button onClick={() => setOpen(true)}>New link</Button>}>
      {links.length === 0 && (
        <p class="panel">A link lets people play one game without an account. Their saved games are not kept.</p>
      )}
      {shown.map((link) => (
        <div key={link.id} class="stack">
          <ul class="rows">
            <LinkRow link={link} />
          </ul>
          {link.builds.length > 0 && <Builds title={link.title} builds={link.builds} />}
        </div>
      ))}
      {shown.length < links.length && (
        <div class="actions">
          <Button onClick={() => setShowsAll(true)}>Older links that have ended ({links.length - shown.length})</Button>
        </div>
      )}
      {isOpen && <NewLink onClose={() => setOpen(false)} />}
    </Section>
  )
}

function LinkRow({ link }: { link: TestLinkView }): VNode {
  const { id, name, title, state, expiresUnixMs, limits, sessionsAtOnce, visitors, problem } = link
  const which = name ? `${name} for ${title}` : `for ${title}`
  const date = new Date(expiresUnixMs).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' })
  return (
    <Row
      title={name ? `${title}: ${name}` : title}
      text={[
        { open: `Open until ${date}`, expired: 'Expired', revoked: 'Revoked' }[state],
        `${visitors} of ${limits.visitors} visitors`,
        `${limits.minutes} min each`,
        sessionsAtOnce < limits.sessions
          ? `${sessionsAtOnce} at once (the library's limit; the link allows ${limits.sessions})`
          : `${limits.sessions} at once`,
      ]}
      note={problem && `Testers cannot play now: ${problem}.`}
    >
      {state === 'open' && (
        <Confirm
          text="Revoke"
          label={`Revoke the link ${which}`}
          question={`Revoke the link ${which}?`}
          onConfirm={() => act('revoke-test-link', { id })}
        >
          Its sessions end now, and nobody can use it again.
        </Confirm>
      )}
    </Row>
  )
}

function Builds({ title, builds }: { title: string; builds: readonly BuildView[] }): VNode {
  return (
    <div class="table narrow" role="group" aria-label={`Builds of ${title}`} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {['Build', 'Visits', 'Minutes', 'Crashes'].map((text) => (
              <th key={text} scope="col">
                {text}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {builds.map(({ name, visits, minutes, crashes }) => (
            <tr key={name}>
              {[name || 'Unnamed', visits, minutes, crashes].map((text, column) => (
                <td key={column}>{text}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  )
}

function NewLink({ onClose }: { onClose: () => void }): VNode {
  const { games = [] } = store
  const [search, setSearch] = useState('')
  const [chosen, setChosen] = useState('')
  const [limits, setLimits] = useState<Record<keyof typeof TEST_LIMITS, number>>({
    visitors: TEST_LIMITS.visitors.usual,
    minutes: TEST_LIMITS.minutes.usual,
    sessions: TEST_LIMITS.sessions.usual,
    validMinutes: TEST_LIMITS.validMinutes.usual / DAY_MINUTES,
  })
  const [name, setName] = useState('')
  const [made, setMade] = useState<Made>()
  const matches = matcher(search)
  const choices = games.filter(({ title }) => matches(title)).slice(0, MAX_CHOICES)
  const game = choices.find(({ id }) => id === chosen) ?? choices[0]
  const submit = (): void => {
    const values = { ...limits }
    for (const { key, unit } of FIELDS) values[key] = limits[key] * unit || TEST_LIMITS[key].usual
    act('add-test-link', { game: game?.id ?? '', ...values, ...(name.trim() !== '' && { name }) }, setMade)
  }
  if (made !== undefined)
    return <MadeLink made={made} isNamed={name.trim() !== ''} title={game?.title} onClose={onClose} />
  const options = choices.map(({ id, title }) => ({ value: id, title }))
  return (
    <Dialog title="New link for testers" onClose={onClose}>
      {games.length > MAX_CHOICES && <Search label="Search games" value={search} onChange={setSearch} />}
      {game === undefined ? (
        <p>No game.</p>
      ) : (
        <Picker label="Game" options={options} value={game.id} onChange={setChosen} />
      )}
      <Form onSubmit={submit}>
        <Field
          label="Name"
          placeholder="Such as: alpha"
          maxLength={MAX_LINK_NAME_CHARS}
          value={name}
          onChange={setName}
        />
        {FIELDS.map(({ key, label, step, unit }) => (
          <Stepper
            key={key}
            label={label}
            step={step}
            max={TEST_LIMITS[key].max / unit}
            zero={String(TEST_LIMITS[key].usual / unit)}
            value={limits[key]}
            onChange={(value) => setLimits({ ...limits, [key]: value })}
          />
        ))}
        <div class="actions">
          {game !== undefined && <Button kind="primary">Create link</Button>}
          <Button onClick={onClose}>Cancel</Button>
        </div>
      </Form>
    </Dialog>
  )
}

function MadeLink({
  made,
  isNamed,
  title,
  onClose,
}: {
  made: Made
  isNamed: boolean
  title: string | undefined
  onClose: () => void
}): VNode {
  return (
    <LinkDialog title={`Link for ${title}`} link={linkTo('test', made.secret)} onClose={onClose}>
      {made.isNew
        ? `Everybody who has it can play, within its limits. ${isNamed ? 'The same name shows it again.' : 'It is shown only now.'}`
        : 'This game already has an open link of that name. This is that link, and its limits have not changed.'}
    </LinkDialog>
  )
}
