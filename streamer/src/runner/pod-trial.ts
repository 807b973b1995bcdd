// SPDX-License-Identifier: Apache-2.0
// The program of a pod's init container `gpu-trial`. It sees neither game nor home, so the operator may remember its
// verdict for other rooms. The verdict goes to the runner in a file, and to the operator as the termination message.

import { writeFile } from 'node:fs/promises'
import { POD_VERDICT_FILE } from '@nestri/protocol'
import type { GpuVerdict } from '@nestri/protocol'
import { runApp } from '@nestri/runtime'
import { capabilitiesConfig } from '../stream/config.ts'
import { findVerdict } from '../trial/verdict.ts'
import { readConfig } from './config.ts'
import { chooseDesktop } from './room-desktop.ts'

/** The kubelet keeps 4096 bytes of a termination message, for up to eight trials. */
const MAX_PROBLEM_BYTES = 300

function shortened(verdict: GpuVerdict): GpuVerdict {
  const cut = (text: string): string => Buffer.from(text).toString('utf8', 0, MAX_PROBLEM_BYTES)
  return { ...verdict, trials: verdict.trials.map((trial) => ({ ...trial, problem: cut(trial.problem) })) }
}

await runApp({ name: 'gpu-trial' }, async ({ signal, log }) => {
  const { settings, env } = readConfig()
  const { gpu } = await chooseDesktop(settings, env, log)
  const { encoderEnv } = capabilitiesConfig()
  const verdict = await findVerdict({ settings, gpu, env: encoderEnv, known: settings.gpuVerdicts, log, signal })
  if (verdict === undefined) return
  await writeFile(POD_VERDICT_FILE, JSON.stringify([verdict]))
  await writeFile(settings.terminationLog, JSON.stringify([shortened(verdict)]))
})
