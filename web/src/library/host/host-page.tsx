// SPDX-License-Identifier: Apache-2.0
// The host's page: its tabs, who plays, and the audit log.

import { graphicsNote, graphicsText, stepText } from '@nestri/protocol/library'
import type { HostView, ViewerPath } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { act } from '../data/portal.ts'
import { store } from '../data/store.ts'
import { Avatar } from '../parts/art.tsx'
import { Link } from '../parts/controls.tsx'
import { Confirm } from '../parts/dialog.tsx'
import { Page, Row, Section } from '../parts/page.tsx'
import { Homes } from '../saves/homes.tsx'
import { FetchCovers } from './fetch-covers.tsx'
import { FoundGames } from './found-games.tsx'
import { InviteButton } from './invite.tsx'
import { Limits } from './limits.tsx'
import { Maintenance } from './maintenance.tsx'
import { Log } from './log.tsx'
import { People } from './people.tsx'
import { Sandboxes } from './sandbox.tsx'
import { Testers } from './testers/testers.tsx'

const TABS = {
  '': 'Now',
  people: 'People',
  testers: 'Testers',
  games: 'Games',
  homes: 'Saved games',
  sandbox: 'Sandbox',
  limits: 'Limits',
  log: 'Log',
}

export function HostPage({ tab }: { tab: string }): VNode {
  const { host, people = [], found = [], sandboxes = [] } = store
  const waiting = people.filter(({ role }) => role === 'waiting').length
  const warned = sandboxes.filter(({ warnings }) => warnings.length > 0)
  const tabs = Object.entries(TABS).filter(([id]) => id !== 'sandbox' || host?.changedFiles !== undefined)
  const content = (view: HostView): VNode =>
    new Map([
      ['people', <People people={people} />],
      ['testers', <Testers host={view} />],
      ['games', <FoundGames games={found} host={view} />],
      ['homes', <Homes people={people} />],
      ['sandbox', <Sandboxes games={sandboxes} changed={view.changedFiles ?? []} />],
      ['limits', <Limits host={view} hasFoundGames={found.length > 0} />],
      ['log', <Log entries={view.audit} />],
    ]).get(tab) ?? <Now host={view} />
  return (
    <Page title="Host">
      <div class="heading">
        <h1>Host</h1>
        <InviteButton />
      </div>
      {!isSecureContext && (
        <p class="callout">This library has no HTTPS. Anybody on the network can take over a sign-in.</p>
      )}
      <nav class="tabs" aria-label="Host">
        {tabs.map(([id, text]) => (
          <Link key={id} class="tab" href={`?host=${id}`} isCurrent={id === tab} first={id === tab}>
            {id === 'people' && waiting > 0 ? `${text} (${waiting} waiting)` : text}
          </Link>
        ))}
      </nav>
      {tab === '' && warned.length > 0 && (
        <div class="callout heading">
          <span>
            {warned[0]?.title}: {warned[0]?.warnings[0]}.
            {warned.length > 1 && ` ${warned.length} games have a warning.`}
          </span>
          <Link class="button" href="?host=sandbox">
            Review
          </Link>
        </div>
      )}
      {tab === 'games' && host?.folders !== undefined && <FetchCovers found={store.found} />}
      {host && content(host)}
    </Page>
  )
}

function Now({ host }: { host: HostView }): VNode {
  const { sessions, limits, capacity, problems, untrustedGroupsHeader } = host
  const queue = sessions.filter(({ step }) => step === 'queue')
  const running = sessions.filter(({ step }) => step !== 'queue')
  return (
    <>
      <Section
        title="Playing"
        tools={
          <p>
            {running.length} of {Math.min(capacity.most, limits.sessions || capacity.usual)} places taken
          </p>
        }
      >
        {running.length === 0 ? <p class="panel">Nobody is playing.</p> : <Sessions sessions={running} />}
      </Section>
      {queue.length > 0 && (
        <Section title="Queue">
          <Sessions sessions={queue} />
        </Section>
      )}
      {problems.length > 0 && (
        <Section title="Problems">
          <ul class="stack">
            {problems.map(({ message, hint, output = [] }, i) => (
              <li key={i} class="callout">
                {message}
                <p>{hint}</p>
                {output.length > 0 && <pre class="output">{output.join('\n')}</pre>}
              </li>
            ))}
          </ul>
          {untrustedGroupsHeader !== undefined && (
            <div class="actions">
              <Confirm
                text="Trust the header"
                question={`Does your proxy always overwrite ${untrustedGroupsHeader}?`}
                onConfirm={() => act('trust-groups-header', {})}
              >
                If it does not, anybody who can sign in there can become a host.
              </Confirm>
            </div>
          )}
        </Section>
      )}
      <Maintenance host={host} />
    </>
  )
}

/** Such as `WebRTC: Ada, Bo`. */
function pathTexts(paths: readonly ViewerPath[] = []): string[] {
  return ['WebRTC', 'WebSocket'].flatMap((wanted) => {
    const names = paths.filter(({ path }) => path === wanted).map(({ name }) => name)
    return names.length === 0 ? [] : `${wanted}: ${names.join(', ')}`
  })
}

function Sessions({ sessions }: Pick<HostView, 'sessions'>): VNode {
  const time = (unixMs: number): string => new Date(unixMs).toLocaleTimeString([], { timeStyle: 'short' })
  return (
    <ul class="rows">
      {sessions.map(({ id, owner: { handle, name }, title, sinceUnixMs, endsUnixMs, graphics, hint, ...progress }) => (
        <Row
          key={id}
          icon={<Avatar name={name} />}
          title={name}
          text={[
            title,
            `${progress.isAbsent ? 'Running' : stepText(progress)} since ${time(sinceUnixMs)}`,
            progress.isPaused === true && 'paused now',
            progress.isAbsent
              ? 'no video reaches this tester, so their minutes do not count'
              : endsUnixMs !== undefined && `until ${time(endsUnixMs)}`,
            hint === undefined && progress.detail,
            graphics && graphicsText(graphics),
            ...pathTexts(progress.paths),
          ]}
          note={hint ?? (graphics && graphicsNote(graphics))}
        >
          {progress.step === 'ready' && store.state?.friends.some((friend) => friend.handle === handle) && (
            <Link class="button" href={`?watch=${handle}`}>
              Watch
            </Link>
          )}
          <Confirm
            text="End"
            label={`End the session of ${name}`}
            question={`End the session of ${name}?`}
            onConfirm={() => act('end-session', { person: handle })}
          >
            The game is asked to quit, and gets time to save.
          </Confirm>
        </Row>
      ))}
    </ul>
  )
}
