// SPDX-License-Identifier: Apache-2.0
// What trial.test.ts and trial-variants.test.ts share.

import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { buildDrivers } from '@nestri/gpu-drivers'
import type { PathTrial } from '@nestri/protocol'
import '@nestri/testing/end-process'
import { PROJECT } from '../../scripts/images/inside.mjs'
import { startGpuMachine } from '../support/gpu-machine.ts'

const H264_ENCODERS = { amd: 'vah264enc', nvidia: 'nvautogpuh264enc' } as const
const PROGRAM = 'node --liftoff-only --conditions=source streamer/test/support/print-trial.ts'

type Card = keyof typeof H264_ENCODERS

interface PrintedTrial {
  trials: PathTrial[]
  tookMs: number
  imports: number
  left: string[]
}

// The machine has no compiler.
await buildDrivers()
const machine = await startGpuMachine()
after(async () => await machine[Symbol.asyncDispose]())

/** Tries only H.264: in the machine, x265 needs so long for a frame that it counts as a hang. */
async function trialOn(card: Card, fault = ''): Promise<PrintedTrial> {
  const env = { VIDEO_ENCODER: H264_ENCODERS[card] }
  const output = await machine.run(`${PROGRAM} ${card} ${fault}`, { cwd: PROJECT, env, withinMs: 330_000 })
  const printed = JSON.parse(output.trim().split('\n').at(-1) ?? '') as PrintedTrial
  assert.deepEqual(printed.left, [], 'no process or file is left')
  return printed
}

export function testPasses(card: Card): void {
  test(`${card} passes by both paths in both profiles of H.264`, async (t) => {
    const { trials, imports, tookMs } = await trialOn(card)
    t.diagnostic(`the trial took ${tookMs} ms`)
    assert.deepEqual(
      trials.map(({ format, zeroCopy, problem }) => [format, zeroCopy, problem]),
      ['h264-high', 'h264'].flatMap((format) => [false, true].map((zeroCopy) => [format, zeroCopy, ''])),
    )
    assert.ok(imports >= 2 * 8, `the driver imported ${imports} frames`)
  })
}

export function testFault(card: Card, fault: string, problem: RegExp): void {
  test(`the import fault ${fault} of ${card} fails zero copy, and copying passes`, async () => {
    const { trials } = await trialOn(card, fault)
    const problems = (path: boolean) => trials.filter(({ zeroCopy }) => zeroCopy === path).map((one) => one.problem)
    assert.deepEqual(problems(false), ['', ''])
    const [high = '', baseline = ''] = problems(true)
    assert.match(baseline, problem)
    assert.match(high, /the (video|driver) |^CUDA /)
  })
}
