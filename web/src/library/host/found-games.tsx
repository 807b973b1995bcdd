// SPDX-License-Identifier: Apache-2.0
// Sharing the games that were found on the host's machine.

import type { FoundView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { commaList, counted, matches } from '../../shared/text.ts'
import { act } from '../data/portal.ts'
import { Cover } from '../parts/art.tsx'
import { Button, Field, Form, Search } from '../parts/controls.tsx'
import { Dialog } from '../parts/dialog.tsx'
import { useGrowing } from '../parts/hooks.ts'
import { Row, Section } from '../parts/page.tsx'
import { Facts, NETWORK_TEXTS } from './sandbox.tsx'

export function FoundGames({ games }: { games: FoundView[] }): VNode {
  const [search, setSearch] = useState('')
  const [chosen, setChosen] = useState<FoundView[]>([])
  const found = games.filter(({ title, source }) => matches(`${title} ${source}`, search))
  const [hidden, shared] = [found.filter(({ isShared }) => !isShared), found.filter(({ isShared }) => isShared)]
  const [shown, list] = useGrowing(found)
  const hide = (some: FoundView[]): void =>
    act('share', { games: some.map(({ id }) => id), isShared: false, groups: [] })
  if (games.length === 0)
    return (
      <p class="panel">
        No installed games were found. Add a NestriGame: a file in the library's folder, or with kubectl on a cluster.
      </p>
    )
  return (
    <Section
      title="Found on this machine"
      tools={<Search label="Search titles and sources" value={search} onChange={setSearch} />}
    >
      <div class="heading">
        <p>A game stays hidden until you share it.</p>
        {hidden.length > 1 && <Button onClick={() => setChosen(hidden)}>Share all {hidden.length}</Button>}
        {shared.length > 1 && <Button onClick={() => hide(shared)}>Hide all {shared.length}</Button>}
      </div>
      <ul class="rows" ref={list}>
        {shown.map((game) => {
          const { id, title, source, isShared, groups, home, problem } = game
          const verb = isShared ? 'Hide' : 'Share'
          return (
            <Row
              key={id}
              icon={<Cover game={game} />}
              title={title}
              text={[
                source,
                isShared ? `shared with ${groups.join(', ') || 'everybody'}` : 'hidden',
                home === 'host' && 'no sandbox',
                problem,
              ]}
            >
              <Button label={`${verb} ${title}`} onClick={() => (isShared ? hide : setChosen)([game])}>
                {verb}
              </Button>
            </Row>
          )
        })}
      </ul>
      {chosen.length > 0 && <Share games={chosen} onClose={() => setChosen([])} />}
    </Section>
  )
}

function Share({ games, onClose }: { games: FoundView[]; onClose: () => void }): VNode {
  const [groups, setGroups] = useState('')
  const exposed = games.filter(({ home }) => home === 'host').length
  const sandboxes = games.flatMap(({ sandbox }) => sandbox ?? [])
  // The shortest paths show the most, so a long list must not cut them off.
  const folders = sandboxes
    .flatMap((sandbox) => sandbox.folders)
    .sort((a, b) => a.split('/').length - b.split('/').length)
  const reach = [
    ...sandboxes.flatMap(({ warnings }) => warnings.map((text) => `Warning: ${text}`)),
    ...sandboxes.map(({ network }) => NETWORK_TEXTS[network]),
    ...(folders.length === 0 ? ['None of your folders'] : folders),
  ]
  return (
    <Dialog title={`Share ${games.length === 1 ? games[0]?.title : counted(games.length, 'game')}`} onClose={onClose}>
      {exposed > 0 && (
        <p class="callout">
          {games.length === 1 ? 'This game' : `${exposed} of them`} will run as your user, without a sandbox. A player
          can reach your files, your logins and this library's accounts. Share only with people you trust.
        </p>
      )}
      {sandboxes.length > 0 && (
        <div>
          <p>In the sandbox, players can reach:</p>
          <Facts label="What players can reach" texts={reach} />
        </div>
      )}
      <Form
        onSubmit={() =>
          act('share', { games: games.map(({ id }) => id), isShared: true, groups: commaList(groups) }, onClose)
        }
      >
        <Field label="Only with these groups" placeholder="Everybody" value={groups} onChange={setGroups} />
        <div class="actions">
          <Button kind="primary">Share</Button>
          <Button onClick={onClose}>Cancel</Button>
        </div>
      </Form>
    </Dialog>
  )
}
