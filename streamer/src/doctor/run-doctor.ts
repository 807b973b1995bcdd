// SPDX-License-Identifier: Apache-2.0
// `npm run doctor`, and `--doctor` of the images: what this machine draws and encodes with, and what keeps it from its GPU.

import { forThisSystem, runApp } from '@nestri/runtime'
import { capabilitiesConfig } from '../stream/config.ts'
import { examine } from './examine.ts'
import { reportOf } from './report.ts'

const USAGE = `Usage: npm run doctor -- [--json]      docker run IMAGE --doctor [--json]

Shows which GPUs this machine has, what draws and encodes, and how to fix what does not work.

--json   print everything it found, for a bug report
`

/** Examines the machine and prints what there is to say. */
export async function runDoctor(args: readonly string[]): Promise<void> {
  if (args.includes('--help')) {
    process.stdout.write(USAGE)
    return
  }
  await runApp({ name: 'doctor', logLevel: 'error' }, async () => {
    const onStep = (what: string): void => void (process.stderr.isTTY && process.stderr.write(`looking at ${what}\n`))
    const info = await examine(capabilitiesConfig(), onStep)
    process.stdout.write(args.includes('--json') ? `${JSON.stringify(info, null, 2)}\n` : forThisSystem(reportOf(info)))
  })
}
