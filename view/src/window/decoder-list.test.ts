// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { listDecoders } from './decoder-list.ts'

const isUsable = (element: string): boolean => ['vah265dec', 'avdec_h265', 'avdec_h264'].includes(element)

test('the report has the formats of the usable decoders, and those of a GPU as hardware', () => {
  assert.deepEqual(listDecoders('auto', isUsable), {
    formats: ['h265', 'h265-main10', 'h264-high', 'h264'],
    hardware: ['h265', 'h265-main10'],
  })
})

test('the report keeps to the decoders that the player has named', () => {
  assert.deepEqual(listDecoders('software', isUsable).hardware, [])
  assert.deepEqual(listDecoders('avdec_h264', isUsable).formats, ['h264-high', 'h264'])
})
