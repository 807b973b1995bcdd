// SPDX-License-Identifier: Apache-2.0
// A Debian as it is after its installation, with a clone of this project as it lies here, in which a test can type commands.

import { spawn } from 'node:child_process'
import { appendFileSync, existsSync, rmSync } from 'node:fs'
import { cp, mkdir, mkdtemp, readFile, readdir, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { projectFiles } from '../../project-files.mjs'
import { run } from '../../setup/command.mjs'
import { makeDebian } from '../../setup/debootstrap.mjs'
import { SetupError } from '../../setup/errors.mjs'
import { cacheRoot, logFolder, root } from '../../setup/paths.mjs'

const ENTER = fileURLToPath(new URL('./enter.sh', import.meta.url))
/** What the README asks for, and what a clone needs. */
const INSTALLED = ['nodejs', 'npm', 'git', 'ca-certificates']
const USER = 'player'
/** Of our own environment only what leads to the network gets in, and whether the media worker is downloaded. */
const NETWORK = /^((https?|no)_proxy|npm_config_registry|GOPROXY|GONOSUMDB|GOSUMDB|MEDIASOUP_\w*PREBUILT\w*)$/i
const OWN_CERTIFICATES = '/usr/local/share/ca-certificates'
const CERTIFICATES = '/etc/ssl/certs/ca-certificates.crt'
const LAST_LINES = 40

/** What the machines share, so that only the first of them has to wait: archives of packages, and what the set-up caches. */
const shared = join(cacheRoot(), 'fresh-debian')

async function environment() {
  const network = Object.entries(process.env).filter(([name]) => NETWORK.test(name))
  const hasOwnCertificates = existsSync(OWN_CERTIFICATES) && (await readdir(OWN_CERTIFICATES)).length > 0
  return {
    PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
    LANG: 'C.UTF-8',
    NESTRI_CACHE: '/cache/nestri',
    npm_config_cache: '/cache/npm',
    ...Object.fromEntries(network),
    // Node 26 has a list of its own, which lacks the authority of a company's proxy.
    ...(hasOwnCertificates && { NODE_EXTRA_CA_CERTS: CERTIFICATES }),
  }
}

/**
 * Makes a machine.
 * @param {string} release
 * @param {'root' | 'user'} who whom the clone belongs to
 * @param {import('../../setup/progress.mjs').Progress} progress
 */
export async function makeMachine(release, who, progress) {
  await mkdir(join(shared, 'cache'), { recursive: true })
  const tree = await mkdtemp(join(shared, 'machine-'))
  const machine = new Machine(tree, release, who === 'root' ? 'root' : USER, await environment())
  try {
    await machine.install(progress)
    return machine
  } catch (error) {
    machine.remove()
    throw error
  }
}

/** Removes machines that a run which was killed left behind. */
export async function removeOldMachines() {
  for (const name of await readdir(shared).catch(() => [])) {
    if (name.startsWith('machine-')) await rm(join(shared, name), { recursive: true, force: true })
  }
}

class Machine {
  #tree
  #release
  #env
  #cache = join(shared, 'cache')
  #archives
  #running = new Set()

  constructor(tree, release, user, env) {
    this.#tree = tree
    this.#release = release
    this.user = user
    this.#env = env
    this.#archives = join(shared, `archives-${release}`)
    process.on('exit', this.#removeNow)
  }

  /** Also where the test is ended by a signal. */
  #removeNow = () => {
    for (const child of this.#running) child.kill('SIGKILL')
    rmSync(this.#tree, { recursive: true, force: true, maxRetries: 20 })
  }

  get #log() {
    return `fresh-${this.#release}-${this.user}`
  }

  async install(progress) {
    await makeDebian(this.#release, this.#tree, { progress, log: this.#log, archives: this.#archives })
    const inside = (path) => join(this.#tree, path)
    for (const file of ['/etc/resolv.conf', '/etc/hosts']) await cp(file, inside(file), { dereference: true })
    if (existsSync(OWN_CERTIFICATES)) await cp(OWN_CERTIFICATES, inside(OWN_CERTIFICATES), { recursive: true })
    progress.update(`installing ${INSTALLED.join(', ')}`)
    await this.type('update-ca-certificates', { user: 'root' })
    // Debian's installer brings the security updates, too.
    await this.type(
      `apt-get update && apt-get upgrade -y && apt-get install -y --no-remove --no-install-recommends ${INSTALLED.join(' ')}`,
      {
        user: 'root',
      },
    )
    await this.type(`useradd --create-home --shell /bin/bash ${USER}`, { user: 'root' })
    progress.update('copying the clone')
    const home = this.user === 'root' ? 'root' : `home/${USER}`
    await this.#clone(inside(`${home}/nestri`))
    // Another machine's user may have been another one.
    await this.type(`chown -R ${this.user} /cache && chown -R ${this.user} ~${this.user}/nestri`, { user: 'root' })
  }

  /** From now on it has nothing that other machines have downloaded or built. */
  async leaveSharedCaches() {
    this.#cache = join(this.#tree, 'cache')
    this.#archives = join(this.#tree, 'var', 'cache', 'apt', 'archives')
    await this.type(`apt-get clean && chown ${this.user} /cache && sync`, { user: 'root' })
  }

  /** A clone with the files as they are, also those that are not committed yet. */
  async #clone(target) {
    await run('git', ['clone', '--quiet', '--no-checkout', '--no-hardlinks', '-c', 'safe.directory=*', root, target])
    for (const file of projectFiles(/./)) {
      await mkdir(dirname(join(target, file)), { recursive: true })
      await cp(join(root, file), join(target, file), { verbatimSymlinks: true })
    }
    await run('git', ['-C', target, 'add', '--all'])
  }

  /**
   * Starts a command line in the clone.
   * @param {string} line for a shell
   * @param {{user?: string, env?: Record<string, string>}} [options]
   */
  start(line, { user = this.user, env = {} } = {}) {
    const variables = Object.entries({ ...this.#env, ...env }).map(([name, value]) => `${name}=${value}`)
    const args = ['--pdeathsig', 'KILL', 'unshare', '--mount', '--pid', '--ipc', '--uts', '--fork', '--kill-child']
    args.push('sh', ENTER)
    args.push(this.#tree, this.#cache, this.#archives, user, ...variables, 'sh', '-c', line)
    const child = spawn('setpriv', args, { stdio: ['ignore', 'pipe', 'pipe'] })
    this.#running.add(child)
    const log = join(logFolder, `${this.#log}.log`)
    appendFileSync(log, `\n${user}$ ${line}\n`)
    let output = ''
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text) => {
        output += text
        appendFileSync(log, text)
      })
    }
    const ended = new Promise((resolve) => {
      child.on('error', (error) => resolve(error.message))
      child.on('close', (code, signal) => {
        this.#running.delete(child)
        resolve(code ?? signal)
      })
    })
    const tail = () => output.split('\n').slice(-LAST_LINES).join('\n')
    return {
      child,
      ended,
      output: () => output,
      fail: (why) => new SetupError(`${line}: ${why}`, { tail: tail(), log }),
    }
  }

  /** Types a command line, which must end well unless another status is expected; resolves with its output. */
  async type(line, { status = 0, ...options } = {}) {
    const command = this.start(line, options)
    const ended = await command.ended
    if (ended !== status) throw command.fail(`ended with ${ended}, not ${status}`)
    return command.output()
  }

  /** Sends a signal to what was typed, as a terminal or a shell would. */
  async signal({ child }, signal) {
    // unshare has one child, the namespace's first process, whose child is the command.
    const childOf = async (pid) =>
      Number((await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8')).trim().split(' ')[0])
    process.kill(await childOf(await childOf(child.pid)), signal)
  }

  /** Ends what runs and removes the machine. */
  remove() {
    this.#removeNow()
    process.off('exit', this.#removeNow)
  }
}
