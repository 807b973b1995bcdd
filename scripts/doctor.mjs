// SPDX-License-Identifier: Apache-2.0
// `npm run doctor`: what this machine draws and encodes with, and what keeps it from its GPU. Prepares as much as a room needs.

import { spawnSync } from 'node:child_process'
import { setupOrExit } from './setup.mjs'
import { forgetSetupVariables } from './setup/become.mjs'
import { reportNeeds } from './setup/needs.mjs'
import { node24, ownProgram } from './setup/paths.mjs'
import { hasApt } from './setup/system.mjs'

const args = process.argv.slice(2)
// With apt, the set-up installs what is missing.
if (!args.includes('--help') && !hasApt() && !reportNeeds()) process.exit(1)
await setupOrExit('start', {
  only: args.includes('--help') ? ['npm', 'node'] : ['npm', 'node', 'packages', 'addon', 'programs'],
})
forgetSetupVariables()
const program = [...ownProgram('streamer/src/runner/main'), '--doctor']
const { status } = spawnSync(node24, [...program, ...args], { stdio: 'inherit' })
process.exit(status ?? 1)
