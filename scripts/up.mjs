// SPDX-License-Identifier: Apache-2.0
// `npm run up` and `npm run down`: prepares the machine where a cluster is to be brought up, then becomes the program
// (tools/deploy/src/main.ts) on Node 26.

import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setupOrExit } from './setup.mjs'
import { becomeProgram } from './setup/become.mjs'
import { pinnedNode, ownProgram, root } from './setup/paths.mjs'

const PROGRAM = 'tools/deploy/src/main'
const NODE_ARGS = ['--disable-warning=ExperimentalWarning']
const args = process.argv.slice(2)
// The program knows nothing of this folder: it is told what builds images.
const words = [join(root, 'scripts', 'images.mjs'), ...args]

/** Once the program can run, it says what is wrong with the command line before anything is installed for it. */
function refuseWrongArguments({ name }) {
  if (['npm', 'node'].includes(name)) return
  const line = [...NODE_ARGS, ...ownProgram(PROGRAM), ...words, '--help']
  const { status, stderr } = spawnSync(pinnedNode, line, { encoding: 'utf8' })
  if (status === 0) return
  process.stderr.write(stderr)
  process.exit(status ?? 1)
}

const isAsking = args.includes('--help') || args.includes('-h')
// Another cluster needs nothing here, nor does taking away; who may not bring one up is told so by the program itself.
const makesCluster = args[0] === 'up' && !isAsking && process.getuid() === 0 && !process.env.KUBECONFIG
if (makesCluster) await setupOrExit('cluster', { before: refuseWrongArguments })
else if (!existsSync(pinnedNode)) await setupOrExit('node')
becomeProgram(PROGRAM, words, NODE_ARGS)
