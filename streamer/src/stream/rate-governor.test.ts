// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { NESTRI_ROOM_DEFAULT_SPEC, streamSettings } from '@nestri/protocol'
import type { Resolution, RunnerMessage, StreamSettings } from '@nestri/protocol'
import { createLogger } from '@nestri/runtime'
import type { CommandBody, EncoderLoad } from '../encoder/contract.ts'
import { RateGovernor } from './rate-governor.ts'

const REPORT_MS = 100

function loadOf(missedShare: number, spentKbps: number): EncoderLoad {
  return { frames: 60 * (1 - missedShare), missed: 60 * missedShare, spentKbps }
}

/** A governor of 720p60 at 6 Mbit/s, with encoders that spend their bitrate and an upload that queues. */
class Room {
  readonly governor: RateGovernor
  readonly commands: CommandBody[] = []
  readonly sent: RunnerMessage[] = []
  screen: Resolution = { widthPx: 1280, heightPx: 720 }
  readonly #t: TestContext
  #queuedBits = 0

  constructor(t: TestContext, settings: Partial<StreamSettings> = {}) {
    this.#t = t
    t.mock.timers.enable({ apis: ['setTimeout', 'Date'] })
    t.mock.method(performance, 'now', () => Date.now())
    this.governor = new RateGovernor({
      settings: { ...streamSettings(NESTRI_ROOM_DEFAULT_SPEC), ...settings },
      log: createLogger('test', 'silent'),
      liveBitrate: () => 'smooth',
      screenSize: () => this.screen,
      command: (body) => this.commands.push(body),
      send: (message) => this.sent.push(message),
      onResized: () => this.governor.second.sendTarget(),
    })
  }

  /** What the second encoder was told last. */
  get secondHeight(): number | undefined {
    return this.commands.findLast((body) => body.type === 'second')?.target?.size.heightPx
  }

  get statuses(): string[] {
    return this.sent.map((one) =>
      one.type === 'second-rendition' && !one.available ? (one.reason ?? '') : 'available',
    )
  }

  ask(bitrateKbps: number, pinned = false): void {
    this.governor.second.onRequest({ bitrateKbps, pinned })
  }

  run(seconds: number, { uploadKbps = 100_000, firstMissed = 0, secondMissed = 0, sceneKbps = Infinity } = {}): void {
    const { governor } = this
    for (let ms = REPORT_MS; ms <= seconds * 1_000; ms += REPORT_MS) {
      this.#t.mock.timers.tick(REPORT_MS)
      const firstKbps = Math.min(governor.bitrateKbps, sceneKbps)
      const bits = (firstKbps + governor.second.bitrateKbps) * REPORT_MS
      const arrivedBits = Math.min(this.#queuedBits + bits, uploadKbps * REPORT_MS)
      this.#queuedBits += bits - arrivedBits
      const delayMs = this.#queuedBits / uploadKbps
      governor.onUplink({
        delayMs,
        arrivedMs: Date.now(),
        ageMs: delayMs,
        receivedBytes: arrivedBits / 8,
        lostBytes: 0,
        inFlightBytes: this.#queuedBits / 8,
        mediaBytes: bits / 8,
      })
      if (ms % 1_000 === 0)
        governor.onLoad({
          first: loadOf(firstMissed, firstKbps),
          second: loadOf(secondMissed, governor.second.bitrateKbps),
        })
    }
  }
}

test('the second rendition starts at a fitting size, and follows bitrate, screen and the first', (t) => {
  const room = new Room(t)
  room.ask(600)
  assert.equal(room.secondHeight, 360)
  room.ask(3_000)
  room.run(6)
  assert.equal(room.secondHeight, 720)
  room.governor.onRelayTarget({ bitrateKbps: 1_000 })
  room.run(3)
  assert.deepEqual([room.governor.size.heightPx, room.secondHeight], [540, 540])
  room.screen = { widthPx: 1280, heightPx: 800 }
  room.governor.second.sendTarget()
  assert.equal(room.secondHeight, 600)
  room.ask(0)
  assert.equal(room.secondHeight, undefined)
  assert.deepEqual(room.sent, [])
})

test('a pin gives each rendition its full size at once, and keeps it', (t) => {
  const room = new Room(t)
  room.governor.onRelayTarget({ bitrateKbps: 500 })
  room.ask(500, true)
  room.run(5)
  assert.deepEqual([room.governor.size.heightPx, room.secondHeight], [360, 720])
  room.governor.onRelayTarget({ bitrateKbps: 500, pinned: true })
  assert.equal(room.governor.size.heightPx, 720)
  room.run(5)
  assert.equal(room.governor.size.heightPx, 720)
})

test('a full upload slows and pauses only the second rendition', (t) => {
  const room = new Room(t)
  room.ask(5_000)
  room.run(30, { uploadKbps: 9_000 })
  const { bitrateKbps } = room.governor.second
  assert.ok(bitrateKbps > 1_000 && bitrateKbps < 4_000, `${bitrateKbps} kbit/s`)
  assert.deepEqual(new Set(room.commands.map(({ type }) => type)), new Set(['second', 'pause-second']))
})

test('an upload that the first rendition fills ends the second, and refuses the next request at once', (t) => {
  const room = new Room(t)
  room.ask(2_000)
  room.run(10, { uploadKbps: 5_000 })
  assert.equal(room.secondHeight, undefined)
  room.run(20, { uploadKbps: 5_000 })
  room.ask(2_000)
  assert.match(room.statuses.join('|'), /^the upload.*\|available\|the upload/)
})

test('after a dip of the upload, a light scene leaves room for the second rendition', (t) => {
  const room = new Room(t)
  room.run(8, { uploadKbps: 3_000 })
  room.run(20, { sceneKbps: 1_000 })
  room.ask(600)
  room.run(10, { sceneKbps: 1_000 })
  assert.equal(room.governor.second.bitrateKbps, 600)
})

test('after a dip of the upload, a calm scene gets its full size back within 10 s', (t) => {
  const room = new Room(t)
  room.governor.onRelayTarget({ bitrateKbps: 1_500 })
  room.run(8, { uploadKbps: 650 })
  assert.equal(room.governor.size.heightPx, 360)
  room.run(10, { sceneKbps: 40 })
  assert.equal(room.governor.size.heightPx, 720)
})

for (const load of [{ firstMissed: 0.3 }, { secondMissed: 0.6 }]) {
  test(`a short CPU shrinks the second rendition before it ends it: ${JSON.stringify(load)}`, (t) => {
    const room = new Room(t)
    room.ask(3_000)
    const heights = Array.from({ length: 4 }, () => {
      room.run(3, load)
      return room.secondHeight
    })
    assert.deepEqual(heights, [360, 270, 270, undefined])
    assert.match(room.statuses.join(), /more CPU/)
  })
}

test('a busy machine keeps the second rendition, and an idle one gives its size back', (t) => {
  const room = new Room(t)
  room.ask(3_000)
  room.run(60, { firstMissed: 0.15, secondMissed: 0.4 })
  assert.equal(room.secondHeight, 270)
  room.run(120)
  assert.equal(room.secondHeight, 720)
})

test('frames that the first encoder also missed alone are not blamed on the second', (t) => {
  const room = new Room(t)
  room.run(20, { firstMissed: 0.3 })
  room.ask(3_000)
  room.run(20, { firstMissed: 0.3, secondMissed: 0.3 })
  assert.equal(room.secondHeight, 720)
})

test('a failed or silent encoder is offered again after a wait that doubles', (t) => {
  const room = new Room(t)
  room.ask(3_000)
  room.governor.second.onFailed('no session')
  room.ask(3_000)
  assert.equal(room.secondHeight, undefined)
  room.run(20)
  room.ask(3_000)
  room.run(5, { secondMissed: 1 })
  room.run(39)
  assert.match(room.statuses.join('|'), /: no session\|available\|the second encoder failed[^|]*$/)
  room.run(1)
  assert.equal(room.statuses.at(-1), 'available')
})

test('the relay of a new connection is told nothing that it did not ask about', (t) => {
  const room = new Room(t)
  room.ask(3_000)
  room.governor.second.onFailed('no session')
  room.governor.second.onDisconnected()
  room.governor.second.onFailed('late')
  room.run(60)
  assert.equal(room.sent.length, 1)
})

test('a room without a second rendition ignores requests for it', (t) => {
  const room = new Room(t, { videoSecondRendition: false })
  room.ask(3_000)
  assert.deepEqual(room.commands, [])
})

test("a player's exact size holds at any bitrate and in both renditions, within the room's limit", (t) => {
  const room = new Room(t, { videoMaxSize: '1920x1080' })
  room.ask(500, true)
  room.governor.onRelayTarget({ bitrateKbps: 500, size: { widthPixels: 3_840, heightPixels: 2_160 } })
  room.run(10)
  assert.deepEqual([room.governor.size, room.secondHeight], [{ widthPx: 1_920, heightPx: 1_080 }, 1_080])
  room.governor.onRelayTarget({ bitrateKbps: 6_000 })
  assert.deepEqual([room.governor.size, room.secondHeight], [room.screen, 720])
})

test('a desktop that viewers stretch keeps its size', (t) => {
  const room = new Room(t, { aspectRatio: '4:3' })
  room.governor.onRelayTarget({ bitrateKbps: 500 })
  room.ask(500)
  room.run(10)
  assert.deepEqual([room.governor.size, room.secondHeight], [room.screen, 720])
})
