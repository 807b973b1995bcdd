// SPDX-License-Identifier: Apache-2.0
// `nestri relay` and `nestri runner`: one of the two programs behind a room, by its own variables (docs/docker.md), after
// the set-up of what it needs.

import { setupOrExit } from './setup.mjs'
import { becomeProgram, forgetSetupVariables } from './setup/become.mjs'

const PROGRAMS = {
  relay: { program: 'relay/src/main', needs: ['npm', 'node', 'packages', 'worker', 'viewer'] },
  runner: { program: 'streamer/src/runner/main', needs: ['npm', 'node', 'packages', 'addon', 'programs'] },
}

const [name, ...args] = process.argv.slice(2)
const { program, needs } = PROGRAMS[name]
if (args.includes('--help') || args.includes('-h')) {
  process.stdout.write(
    `nestri ${name} takes its settings from environment variables. docs/configuration.md lists them, docs/docker.md has an example.\n`,
  )
  process.exit(0)
}
await setupOrExit('start', { only: needs })
forgetSetupVariables()
becomeProgram(program, args)
