// SPDX-License-Identifier: Apache-2.0
// Mesh topics over gossipsub, with limits on senders, rate and size. Handler errors are caught, because an exception in
// a gossipsub listener would end the process.

import { TopicValidatorResult } from '@libp2p/gossipsub'
import type { GossipSub, Message } from '@libp2p/gossipsub'
import { messageOf } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { fullBucket, takeToken } from '../flow/token-bucket.ts'
import type { TokenBucket } from '../flow/token-bucket.ts'
import type { GossipCounts, TopicHandler } from './contract.ts'

/** Largest payload, in bytes. */
const MAX_PAYLOAD_BYTES = 64 * 1024
/** Messages of one relay on all topics: what is more is dropped. */
const RATE = { perSecond: 100, burst: 400 }

export class Gossip {
  readonly #pubsub: GossipSub
  readonly #isMember: (peer: string) => boolean
  readonly #log: Logger
  readonly #handlers = new Map<string, TopicHandler>()
  readonly #buckets = new Map<string, TokenBucket>()
  /** By topic: those that we take part in, which nobody else adds to. */
  readonly counts: Map<string, GossipCounts> = new Map()

  constructor(pubsub: GossipSub, isMember: (peer: string) => boolean, log: Logger) {
    this.#pubsub = pubsub
    this.#isMember = isMember
    this.#log = log
    pubsub.addEventListener('message', ({ detail }) => this.#deliver(detail))
  }

  subscribe(topic: string, handler: TopicHandler): void {
    this.#handlers.set(topic, handler)
    const counts = { sent: 0, received: 0, refused: 0 }
    this.counts.set(topic, counts)
    this.#pubsub.topicValidators.set(topic, (_, message) => {
      const result = this.#judge(message)
      if (result === TopicValidatorResult.Accept) counts.received++
      else counts.refused++
      return result
    })
    this.#pubsub.subscribe(topic)
  }

  publish(topic: string, data: Uint8Array): void {
    if (data.length > MAX_PAYLOAD_BYTES) {
      this.#log.error({ topic, lengthBytes: data.length }, 'gossip is too large and was not sent')
      return
    }
    const counts = this.counts.get(topic)
    if (counts !== undefined) counts.sent++
    this.#pubsub.publish(topic, data).catch((error: unknown) => {
      this.#log.debug({ topic, reason: messageOf(error) }, 'gossip was not sent')
    })
  }

  /** Whether gossip flows to and from relay `peer`. */
  reaches(peer: string): boolean {
    return this.#pubsub.getPeers().some((id) => id.toString() === peer)
  }

  /** Number of relays that gossip flows to and from. */
  get peerCount(): number {
    return this.#pubsub.getPeers().length
  }

  /** Lets go of what was kept about a relay that is gone. */
  forget(peer: string): void {
    this.#buckets.delete(peer)
  }

  #judge(message: Message): TopicValidatorResult {
    const from = message.type === 'signed' ? message.from.toString() : ''
    // One that just left, or that we do not know yet, did nothing wrong: its words are not for us now.
    if (!this.#isMember(from)) return TopicValidatorResult.Ignore
    const nowMs = performance.now()
    const bucket = takeToken(this.#buckets.get(from) ?? fullBucket(RATE, nowMs), RATE, nowMs)
    if (bucket === undefined) return TopicValidatorResult.Ignore
    this.#buckets.set(from, bucket)
    if (message.data.length > MAX_PAYLOAD_BYTES) return TopicValidatorResult.Reject
    try {
      const isGood = this.#handlers.get(message.topic)?.accepts(from, message.data) === true
      return isGood ? TopicValidatorResult.Accept : TopicValidatorResult.Reject
    } catch (error) {
      this.#log.warn({ topic: message.topic, from, err: error }, 'gossip validation failed')
      return TopicValidatorResult.Reject
    }
  }

  #deliver(message: Message): void {
    if (message.type !== 'signed') return
    const from = message.from.toString()
    try {
      this.#handlers.get(message.topic)?.onMessage(from, message.data)
    } catch (error) {
      this.#log.error({ topic: message.topic, from, err: error }, 'gossip could not be handled')
    }
  }
}
