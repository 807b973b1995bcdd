// SPDX-License-Identifier: Apache-2.0
// Takes a relay's place for a session that offers H.264, and keeps its video for a decoder. A program that uses it ends by
// `process.exit()`, or imports `@nestri/testing/end-process`.

import { PeerConnection } from 'node-datachannel'
import type { Track } from 'node-datachannel'
import { parseRtp } from './rtp.ts'

/** Types of NAL units (RFC 6184). */
const [SPS, STAP_A, FU_A] = [7, 24, 28]
const START_CODE = Buffer.from([0, 0, 0, 1])

/** The RTP stream of one SSRC. Packets must arrive whole and in order, as they do on loopback. */
class Clip {
  frames = 0
  /** False until parameter sets have arrived, without which `bytes` cannot be decoded. */
  hasKeyFrame = false
  /** The byte stream from the last parameter sets to the last whole frame. */
  bytes: Buffer = Buffer.alloc(0)
  #frame: Uint8Array[] = []
  #beginsAnew = false

  add(payload: Buffer, endsFrame: boolean): void {
    const [first = 0, second = 0] = payload
    if ((first & 0x1f) === STAP_A) {
      for (let at = 1; at < payload.length; at += 2 + payload.readUInt16BE(at)) {
        this.#beginUnit(payload.subarray(at + 2, at + 2 + payload.readUInt16BE(at)))
      }
    } else if ((first & 0x1f) === FU_A) {
      if ((second & 0x80) !== 0) this.#beginUnit(Buffer.of((first & 0xe0) | (second & 0x1f)))
      this.#frame.push(payload.subarray(2))
    } else {
      this.#beginUnit(payload)
    }
    if (!endsFrame) return
    this.bytes = Buffer.concat([...(this.#beginsAnew ? [] : [this.bytes]), ...this.#frame])
    this.frames += 1
    this.hasKeyFrame ||= this.#beginsAnew
    this.#frame = []
    this.#beginsAnew = false
  }

  #beginUnit(unit: Buffer): void {
    this.#beginsAnew ||= ((unit[0] ?? 0) & 0x1f) === SPS
    this.#frame.push(START_CODE, unit)
  }
}

export class H264Receiver implements Disposable {
  readonly first: Clip = new Clip()
  readonly second: Clip = new Clip()
  readonly #peer = new PeerConnection('receiver', { iceServers: [], disableAutoNegotiation: true })
  /** A track without a reference is collected and closed. */
  readonly #tracks: Track[] = []

  /** Resolves with the answer, which has all candidates. The offer must have no audio. */
  async answer(offer: string): Promise<string> {
    const secondSsrc = Number(/a=x-nestri-second-rendition:(\d+)/.exec(offer)?.[1])
    this.#peer.onTrack((track) => {
      this.#tracks.push(track)
      track.onMessage((bytes) => {
        const packet = parseRtp(bytes)
        if (packet === undefined) return
        const clip = packet.ssrc === secondSsrc ? this.second : this.first
        clip.add(Buffer.from(packet.payload), packet.marker)
      })
    })
    const gathered = Promise.withResolvers<void>()
    this.#peer.onGatheringStateChange((state) => {
      if (state === 'complete') gathered.resolve()
    })
    // libdatachannel drops the packets of an SSRC that the offer does not declare.
    const declared = offer.replace(/a=x-nestri-second-rendition:(\d+)/, 'a=ssrc:$1 cname:second')
    this.#peer.setRemoteDescription(declared, 'offer')
    this.#peer.setLocalDescription('answer')
    await gathered.promise
    return this.#peer.localDescription()?.sdp ?? ''
  }

  [Symbol.dispose](): void {
    this.#peer.close()
  }
}
