// SPDX-License-Identifier: Apache-2.0
// The library: chooses the screen from the address and the store.

import '../styles/library.css'
import '../styles/library-panels.css'
import '../styles/library-games.css'
import '../styles/library-browse.css'
import '../styles/library-testers.css'
import '../styles/library-tv.css'
import type { GameView, LibraryState } from '@nestri/protocol/library'
import { render, type VNode } from 'preact'
import { browserProblem } from '../shared/browser-needs.ts'
import { probeDecoders } from '../shared/decoders.ts'
import { el } from '../shared/dom.ts'
import { joinIfAccepted } from './data/play.ts'
import { connect, followScreen, followVisibility } from './data/portal.ts'
import { watchRefreshRate } from './data/screen.ts'
import { fragment, go, onUpdate, pageHistory, query, store } from './data/store.ts'
import { offerFound } from './host/found-offer.tsx'
import { HostPage } from './host/host-page.tsx'
import { startNavigation } from './input/navigation.ts'
import { Gate } from './parts/page.tsx'
import { ScreenKeyboard } from './parts/screen-keyboard.tsx'
import { SavedGames } from './saves/saved-games.tsx'
import { Account } from './screens/account.tsx'
import { GameScreen } from './screens/game.tsx'
import { Home } from './screens/home.tsx'
import { AcceptInvite, ConfirmCode, Refused, SignIn, Waiting, WhoPlays } from './screens/sign-in.tsx'
import { OwnSession } from './session/own-session.tsx'
import { PartyVisit } from './session/party-visit.tsx'
import { PhoneVisit, ScannedCode } from './session/phone.tsx'
import { FriendVisit, GuestVisit } from './session/visit.tsx'
import { TestVisit } from './tester/test-visit.tsx'

export function openLibrary(root: HTMLElement): void {
  const test = fragment('test')
  const show = (): void => {
    joinIfAccepted()
    followScreen()
    const away =
      store.isAway && store.state !== undefined && query('play') === null
        ? 'The library does not answer. Trying again.'
        : null
    render(
      <>
        {test === undefined ? screen() : <TestVisit secret={test} />}
        {store.typedField && <ScreenKeyboard field={store.typedField} />}
        <p class="notice" role="status">
          {store.notice || away}
        </p>
      </>,
      root,
    )
  }
  // An effect may change the store in the middle of a render.
  onUpdate(() => queueMicrotask(show))
  watchRefreshRate()
  probeDecoders()
  if (test !== undefined) {
    // A tester has no account to connect with, and no library to go back to.
    startNavigation(() => undefined)
    return show()
  }
  document.addEventListener('visibilitychange', followVisibility)
  offerInstall()
  startNavigation(() =>
    pageHistory.address.search === '' ? document.querySelector<HTMLElement>('.masthead a')?.focus() : go('./'),
  )
  void connect().then(() => {
    if ((store.greeting?.people.length ?? 0) > 1 && location.search + location.hash === '') go('?who', 'replaceState')
  })
}

/** Not on the page of a link, which a Home Screen should keep in place of the library's address. */
function offerInstall(): void {
  if (visitScreen() === undefined)
    document.head.append(el('link', { attributes: { rel: 'manifest', href: 'app.webmanifest' } }))
}

function screen(): VNode | null {
  const { greeting, state, games } = store
  const [visit, invite] = [visitScreen(), fragment('invite')]
  if (greeting === undefined) return loading()
  const lack =
    visit !== undefined || ['play', 'watch'].some((name) => query(name) !== null) ? browserProblem() : undefined
  if (lack !== undefined) return <Refused title="This browser cannot play" problem={lack} />
  if (visit !== undefined) return visit
  if (invite !== undefined) return <AcceptInvite secret={invite} />
  if (greeting.people.length === 0 || query('sign-in') !== null || fragment('problem') !== undefined)
    return <SignIn greeting={greeting} />
  if (query('who') !== null || greeting.isLocked) return <WhoPlays greeting={greeting} />
  return state === undefined || games === undefined ? loading() : memberScreen(state, games)
}

/** The screen of a link that needs no account. */
function visitScreen(): VNode | undefined {
  const [guest, party] = [fragment('guest'), fragment('party')]
  if (party !== undefined) return <PartyVisit key={party} link={party} />
  if (guest === undefined) return undefined
  if (query('scan') !== null) return <ScannedCode code={guest} />
  return query('gamepad') === null ? <GuestVisit secret={guest} /> : <PhoneVisit key={guest} secret={guest} />
}

function loading(): VNode | null {
  if (!store.isAway) return null
  return (
    <Gate title="The library is offline">
      <p>Its host may have switched it off. This page opens it as soon as it is back.</p>
    </Gate>
  )
}

function memberScreen(state: LibraryState, games: GameView[]): VNode {
  const { me, session, friends } = state
  const [code, game, owner, tab] = [fragment('code'), query('game'), query('watch'), query('host')]
  if (me.role === 'waiting') return <Waiting />
  if (code !== undefined) return <ConfirmCode code={code} />
  if (query('play') !== null) return <OwnSession session={session} />
  if (owner !== null) return <FriendVisit key={owner} friend={friends.find(({ handle }) => handle === owner)} />
  if (game !== null) return <GameScreen id={game} />
  if (query('saves') !== null) return <SavedGames state={state} games={games} />
  if (query('account') !== null) return <Account state={state} />
  if (tab === null) return <Home state={state} games={games} found={offerFound(state.foundGames)} />
  if (me.role === 'host' && !me.playsOnly) return <HostPage tab={tab} />
  return <Refused title="This page is for hosts" problem="It needs a host's device that did not sign in by code." />
}
