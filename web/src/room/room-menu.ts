// SPDX-License-Identifier: Apache-2.0
// The controller of the "More" menu: name, invitations, viewer list, screenshots, clipboard and microphone.

import { MAX_NAME_CHARS } from '@nestri/protocol'
import type { ListedViewer, Quality, RelayToViewer, Role, StreamStats, ViewerMessage } from '@nestri/protocol'
import { cleanName, type Person } from '@nestri/protocol/viewer'
import { copyText } from '../shared/copy-text.ts'
import { el } from '../shared/dom.ts'
import { roomHref } from '../shared/link.ts'
import { shownSize } from '../shared/video-layout.ts'
import { Menu } from './ui/menu.ts'
import { Microphone } from './media/microphone.ts'
import { clock, type PlayControl } from './play-control.ts'
import { SharedClipboard } from './input/shared-clipboard.ts'
import { remember, remembered } from '../shared/storage.ts'
import { VIDEO_CHOICE_EVENT, videoChoice } from '../shared/video-choice.ts'

export interface RoomMenuOptions {
  /** Aborts when the room is closed. */
  signal: AbortSignal
  /** False in a session of the library, which invites and removes people itself. */
  hasLinks: boolean
  room: () => string
  control: () => PlayControl
  role: () => Role | undefined
  /** Whether the player has a seat in a live room, and whether keyboard and mouse are in it. */
  plays: () => { seated: boolean; keys: boolean }
  /** Whether ours is the first seat, whose link the encoder follows. */
  isFirst: () => boolean
  video: () => HTMLVideoElement | undefined
  send: (message: ViewerMessage) => void
  onNote: (text: string) => void
  /** The person has another name or wish: the relay is to know. */
  onProfileChange: () => void
  onChange: () => void
}

const NAME_KEY = 'nestri:name'
const QUALITY_KEY = 'nestri:quality'
const ROLES: readonly Role[] = ['player', 'spectator']

export class RoomMenu {
  readonly #options: RoomMenuOptions
  readonly clipboard: SharedClipboard
  readonly #menu: Menu
  readonly #microphone: Microphone
  #name = cleanName(remembered(NAME_KEY) ?? '')
  /** Tokens for friends, by role. They come ahead of the click, because browsers allow copying only during one. */
  #tokens: Partial<Record<Role, string | undefined>> = {}
  #viewers: readonly ListedViewer[] = []
  #canRemove = false
  #shares: StreamStats['shares']

  constructor(options: RoomMenuOptions) {
    this.#options = options
    const { onNote, onChange, signal } = options
    signal.addEventListener('abort', () => this.#microphone.stop())
    addEventListener(VIDEO_CHOICE_EVENT, options.onProfileChange, { signal })
    this.clipboard = new SharedClipboard({
      isOpen: () => this.#shares?.clipboard === true && isPlaying(options.plays()),
      send: (text, more) => options.control().sender.clipboard(text, more),
      signal,
      clock,
      onNote,
      onChange,
    })
    this.#microphone = new Microphone({
      send: (packet) => options.control().sender.voice(packet),
      onChange,
    })
    this.#menu = new Menu(this.#name, MAX_NAME_CHARS, {
      onName: (name) => this.#rename(name),
      onInvite: (role) => void this.#invite(role),
      onRemove: (viewer) => options.send({ type: 'remove-viewer', viewer }),
      onScreenshot: () => this.#saveScreenshot(),
      onArrange: () => {
        this.toggle()
        options.control().gamepads.touch.setArranging(true)
        options.control().play()
      },
      onQuality: (quality) => this.#prefer(quality),
      onClipboard: (shared) => this.clipboard.share(shared),
      onTakeText: () => void this.clipboard.take(),
      onMicrophone: (on) => void this.#setMicrophone(on),
      onTouchMode: (mode) => (options.control().touchMode = mode),
    })
  }

  get element(): HTMLElement {
    return this.#menu.element
  }

  get isOpen(): boolean {
    return this.#menu.isOpen
  }

  /** What the relay is told of the person. */
  get person(): Omit<Person, 'takesSeat'> {
    const person = { name: this.#name === '' ? undefined : this.#name, quality: this.#quality }
    // Only the library has the dialog that could undo the choice.
    if (this.#options.hasLinks) return person
    const { maxKbps, pinned } = videoChoice()
    return { ...person, maxKbps, pinned }
  }

  toggle(): void {
    this.#menu.isOpen = !this.#menu.isOpen
    this.#listViewers()
    this.#options.onChange()
  }

  onMessage(message: RelayToViewer): void {
    if (message.type === 'welcome' || message.type === 'resume-token') {
      this.#tokens = { spectator: message.guest, player: message.playAlong }
    }
    if (message.type === 'seats') this.#canRemove = message.canRemove === true && this.#options.hasLinks
    if (message.type === 'viewers') this.#viewers = message.viewers
    if (message.type !== 'room-stats') return
    this.#shares = message.stats?.shares
    this.#listViewers()
  }

  show(): void {
    const isPlayer = this.#options.role() === 'player'
    const { seated } = this.#options.plays()
    if (this.#microphone.isOn && !seated) this.#microphone.stop()
    this.#menu.show({
      hasTouchGamepad: seated && this.#options.control().gamepads.wantsTouch === true,
      // A spectator passes on its own link.
      invites:
        isPlayer || !this.#options.hasLinks ? ROLES.filter((role) => this.#tokens[role] !== undefined) : ['spectator'],
      viewers: this.#options.isFirst() ? this.#viewers : [],
      quality: seated && this.#options.isFirst() ? this.#quality : undefined,
      clipboard: this.clipboard.isShared,
      hasText: this.clipboard.waiting !== undefined,
      microphone: seated && this.#shares?.microphone === true ? this.#microphone.isOn : undefined,
      microphoneObstacle: Microphone.obstacle,
      touchMode: isPlaying(this.#options.plays()) ? this.#options.control().touchMode : undefined,
    })
  }

  get #quality(): Quality {
    const preference = remembered(QUALITY_KEY)
    return preference === 'sharper' || preference === 'smoother' ? preference : 'automatic'
  }

  #listViewers(): void {
    if (this.isOpen && this.#canRemove && this.#options.isFirst()) this.#options.send({ type: 'list-viewers' })
  }

  #rename(name: string): void {
    this.#name = cleanName(name)
    remember(NAME_KEY, this.#name)
    this.#options.onProfileChange()
  }

  #prefer(quality: Quality): void {
    remember(QUALITY_KEY, quality)
    this.#options.onProfileChange()
  }

  async #invite(role: Role): Promise<void> {
    const token = this.#tokens[role]
    const href =
      token === undefined ? location.href : new URL(roomHref(this.#options.room(), token), document.baseURI).href
    // The next friend gets another link, so that one can be removed without the other.
    if (this.#tokens.player !== undefined) this.#options.send({ type: 'new-links' })
    const what = role === 'player' ? 'play along' : 'watch'
    const isCopied = await copyText(href)
    this.#options.onNote(isCopied ? `Copied. Whoever opens the link can ${what}.` : 'The browser refused to copy.')
    await this.#menu.showCode(href, `QR code of the link to ${what}`).catch(console.warn)
  }

  /** Saves what is shown now, in the size in which it came. */
  #saveScreenshot(): void {
    const video = this.#options.video()
    const canvas = el('canvas')
    Object.assign(canvas, video === undefined ? { width: 0 } : shownSize(video))
    if (video !== undefined) canvas.getContext('2d')?.drawImage(video, 0, 0, canvas.width, canvas.height)
    canvas.toBlob((image) => {
      if (image === null) {
        this.#options.onNote('There is no video to capture yet.')
        return
      }
      const href = URL.createObjectURL(image)
      const time = new Date().toISOString().slice(0, 19).replaceAll(':', '-')
      el('a', { attributes: { href, download: `${this.#options.room()} ${time}.png` } }).click()
      setTimeout(() => URL.revokeObjectURL(href), 60_000)
    })
  }

  async #setMicrophone(on: boolean): Promise<void> {
    if (!on) {
      this.#microphone.stop()
      return
    }
    try {
      await this.#microphone.start()
    } catch {
      this.#microphone.stop()
      this.#options.onNote(
        'The browser cannot access a microphone. Allow it for this page, and check that one is connected.',
      )
    }
  }
}

/** Whether the player's keyboard is the room's. */
function isPlaying({ seated, keys }: { seated: boolean; keys: boolean }): boolean {
  return seated && keys
}
