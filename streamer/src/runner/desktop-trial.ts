// SPDX-License-Identifier: Apache-2.0
// `--try-desktop`, for the doctor: chooses the GPU and starts the desktop as a room does, and prints what draws as JSON.

import { tmpdir } from 'node:os'
import { runApp } from '@nestri/runtime'
import type { DesktopTrial } from '../doctor/machine-info.ts'
import { capabilitiesConfig } from '../stream/config.ts'
import { SharedScreen } from '../stream/shared-screen.ts'
import { desktopStep } from './desktop/desktop.ts'
import { serviceEnv } from './environments.ts'
import { makePrivateFolder } from './private-folder.ts'
import { chooseDesktop, drawingOf } from './room-desktop.ts'

/** Tries the best desktop only, and removes it again. */
export async function runDesktopTrial(): Promise<void> {
  await runApp({ name: 'doctor', logLevel: 'info' }, async ({ stack, log }) => {
    const { settings, encoderEnv: env } = capabilitiesConfig()
    const chosen = await chooseDesktop(settings, env, log)
    const { path: folder } = stack.use(await makePrivateFolder(undefined, tmpdir))
    let drawing = drawingOf(chosen, 'software')
    const step = desktopStep(chosen.kinds, {
      ...settings,
      screen: new SharedScreen(settings.resolution),
      folder,
      env: serviceEnv(env, { runId: 'doctor', folder }, 'desktop'),
      onDisplay: () => undefined,
      onRenderer: (name, reason) => {
        drawing = drawingOf(chosen, name, reason)
      },
      log,
    })
    const { ready, ended, stop } = step.start({})
    stack.defer(async () => {
      await stop(step.graceMs)
      await ended
    })
    const failed = ended.then(({ reason }) => reason)
    const failure = await Promise.race([
      ready.then(
        () => '',
        async () => await failed,
      ),
      failed,
    ])
    const trial: DesktopTrial = {
      renderNode: chosen.gpu?.renderNode ?? '',
      desktop: chosen.kinds[0]?.kind === 'labwc' ? 'labwc' : 'Xvfb',
      failure,
      ...drawing,
    }
    process.stdout.write(`${JSON.stringify(trial)}\n`)
  })
}
