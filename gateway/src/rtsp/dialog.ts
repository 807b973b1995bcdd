// SPDX-License-Identifier: Apache-2.0
// The RTSP requests of one launch, from OPTIONS to PLAY. Only the launch's key identifies them.

import type { StreamKeys } from '../media/media.ts'
import { describe, readAnnouncement } from './description.ts'
import type { Announcement, Source } from './description.ts'
import { seal, unseal } from './envelope.ts'

export interface DialogOptions {
  keys: StreamKeys
  source: Source
  /** The UDP port as the app reaches it. */
  port: number
  /** Called at most once. The app gets its answer when this resolves. */
  onAnnounce: (announcement: Announcement) => Promise<void>
  onFailure: (error: unknown) => void
}

interface Answer {
  status?: string
  headers?: string[]
  body?: string
}

const WRONG_STATE: Answer = { status: '455 Method Not Valid in This State' }

export class RtspDialog {
  readonly #options: DialogOptions
  readonly #key: Buffer
  #state: 'new' | 'announcing' | 'announced' | 'playing' = 'new'
  #received = -1
  #sent = 0

  constructor(options: DialogOptions) {
    this.#options = options
    this.#key = Buffer.from(options.keys.key, 'hex')
  }

  /** Returns the sealed answer, or undefined if the request is another launch's or a replay. Never rejects. */
  take(envelope: Buffer): Promise<Buffer> | undefined {
    const request = this.#state === 'playing' ? undefined : unseal(this.#key, 'CR', envelope)
    if (request === undefined || request.counter <= this.#received) return undefined
    this.#received = request.counter
    const sequence = /^CSeq: *(\d{1,10})/im.exec(request.text)?.[1] ?? 0
    return this.#answer(request.text).then(({ status = '200 OK', headers = [], body = '' }) => {
      const lines = [`RTSP/1.0 ${status}`, `CSeq: ${sequence}`, ...headers, '', body]
      return seal(this.#key, 'HR', ++this.#sent, lines.join('\r\n'))
    })
  }

  async #answer(text: string): Promise<Answer> {
    const [method, target = ''] = text.split(' ', 2)
    switch (method) {
      case 'OPTIONS':
        return {}
      case 'DESCRIBE':
        return { body: describe(this.#options.source) }
      case 'SETUP':
        return this.#setUp(target)
      case 'ANNOUNCE':
        return this.#state === 'new' ? await this.#announce(text) : WRONG_STATE
      case 'PLAY':
        if (this.#state !== 'announced') return WRONG_STATE
        this.#state = 'playing'
        return {}
      default:
        return { status: '501 Not Implemented' }
    }
  }

  #setUp(target: string): Answer {
    const { keys, port } = this.#options
    const header = new Map([
      ['audio', `X-SS-Ping-Payload: ${keys.audioPing}`],
      ['video', `X-SS-Ping-Payload: ${keys.videoPing}`],
      ['control', `X-SS-Connect-Data: ${keys.connectData}`],
    ]).get(/streamid=(\w+)/.exec(target)?.[1] ?? '')
    if (header === undefined) return { status: '404 Not Found' }
    return { headers: ['Session: 00000001', `Transport: server_port=${port}`, header] }
  }

  async #announce(text: string): Promise<Answer> {
    const { source, onAnnounce, onFailure } = this.#options
    this.#state = 'announcing'
    try {
      await onAnnounce(readAnnouncement(text, source))
      this.#state = 'announced'
      return {}
    } catch (error) {
      onFailure(error)
      return { status: '406 Not Acceptable' }
    }
  }
}
