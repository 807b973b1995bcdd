// SPDX-License-Identifier: Apache-2.0
// The entry point: joins the room named in the URL, or shows the room list if there is none.

import './styles/game.css'
import './styles/menu.css'
import './styles/pad.css'
import { readLink } from '@nestri/protocol/viewer'
import { NO_ROOM, publishDiagnostics } from './room/diagnostics.ts'
import { openRoomList } from './rooms/room-list.ts'
import { RoomPage } from './room/room-page.ts'

const root = document.getElementById('app') ?? document.body
const link = readLink(new URL(location.href))

// Another token in the same page's address is another visit.
addEventListener('hashchange', () => location.reload())

if (link.room === undefined) {
  openRoomList(root)
  publishDiagnostics(NO_ROOM)
} else {
  publishDiagnostics(new RoomPage(root, { ...link, room: link.room }).diagnostics())
}
