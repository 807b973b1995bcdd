// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as v from 'valibot'
import {
  boundVideo,
  DEFAULT_VIDEO_RULES,
  exceededVideoLimit,
  HIGHEST_VIDEO,
  LOWEST_VIDEO,
  type VideoRequest,
  videoRequest,
  videoRules,
} from './video.ts'

test('a request keeps its shape within the limit, and the bitrate follows size and rate', () => {
  const cases: [VideoRequest, number[]][] = [
    [{}, [1_280, 720, 60, 8_000]],
    [{ heightPixels: 1_080 }, [1_920, 1_080, 60, 14_697]],
    [{ widthPixels: 640, framerate: 29.97 }, [640, 360, 30, 1_682]],
    [{ heightPixels: 2_160, framerate: 120, maxKbps: 150_000 }, [1_920, 1_080, 60, 20_000]],
    [{ widthPixels: 1_080, heightPixels: 1_920, maxKbps: 3_000 }, [1_080, 1_920, 60, 3_000]],
    [{ widthPixels: 3_440, heightPixels: 1_440, maxKbps: 3_000 }, [2_224, 932, 60, 3_000]],
    [{ heightPixels: 1, framerate: 1, maxKbps: 1 }, [426, 240, 5, 100]],
  ]
  for (const [request, mode] of cases) assert.deepEqual(Object.values(boundVideo(request, DEFAULT_VIDEO_RULES)), mode)
})

test('any request gives a valid mode within the limit, which stays the same if it is bounded again', () => {
  const numbers = [1, 239, 321, 719.5, 1_179, 2_556, 7_681, 2 ** 32]
  for (const most of [LOWEST_VIDEO, DEFAULT_VIDEO_RULES.most, HIGHEST_VIDEO]) {
    const rules = { usual: most, most }
    for (const [a, b] of numbers.flatMap((one) => numbers.map((other) => [one, other] as const))) {
      const mode = boundVideo({ widthPixels: a, heightPixels: b, framerate: a, maxKbps: b }, rules)
      assert.equal(exceededVideoLimit(v.parse(videoRules, { usual: mode, most })), undefined)
      assert.deepEqual([mode.widthPixels % 2, mode.heightPixels % 2], [0, 0])
      assert.deepEqual(boundVideo(mode, rules), mode)
    }
  }
})

test('a request takes only positive finite numbers', () => {
  for (const framerate of [0, -1, Infinity, Number.NaN, '60', null]) assert.ok(!v.is(videoRequest, { framerate }))
})
