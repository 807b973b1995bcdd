// SPDX-License-Identifier: Apache-2.0
// Limits what a worker hands to JavaScript. A runner or publisher is untrusted, and every room shares this thread.

import type { Consumer } from 'mediasoup/types'
import { fullBucket, takeToken } from '../flow/token-bucket.ts'

const PAUSE_MS = 1_000

/** Returns a listener that passes `perSecond` messages to `handler` on average. Beyond that, `consumer` is paused for a moment. */
export function throttled(
  consumer: Pick<Consumer, 'pause' | 'resume'>,
  perSecond: number,
  handler: (bytes: Buffer) => void,
): (bytes: Buffer) => void {
  const rate = { perSecond, burst: perSecond }
  let bucket = fullBucket(rate, performance.now())
  let isPaused = false
  // Either call fails only if the consumer was closed.
  const ignore = (): void => undefined
  const resume = (): void => {
    isPaused = false
    consumer.resume().catch(ignore)
  }
  return (bytes) => {
    if (isPaused) return
    const left = takeToken(bucket, rate, performance.now())
    if (left !== undefined) {
      bucket = left
      return handler(bytes)
    }
    isPaused = true
    consumer.pause().catch(ignore)
    setTimeout(resume, PAUSE_MS).unref()
  }
}
