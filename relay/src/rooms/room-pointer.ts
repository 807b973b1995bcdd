// SPDX-License-Identifier: Apache-2.0
// Decides whether a room's pointer is in its video or is drawn by the pages, and passes the runner's updates to them.
// All viewers get the same video, so pages draw the pointer only while all of them can (ADR 75).

import type { DrawPointer, PointerUpdate, StreamStats } from '@nestri/protocol'
import type { RoomRunner, RoomViewer } from './peers.ts'

/** Each gets up to 40 messages a second from the relay's main thread. A larger audience sees the pointer in the video. */
export const MAX_DRAWING_VIEWERS = 32
/** In base64. More than our runner sends, but a game in a pod can take the runner's place. */
export const IMAGE_CHARS_PER_SECOND = 65_536
const IMAGE_BURST_MS = 6_000

type Viewer = Pick<RoomViewer, 'id' | 'traits' | 'send' | 'edge'>
type Runner = Pick<RoomRunner, 'send'>

/** As much of a room as its pointer needs. */
export interface PointedRoom {
  readonly viewers: readonly Viewer[]
  readonly runner: Runner | undefined
  readonly stats: Pick<StreamStats, 'sendsPointer'> | null
  seatOf: (viewer: string) => number | undefined
}

/** Another relay is told once for all of its viewers, because its link has a limit of messages. */
function send(viewers: readonly Viewer[], update: PointerUpdate): void {
  for (const peer of new Set(viewers.map((viewer) => viewer.edge ?? viewer))) peer.send(update)
}

export class RoomPointer {
  readonly #room: PointedRoom
  readonly #requests = new WeakMap<Viewer, DrawPointer>()
  /** The runner that leaves the pointer out of its video, and the viewers that draw it. */
  #active: { runner: Runner; viewers: readonly Viewer[] } | undefined
  /** When the images passed on so far are paid for. */
  #imagesPaidMs = 0

  constructor(room: PointedRoom) {
    this.#room = room
  }

  /** A viewer can draw the pointer. It may still show one from before the room came to this relay. */
  onRequest(viewer: Viewer, request: DrawPointer): void {
    this.#requests.set(viewer, request)
    if (this.#active === undefined) viewer.send({ type: 'pointer' })
    this.update()
  }

  /** Passes an update on, unless the runner sends too many images. */
  onUpdate(runner: Runner, update: PointerUpdate, nowMs: number = performance.now()): void {
    const costMs = (1_000 * (update.image?.rgba.length ?? 0)) / IMAGE_CHARS_PER_SECOND
    const paidMs = Math.max(this.#imagesPaidMs, nowMs) + costMs
    if (this.#active?.runner !== runner || paidMs - nowMs > IMAGE_BURST_MS) return
    this.#imagesPaidMs = paidMs
    send(this.#active.viewers, update)
  }

  /**
   * To be called when viewers, runner or stats have changed. A newcomer always stops the drawing until it has asked, and
   * the runner then begins with the image. So no image has to be kept here.
   */
  update(): void {
    const { runner, stats } = this.#room
    const viewers = this.#room.viewers.filter(({ traits }) => traits?.inputOnly !== true)
    const isWanted = runner !== undefined && stats?.sendsPointer === true && this.#areDrawing(viewers)
    if (this.#active !== undefined && (!isWanted || this.#active.runner !== runner)) {
      this.#active.runner.send({ type: 'send-pointer', on: false })
      send(this.#active.viewers, { type: 'pointer' })
      this.#active = undefined
    }
    if (!isWanted) return
    if (this.#active === undefined) runner.send({ type: 'send-pointer', on: true })
    this.#active = { runner, viewers }
  }

  /** Without a free mouse nobody gains, and a pointer in the video keeps step with the game's frames. */
  #areDrawing(viewers: readonly Viewer[]): boolean {
    const hasFreeMouse = (viewer: Viewer): boolean =>
      this.#requests.get(viewer)?.isFree === true && this.#room.seatOf(viewer.id) !== undefined
    const allDraw = viewers.length <= MAX_DRAWING_VIEWERS && viewers.every((viewer) => this.#requests.has(viewer))
    return allDraw && viewers.some(hasFreeMouse)
  }
}
