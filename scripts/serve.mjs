// SPDX-License-Identifier: Apache-2.0
// `nestri relay`, `nestri runner` and `nestri link`: sets up what the program needs, and becomes it. Without options, relay
// and runner take their settings from variables (docs/docker.md).

import { setupOrExit } from './setup.mjs'
import { becomeProgram, forgetSetupVariables } from './setup/become.mjs'
import { stepsOf } from './setup/steps.mjs'

const [name, ...args] = process.argv.slice(2)
const wantsHelp = args.includes('--help') || args.includes('-h')

function choose() {
  if (name === 'link') return { program: 'local/src/link-main', goal: 'node' }
  if (name === 'runner') {
    return {
      program: 'streamer/src/runner/main',
      nodeArgs: ['--max-semi-space-size=1', '--no-opt', '--no-maglev'],
      goal: 'start',
      only: ['npm', 'node', 'packages', 'addon', 'programs'],
    }
  }
  if (args.length === 0) return { program: 'relay/src/main', goal: 'relay' }
  return { program: 'local/src/relay-main', goal: args.includes('--public') && !wantsHelp ? 'relay' : 'node' }
}

if (name === 'runner' && wantsHelp) {
  process.stdout.write(
    'nestri runner takes its settings from environment variables. docs/configuration.md lists them, docs/docker.md has an example.\n',
  )
  process.exit(0)
}
const { program, nodeArgs, goal, only = stepsOf[goal] } = choose()
await setupOrExit(goal, { only })
forgetSetupVariables()
becomeProgram(program, args, nodeArgs)
