// SPDX-License-Identifier: Apache-2.0
// The part of a viewer's session that negotiates WebRTC: it opens media connections, offers the room's media on them,
// and replaces those that fail.

import { acceptsSurround, CONNECT_TIMEOUT_MS } from '@nestri/protocol'
import type { RelayToViewer, ViewerMessage } from '@nestri/protocol'
import { filterCandidates } from '../exposure/candidate-filter.ts'
import { acceptsParity } from '../sdp/parity.ts'
import { readViewerAnswer, writeViewerOffer } from '../sdp/viewer-offer.ts'
import type { ViewerSection } from '../sdp/viewer-offer.ts'
import type { MediaSource } from '../sfu/media-source.ts'
import type { ViewerMedia } from '../sfu/viewer-media.ts'
import { nextSections } from './viewer-sections.ts'
import { attach, isOtherFormat, isShowing } from './viewer-source.ts'
import type { Joined } from './viewer-source.ts'

/** How long a replaced media connection stays open beside the new one. */
const CHANGE_OVER_MS = 2_000

export interface WebRtcPathOptions {
  /** IP address that the socket comes from. */
  address: string
  socket: { readonly closed: boolean; send: (message: RelayToViewer) => void }
  /** A new media connection is open, and nothing is offered on it yet. */
  onOpened: (media: ViewerMedia) => void
  onConnected: (mediaAddress: string) => void
  onLost: (media: ViewerMedia, reason: string) => void
  /** The current media connection did not connect in time, and was closed. */
  onTimeout: () => void
}

/** The session's queue runs its asynchronous methods one at a time. */
export class WebRtcPath {
  readonly #options: WebRtcPathOptions
  #media: ViewerMedia | undefined
  /** The replaced media connection, which keeps the viewer's video going for CHANGE_OVER_MS. */
  #previousMedia: ViewerMedia | undefined
  #pass: Joined['pass'] | undefined
  #sections: ViewerSection[] = []
  #sdpSessionId = '0'
  #sdpVersion = 0
  #offerNumber = 0
  /** The number of the SDP offer that the viewer has not answered yet. */
  #pendingOffer: number | undefined
  /** Whether the room's media changed while an offer was pending, so that another offer must follow. */
  #needsNewOffer = false
  #answerTimer: NodeJS.Timeout | undefined

  constructor(options: WebRtcPathOptions) {
    this.#options = options
  }

  get media(): ViewerMedia | undefined {
    return this.#media
  }

  get hasVideo(): boolean {
    return [this.#media, this.#previousMedia].some((media) => media !== undefined && isShowing(media))
  }

  /** Sends an SDP offer for `source`, and opens a media connection first if necessary. */
  async follow(joined: Joined, source: MediaSource): Promise<void> {
    // A page never answers an offer that it cannot decode, so drop a pending offer if the format has changed.
    if (this.#pendingOffer !== undefined && isOtherFormat(this.#media, source)) this.drop(false)
    const open = this.#media?.closed === false ? this.#media : undefined
    if (this.#pendingOffer !== undefined && open !== undefined) {
      this.#needsNewOffer = true
      return
    }
    if (open?.attached === source) return
    const fresh = open === undefined || isShowing(open)
    if (fresh) await this.#replaceMedia(joined, open)
    const media = this.#media
    if (media !== undefined && (await attach(media, source))) this.#offer(media, fresh)
  }

  /** Takes the viewer's answer. Returns whether another offer must follow. */
  async onAnswer({ negotiation, sdp }: Extract<ViewerMessage, { type: 'answer' }>): Promise<boolean> {
    const media = this.#media
    // Ignore the answer to a replaced offer. It is only late, so it is no protocol error.
    if (negotiation !== this.#pendingOffer || media === undefined || media.closed) return false
    this.#pendingOffer = undefined
    if (media.connected) clearTimeout(this.#answerTimer)
    media.chooseSound(acceptsSurround(sdp) ? 'surround' : 'stereo')
    media.parity.isAccepted = acceptsParity(sdp)
    await media.accept(readViewerAnswer(sdp, this.#sections))
    const needsNewOffer = this.#needsNewOffer
    this.#needsNewOffer = false
    return needsNewOffer
  }

  /** Closes the current media connection. The previous one stays open, because it may carry the only video. */
  drop(hasFailed = true): void {
    const result = this.#pendingOffer === undefined ? 'unreachable' : 'unanswered'
    if (this.#media !== undefined && hasFailed) this.#pass?.onMedia(result)
    clearTimeout(this.#answerTimer)
    this.#media?.close()
    this.#media = undefined
    this.#pendingOffer = undefined
    this.#needsNewOffer = false
  }

  close(): void {
    this.#previousMedia?.close()
    this.drop()
  }

  /** Opens a new media connection. `old` stays open for CHANGE_OVER_MS, so that the video has no gap. */
  async #replaceMedia(joined: Joined, old: ViewerMedia | undefined): Promise<void> {
    await this.#openMedia(joined)
    if (old === undefined) return
    const timer = setTimeout(() => old.close(), CHANGE_OVER_MS)
    old.onClosed(() => clearTimeout(timer))
    this.#previousMedia = old
  }

  async #openMedia({ room, viewer, pass }: Joined): Promise<void> {
    const { socket, onOpened, onConnected, onLost } = this.#options
    const media = await room.media.openViewer(viewer.role, room.range.maxKbps, viewer.traits?.inputOnly)
    if (socket.closed) return media.close()
    this.#media = media
    this.#pass = pass
    pass.onOffer()
    this.#sections = []
    this.#sdpSessionId = String(Date.now())
    this.#sdpVersion = 0
    await media.setSeated(room.seatOf(viewer.id) !== undefined)
    onOpened(media)
    media.onEnd((reason) => onLost(media, reason))
    media.onConnected((mediaAddress) => {
      clearTimeout(this.#answerTimer)
      pass.onMedia('video')
      onConnected(mediaAddress)
    })
  }

  #offer(media: ViewerMedia, fresh: boolean): void {
    const { address, socket, onTimeout } = this.#options
    this.#sections = nextSections(this.#sections, media)
    this.#offerNumber++
    this.#sdpVersion++
    this.#pendingOffer = this.#offerNumber
    const sdp = writeViewerOffer({
      sessionId: this.#sdpSessionId,
      version: this.#sdpVersion,
      transport: filterCandidates(address, media.description),
      sections: this.#sections,
      streams: 'apart',
    })
    const echoStreamId = media.echo?.sctpStreamParameters?.streamId ?? null
    socket.send({ type: 'offer', negotiation: this.#offerNumber, fresh, sdp, echoStreamId })
    clearTimeout(this.#answerTimer)
    this.#answerTimer = setTimeout(() => {
      if (this.#media !== media) return
      this.drop()
      onTimeout()
    }, CONNECT_TIMEOUT_MS)
  }
}
