// SPDX-License-Identifier: Apache-2.0
// One game, large, with its Play button: at the top of the library, and as a screen of its own.

import { stepText } from '@nestri/protocol/library'
import type { GameView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { browserProblem } from '../../shared/browser-needs.ts'
import { playersText, sentence } from '../../shared/text.ts'
import { becomeGamepad, findGame, play } from '../data/play.ts'
import { act, readGame } from '../data/portal.ts'
import { store } from '../data/store.ts'
import { Cover } from '../parts/art.tsx'
import { Button, Link, type Parent } from '../parts/controls.tsx'
import { Confirm } from '../parts/dialog.tsx'
import { useAnswer } from '../parts/hooks.ts'
import { KeyboardPicker } from '../parts/keyboard-picker.tsx'
import { Gate, Page } from '../parts/page.tsx'
import { QualityButton } from '../parts/quality-button.tsx'
import { ChangeGameButtons, continues, progressText, StartButtons } from './change-game.tsx'
import { EditButton } from './edit-game.tsx'

const HOMES = { person: undefined, none: 'Progress is not kept', host: "The host's saved games" }

const LONG_TITLE_CHARS = 36

export function Hero({
  game,
  lead,
  first,
  children,
}: Parent & { game: GameView; lead: string; first: boolean }): VNode {
  const { session, closed } = store.state ?? {}
  const own = session?.game === game.id ? session : undefined
  const idleText = closed === undefined ? lead : 'Closed for now'
  const saves = savesText(game)
  const readyText = session?.isPaused ? 'Paused' : 'Still running'
  return (
    <section class="hero">
      <Cover game={game} prefersStill={!first} />
      <div class="stack">
        <p class="lead">{own === undefined ? idleText : own.step === 'ready' ? readyText : stepText(own)}</p>
        <h1 class={game.title.length > LONG_TITLE_CHARS ? 'long' : undefined}>
          <bdi>{game.title}</bdi>
        </h1>
        <p class="actions">
          {game.system !== undefined && <bdi class="chip">{game.system}</bdi>}
          {game.needsKeyboard && <span class="chip">Needs a keyboard</span>}
          <span class="chip">{playersText(game.seats)}</span>
          {saves !== undefined && <span class="chip">{saves}</span>}
        </p>
      </div>
      <div class="actions">
        <PlayButtons game={game} first={first} />
        {children}
      </div>
    </section>
  )
}

function savesText(game: GameView): string | undefined {
  const { session, recent = [], savesChanged = [] } = store.state ?? {}
  const hasStopped = session?.game !== game.id && recent.includes(game.id) && !savesChanged.includes(game.id)
  return hasStopped && continues(game) ? 'Continues where you stopped' : HOMES[game.home]
}

function PlayButtons({ game, first }: { game: GameView; first: boolean }): VNode | null {
  const lack = browserProblem()
  if (lack !== undefined) return <p class="callout">{lack}</p>
  const { session, me, closed } = store.state ?? {}
  const onPlay = (withPhones: boolean): void => play(game, { withPhones })
  if (session?.game === game.id) {
    return (
      <>
        <StartButtons first text="Continue" onPlay={onPlay} />
        {session.shownOn !== undefined && session.shownOn !== me?.device && (
          <Button kind="large" onClick={becomeGamepad}>
            Use as gamepad
          </Button>
        )}
        <EndButton kind="large" />
      </>
    )
  }
  if (closed !== undefined) return null
  if (game.problem !== undefined) return <p class="callout">This game cannot start: {sentence(game.problem)}</p>
  if (session === undefined) return <StartButtons first={first} text="Play" onPlay={onPlay} />
  return <ChangeGameButtons session={session} game={game} />
}

export function EndButton(look: { kind?: 'large' }): VNode {
  return (
    <Confirm
      {...look}
      text="End session"
      question={`End ${store.state?.session?.title}?`}
      onConfirm={() => act('end', {})}
    >
      The game is asked to quit. {progressText(store.state?.session)}
    </Confirm>
  )
}

export function GameScreen({ id }: { id: string }): VNode {
  const game = findGame(id)
  const back = (
    <Link first class="button large" href="./">
      All games
    </Link>
  )
  if (game === undefined) return <Gate title="This game is not in your library">{back}</Gate>
  return (
    <Page title={game.title} art={game}>
      <Hero first game={game} lead={game.problem === undefined ? 'Ready to play' : 'Not available'}>
        {back}
        <Details game={game} />
      </Hero>
    </Page>
  )
}

/** Whether a game can start without ending another. */
function isFree(): boolean {
  return store.state?.session === undefined && store.state?.closed === undefined
}

function Details({ game }: { game: GameView }): VNode {
  const { favourites = [] } = store.state ?? {}
  const { value: details } = useAnswer(async () => await readGame(game.id), game.id)
  const isFavourite = favourites.includes(game.id)
  const hasState = continues(game) && game.problem === undefined
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <button type="button" class="button large" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        More
      </button>
      <div class="stack details">
        <div class="actions" hidden={!isOpen}>
          <Button onClick={() => act('favourite', { game: game.id, isFavourite: !isFavourite })}>
            {isFavourite && <span class="star" />}
            {isFavourite ? 'Remove favourite' : 'Add to favourites'}
          </Button>
          {hasState && isFree() && (
            <Confirm
              text="Start afresh"
              question={`Start ${game.title} afresh?`}
              onConfirm={() => play(game, { fresh: true })}
            >
              It starts as if you had switched the console on, and not where your last session ended. What you saved in
              the game itself is kept.
            </Confirm>
          )}
          {game.home === 'person' && (
            <Link class="button" href={`?saves=${game.id}`}>
              Saved games
            </Link>
          )}
          <QualityButton />
          <KeyboardPicker />
          {details?.host && <EditButton game={game} />}
        </div>
        <p class="description" dir="auto">
          {details?.description}
        </p>
        {details?.appSize && (
          <p class="description">In a Moonlight app, choose {details.appSize} or less for this game.</p>
        )}
      </div>
    </>
  )
}
