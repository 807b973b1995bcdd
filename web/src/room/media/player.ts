// SPDX-License-Identifier: Apache-2.0
// Plays video and audio. A new stream gets its own video element, which replaces the old one at its first frame, so the
// last frame stays visible until then. Playback is muted until the user clicks (autoplay policy).

import type { RelayToViewer, Rendition, VideoLayout } from '@nestri/protocol'
import { el } from '../../shared/dom.ts'
import { applyLayout } from '../../shared/video-layout.ts'

export interface PlayerHandlers {
  /** A frame was presented (`requestVideoFrameCallback`), by the refresh of the screen at `shownMs`. */
  onFrame(metadata: VideoFrameCallbackMetadata, shownMs: number): void
  /** The browser paused the picture and lets it go on only without sound. */
  onSilenced(): void
}

interface Shown {
  element: HTMLVideoElement
  video: MediaStreamTrack
  onFirstFrame: () => void
  /** It was paused and told to go on, and no frame has come since. */
  resumed: boolean
}

/** Shows one room's video in `stage`. */
export class Player {
  readonly #stage: HTMLElement
  readonly #handlers: PlayerHandlers
  #current: Shown | undefined
  #next: Shown | undefined
  #audio: MediaStreamTrack | undefined
  #muted = true
  #volume = 1
  #rendition: Rendition = 'first'
  #layout: VideoLayout | undefined

  constructor(stage: HTMLElement, signal: AbortSignal, handlers: PlayerHandlers) {
    this.#stage = stage
    this.#handlers = handlers
    // What phones paused in the background they let go on when the page is seen again.
    document.addEventListener(
      'visibilitychange',
      () => {
        if (document.visibilityState === 'hidden' || this.#current?.element.paused !== true) return
        this.#current.resumed = false
        void this.#resume(this.#current)
      },
      { signal },
    )
  }

  /** The element that is shown; another one after a stream was replaced. */
  get element(): HTMLVideoElement | undefined {
    return this.#current?.element
  }

  /** The track that is shown. */
  get track(): MediaStreamTrack | undefined {
    return this.#current?.video
  }

  /** Whether the browser holds the newest stream still until a person clicks, as phones that save power do. */
  get paused(): boolean {
    const newest = this.#next ?? this.#current
    return newest !== undefined && newest.video.readyState === 'live' && newest.element.paused
  }

  get rendition(): Rendition {
    return this.#rendition
  }

  get muted(): boolean {
    return this.#muted
  }

  /** How loud sound that bypasses the element must be, if it belongs to `video`: 0..1. */
  volumeOf(video: MediaStreamTrack): number {
    return video === this.track && !this.#muted ? this.#volume : 0
  }

  /** Shows new tracks from their first frame on. The same video track again only changes the sound. */
  show(video: MediaStreamTrack, audio: MediaStreamTrack | undefined, onFirstFrame: () => void): void {
    this.#audio = audio
    const known = [this.#next, this.#current].find((shown) => shown?.video === video)
    if (known !== undefined) {
      setAudio(known.element, audio)
      return
    }
    this.#setRendition('first')
    this.#next?.element.remove()
    const element = el('video', { class: 'video coming', attributes: { tabindex: '-1' } })
    element.autoplay = true
    element.playsInline = true
    element.disablePictureInPicture = true
    element.muted = true
    element.srcObject = new MediaStream(audio === undefined ? [video] : [video, audio])
    const shown: Shown = { element, video, onFirstFrame, resumed: false }
    this.#next = shown
    if (this.#current === undefined) this.#stage.prepend(element)
    else this.#current.element.after(element)
    element.requestVideoFrameCallback((shownMs, metadata) => this.#frame(shown, metadata, shownMs))
    // A hidden tab presents no frames; there the first decoded one must do.
    element.addEventListener('loadeddata', () => {
      if (document.visibilityState === 'hidden' && video.readyState === 'live') this.#takeOver(shown)
    })
    element.addEventListener('resize', () => applyLayout(element, this.#layout))
    element.addEventListener('pause', () => void this.#resume(shown))
    void this.#play(element)
  }

  /** Follows what the relay says about the video. */
  onMessage(message: RelayToViewer): void {
    if (message.type === 'rendition') this.#setRendition(message.rendition)
    // The last frame stays while the room waits, and so does its layout.
    if (message.type !== 'room-state' || message.state !== 'live') return
    this.#layout = message.layout
    for (const shown of [this.#current, this.#next]) if (shown !== undefined) applyLayout(shown.element, this.#layout)
  }

  /** An element is silent until its video track has had a frame. So that track is left out while no frames come. */
  #setRendition(rendition: Rendition): void {
    this.#rendition = rendition
    const isSoundOnly = rendition === 'none'
    const shown = isSoundOnly ? this.#next : this.#current
    const stream = shown?.element.srcObject
    if (shown === undefined || !(stream instanceof MediaStream)) return
    if (!isSoundOnly && stream.getVideoTracks().length > 0) return
    const tracks = [...(isSoundOnly ? [] : [shown.video]), ...stream.getAudioTracks()]
    if (tracks.length > 0) shown.element.srcObject = new MediaStream(tracks)
    void this.#play(shown.element)
    this.#takeOver(shown)
  }

  /** A person clicked: play, with sound unless it is to stay `muted`. False where the browser still refuses that. */
  async start(muted = false): Promise<boolean> {
    this.#muted = muted
    // Only now may a browser that refused both start them. The one on its way is silent while there is another to hear.
    const [element, coming] = [this.#current, this.#next].flatMap((shown) => shown?.element ?? [])
    if (element === undefined) return true
    if (coming !== undefined) void this.#play(coming)
    element.muted = muted
    if (await this.#play(element)) return true
    element.muted = true
    this.#muted = true
    void this.#play(element)
    return false
  }

  setMuted(muted: boolean): void {
    this.#muted = muted
    if (this.element !== undefined) this.element.muted = muted
  }

  /** `volume` 0..1. */
  setVolume(volume: number): void {
    this.#volume = volume
    if (this.element !== undefined) this.element.volume = volume
  }

  /** Removes the picture: the room ended. */
  clear(): void {
    this.#current?.element.remove()
    this.#next?.element.remove()
    this.#current = undefined
    this.#next = undefined
  }

  #takeOver(shown: Shown): void {
    if (this.#next !== shown) return
    // Safari lets only a page that is heard already turn sound on without a click: the old element goes after that.
    shown.element.volume = this.#volume
    shown.element.muted = this.#muted
    setAudio(shown.element, this.#audio)
    this.#current?.element.remove()
    this.#current = shown
    this.#next = undefined
    shown.element.classList.remove('coming')
    shown.element.id = 'video'
    shown.onFirstFrame()
  }

  #frame(shown: Shown, metadata: VideoFrameCallbackMetadata, shownMs: number): void {
    // Chromium presents a black frame when the connection of a track is closed; that is no picture.
    if (shown.video.readyState === 'ended') return
    this.#takeOver(shown)
    if (this.#current !== shown) return
    shown.resumed = false
    this.#handlers.onFrame(metadata, shownMs)
    shown.element.requestVideoFrameCallback((nextMs, next) => this.#frame(shown, next, nextMs))
  }

  /**
   * Plays on after a pause that no person asked for: there is no button for one. Safari pauses what is unmuted without a
   * click, and some keyboards have a key for it. Who refuses once is not asked again before a frame has come.
   */
  async #resume(shown: Shown): Promise<void> {
    if (shown.resumed || shown.video.readyState === 'ended' || ![this.#current, this.#next].includes(shown)) return
    shown.resumed = true
    const { element } = shown
    if ((await this.#play(element)) || element.muted) return
    element.muted = true
    if (await this.#play(element)) {
      this.#muted = true
      this.#handlers.onSilenced()
    } else element.muted = false
  }

  async #play(element: HTMLVideoElement): Promise<boolean> {
    try {
      await element.play()
      return true
    } catch {
      // NotAllowedError: a click is needed. AbortError: the element was replaced meanwhile.
      return false
    }
  }
}

function setAudio(element: HTMLVideoElement, audio: MediaStreamTrack | undefined): void {
  const stream = element.srcObject
  if (!(stream instanceof MediaStream)) return
  for (const track of stream.getAudioTracks()) if (track !== audio) stream.removeTrack(track)
  if (audio !== undefined && !stream.getAudioTracks().includes(audio)) stream.addTrack(audio)
}
