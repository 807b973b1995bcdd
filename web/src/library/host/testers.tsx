// SPDX-License-Identifier: Apache-2.0
// Links for testers: making and revoking them, and what their visitors did with each build.

import { matcher, TEST_LIMITS } from '@nestri/protocol/library'
import type { BuildView, TestLinkView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { act } from '../data/portal.ts'
import { linkTo, store } from '../data/store.ts'
import { Button, Form, Search, Stepper } from '../parts/controls.tsx'
import { Confirm, Dialog, LinkDialog } from '../parts/dialog.tsx'
import { Row, Section } from '../parts/page.tsx'
import { Picker } from '../parts/picker.tsx'

const DAY_MINUTES = 24 * 60
/** A larger library gets a search field. */
const MAX_CHOICES = 30
const FIELDS = [
  { name: 'visitors', label: 'Visitors', step: 10, unit: 1 },
  { name: 'minutes', label: 'Minutes for each visitor', step: 15, unit: 1 },
  { name: 'sessions', label: 'Sessions at once', step: 1, unit: 1 },
  { name: 'validMinutes', label: 'Days until it expires', step: 1, unit: DAY_MINUTES },
] as const

export function Testers({ links }: { links: readonly TestLinkView[] }): VNode {
  const [isOpen, setOpen] = useState(false)
  return (
    <Section title="Links for testers" tools={<Button onClick={() => setOpen(true)}>New link</Button>}>
      {links.length === 0 && (
        <p class="panel">A link lets people play one game without an account. Their saved games are not kept.</p>
      )}
      {links.map((link) => (
        <div key={link.id} class="stack">
          <ul class="rows">
            <LinkRow link={link} />
          </ul>
          {link.builds.length > 0 && <Builds title={link.title} builds={link.builds} />}
        </div>
      ))}
      {isOpen && <NewLink onClose={() => setOpen(false)} />}
    </Section>
  )
}

function LinkRow({ link }: { link: TestLinkView }): VNode {
  const { id, title, state, expiresUnixMs, limits, visitors, problem } = link
  const date = new Date(expiresUnixMs).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' })
  return (
    <Row
      title={title}
      text={[
        { open: `Open until ${date}`, expired: 'Expired', revoked: 'Revoked' }[state],
        `${visitors} of ${limits.visitors} visitors`,
        `${limits.minutes} min each`,
        `${limits.sessions} at once`,
      ]}
      note={problem && `Testers cannot play now: ${problem}.`}
    >
      {state === 'open' && (
        <Confirm
          text="Revoke"
          label={`Revoke the link for ${title}`}
          question={`Revoke the link for ${title}?`}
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
  const [secret, setSecret] = useState('')
  const matches = matcher(search)
  const choices = games.filter(({ title }) => matches(title)).slice(0, MAX_CHOICES)
  const game = choices.find(({ id }) => id === chosen) ?? choices[0]
  const submit = (): void => {
    const values = { ...limits }
    for (const { name, unit } of FIELDS) values[name] = limits[name] * unit || TEST_LIMITS[name].usual
    act('add-test-link', { game: game?.id ?? '', ...values }, (made) => setSecret(made.secret))
  }
  if (secret !== '')
    return (
      <LinkDialog title={`Link for ${game?.title}`} link={linkTo('test', secret)} onClose={onClose}>
        Everybody who has it can play, within its limits. It is shown only now.
      </LinkDialog>
    )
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
        {FIELDS.map(({ name, label, step, unit }) => (
          <Stepper
            key={name}
            label={label}
            step={step}
            max={TEST_LIMITS[name].max / unit}
            zero={String(TEST_LIMITS[name].usual / unit)}
            value={limits[name]}
            onChange={(value) => setLimits({ ...limits, [name]: value })}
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
