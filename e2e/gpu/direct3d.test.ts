// SPDX-License-Identifier: Apache-2.0
// Direct3D programs in the system of the runner's image, under the conditions of a restricted pod. All rooms share one
// prefix, so each must cope with the libraries that the one before it had.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openTestGpu } from '@nestri/gpu-drivers'
import { START_MS } from '../support/pc/runner.ts'
import { probeShows } from '../support/pc/screen.ts'
import { cardInImage } from './card-in-image.support.ts'
import { BLUE, drawsAt60, GREEN, play, RED, shows, skip } from './direct3d.support.ts'
import type { Playing } from './direct3d.support.ts'

test('WineD3D draws on a card whose Vulkan refuses a swapchain, and the status says why', { skip }, async () => {
  using gpu = await openTestGpu(['nvidia-h200'], {}, { draws: true })
  const { env, binds } = cardInImage(gpu)
  const showsProbe = async ({ page, lines, info }: Playing) => {
    await probeShows(page, { background: 'blue', isDxvk: false }, START_MS)
    assert.equal((await info())?.encoder?.renderer, 'NVIDIA test card')
    // That thread would delay input by a frame.
    assert.match(lines.join('\n'), /Setting multithreaded command stream to 0\./)
  }
  const direct3d = await play('probe.exe', { ...env, RESOLUTION: '640x360' }, showsProbe, binds)
  assert.match(direct3d ?? '', /^WineD3D, because .*nvidia-modeset is missing; vkCreateSwapchainKHR fails .* -13/)
  // It would be red if it had got Direct3D 12, which only the CPU can draw here.
  await play('vsync.exe', env, drawsAt60, binds)
})

test("a game that needs Direct3D 12 draws through Wine's vkd3d", { skip }, async () => {
  const direct3d = await play('only12.exe', {}, async ({ page }) => await shows(page, [RED, BLUE], [RED, GREEN]))
  assert.equal(direct3d, "Wine's vkd3d on llvmpipe, because the game needs Direct3D 12")
})
