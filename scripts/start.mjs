// SPDX-License-Identifier: Apache-2.0
// `npm start`: answers what needs no set-up, prepares the machine, then becomes the launcher of one room (local/src/main.ts) on
// Node 26. Arguments and the exit status pass through, and so do signals: to whoever started this, it is the launcher.

import { spawnSync } from 'node:child_process'
import { setupOrExit } from './setup.mjs'
import { become, forgetSetupVariables, requirePinnedNode } from './setup/become.mjs'
import { moonlightNeeds, reportNeeds } from './setup/needs.mjs'
import { compileCache, pinnedNode, ownProgram } from './setup/paths.mjs'
import { answer, goalOf } from './start/answer.mjs'

const PARENT_POLL_MS = 500
const args = process.argv.slice(2)
const launcher = [pinnedNode, ...ownProgram('local/src/main')]
/**
 * npm, when it runs us: package.json says `exec`, so that no shell stands between. A room ends with it, however it ends, since
 * npm then cannot pass a signal on. Started from a shell we outlive the shell, as with nohup.
 */
const npm = process.env.npm_lifecycle_event === 'start' ? process.ppid : undefined

/** Ends this program as a signal would when npm has gone. */
function endWithNpm() {
  if (npm === undefined) return
  const timer = setInterval(() => {
    if (process.ppid === npm) return
    clearInterval(timer)
    process.kill(process.pid, 'SIGTERM')
  }, PARENT_POLL_MS)
  timer.unref()
}

/** Once the launcher can run, it says what is wrong with the room before anything is built for it. */
function refuseWrongRoom() {
  // A library starts in spite of a broken file.
  let isChecked = answered.isLibrary === true
  return async ({ name }, settle) => {
    if (isChecked || ['packages', 'npm', 'node'].includes(name)) return
    isChecked = true
    // The launcher then finds its sources compiled.
    const options = { encoding: 'utf8', env: { NODE_COMPILE_CACHE: compileCache, ...process.env } }
    const { status, stderr } = spawnSync(launcher[0], [...launcher.slice(1), '--check', ...args], options)
    if (status === 0) return
    process.stderr.write(stderr)
    await settle()
    process.exit(status ?? 1)
  }
}

endWithNpm()
const answered = answer(args, process.env, process.env.INIT_CWD ?? process.cwd())
if (answered.text !== undefined) {
  const stream = answered.status === 0 ? process.stdout : process.stderr
  stream.write(`${answered.text}\n`, () => process.exit(answered.status))
} else {
  const goal = goalOf(args, process.env)
  await (answered.onlyChecks ? setupOrExit('node') : setupOrExit(goal, { before: refuseWrongRoom() }))
  if (answered.onlyChecks) reportNeeds(goal === 'moonlight' ? moonlightNeeds : [])
  requirePinnedNode()
  forgetSetupVariables()
  process.env.NODE_COMPILE_CACHE ??= compileCache
  become([...launcher, ...args], npm)
}
