// SPDX-License-Identifier: Apache-2.0
// The room list page: the relay's public rooms, updated by server-sent events, and a field for pasting a link.

import { MAX_ROOM_LIST_CHARS, MAX_TOKEN_CHARS, parseMessage, type RoomInfo, roomList } from '@nestri/protocol'
import { el, setText } from '../shared/dom.ts'
import { icon, logo } from '../shared/icons.ts'
import { pastedHref, roomHref } from '../shared/link.ts'
import { roomSummary } from './room-summary.ts'

/** EventSource gives up for good on some answers; then the page asks again. */
const RETRY_MS = 3_000
/** Streams are renewed now and then, by the relay or by a proxy: that is over before anybody has to know. */
const QUIET_MS = 5_000

/** Shows the room list in `root`. */
export function openRoomList(root: HTMLElement): void {
  const list = el('ul', { class: 'rooms' })
  const note = el('p', { class: 'rooms-note', text: 'Loading the list of rooms.', attributes: { role: 'status' } })
  root.replaceChildren(
    el(
      'main',
      { class: 'home' },
      el('header', { class: 'home-head' }, el('span', { class: 'brand' }, logo(), 'Nestri')),
      el('h1', { text: 'Pick a room and play' }),
      el('p', { class: 'home-lead', text: 'The host runs the games. Your browser is all you need.' }),
      pasteForm(),
      el('h2', { class: 'rooms-title', text: 'Public rooms' }),
      note,
      list,
    ),
  )
  document.title = 'Rooms – Nestri'
  watchRooms((rooms) => {
    setText(note, noteOf(rooms))
    list.replaceChildren(...(rooms ?? []).map(roomCard))
  })
}

function noteOf(rooms: readonly RoomInfo[] | undefined): string {
  if (rooms === undefined) return 'The server does not answer. Trying again.'
  return rooms.length === 0 ? 'No room is public at the moment. Paste the link that you got.' : ''
}

function watchRooms(onRooms: (rooms: readonly RoomInfo[] | undefined) => void): void {
  let silence: ReturnType<typeof setTimeout> | undefined
  const open = (): void => {
    const source = new EventSource(new URL('api/rooms?watch=1', document.baseURI))
    source.addEventListener('rooms', (event) => {
      clearTimeout(silence)
      silence = undefined
      try {
        onRooms(parseMessage(roomList, String(event.data), MAX_ROOM_LIST_CHARS).rooms)
      } catch (error) {
        console.warn('invalid room list', error)
      }
    })
    source.onerror = () => {
      silence ??= setTimeout(() => onRooms(undefined), QUIET_MS)
      if (source.readyState === EventSource.CLOSED) setTimeout(open, RETRY_MS)
    }
  }
  open()
}

function roomCard(room: RoomInfo): HTMLElement {
  const summary = roomSummary(room, Date.now())
  return el(
    'li',
    {},
    el(
      'a',
      { class: 'room-card', attributes: { href: roomHref(room.room), 'data-state': room.state } },
      el(
        'span',
        { class: 'room-head' },
        el('span', { class: 'room-name', text: room.room }),
        el('span', { class: 'room-state', text: summary.state }),
      ),
      el('span', { class: 'room-line', text: summary.people }),
      el('span', { class: 'room-line dim', text: summary.video }),
    ),
  )
}

function pasteForm(): HTMLElement {
  const input = el('input', {
    class: 'paste-input',
    attributes: {
      type: 'text',
      name: 'link',
      placeholder: 'Paste the link of a room',
      'aria-label': 'Link of a room',
      autocomplete: 'off',
      autocapitalize: 'off',
      spellcheck: 'false',
      maxlength: String(2 * MAX_TOKEN_CHARS),
    },
  })
  const problem = el('p', { class: 'paste-problem', attributes: { role: 'alert' } })
  const form = el(
    'form',
    { class: 'paste' },
    el('span', { class: 'paste-field' }, icon('link'), input),
    el('button', { class: 'button primary', text: 'Join', attributes: { type: 'submit' } }),
    problem,
  )
  form.addEventListener('submit', (event) => {
    event.preventDefault()
    const href = pastedHref(input.value, new URL(document.baseURI))
    if (href === undefined) setText(problem, 'This is not a link to a room. It looks like https://…/?room=name#token=…')
    else location.assign(href)
  })
  return form
}
