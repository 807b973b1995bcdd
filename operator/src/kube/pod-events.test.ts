// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { LegacyEvent } from './objects.ts'
import { newestWarning } from './pod-events.ts'

/** Of events that are a second apart. Those with a message are warnings. */
function warningOf(...events: [reason: string, message?: string][]): string | undefined {
  const all = events.map(([reason, message], index) => {
    const lastTimestamp = new Date(index * 1_000).toISOString()
    return { reason, message, lastTimestamp, type: message === undefined ? 'Normal' : 'Warning' } as LegacyEvent
  })
  return newestWarning(all)?.message
}

test('reports the newest failed mount, without its command line and not the timeout that follows', () => {
  const message = 'mount failed\nMounting command: mount\nMounting arguments: -t nfs a:/b /c\nOutput: timed out\n'
  const found = warningOf(
    ['FailedMount', 'older'],
    ['FailedMount', message],
    ['FailedMount', 'Unable to attach or mount volumes: ...'],
  )
  assert.equal(found, 'mount failed Output: timed out')
})

test('ignores warnings that the pod has overcome', () => {
  assert.equal(warningOf(['AlreadyMountedVolume', 'The requested fsGroup is 1000']), undefined)
  assert.equal(warningOf(['Scheduled'], ['FailedScheduling', 'no node']), undefined)
  assert.equal(warningOf(['FailedMount', 'off'], ['Pulling'], ['DNSConfigForming', 'too many']), undefined)
})
