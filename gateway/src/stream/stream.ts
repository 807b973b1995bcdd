// SPDX-License-Identifier: Apache-2.0
// One stream from a room to an app, from its launch until either side leaves. Its end never ends the game.

import { randomBytes } from 'node:crypto'
import { appVideoSize } from '@nestri/protocol/library'
import { messageOf } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import type { Device } from '../library/device.ts'
import { AppLine } from '../line/app-line.ts'
import type { Media, MediaStream, StreamEvent, StreamKeys } from '../media/media.ts'
import type { GatewayMetrics } from '../metrics.ts'
import { Refusal } from '../refusal.ts'
import type { Announcement, Source } from '../rtsp/description.ts'
import { RtspDialog } from '../rtsp/dialog.ts'
import type { LaunchRequest } from './launch-request.ts'
import { RoomViewer } from './room-viewer.ts'

/** For the relay's first offer. */
export const JOIN_MS = 10_000
/** For RTSP and the first control message. */
export const CONNECT_MS = 30_000
const UNFIT_AUDIO =
  "Moonlight cannot play this session's sound. Quit the game. If it happens again, the host must update the game's image."

export interface StreamServices {
  media: Media
  metrics: GatewayMetrics
  log: Logger
}

export interface StreamOptions extends StreamServices {
  device: Pick<Device, 'pass' | 'sockets'>
  request: LaunchRequest
  /** The gateway's port as the app reaches it. */
  port: number
  /** The stream cannot be served, and its launch has been answered already. */
  onRefused: (error: unknown) => void
  onEnd: (isNormal: boolean) => void
}

export class Stream {
  /** Set once the room's codec is known. */
  dialog: RtspDialog | undefined
  readonly #options: StreamOptions
  readonly #keys: StreamKeys
  readonly #stack = new DisposableStack()
  readonly #ready = Promise.withResolvers<void>()
  #media: MediaStream | undefined
  #viewer: RoomViewer | undefined
  #line: AppLine | undefined
  #deadline: NodeJS.Timeout | undefined
  /** From ANNOUNCE until the first control message. */
  #awaitsUdp = false

  constructor(options: StreamOptions) {
    const { key, keyId } = options.request
    const ping = (): string => randomBytes(12).toString('base64url')
    this.#options = options
    this.#keys = { key, keyId, videoPing: ping(), audioPing: ping(), connectData: randomBytes(4).readUInt32BE() }
  }

  /** Joins the room, and resolves when the app may begin with RTSP. Rejects with the reason of an earlier end. */
  async start(): Promise<void> {
    this.#expect(JOIN_MS, 'The game sends no video yet. Resume it in a moment.')
    this.#join().catch((error: unknown) => this.end(error))
    await this.#ready.promise
  }

  /** May be called again. */
  end(reason: unknown, isNormal = false): void {
    if (this.#stack.disposed) return
    const { log, port, onRefused } = this.#options
    log.info({ reason: messageOf(reason) }, 'stream ended')
    if (this.#awaitsUdp) {
      log.warn({ port }, 'a Moonlight app reached the TCP port, but not the UDP port')
      onRefused(new Refusal(`Nothing arrived on UDP port ${port}. Open it in the firewall and the router.`))
    }
    clearTimeout(this.#deadline)
    this.#stack.dispose()
    this.#media?.close(!isNormal)
    this.#ready.reject(reason)
    this.#options.onEnd(isNormal)
  }

  async #join(): Promise<void> {
    const { device, request } = this.#options
    const media = await this.#options.media.open(this.#keys, (event) => this.#onMedia(event))
    if (this.#stack.disposed) return media.close()
    this.#media = media
    this.#viewer = this.#stack.use(
      new RoomViewer({
        device,
        media,
        channels: request.channels,
        onSource: (source) => this.#awaitApp(source, media),
        onMessage: (message) => this.#line?.onRelay(message),
        onEnd: (reason, isNormal) => this.end(reason, isNormal),
      }),
    )
  }

  #awaitApp(source: Source, media: MediaStream): void {
    if (this.dialog !== undefined || this.#stack.disposed) return
    this.dialog = new RtspDialog({
      keys: this.#keys,
      source,
      port: this.#options.port,
      onAnnounce: async (announcement) => await this.#play(announcement, media),
      onFailure: (error) => this.#refuse(error),
    })
    this.#expect(CONNECT_MS, 'The app did not connect.')
    this.#ready.resolve()
  }

  async #play(announcement: Announcement, media: MediaStream): Promise<void> {
    const { log } = this.#options
    const { bitrateKbps: appKbps, framerate, codec, ...format } = announcement
    await this.#viewer?.codec.fix(codec)
    if (this.#stack.disposed) return
    const { packetBytes, widthPixels, heightPixels } = format
    const size = { widthPixels, heightPixels }
    const maxSize = this.#viewer?.layout?.maxSize
    const expected = maxSize && appVideoSize(size, maxSize)
    if (expected?.widthPixels !== widthPixels || expected.heightPixels !== heightPixels)
      log.warn({ size, maxSize }, 'the video may not have the size that the app has asked for')
    const send: RoomViewer['send'] = (message) =>
      this.#viewer?.send(message.type === 'cap-bitrate' ? { ...message, size } : message) ?? false
    this.#line = new AppLine({ appKbps, framerate, packetBytes, media, send, log })
    if (this.#viewer?.welcome !== undefined) this.#line.onRelay(this.#viewer.welcome)
    await media.play({ ...format, ...(expected && { expected }) })
    this.#awaitsUdp = true
    log.info(announcement, 'stream started')
  }

  #onMedia(event: StreamEvent): void {
    this.#line?.onMedia(event)
    if (event.type === 'connected') {
      clearTimeout(this.#deadline)
      this.#awaitsUdp = false
    }
    if (event.type === 'stats') this.#options.metrics.add(event.counts)
    if (event.type === 'relay-lost') this.#viewer?.restart(event.reason)
    if (event.type === 'unfit-audio') this.#refuse(new Refusal(UNFIT_AUDIO))
    if (event.type === 'ended') this.end(new Error(event.reason))
  }

  #refuse(error: unknown): void {
    this.#awaitsUdp = false
    this.#options.onRefused(error)
    this.end(error)
  }

  #expect(withinMs: number, otherwise: string): void {
    clearTimeout(this.#deadline)
    this.#deadline = setTimeout(() => this.end(new Refusal(otherwise)), withinMs)
  }
}
