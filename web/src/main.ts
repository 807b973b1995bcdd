// SPDX-License-Identifier: Apache-2.0
// The entry point: joins the room named in the URL. Without one it shows the library, or the room list if there is none.

import './shared/polyfills.ts'
import './styles/game.css'
import './styles/messages.css'
import './styles/pad.css'
import './styles/players.css'
import { fragmentValue, type Link, readLink } from '@nestri/protocol'
import { NO_ROOM, publishDiagnostics } from './room/diagnostics.ts'
import { openRoomList } from './rooms/room-list.ts'
import { RoomPage } from './room/room-page.ts'
import type { OpenMenu } from './room/visit.ts'
import { browserProblem } from './shared/browser-needs.ts'
import { ignoreDoublePresses } from './shared/single-press.ts'

/** A link that has no video by then shows what it waits for. */
const OPENING_MS = 700
const MENU_AFTER_MS = 1_500

const root = document.getElementById('app') ?? document.body
const url = new URL(location.href)
const link = readLink(url)

// Another token in the same page's address is another visit.
addEventListener('hashchange', () => location.reload())

async function openFrontPage(): Promise<void> {
  // A tester's page says by itself that the server is away.
  if (fragmentValue(url.hash, 'test') === undefined) {
    const answer = url.searchParams.has('rooms') ? undefined : await fetch('portal/me').catch(() => undefined)
    if (answer?.status !== 200 && answer?.status !== 503) return openRoomList(root)
  }
  const { openLibrary } = await import('./library/app.tsx')
  openLibrary(root)
}

/** The menu's code is loaded after the join, which it would slow down, or when somebody asks for it sooner. */
function openRoom(roomLink: Link & { room: string }): void {
  let loading: Promise<OpenMenu> | undefined
  const loadMenu = async (): Promise<OpenMenu> =>
    await (loading ??= import('./library/menu/room-menu.tsx').then(({ attachMenu }) => attachMenu(root, page)))
  const page = new RoomPage(root, roomLink, (at) => void loadMenu().then((open) => open(at)))
  setTimeout(() => void loadMenu(), MENU_AFTER_MS)
  publishDiagnostics(page.diagnostics())
}

function openPage(): void {
  ignoreDoublePresses()
  if (link.room === undefined) {
    publishDiagnostics(NO_ROOM)
    void openFrontPage()
  } else {
    root.classList.add('opening')
    setTimeout(() => root.classList.remove('opening'), OPENING_MS)
    openRoom({ ...link, room: link.room })
  }
}

const note = document.getElementById('browser-note')
const problem = link.room === undefined ? undefined : browserProblem()
// A browser without `hasOwn` can parse the script, but lacks more than the polyfills bring.
if (problem === undefined && 'hasOwn' in Object) {
  note?.remove()
  openPage()
} else {
  note?.setAttribute('role', 'alert')
  if (problem !== undefined) note?.replaceChildren(problem)
}
