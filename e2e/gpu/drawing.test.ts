// SPDX-License-Identifier: Apache-2.0
// Unmodified OpenGL, EGL and Vulkan programs in the system of the runner's image and as its user: which driver draws
// them, and whether their frames arrive whole.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openTestGpu } from '@nestri/gpu-drivers'
import { readBarClock } from '../support/index.ts'
import { cardInImage } from './card-in-image.support.ts'
import { holdsRate, play, skip } from './drawing.support.ts'

test('vkcube plays at 60 Hz on a card whose Vulkan refuses a swapchain, and the status says why', {
  skip,
}, async () => {
  using gpu = await openTestGpu(['nvidia-h200'], {}, { draws: true })
  const { env, binds } = cardInImage(gpu)
  await using room = await play('vkcube', env, binds)
  const { drawing = [], eglDrawing = [] } = (await room.info())?.encoder ?? {}
  assert.deepEqual(
    [...drawing, ...eglDrawing].map(({ api, onGpu, detail }) => [api, onGpu, detail]),
    [
      ['OpenGL', true, 'NVIDIA test card'],
      [
        'Vulkan',
        false,
        'the CPU draws: /dev/nvidia-modeset is missing; vkCreateSwapchainKHR fails with Vulkan error -13',
      ],
      ['EGL', false, 'the CPU draws: libEGL_nvidia.so.0 is missing'],
    ],
  )
  await holdsRate(room, 60)
})

test('frames that come in parts are decoded whole', { skip }, async () => {
  const env = { NESTRI_CAPTURE: 'x11', RESOLUTION: '640x360', FRAMERATE: '30' }
  await using room = await play('streamer/native/build/nestri-bar-clock 2x3 29', env)
  const { agesMs, torn } = await readBarClock(room.page, 4_000)
  assert.ok(agesMs.length > 40, `${agesMs.length} frames`)
  // A program that loses its CPU for long in the middle of a frame is not waited for.
  assert.ok(torn <= 2, `${torn} of ${agesMs.length} frames were torn`)
})
