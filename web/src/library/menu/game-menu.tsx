// SPDX-License-Identifier: Apache-2.0
// The one menu in a game, for a room's page and a library's session. Its first level lists the panes, and each pane is a
// dialog above it, so that Back goes up one level.

import '../../styles/library-menu.css'
import { EMULATOR_PAUSE_MS } from '@nestri/protocol'
import type { ComponentChildren, VNode } from 'preact'
import { useEffect, useLayoutEffect, useState } from 'preact/hooks'
import type { EmulatorLink } from '../../room/emulator-link.ts'
import type { RoomPage } from '../../room/room-page.ts'
import type { MenuPane, OpenMenu, Question } from '../../room/visit.ts'
import type { IconName } from '../../shared/icons.ts'
import { useBack } from '../input/back.ts'
import { MENU_EVENT } from '../input/navigation.ts'
import { Icon } from '../parts/art.tsx'
import { Answers } from '../parts/controls.tsx'
import { Dialog } from '../parts/dialog.tsx'
import { ControlsPane } from './controls-pane.tsx'
import { PlayersPane, type PeopleExtras } from './players-pane.tsx'
import { SettingsPane } from './settings-pane.tsx'
import { States } from './states.tsx'

/** The button that closed a dialog should be up before the game reads the gamepad again. */
const RESUME_MS = 200
const PANES: Readonly<Record<MenuPane, readonly [title: string, icon: IconName]>> = {
  states: ['Save and load', 'save'],
  players: ['Players', 'people'],
  controls: ['Controls', 'pad'],
  settings: ['Settings', 'sliders'],
  quit: ['Quit', 'power'],
}

/** What a room's page or a kind of session adds to the panes. */
export interface MenuExtras extends PeopleExtras {
  /** Below the title. */
  subtitle?: string
  /** They wait for an answer, and stand above the entries. */
  questions?: readonly Question[]
  controls?: ComponentChildren
  /** The choices for the video. */
  quality?: ComponentChildren
  quit: ComponentChildren
}

export interface MenuState {
  /** Undefined while it is closed. */
  at: MenuPane | 'first' | undefined
  open: OpenMenu
  close: () => void
}

/**
 * Opens the menu by a gamepad's chord and by Back, and keeps input from the game meanwhile.
 * @param hasDialog whether another dialog has the input
 */
export function useMenu(page: RoomPage | undefined, { takesBack, hasDialog = false }: MenuUse): MenuState {
  const [at, setAt] = useState<MenuState['at']>()
  const open: OpenMenu = (wish) =>
    setAt((before) => (wish === 'toggle' ? (before === undefined ? 'first' : undefined) : (wish ?? before ?? 'first')))
  const isPaused = at !== undefined || hasDialog
  useBack(takesBack ? open : undefined)
  useLayoutEffect(() => {
    const onChord = (): void => open()
    addEventListener(MENU_EVENT, onChord)
    return () => removeEventListener(MENU_EVENT, onChord)
  }, [])
  useLayoutEffect(() => {
    if (isPaused) return page?.setPaused(true)
    const timer = setTimeout(() => page?.setPaused(false), page?.control.gamepads.hasPhysical ? RESUME_MS : 0)
    return () => clearTimeout(timer)
  }, [isPaused, page])
  return { at, open, close: () => setAt(undefined) }
}

interface MenuUse {
  takesBack: boolean
  hasDialog?: boolean
}

interface GameMenuProps {
  title: string
  /** Undefined between two connections. Only Quit works then. */
  page: RoomPage | undefined
  menu: MenuState
  extras: MenuExtras
}

/** Render it only while the menu is open. */
export function GameMenu({ title, page, menu, extras }: GameMenuProps): VNode {
  // A pane that a shortcut has opened leads back to the game, and not to the first level.
  const [chosen, setChosen] = useState<MenuPane>()
  const pane = menu.at === 'first' ? chosen : menu.at
  useRendersWith(page)
  const hasStates = page !== undefined && page.emulator.hasControls && page.seats.offer.hasKeys
  usePause(hasStates && (pane === 'states' || playsAlone(page)) ? page.emulator : undefined)
  const isOffered = (name: MenuPane): boolean =>
    name === 'quit' || (name === 'states' ? hasStates && !page.visit?.isTester : page !== undefined)
  const back = menu.at === 'first' ? () => setChosen(undefined) : menu.close
  return (
    <>
      {menu.at === 'first' && (
        <Dialog look="rail" title={title} onClose={menu.close}>
          {extras.subtitle !== undefined && <bdi class="subtitle">{extras.subtitle}</bdi>}
          {questionsOf(extras, page).map((question) => (
            <Asked key={question.title} question={question} />
          ))}
          <nav class="entries" aria-label="Menu">
            <Entry first icon="resume" title="Resume" onClick={menu.close} />
            {(Object.keys(PANES) as MenuPane[]).filter(isOffered).map((name) => (
              <Entry key={name} title={PANES[name][0]} icon={PANES[name][1]} onClick={() => setChosen(name)} />
            ))}
          </nav>
        </Dialog>
      )}
      {pane !== undefined && (
        <Dialog key={pane} look="pane" title={PANES[pane][0]} onClose={back} onResume={menu.close}>
          {pane === 'quit' ? extras.quit : page && <Pane pane={pane} page={page} extras={extras} onDone={menu.close} />}
        </Dialog>
      )}
    </>
  )
}

interface PaneProps {
  pane: Exclude<MenuPane, 'quit'>
  page: RoomPage
  extras: MenuExtras
  onDone: () => void
}

function Pane({ pane, page, extras, onDone }: PaneProps): VNode {
  if (pane === 'states') return <States link={page.emulator} onClose={onDone} />
  if (pane === 'players') return <PlayersPane page={page} extras={extras} onDone={onDone} />
  const Content = pane === 'controls' ? ControlsPane : SettingsPane
  return (
    <Content page={page} onDone={onDone}>
      {pane === 'controls' ? extras.controls : extras.quality}
    </Content>
  )
}

function Entry(props: { title: string; icon: IconName; first?: boolean; onClick: () => void }): VNode {
  return (
    <button type="button" class="entry" data-first={props.first} onClick={props.onClick}>
      <Icon name={props.icon} />
      {props.title}
    </button>
  )
}

function Asked({ question }: { question: Question }): VNode {
  return (
    <div class="callout stack">
      <p>
        <strong>{question.title}.</strong> {question.text}
      </p>
      <Answers question={question} />
    </div>
  )
}

function questionsOf({ questions = [] }: MenuExtras, page: RoomPage | undefined): Question[] {
  return [...questions, ...(page?.seats.questions ?? [])]
}

function playsAlone({ seats }: RoomPage): boolean {
  return seats.roster.rows.every(({ viewer, isConnected }) => viewer === seats.viewer || !isConnected)
}

function useRendersWith(page: RoomPage | undefined): void {
  const [, setCount] = useState(0)
  useEffect(() => {
    if (page === undefined) return undefined
    page.onRender = () => setCount((count) => count + 1)
    return () => (page.onRender = undefined)
  }, [page])
}

/** The runner ends a pause that is not renewed, in case this page is gone. */
function usePause(link: EmulatorLink | undefined): void {
  useLayoutEffect(() => {
    if (link === undefined) return undefined
    const setPaused = (isOn: boolean): void => void link.ask({ action: 'pause', isOn })
    setPaused(true)
    // A change of disc lets the game run, and closes the menu.
    const timer = setInterval(() => link.isBusy || setPaused(true), EMULATOR_PAUSE_MS / 3)
    return () => {
      clearInterval(timer)
      setPaused(false)
    }
  }, [link])
}
