// SPDX-License-Identifier: Apache-2.0
// The library's first screen: the game to continue, friends who play, and all games.

import { endText } from '@nestri/protocol/library'
import type { FriendView, GameView, LibraryState } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { askToPlay, findGame } from '../data/play.ts'
import { act } from '../data/portal.ts'
import { store, update } from '../data/store.ts'
import { isNavigatingByArrows } from '../input/navigation.ts'
import { Avatar } from '../parts/art.tsx'
import { Button, Link } from '../parts/controls.tsx'
import { Page, Row, Section } from '../parts/page.tsx'
import { AllGames, FEW_GAMES, Tile } from './all-games.tsx'
import { Hero } from './game.tsx'

interface HomeProps {
  state: LibraryState
  games: GameView[]
  /** For a host who has not shared the games that were found: in an empty library, and beside a game. */
  found: { offer: VNode; link: VNode } | undefined
}

export function Home({ state, games, found }: HomeProps): VNode {
  const { session, friends } = state
  const recent = state.recent.flatMap((id) => findGame(id) ?? [])
  const running =
    session && (findGame(session.game) ?? { id: session.game, title: session.title, seats: 1, home: 'person' as const })
  const [pointedAt, setPointedAt] = useState<GameView>()
  // A pointer's click must not move the tiles under it, so only the focus of a remote or gamepad counts.
  const follow = (game: GameView): void => (isNavigatingByArrows() ? setPointedAt(game) : undefined)
  const featured = running ?? findGame(pointedAt?.id) ?? firstOf(recent, games)
  return (
    <Page title="Library" art={featured}>
      <Ended ended={state.ended} isClosed={state.closed !== undefined} />
      {state.isDiskFull && (
        <p class="callout">
          Games cannot save until the host frees disk space. If a save was damaged, go back to an earlier one under
          Saved games.
        </p>
      )}
      {featured === undefined ? (
        <Empty isHost={state.me.role === 'host'} offer={found?.offer} />
      ) : (
        <Hero first={false} game={featured} lead={leadOf(featured, recent, pointedAt)}>
          {found?.link}
        </Hero>
      )}
      {friends.length > 0 && (
        <Section title="Friends who play">
          <ul class="rows friends">
            {friends.map((friend) => (
              <Friend key={friend.handle} friend={friend} />
            ))}
          </ul>
        </Section>
      )}
      {games.length > FEW_GAMES && recent.length > 1 && (
        <Section title="Recently played">
          <ul class="tiles many recent">
            {recent.map((game) => (
              <Tile key={game.id} id={`recent-${game.id}`} game={game} onFocus={() => follow(game)} />
            ))}
          </ul>
        </Section>
      )}
      {games.length > 0 && <AllGames games={games} onFocus={follow} onFound={setPointedAt} />}
    </Page>
  )
}

function firstOf(recent: readonly GameView[], games: readonly GameView[]): GameView | undefined {
  return recent[0] ?? games.find(({ problem }) => problem === undefined) ?? games[0]
}

function leadOf(game: GameView, recent: readonly GameView[], pointedAt: GameView | undefined): string {
  if (recent.includes(game)) return 'Play again'
  return pointedAt === undefined ? 'Start here' : 'Ready to play'
}

function Ended({ ended, isClosed }: { ended: LibraryState['ended']; isClosed: boolean }): VNode | null {
  const { interrupted } = store
  if (interrupted !== undefined)
    return (
      <Notice
        text={`${interrupted} ended while this page could not reach the library. The host may have restarted the server.`}
        onOk={() => update({ interrupted: undefined })}
      />
    )
  if (ended === undefined || ended.reason === 'quit') return null
  // The page's banner already says it.
  if (isClosed && ended.reason === 'host') return null
  return <Notice text={endText(ended)} onOk={() => act('dismiss', {})} />
}

function Notice({ text, onOk }: { text: string; onOk: () => void }): VNode {
  return (
    <div class="callout heading ended" role="alert">
      <span>{text}</span>
      <Button onClick={onOk}>OK</Button>
    </div>
  )
}

function Empty({ isHost, offer }: { isHost: boolean; offer: VNode | undefined }): VNode {
  if (offer !== undefined) return offer
  return (
    <section class="stack empty">
      <h1>No games yet</h1>
      <p>
        {isHost
          ? 'Add a NestriGame, or share a game that is installed on this machine.'
          : 'They appear here as soon as the host shares some with you.'}
      </p>
      {isHost && (
        <Link first class="button primary" href="?host=games">
          Share games
        </Link>
      )}
    </section>
  )
}

function Friend({ friend }: { friend: FriendView }): VNode {
  const { handle, name, access, game, request, isExcluded } = friend
  return (
    <Row
      icon={<Avatar name={name} />}
      title={name}
      text={[
        findGame(game)?.title ?? 'Private session',
        isExcluded && request !== 'declined' && (request ? 'you wait for an answer' : 'you join the next game'),
        request === 'declined' && 'said not now',
      ]}
    >
      {isExcluded && request !== 'declined' && (
        <Link class="button" href={`?watch=${handle}`}>
          Wait
        </Link>
      )}
      {access !== undefined && (
        <Link class={access === 'player' ? 'button primary' : 'button'} href={`?watch=${handle}`}>
          {access === 'player' ? 'Play along' : 'Watch'}
        </Link>
      )}
      <AskButton friend={friend} />
    </Row>
  )
}

export function AskButton({ friend: { handle, access, request, isExcluded } }: { friend: FriendView }): VNode | null {
  if (access === 'player' || isExcluded) return null
  return (
    <Button onClick={() => askToPlay(handle)}>
      {request === 'asked' ? 'Waiting for an answer' : 'Ask to play along'}
    </Button>
  )
}
