// SPDX-License-Identifier: Apache-2.0
// A program for the virtual GPU machine: `print-trial.ts CARD [IMPORT_FAULT]` runs a card's trial on a test driver, and
// prints JSON as its last line. Rooms' variables, such as VIDEO_ENCODER, apply.

import { mkdtempSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { type CardName, type DriverSettings, openTestGpu } from '@nestri/gpu-drivers'
import { createLogger, markedProcesses } from '@nestri/runtime'
import { listGpus } from '../../src/gpu/inventory.ts'
import { capabilitiesConfig } from '../../src/stream/config.ts'
import { findVerdict } from '../../src/trial/verdict.ts'

const [card, importFault] = process.argv.slice(2) as [CardName, DriverSettings['importFault']]
const [virtual] = listGpus()
if (virtual === undefined) throw new Error('this machine has no render node')
using driver = await openTestGpu([card], importFault === undefined ? {} : { importFault }, { onRenderNode: true })
const { settings, encoderEnv } = capabilitiesConfig()
const TMPDIR = mkdtempSync(join(driver.folder, 'tmp-'))
const NESTRI_RUN_ID = `trial-${process.pid}`
const displayLocks = (): string[] => readdirSync('/tmp').filter((name) => /^\.X\d+-lock$/.test(name))
const locksBefore = displayLocks()
const startedAtMs = performance.now()
const verdict = await findVerdict({
  settings,
  gpu: { ...virtual, renderer: 'virgl', indexOfMaker: 0, hasOthers: false },
  env: { ...encoderEnv, ...driver.env, TMPDIR, NESTRI_RUN_ID },
  known: [],
  log: createLogger('trial', 'warn'),
  signal: new AbortController().signal,
})
const printed = {
  trials: verdict?.trials ?? [],
  tookMs: Math.round(performance.now() - startedAtMs),
  // Frames that the driver read straight from the GPU.
  imports: driver.calls('import').length,
  // Processes and files that remain.
  left: [
    ...markedProcesses(NESTRI_RUN_ID).map(String),
    ...readdirSync(TMPDIR),
    ...displayLocks().filter((name) => !locksBefore.includes(name)),
  ],
}
process.stdout.write(`${JSON.stringify(printed)}\n`)
