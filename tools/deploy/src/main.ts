// SPDX-License-Identifier: Apache-2.0
// `npm run up` and `npm run down`: from a clone to the link of a room that runs on a Kubernetes, and back.

import { runApp } from '@nestri/runtime'
import type { App } from '@nestri/runtime'
import { readUpArguments, UP_USAGE } from './arguments.ts'
import { bringUp } from './bring-up.ts'
import { callOf } from './config.ts'
import { takeDown } from './take-down.ts'

async function main({ signal }: App): Promise<void> {
  // The first word is not the user's: scripts/up.mjs says what builds images.
  const [imagesScript = '', ...line] = process.argv.slice(2)
  const args = readUpArguments(line)
  if (args.command === 'help') {
    process.stdout.write(UP_USAGE)
    return
  }
  const startedMs = performance.now()
  const log = (line: string): void => {
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(1)
    process.stderr.write(`${seconds.padStart(6)} s  ${line}\n`)
  }
  try {
    const print = (text: string): void => void process.stdout.write(`${text}\n`)
    const context = { imagesScript, log, print, signal }
    await (args.command === 'up' ? bringUp(args, context) : takeDown(args, context))
  } catch (error) {
    if (signal.aborted) {
      const [up, down] = [callOf('up'), callOf('down')]
      process.stderr.write(`\ncalled off; \`${up}\` goes on from here, \`${down}\` takes everything away\n`)
      process.exitCode = 130
    }
    throw error
  }
}

await runApp({ name: 'up', logLevel: 'warn' }, main)
