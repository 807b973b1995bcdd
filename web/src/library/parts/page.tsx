// SPDX-License-Identifier: Apache-2.0
// The frames of screens: with the navigation, or one panel in the middle. Both set the title and place the focus.

import type { ComponentChildren, VNode } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import { ignoreEarlyPresses } from '../../shared/single-press.ts'
import { findGame } from '../data/play.ts'
import { openRequests } from '../data/requests.ts'
import { pageHistory, query, store } from '../data/store.ts'
import { Avatar, Backdrop, Brand, type Pictured } from './art.tsx'
import { Answers, Link, type Parent } from './controls.tsx'

/** By title: the id of the control that had the focus last. */
const focused = new Map<string, string>()

interface PageProps extends Parent {
  title: string
  art?: Pictured | undefined
}

function Frame({ title, art, children }: PageProps): VNode {
  useLayoutEffect(() => {
    document.title = `${title} – Nestri`
    scrollTo(0, 0)
    placeFocus(title)
  }, [title])
  // An update may have removed the control that had it.
  useLayoutEffect(() => {
    if (document.activeElement === document.body) placeFocus(title, true)
  })
  return (
    <div
      class="library"
      onFocusIn={({ target }) => target instanceof Element && target.id !== '' && focused.set(title, target.id)}
    >
      <Backdrop game={art} />
      {children}
    </div>
  )
}

function placeFocus(title: string, preventScroll = false): void {
  // In a frame, this would take the keyboard from the page around it.
  if (parent !== window && !document.hasFocus()) return
  const last = document.getElementById(focused.get(title) ?? '-')
  const first =
    document.querySelector<HTMLElement>('.library [data-first]') ?? document.querySelector<HTMLElement>('.library main')
  const target = last instanceof HTMLAnchorElement ? last : first
  // On a short screen, scrolling to the first tile would hide the menu.
  target?.focus({ preventScroll: preventScroll || target === first })
}

export function Page({ children, ...frame }: PageProps): VNode {
  const { me, closed, friends = [] } = store.state ?? {}
  const { name = '', role, playsOnly, minutesLeftToday } = me ?? {}
  return (
    <Frame {...frame}>
      <header class="masthead">
        <Brand />
        <nav aria-label="Main">
          <Link class="tab" href="./" isCurrent={pageHistory.address.search === ''}>
            Library
          </Link>
          {role === 'host' && !playsOnly && (
            <Link class="tab" href="?host" isCurrent={query('host') !== null}>
              Host
            </Link>
          )}
        </nav>
        {minutesLeftToday !== undefined && <span class="chip">{minutesLeftToday} min left today</span>}
        <Link class="tab account" href="?account" isCurrent={query('account') !== null}>
          <Avatar name={name} />
          <bdi>{name}</bdi>
          <span class="sr-only">: account and devices</span>
        </Link>
      </header>
      <main tabIndex={-1}>
        <Request />
        {closed && (
          <p class="callout closed" role="alert">
            <strong>The library is closed.</strong> <bdi>{closed.message}</bdi>
          </p>
        )}
        {friends
          .filter(({ isInvited }) => isInvited)
          .map((friend) => (
            <div key={friend.handle} class="callout heading" role="alert">
              <span>
                <bdi>{friend.name}</bdi> invites you to play <bdi>{findGame(friend.game)?.title}</bdi>.
              </span>
              <Link first class="button primary" href={`?watch=${friend.handle}`}>
                Join
              </Link>
            </div>
          ))}
        {children}
      </main>
    </Frame>
  )
}

export function Gate({ children, ...frame }: PageProps): VNode {
  return (
    <Frame {...frame}>
      <main class="gate" tabIndex={-1}>
        <div class="panel stack">
          <Brand />
          <h1>{frame.title}</h1>
          {children}
          <Request />
        </div>
      </main>
    </Frame>
  )
}

function onRequestShown(element: HTMLElement | null): void {
  if (element !== null) ignoreEarlyPresses(element)
}

/** The oldest request to play along. It stays in sight while the page scrolls. */
function Request(): VNode | null {
  const [request, ...others] = openRequests()
  if (request === undefined) return null
  return (
    <div key={request.title} ref={onRequestShown} class="callout heading request" role="alert">
      <span>
        <strong>
          <bdi>{request.title}</bdi>.
        </strong>{' '}
        {request.text}
        {others.length > 0 && ` ${others.length} more ${others.length === 1 ? 'asks' : 'ask'} too.`}
      </span>
      <div class="actions">
        <Answers question={request} />
      </div>
    </div>
  )
}

export function Section({ title, tools, children }: Parent & { title: string; tools?: ComponentChildren }): VNode {
  return (
    <section class="stack">
      <div class="heading">
        <h2>{title}</h2>
        {tools}
      </div>
      {children}
    </section>
  )
}

/** One entry of a `ul.rows`, with its buttons as children. */
export function Row({
  icon,
  title,
  text,
  note,
  children,
}: Parent & {
  icon?: VNode
  title: string
  text: readonly (string | false | undefined)[]
  note?: string | undefined
}): VNode {
  return (
    <li>
      {icon}
      <div class="row-text">
        <bdi>{title}</bdi>
        <p>{text.filter(Boolean).join(' · ')}</p>
      </div>
      <div class="actions">{children}</div>
      {note !== undefined && <p class="row-note">{note}</p>}
    </li>
  )
}
