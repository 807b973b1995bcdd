// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DEFAULT_VIDEO_RULES } from '@nestri/protocol/library'
import type { VideoRules } from '@nestri/protocol/library'
import { applyVideoRules } from './session-video.ts'
import type { SessionVideo } from './session-video.ts'

const { usual, most } = DEFAULT_VIDEO_RULES
const playerScreen = { widthPixels: 2560, heightPixels: 1440, framerate: 144 }

function started(session: SessionVideo, isFound: boolean, rules?: VideoRules): SessionVideo {
  applyVideoRules(session, rules, isFound)
  return session
}

test("every session gets the player's screen and the host's limit", () => {
  const low = { ...most, framerate: 90 }
  for (const isFound of [true, false]) {
    assert.deepEqual(started({ playerScreen }, isFound).hardwareVideo, { wanted: playerScreen, most })
    assert.deepEqual(started({ playerScreen }, isFound, { usual, most: low }).hardwareVideo?.most, low)
  }
  assert.deepEqual(started({ playerScreen }, true).video, usual)
  assert.equal(started({ playerScreen }, false).video, undefined)
})

test("a player's choice replaces that part of the screen", () => {
  const wantedWith = (video: object) => started({ playerScreen, video }, true).hardwareVideo?.wanted
  assert.deepEqual(wantedWith({ heightPixels: 540 }), { heightPixels: 540, framerate: 144 })
  assert.deepEqual(wantedWith({ framerate: 30 }), { ...playerScreen, framerate: 30 })
  assert.equal(started({ playerScreen, video: { maxKbps: 3_000 } }, true).hardwareVideo?.most.maxKbps, 3_000)
})

test("the host's default replaces that part of the screen, for found games only", () => {
  const wantedWith = (change: object, isFound = true) =>
    started({ playerScreen }, isFound, { usual: { ...usual, ...change }, most }).hardwareVideo?.wanted
  assert.deepEqual(wantedWith({ widthPixels: 960, heightPixels: 540 }), { framerate: 144 })
  assert.deepEqual(wantedWith({ framerate: 30 }), { widthPixels: 2560, heightPixels: 1440 })
  assert.deepEqual(wantedWith({ widthPixels: 960, heightPixels: 540, framerate: 30 }, false), playerScreen)
})

test('a large screen does not raise a default bitrate that the host has set', () => {
  const rules = { usual: { ...usual, maxKbps: 3_000 }, most }
  const limitWith = (video: object) => started({ playerScreen, video }, true, rules).hardwareVideo?.most.maxKbps
  assert.deepEqual([{}, { maxKbps: 9_000 }, { heightPixels: 1080 }].map(limitWith), [3_000, 9_000, 5_511])
})

test('a Moonlight app, and a page that reports no screen, get no mode for a hardware encoder', () => {
  const video = { widthPixels: 1920, heightPixels: 1080, framerate: 60, hasBars: true }
  for (const session of [{ video }, { video: {} }]) assert.equal(started(session, true).hardwareVideo, undefined)
})
