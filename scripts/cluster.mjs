// SPDX-License-Identifier: Apache-2.0
// `npm run cluster`: prepares the machine where a cluster is to be brought up, then becomes the cluster's program
// (tools/cluster/src/main.ts) on Node 26. Arguments, signals and the exit status pass through.

import { existsSync } from 'node:fs'
import { setupOrExit } from './setup.mjs'
import { becomeProgram } from './setup/become.mjs'
import { pinnedNode } from './setup/paths.mjs'

const args = process.argv.slice(2)
// Whoever only asks needs no packages; whoever may not bring one up is told so by the program itself.
const wantsUp = args.includes('up') && !args.includes('--help') && process.getuid() === 0
if (wantsUp) await setupOrExit('cluster')
else if (!existsSync(pinnedNode)) await setupOrExit('node')
becomeProgram('tools/cluster/src/main', args, ['--disable-warning=ExperimentalWarning'])
