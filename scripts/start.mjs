// SPDX-License-Identifier: Apache-2.0
// `npm start`: answers what needs no set-up, prepares the machine, then becomes the launcher of one room (local/src/main.ts) on
// Node 24. Arguments and the exit status pass through, and so do signals: to whoever started this, it is the launcher.

import { spawn, spawnSync } from 'node:child_process'
import { constants } from 'node:os'
import { setupOrExit } from './setup.mjs'
import { forgetSetupVariables, requireNode24 } from './setup/become.mjs'
import { reportNeeds } from './setup/needs.mjs'
import { compileCache, node24, ownProgram } from './setup/paths.mjs'
import { answer } from './start/answer.mjs'

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP']
const PARENT_POLL_MS = 500
const args = process.argv.slice(2)
const launcher = [node24, ...ownProgram('local/src/main')]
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

/**
 * A command that the kernel ends when its parent ends. It is not started where the parent has gone already, of which nobody
 * would tell it.
 */
function tiedTo(parent, command) {
  const check = 'test "$PPID" -eq "$0" && exec "$@"'
  return ['setpriv', '--pdeathsig', 'TERM', 'sh', '-c', check, String(parent), ...command]
}

/** The launcher as a child, where this Node cannot replace itself: the first run, on the system's older Node. */
function runAsChild(command) {
  // It must not outlive us: nobody would be left to pass it a signal.
  const [program, ...rest] = tiedTo(process.pid, command)
  const child = spawn(program, rest, { stdio: 'inherit' })
  for (const signal of SIGNALS) {
    process.on(signal, () => {
      // On a terminal Ctrl-C reaches the child by itself.
      if (!(signal === 'SIGINT' && process.stdin.isTTY)) child.kill(signal)
    })
  }
  child.on('error', (error) => {
    process.stderr.write(`${program} cannot be started: ${error.message}\n`)
    process.exit(1)
  })
  child.on('exit', (code, signal) => process.exit(code ?? 128 + constants.signals[signal]))
}

/** Once the launcher can run, it says what is wrong with the room before anything is built for it. */
function refuseWrongRoom() {
  // A library starts in spite of a broken file.
  let isChecked = answered.isLibrary === true
  return async ({ name }, settle) => {
    if (isChecked || ['packages', 'npm', 'node'].includes(name)) return
    isChecked = true
    const { status, stderr } = spawnSync(launcher[0], [...launcher.slice(1), '--check', ...args], { encoding: 'utf8' })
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
  await (answered.onlyChecks ? setupOrExit('node') : setupOrExit('start', { before: refuseWrongRoom() }))
  if (answered.onlyChecks) reportNeeds()
  requireNode24()
  forgetSetupVariables()
  process.env.NODE_COMPILE_CACHE ??= compileCache
  const command = [...launcher, ...args]
  if (process.execve) {
    const line = npm === undefined ? command : tiedTo(npm, command)
    // Does not return. It wants a path, and the environment as it is.
    process.execve(line[0] === 'setpriv' ? '/usr/bin/setpriv' : line[0], line, process.env)
  }
  runAsChild(command)
}
