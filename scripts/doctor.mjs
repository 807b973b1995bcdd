// SPDX-License-Identifier: Apache-2.0
// `npm run doctor`: what this machine draws and encodes with, and what keeps it from its GPU. Prepares as much as a room needs.

import { spawnSync } from 'node:child_process'
import { setupOrExit } from './setup.mjs'
import { node24, ownProgram } from './setup/paths.mjs'

const args = process.argv.slice(2)
await setupOrExit('start', {
  only: args.includes('--help') ? ['npm', 'node'] : ['npm', 'node', 'packages', 'addon', 'programs'],
})
const program = [...ownProgram('streamer/src/runner/main'), '--doctor']
const { status } = spawnSync(node24, [...program, ...args], { stdio: 'inherit' })
process.exit(status ?? 1)
