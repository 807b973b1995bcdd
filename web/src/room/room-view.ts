// SPDX-License-Identifier: Apache-2.0
// Puts the room page's bars, panels and messages together, and draws them from its state. All messages share
// one column and the panels take turns, so that nothing covers anything but the video.

import type { GameResume } from '@nestri/protocol'
import { resumeText } from '@nestri/viewer'
import { isTv } from '../shared/browser-needs.ts'
import { button, el, renderer, setText } from '../shared/dom.ts'
import { icon } from '../shared/icons.ts'
import { ignoreEarlyPresses } from '../shared/single-press.ts'
import { runShortcut } from './input/shortcuts.ts'
import { gamepadOf, isConsole } from './input/system-gamepads.ts'
import type { PlayControl } from './play-control.ts'
import type { RoomSettings } from './room-settings.ts'
import type { SeatKeeper } from './seat-keeper.ts'
import { StatsOverlay } from './stats/overlay.ts'
import type { StatsCollector } from './stats/stats.ts'
import type { ControlsInput } from './ui/controls.ts'
import { KeyHint } from './ui/key-hint.ts'
import { playersText } from './ui/players.ts'
import type { FrameState, RoomFrame } from './ui/room-frame.ts'
import { ScreenView } from './ui/screen-view.ts'
import type { Screen, ScreenAction, ScreenKind } from './ui/screens.ts'
import { Toast } from './ui/toast.ts'
import { TopBar, type TopBarState } from './ui/top-bar.ts'
import type { OpenMenu, Question, Visit } from './visit.ts'

/** Long enough to read beside the game. */
const LONG_NOTE_MS = 15_000
/** A player in the middle of a game does not look at once. */
const HOME_NOTE_MS = 60_000
const HOME_LOW =
  'The disk for saved games is almost full, so saving may fail. Tell the host. The game ends if the disk fills further.'
const DECLINED = 'The answer to your request was: not now.'
/** The room may be live, but not on this page. */
const WITHOUT_STREAM: readonly ScreenKind[] = ['joining', 'waiting', 'no-path', 'undecodable', 'unsupported']
const SHOWN_MESSAGES = '.ask:not([hidden]), .notes > :not(:empty)'

export interface RoomViewOptions {
  visit: Visit | undefined
  frame: RoomFrame
  control: PlayControl
  seats: SeatKeeper
  settings: RoomSettings
  stats: StatsCollector
  onAction: (action: ScreenAction) => void
  onMenu: OpenMenu
  onChange: () => void
}

type RoomViewState = Pick<TopBarState, 'room' | 'live' | 'viewers'> & { plays: boolean }

export class RoomView {
  readonly toast: Toast = new Toast()
  /** The library's notices, which the page's own must not replace. */
  readonly notice: Toast = new Toast()
  readonly overlay: StatsOverlay = new StatsOverlay()
  question: Question | undefined
  /** A request to play along, which a lasting `question` must not hide. */
  request: Question | undefined
  /** Shown once, when the player first sees the game. */
  resume: GameResume | undefined
  readonly #options: RoomViewOptions
  readonly #screen: ScreenView
  readonly #top: TopBar
  readonly #keys = new KeyHint()
  readonly #obstacle: HTMLElement = el('p', { class: 'note', attributes: { role: 'status' } })
  /** Outside full screen, the browser keeps Esc and frees the mouse. */
  readonly #escape: HTMLElement = button('Send Esc', () => this.#options.control.sendEscape(), {
    class: 'button small',
  })
  readonly #released: HTMLElement = el('div', { class: 'ask' }, 'Click the game to play.', this.#escape)
  readonly #playerNote = new Toast()
  readonly #resumeNote = new Toast()
  readonly #homeNote = new Toast()
  readonly #bar: HTMLElement = el('footer', { class: 'bar' })
  readonly #asked: HTMLElement = el('div', { class: 'asks' })
  readonly #showQuestions = renderer<[Question[], string]>(this.#asked, ([questions, hint]) =>
    questions.map((question, at) => this.#drawQuestion(question, at, hint)),
  )
  #announced = playersText([0])
  #shownResume = ''
  #isHomeLow = false

  constructor(root: HTMLElement, options: RoomViewOptions) {
    this.#options = options
    const { visit, seats, onAction, onMenu } = options
    seats.onDeclined = () => this.#playerNote.show(DECLINED, LONG_NOTE_MS)
    this.#screen = new ScreenView(onAction)
    this.#screen.leaveLabel = visit && (visit.isTester === true ? 'End the game' : 'Library')
    this.#top = new TopBar(visit, onMenu)
    this.#mount(root)
  }

  /** What decides which key does what. */
  get controls(): ControlsInput {
    const { visit, control, seats } = this.#options
    return {
      system: visit?.system,
      keyboard: control.gamepads.keyboardUse,
      keys: control.gamepads.keys,
      hasKeys: seats.offer.hasKeys,
      isTouchDevice: control.isTouchDevice,
      isTv: isTv(),
      hasGamepad: control.gamepads.hasPhysical,
      labelOf: (code) => control.labels.labelOf(code),
    }
  }

  /** Warns each time that the home gets low on space. */
  setHomeLow(isLow: boolean): void {
    if (this.#options.visit?.isTester === true) return
    if (isLow !== this.#isHomeLow) this.#homeNote.show(isLow ? HOME_LOW : '', HOME_NOTE_MS)
    this.#isHomeLow = isLow
  }

  /** False if Ctrl+Alt and this letter is not a shortcut of the page. */
  runShortcut(letter: string): boolean {
    const { control, onMenu } = this.#options
    return runShortcut(letter, {
      toggleStats: () => this.toggle('stats'),
      toggleMouseMode: () => control.toggleMouseMode(),
      releaseInput: () => control.releaseInput(),
      toggleFullscreen: () => void control.toggleFullscreen(),
      toggleText: () => this.toggle('text'),
      showControls: () => onMenu('controls'),
    })
  }

  /** Opens a panel in place of the others, or closes it. On a desktop, the statistics stay. */
  toggle(panel: 'text' | 'stats' | 'none'): void {
    const { control, stats, onChange } = this.#options
    if (panel === 'stats' || (this.overlay.visible && control.isTouchDevice)) this.overlay.toggle(stats.history)
    if (panel === 'text' || control.text.isOpen) control.toggleText()
    control.gamepads.touch.setArranging(false)
    onChange()
  }

  show(screen: Screen, state: RoomViewState): void {
    const { visit, frame, control } = this.#options
    const released = screen.kind === 'playing' ? control.released : undefined
    const isPlaying = state.plays && screen.cover === 'none'
    this.#screen.show(screen)
    this.#showPlayers({ ...state, live: state.live && !WITHOUT_STREAM.includes(screen.kind) })
    this.#keys.show(this.controls, isPlaying && released === undefined && visit?.mode !== 'screen')
    if (isPlaying && visit?.isTester !== true) this.#showResume()
    this.#showQuestions([this.#questions(), this.#answerHint()])
    setText(this.#obstacle, screen.cover === 'none' ? this.#options.seats.obstacle : '')
    this.#released.hidden = released === undefined
    this.#escape.hidden = released !== 'free' || control.mouseMode !== 'captured'
    this.#top.large.hidden = screen.cover !== 'none' || frame.page.querySelector(SHOWN_MESSAGES) !== null
    frame.show({ state: screen.kind, cover: screen.cover, ...this.#frameState() })
  }

  #frameState(): Omit<FrameState, 'state' | 'cover'> {
    const { visit, control, seats } = this.#options
    return {
      engaged: control.fillsScreen,
      role: seats.role ?? '',
      mode: visit?.mode ?? '',
      touch: control.isTouchDevice,
      panel: this.#panel(),
      sticks: gamepadOf(visit?.system).sticks > 0,
      console: isConsole(visit?.system),
    }
  }

  #panel(): FrameState['panel'] {
    const { control } = this.#options
    if (control.text.isOpen) return 'text'
    if (this.overlay.visible) return 'stats'
    return control.gamepads.touch.element.hidden ? 'none' : 'pad'
  }

  #showPlayers(state: RoomViewState): void {
    const { seats, control, visit } = this.#options
    const { roster, offer } = seats
    const hasSeat = offer.mine !== undefined
    seats.bar.show(offer, visit?.isOwner === true)
    this.#top.show({ ...state, hasSeat, roster, mode: visit?.mode })
    this.#bar.hidden = visit?.mode === 'gamepad' || (hasSeat && control.isTouchDevice)
    const text = playersText(roster.own)
    if (!state.plays || roster.own.length === 0 || text === this.#announced || visit?.mode === 'gamepad') return
    this.#announced = text
    this.#playerNote.show(`You are ${text.toLowerCase()}.`)
  }

  #showResume(): void {
    if (this.resume === undefined || JSON.stringify(this.resume) === this.#shownResume) return
    this.#shownResume = JSON.stringify(this.resume)
    this.#resumeNote.show(resumeText(this.resume), LONG_NOTE_MS)
  }

  #questions(): Question[] {
    return [this.question, this.request, ...this.#options.seats.questions].filter((one) => one !== undefined)
  }

  #answerHint(): string {
    const { isTouchDevice, mouseMode, gamepads } = this.#options.control
    if (isTouchDevice) return ''
    if (isTv()) return "The remote's Back opens the menu, where you can answer."
    const byKey = mouseMode === 'captured' ? 'F10 opens the menu, where you can answer. ' : ''
    return byKey + (gamepads.hasPhysical ? 'On a gamepad, press both shoulders, Back and Start.' : '')
  }

  #drawQuestion({ title, text, answers }: Question, at: number, hint: string): HTMLElement {
    const details = (answers.length === 0 ? text : `${text} ${hint}`).trim()
    const element = el(
      'aside',
      { class: 'ask question', attributes: { 'aria-label': 'Request' } },
      el('strong', { text: title, attributes: { role: 'alert' } }),
      ...(details === '' ? [] : [el('p', { text: details })]),
      ...answers.map(({ label }, i) =>
        // A later question with the same words keeps these buttons.
        button(label, () => this.#questions()[at]?.answers[i]?.onChoose(), {
          class: i === 0 ? 'button small primary' : 'button small',
        }),
      ),
    )
    ignoreEarlyPresses(element)
    return element
  }

  #mount(root: HTMLElement): void {
    const { frame, control, seats, settings, visit } = this.#options
    frame.stage.append(visit?.mode === 'gamepad' ? this.#top.large : this.#screen.play)
    this.#bar.append(seats.bar.element)
    const messages = el(
      'div',
      { class: 'messages' },
      this.#asked,
      settings.clipboard.question,
      control.gamepads.touch.editor,
      this.#released,
      this.#screen.element,
      el(
        'div',
        { class: 'notes' },
        this.notice.element,
        this.#homeNote.element,
        this.#resumeNote.element,
        this.#obstacle,
        this.#playerNote.element,
        this.toast.element,
        this.#keys.element,
      ),
    )
    frame.page.append(
      this.#top.element,
      frame.stage,
      messages,
      control.gamepads.touch.element,
      control.text.element,
      this.overlay.element,
      el('p', { class: 'rotate' }, icon('rotate'), 'Turn the screen for a larger picture.'),
      this.#bar,
      this.#screen.live,
    )
    root.replaceChildren(frame.page)
  }
}
