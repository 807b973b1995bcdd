// SPDX-License-Identifier: Apache-2.0
// `npm run test:fresh-debian`: the README's two commands, `npm start` and then `npm test`, in systems that have nothing but what
// the README asks for. A package that this machine happens to have hides what a new one lacks.

import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { installPackages, missingPackages } from './setup/apt.mjs'
import { SetupError } from './setup/errors.mjs'
import { lockSetup } from './setup/lock.mjs'
import { cacheRoot, logFolder } from './setup/paths.mjs'
import { Progress } from './setup/progress.mjs'
import { orExplain } from './setup.mjs'
import { makeMachine, removeOldMachines } from './test/fresh/machine.mjs'

const RELEASES = ['bookworm', 'trixie']
const WHO = ['root', 'user']
const USAGE = `Usage: npm run test:fresh-debian -- [RELEASE] [root|user] [--cold]

Types \`npm start\` and then \`npm test\` in a new Debian, as root and as an ordinary user, who runs only tests of the
native build. Needs root. RELEASE is ${RELEASES.join(' or ')}; default: both.

  --cold   times the first \`npm start\` alone, with nothing cached. MEDIASOUP_SKIP_WORKER_PREBUILT_DOWNLOAD=1 has the
           media worker compiled where it could be downloaded.
`
/**
 * The README's command, whose time here is that of a first run. Then the tests for which the addon is built: a room with the
 * X11 test program, and the C++ under sanitizers. Who runs them matters only for the room.
 */
const TESTS = {
  root: ['npm test', 'npm test -- --only sockets streamer/test/runner.test.ts', 'npm test -- --only native'],
  user: ['npm test -- --only sockets streamer/test/runner.test.ts'],
}
/** Everything that the set-up compiles, on a slow machine. */
const LIVE_WITHIN_MS = 60 * 60_000
const POLL_MS = 200

/** Has root install what an ordinary user is told when he types a command for the first time. */
async function installAsAdvised(machine, line) {
  if (machine.user === 'root') return
  const output = await machine.type(line, { status: 1 })
  const told = /Run this, then the same command again:\n\n\s*(\S.*)\n/.exec(output)?.[1]
  if (told === undefined) throw new SetupError(`${line} names no command for root`, { tail: output })
  await machine.type(told, { user: 'root' })
}

/** Installs the command as the README says, into a folder of the user's own. */
async function installCommand(machine) {
  await machine.type('npm run package && npm install -g --prefix ~/programs ./build/nestri-on-kubernetes-*.tgz')
}

/** Starts the room, opens its page, and ends it as Ctrl-C does. */
async function play(machine, line) {
  // Free ports: somebody may be playing on this machine.
  const room = machine.start(`exec ${line}`, { env: { ENDPOINT_PORT: '0' } })
  let ended
  room.ended.then((status) => {
    ended = status
  })
  const deadlineMs = Date.now() + LIVE_WITHIN_MS
  // The links come right after the word that the room is live.
  const linkOf = () => /http:\/\/localhost:\d+\S*(?=\s)/.exec(room.output())?.[0]
  while (linkOf() === undefined) {
    if (ended !== undefined) throw room.fail(`ended with ${ended} before the room was live`)
    if (Date.now() > deadlineMs) throw room.fail('no room is live after an hour')
    await new Promise((resolve) => setTimeout(resolve, POLL_MS))
  }
  const link = linkOf()
  const page = await fetch(link)
  if (!page.ok) throw room.fail(`the page ${link} answers with ${page.status}`)
  await machine.signal(room, 'SIGINT')
  const status = await room.ended
  if (status !== 0) throw room.fail(`ended with ${status} after Ctrl-C`)
}

/** Builds the window and lets it decode. It ends with 1, because there is no screen. */
async function view(machine, command) {
  const line = `${command} --doctor`
  await installAsAdvised(machine, line)
  const output = await machine.type(line, { status: 1 })
  // Each codec has a heading, and below it an indented line for each decoder.
  const codecs = output.match(/^\w+\n(?: {2}.*\n)+/gm) ?? []
  if (codecs.length === 0 || codecs.some((codec) => !/ chosen$/m.test(codec))) {
    throw new SetupError(`${line} lacks a decoder`, { tail: output })
  }
}

async function tryMachine({ release, who, isCold }, progress) {
  const inOrder = async (what, work) => {
    progress.start(`${release}, ${who}: ${what}`)
    try {
      const result = await work()
      progress.end('ok')
      return result
    } catch (error) {
      progress.end('FAILED')
      throw error
    }
  }
  const machine = await inOrder('a fresh system', () => makeMachine(release, who, progress))
  try {
    if (isCold) await machine.leaveSharedCaches()
    else if (who === 'root') {
      await inOrder('npm run view, without a server', async () => {
        await view(machine, 'npm run view --')
        await machine.type('! command -v Xvfb && ! test -e streamer/native/build')
      })
    }
    await inOrder('npm start', async () => {
      await installAsAdvised(machine, 'npm start')
      await play(machine, 'npm start')
    })
    if (isCold) return
    if (who === 'user') {
      await inOrder('nestri, from a package', () => installCommand(machine))
      await inOrder('nestri start', () => play(machine, '~/programs/bin/nestri start'))
      await inOrder('nestri view', () => view(machine, '~/programs/bin/nestri view'))
    }
    for (const [index, line] of TESTS[who].entries()) {
      await inOrder(line, async () => {
        if (index === 0) await installAsAdvised(machine, line)
        await machine.type(line)
      })
    }
  } finally {
    machine.remove()
  }
}

function readArguments(args) {
  const unknown = args.find((arg) => ![...RELEASES, ...WHO, '--cold'].includes(arg))
  if (unknown !== undefined) {
    const isHelp = unknown === '--help'
    process[isHelp ? 'stdout' : 'stderr'].write(USAGE)
    process.exit(isHelp ? 0 : 64)
  }
  const chosen = (all) => (all.some((one) => args.includes(one)) ? all.filter((one) => args.includes(one)) : all)
  const isCold = args.includes('--cold')
  return chosen(RELEASES).flatMap((release) => chosen(WHO).map((who) => ({ release, who, isCold })))
}

async function tryMachines(machines) {
  const progress = new Progress()
  if (process.getuid() !== 0) {
    throw new SetupError('fresh systems need root: they are made by debootstrap and run in namespaces', {
      whatToDo: 'Run the command as root.',
    })
  }
  await mkdir(logFolder, { recursive: true })
  const lock = await lockSetup(join(cacheRoot(), 'fresh-debian.lock'), () => progress.note('waiting for another run'))
  try {
    await removeOldMachines()
    const missing = missingPackages(['debootstrap', 'git'])
    if (missing.length > 0) await installPackages(missing, progress)
    for (const machine of machines) await tryMachine(machine, progress)
  } finally {
    await lock.release()
  }
}

const machines = readArguments(process.argv.slice(2))
await orExplain(() => tryMachines(machines))
