// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DIRECT_APIS, type GpuVerdict, parseVerdicts } from '@nestri/protocol'
import { terminationMessageOf } from './verdict-message.ts'

test("the worst verdict fits into the kubelet's limit, and still excludes the same encoders", () => {
  const problem = 'x'.repeat(500)
  const elements = ['nvautogpuh264enc', 'nvcudah264enc', 'nvh264enc']
  const trials = (['av1', 'h265', 'h264-high', 'h264'] as const).flatMap((format) =>
    [['CUDAMemory', 'system'], ['GLMemory']].map((paths, zeroCopy) => {
      const names = elements
        .slice(0, zeroCopy ? 1 : 3)
        .flatMap((element) => paths.map((path) => `${element} (${path})`))
      return {
        format,
        zeroCopy: zeroCopy === 1,
        encoder: 'nvautogpuh264enc',
        problem,
        frameMs: 0,
        excluded: { names, problem },
      }
    }),
  )
  const frames = Array.from({ length: 4 }, () => ({
    api: 'Vulkan' as const,
    bits: 64 as const,
    onGpu: false,
    detail: 'y'.repeat(100),
  }))
  const direct = DIRECT_APIS.map((api) => ({ api, problem }))
  const renderer = 'NVIDIA GeForce RTX 4090/PCIe/SSE2'
  const drawing = { desktop: 'labwc with OpenGL ES', renderer, problem, frames, direct }
  const verdict: GpuVerdict = { key: 'k'.repeat(32), card: problem, atUnixMs: Date.now(), trials, drawing }
  const message = terminationMessageOf(verdict)
  assert.ok(Buffer.byteLength(message) <= 4096, `${message.length} bytes`)
  const namesOf = (one: GpuVerdict | undefined) => one?.trials.map(({ excluded }) => excluded?.names)
  assert.deepEqual(namesOf(parseVerdicts(message)?.[0]), namesOf(verdict))
})
