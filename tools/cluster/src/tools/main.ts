// SPDX-License-Identifier: Apache-2.0
// Builds programs of a Kubernetes for the set-up: `main.ts [--check|--download|--paths] NAME...`. With --check it ends with 1
// when one is missing; with --download it only fetches what they are built from; with --paths it says at the end where they are.

import { messageOf } from '@nestri/runtime'
import { downloadTools, ensureTools, toolsAreThere } from './ensure-tools.ts'
import { ToolsError } from './errors.ts'

const EXIT_USAGE = 64
const FLAGS = ['--check', '--download', '--paths']

async function main(args: readonly string[]): Promise<number> {
  const names = args.filter((arg) => !arg.startsWith('--'))
  const flags = args.filter((arg) => arg.startsWith('--'))
  const log = (line: string): void => {
    process.stdout.write(`${line}\n`)
  }
  if (names.length === 0 || flags.some((flag) => !FLAGS.includes(flag))) {
    process.stderr.write('Usage: main.ts [--check|--download|--paths] NAME...\n')
    return EXIT_USAGE
  }
  try {
    if (flags.includes('--check')) return (await toolsAreThere(names)) ? 0 : 1
    if (flags.includes('--download')) await downloadTools(names, log)
    else {
      const { bin } = await ensureTools(names, { log })
      if (flags.includes('--paths')) for (const name of names) log(`${name}=${bin(name)}`)
    }
    return 0
  } catch (error) {
    process.stderr.write(`${messageOf(error)}\n`)
    if (error instanceof ToolsError) process.stderr.write(`${error.hint}\n`)
    else throw error
    return 1
  }
}

process.exitCode = await main(process.argv.slice(2))
