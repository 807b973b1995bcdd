// SPDX-License-Identifier: Apache-2.0
// Video playback: chooses a decoder for each offer, detects stalls and recovers from them.

import { CommandError, readOffer } from '@nestri/native'
import { CopiedText } from '@nestri/protocol'
import { messageOf } from '@nestri/runtime'
import type { NativeEvent, WindowAddon } from './addon.ts'
import { type Codec, CODECS } from './codecs.ts'
import type { Offer, WindowEvent, WindowRequest } from './contract.ts'
import { listDecoders } from './decoder-list.ts'
import { type Decoder, decodersFor, tryDecoder } from './decoders.ts'
import { statsOf } from './stats.ts'
import { freeName } from './free-name.ts'
import { type RecoveryAction, Watchdog, type Stage } from './watchdog.ts'

const POLL_MS = 250
/** A lost packet is waited for so long, and two round trips. */
const LOSS_TIMEOUT_MS = 100
const MAX_LOSS_TIMEOUT_MS = 1_000

export class Playback {
  readonly #addon: WindowAddon
  readonly #request: WindowRequest
  readonly #emit: (event: WindowEvent) => void
  #watchdog = new Watchdog()
  readonly #copied = new CopiedText()
  /** Why, by element. */
  readonly #refused: Map<string, string>
  readonly #now = { codec: '', decoder: '', format: '' }
  #decoder: Decoder | undefined
  #broken: NodeJS.Timeout | undefined
  #sound = { hasSound: false, isSurround: false }
  #expects = false
  #isAnswered = false
  #isStreaming = false
  #rttMs = 0
  #lossTimeoutFactor = 1

  constructor(addon: WindowAddon, request: WindowRequest, emit: (event: WindowEvent) => void) {
    this.#addon = addon
    this.#request = request
    this.#emit = emit
    this.#refused = new Map(request.excluded.map((element) => [element, 'it has crashed the window']))
  }

  /** Opens the window and says what draws it. */
  async start(): Promise<string> {
    const output = await this.#addon
      .open(this.#request, (type, bytes) => this.#onNative(type, bytes))
      .catch((error: unknown) => {
        throw new CommandError('ERR_WINDOW', `no window can be opened: ${messageOf(error)}`)
      })
    this.#setLossTimeout()
    this.#reportDecoders()
    let before = { counts: this.#addon.counts(), atMs: performance.now() }
    setInterval(() => {
      const now = { counts: this.#addon.counts(), atMs: performance.now() }
      this.#emit({ type: 'stats', stats: statsOf(before.counts, now.counts, now.atMs - before.atMs) })
      before = now
    }, 1_000)
    setInterval(() => this.#check(), POLL_MS)
    return output
  }

  async answer(given: Offer): Promise<string> {
    const offer = readOffer(given, this.#addon.hasSurround)
    const { codec, hasSound, isSurround } = offer
    if (codec !== this.#decoder?.codec || hasSound !== this.#sound.hasSound || isSurround !== this.#sound.isSurround) {
      this.#sound = { hasSound, isSurround }
      // What the last decoder did says nothing about the next, and there may be none.
      this.#watchdog = new Watchdog()
      this.#decoder = undefined
      this.#isAnswered = false
      this.#isStreaming = false
      await this.#addon.disconnect()
      this.#transition('codec', codec)
      await this.#use(await this.#choose(codec))
      await this.#record(codec)
    }
    const answer = await this.#addon.connect(offer)
    clearTimeout(this.#broken)
    this.#isAnswered = true
    return answer
  }

  expect(frames: boolean, rttMs: number): void {
    this.#expects = frames
    this.#rttMs = rttMs
    this.#setLossTimeout()
    if (frames) return
    this.#watchdog.rest()
    this.#isStreaming = false
  }

  async #choose(codec: Codec): Promise<Decoder> {
    const preference = this.#request.decoder
    const reasons: string[] = []
    for (const decoder of decodersFor(codec, preference)) {
      this.#emit({ type: 'probing', name: decoder.element })
      const reason = this.#refused.get(decoder.element) ?? (await tryDecoder(this.#addon, decoder))
      if (reason === '') return decoder
      this.#refused.set(decoder.element, reason)
      this.#reportDecoders()
      reasons.push(`${decoder.element}: ${reason}`)
    }
    const who = preference === 'auto' ? 'no decoder can show' : `the decoder ${preference} cannot show`
    throw new CommandError(
      'ERR_DECODER',
      `${who} the room's ${codec} (${reasons.join('; ') || 'it is for another codec'})`,
    )
  }

  #reportDecoders(): void {
    const isUsable = (element: string): boolean => !this.#refused.has(element) && this.#addon.hasElement(element)
    this.#emit({ type: 'decoders', decoders: listDecoders(this.#request.decoder, isUsable) })
  }

  async #use(decoder: Decoder | undefined): Promise<void> {
    if (decoder === undefined) return
    this.#decoder = decoder
    await this.#addon.decodeWith(decoder.launch)
    this.#transition('decoder', decoder.element)
  }

  async #record(codec: Codec): Promise<void> {
    if (this.#request.record === '') return
    const path = freeName(this.#request.record)
    await this.#addon.record({ path, launch: CODECS[codec].stored, ...this.#sound }).then(
      () => this.#emit({ type: 'notification', what: 'recording', text: path }),
      (error: unknown) => this.#emit({ type: 'notification', what: 'record-error', text: messageOf(error) }),
    )
  }

  #check(): void {
    if (!this.#expects || !this.#isAnswered) return
    const ages = this.#addon.ages()
    const due = this.#watchdog.check(ages, performance.now())
    if (typeof due === 'object') return this.#onStall(due.stage, due.action, '')
    if (this.#isStreaming || ages.window < 0 || ages.window > POLL_MS) return
    this.#isStreaming = true
    this.#emit({ type: 'status', state: 'streaming', reason: '' })
  }

  #onStall(stage: Stage, action: RecoveryAction, reason: string): void {
    this.#isStreaming = false
    this.#emit({ type: 'video-stall', stage, action, reason })
    this.#recover(stage, action, reason).catch((error: unknown) =>
      this.#emit({ type: 'error', code: 'ERR_DECODER', message: messageOf(error) }),
    )
  }

  async #recover(stage: Stage, action: RecoveryAction, reason: string): Promise<void> {
    const decoder = this.#decoder
    if (action === 'latency') {
      this.#lossTimeoutFactor *= 2
      this.#setLossTimeout()
    } else if (action === 'decoder' && decoder !== undefined) {
      this.#refused.set(decoder.element, reason || 'it stopped producing frames')
      const other = this.#choose(decoder.codec)
      // The last one stays for the remaining recovery actions, unless the player has named it.
      await this.#use(await (this.#request.decoder === 'auto' ? other.catch(() => decoder) : other))
    } else if (action === 'flush' || (action === 'connection' && stage === 'decoder')) {
      await this.#use(decoder)
    }
    this.#addon.requestKeyFrame()
  }

  #setLossTimeout(): void {
    this.#addon.setLossTimeout(
      Math.min(MAX_LOSS_TIMEOUT_MS, (LOSS_TIMEOUT_MS + 2 * this.#rttMs) * this.#lossTimeoutFactor),
    )
  }

  #transition(stage: 'codec' | 'decoder' | 'format', after: string): void {
    const before = this.#now[stage]
    this.#now[stage] = after
    if (before !== after) this.#emit({ type: 'video-transition', stage, before, after })
  }

  /** A relay also breaks a connection that it replaces: then its offer is on the way. */
  #onBrokenConnection(reason: string): void {
    this.#broken = setTimeout(
      () => {
        if (this.#expects) this.#onStall('network', this.#watchdog.onError('network', performance.now()), reason)
      },
      2 * (POLL_MS + this.#rttMs),
    )
  }

  #onNative(type: NativeEvent, bytes: Buffer): void {
    const text = bytes.toString()
    switch (type) {
      case 'copied': {
        const copied = this.#copied.take(bytes)
        return copied === undefined ? undefined : this.#addon.setClipboard(copied)
      }
      case 'network-error':
        return this.#onBrokenConnection(text)
      case 'decoder-error':
        return this.#onStall('decoder', this.#watchdog.onError('decoder', performance.now()), text)
      case 'format':
        this.#transition(type, text)
        return this.#check()
      case 'connection':
        return this.#emit({ type, state: text })
      case 'candidate':
        return this.#emit({ type, line: text })
      default:
        return this.#emit({ type: 'notification', what: type, text })
    }
  }
}
