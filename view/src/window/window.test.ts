// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decodersFor } from './decoders.ts'
import { Watchdog, type Stage, STAGES } from './watchdog.ts'

/** What is done within half a minute in which nothing passes `stalled` or what follows it. */
function actionsOf(stalled: Stage): string {
  const watchdog = new Watchdog()
  const done: string[] = []
  for (let nowMs = 0; nowMs < 30_000; nowMs += 250) {
    const age = (stage: Stage): number => (STAGES.indexOf(stage) < STAGES.indexOf(stalled) ? 0 : nowMs)
    const due = watchdog.check(
      { network: age('network'), frames: age('frames'), decoder: age('decoder'), window: nowMs },
      nowMs,
    )
    if (typeof due === 'object' && due.stage === stalled) done.push(`${nowMs / 1_000} ${due.action}`)
  }
  return done.join(', ')
}

test('a decoder that stands still gets each cure once, and is not blamed for the network', () => {
  assert.equal(actionsOf('decoder'), '2.5 key-frame, 5 latency, 8 flush, 12 decoder, 16 connection, 20 give-up')
  assert.equal(actionsOf('network'), '2.5 key-frame, 5 connection, 8 latency, 12 connection, 16 key-frame, 20 give-up')
})

test('the time in which a room sent nothing is no stall', () => {
  const watchdog = new Watchdog()
  const ages = { network: 60_000, frames: 60_000, decoder: 60_000, window: 60_000 }
  watchdog.check(ages, 0)
  watchdog.rest()
  assert.equal(watchdog.check(ages, 60_000), undefined)
})

test('errors climb the same ladder at once, and old ones are forgiven', () => {
  const watchdog = new Watchdog()
  assert.deepEqual(
    [0, 1, 2, 3, 60_000].map((ms) => watchdog.onError('decoder', ms)),
    ['flush', 'decoder', 'connection', 'give-up', 'flush'],
  )
  assert.equal(watchdog.onError('network', 60_001), 'connection')
})

test('stateless V4L2 comes first on ARM, and a named family has no other behind it', () => {
  const names = (preference: string, arch: string): string =>
    decodersFor('H264', preference, arch)
      .map(({ element }) => element)
      .join(' ')
  assert.match(names('auto', 'arm64'), /^v4l2slh264dec v4l2h264dec /)
  assert.match(names('auto', 'x64'), /^nvh264dec vah264dec .* avdec_h264 openh264dec$/)
  assert.equal(names('va', 'x64'), 'vah264dec')
})
