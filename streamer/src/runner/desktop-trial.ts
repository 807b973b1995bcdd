// SPDX-License-Identifier: Apache-2.0
// `--try-desktop`, for the doctor: chooses the GPU and tries its desktops as a room does, and prints the result as JSON.

import { tmpdir } from 'node:os'
import { ExitError, runApp } from '@nestri/runtime'
import type { DesktopTrial } from '../doctor/machine-info.ts'
import { capabilitiesConfig } from '../stream/config.ts'
import { chooseAttempt, type DrawingTrialOptions, tryDesktop, tryDesktops } from './desktop/drawing-trial.ts'
import { tryDirectFrames } from './direct-trial.ts'
import { serviceEnv } from './environments.ts'
import { makePrivateFolder } from './private-folder.ts'
import { chooseDesktop, drawingOf } from './room-desktop.ts'

/** Removes each desktop again. */
export async function runDesktopTrial(): Promise<void> {
  await runApp({ name: 'doctor', logLevel: 'info' }, async ({ stack, log, signal }) => {
    const { settings, encoderEnv } = capabilitiesConfig()
    const chosen = await chooseDesktop(settings, encoderEnv, log)
    const { path: folder } = stack.use(await makePrivateFolder(undefined, tmpdir))
    const mark = { runId: `doctor-${process.pid}`, folder }
    const options: DrawingTrialOptions = {
      folder,
      env: serviceEnv(encoderEnv, mark, 'desktop'),
      tryDirect: async (desktop) => await tryDirectFrames({ ...desktop, env: encoderEnv, mark }),
      onDisplay: () => undefined,
      log,
      signal,
    }
    const attempts = await tryDesktops(chosen.kinds, options)
    if (attempts === undefined) throw new ExitError(1, 'The CPU is too busy.')
    const best = attempts[0] ?? (await tryDesktop(chosen.kinds[0] ?? { kind: 'xvfb' }, options))
    const taken = chooseAttempt(attempts, chosen.kinds)
    const trial: DesktopTrial = {
      renderNode: chosen.gpu?.renderNode ?? '',
      desktop: chosen.kinds[0]?.kind === 'labwc' ? 'labwc' : 'Xvfb',
      failure: best.failure,
      ...drawingOf(chosen, taken.renderer, taken.problem || undefined),
      taken,
    }
    process.stdout.write(`${JSON.stringify(trial)}\n`)
  })
}
