// SPDX-License-Identifier: Apache-2.0
// A fresh Debian that systemd-nspawn boots on a host of the test's network.

import { execFile } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import type { TestHost } from '@nestri/cluster'
import { withDeadline } from '@nestri/runtime'
import { type Program, startProgram } from '@nestri/testing'
import { mountSystem, type SystemKind } from '../../../scripts/images/system.mjs'
import { until } from '../../support/library/pages.ts'

const execute = promisify(execFile)
const COMMAND_MS = 300_000
const SHUTDOWN_MS = 120_000
/** An ordinary user of every system. */
export const USER = 'ada'
/**
 * Without a systemd on this machine, nobody gives the container a cgroup. This makes one, and removes it afterwards. The
 * systemd of Debian 13 needs the unified hierarchy.
 */
const IN_OWN_CGROUP = `
  mount --bind "$(findmnt --noheadings --first-only --types cgroup2 --output TARGET)" /sys/fs/cgroup
  group=/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)/$0
  mkdir "$group"
  trap : TERM
  sh -c 'echo $$ >"$0/cgroup.procs" && exec setpriv --pdeathsig TERM "$@" --keep-unit' "$group" "$@" || true
  find "$group" -depth -type d -delete`

export interface SystemOptions {
  kind: SystemKind
  release: string
  host: Pick<TestHost, 'command'>
  /** Options of systemd-nspawn, such as `--bind-ro=FROM:TO`. */
  options?: readonly string[]
}

export class System implements AsyncDisposable {
  /** Its root folder on this machine. */
  readonly tree: string
  readonly #options: SystemOptions
  readonly #stack = new AsyncDisposableStack()
  #nspawn: Program | undefined
  #pid = ''

  /** Boots a new copy. Disposing of it shuts it down and removes it. */
  static async open(options: SystemOptions): Promise<System> {
    await using stack = new AsyncDisposableStack()
    const { tree, remove } = await mountSystem(options.kind, options.release)
    const system = stack.use(new System(tree, options, remove))
    system.write('/etc/machine-id', `${randomUUID().replaceAll('-', '')}\n`)
    system.write('/etc/hosts', '127.0.0.1 localhost games\n')
    system.write('/etc/resolv.conf', '')
    await system.#boot()
    await system.run(`chmod 755 /; useradd --create-home --uid 1000 ${USER}`)
    stack.move()
    return system
  }

  private constructor(tree: string, options: SystemOptions, remove: () => Promise<void>) {
    this.tree = tree
    this.#options = options
    this.#stack.defer(remove)
    this.#stack.defer(async () => void (await this.#nspawn?.child.stop({ graceMs: SHUTDOWN_MS })))
  }

  /** Runs a shell script as root, and returns its output. A failure has the output and the end of the journal. */
  async run(script: string): Promise<string> {
    try {
      return await this.#enter(script)
    } catch (error) {
      const { code, stdout } = error as { code: number; stdout: string }
      const journal = await this.#enter('journalctl --lines 40 --output cat').catch(String)
      throw Object.assign(new Error(`${script}\n${stdout}\nThe journal:\n${journal}`), { code, stdout })
    }
  }

  /** The same as USER, in their home. */
  async runAsUser(script: string): Promise<string> {
    const quoted = `'${script.replaceAll("'", String.raw`'\''`)}'`
    return await this.run(`cd ~${USER}; runuser -u ${USER} -- env XDG_RUNTIME_DIR=/run/user/1000 sh -ec ${quoted}`)
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.tree, path)), { recursive: true })
    writeFileSync(join(this.tree, path), text)
  }

  /** Shuts down as `reboot` does, and boots again. */
  async reboot(): Promise<void> {
    // The command may be killed before it returns.
    await this.#enter('systemctl poweroff').catch(() => undefined)
    await withDeadline(Promise.resolve(this.#nspawn?.child.exited), SHUTDOWN_MS, 'the shutdown')
    await this.#boot()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }

  async #enter(script: string): Promise<string> {
    const env = { PATH: '/usr/sbin:/usr/bin', HOME: '/root', LANG: 'C.UTF-8', DEBIAN_FRONTEND: 'noninteractive' }
    // Podman and logind look at the cgroup of their caller, so it must be one of the system's.
    const scope = ['systemd-run', '--quiet', '--wait', '--pipe', '--collect', '--property=KillMode=process']
    const variables = Object.entries({ ...env, SCRIPT: script }).map(([name, value]) => `--setenv=${name}=${value}`)
    const args = ['--target', this.#pid, '--all', ...scope, ...variables, 'sh', '-ec', 'eval "$SCRIPT" 2>&1 </dev/null']
    return (await execute('nsenter', args, { env, timeout: COMMAND_MS })).stdout.trim()
  }

  async #boot(): Promise<void> {
    const name = `nestri-${randomUUID()}`
    const nspawn = [
      'systemd-nspawn',
      '--boot',
      `--directory=${this.tree}`,
      `--machine=${name}`,
      '--hostname=games',
      '--register=no',
      '--link-journal=no',
      '--resolv-conf=off',
      '--console=read-only',
      ...(this.#options.options ?? []),
    ]
    const cgroup = existsSync('/run/systemd/system') ? [] : ['sh', '-ec', IN_OWN_CGROUP, name]
    const [command, args] = this.#options.host.command('unshare', ['--mount', ...cgroup, ...nspawn])
    const program = startProgram({ name: 'system', command, args })
    this.#nspawn = program
    await until('the boot', async () => {
      if (program.child.status !== undefined) throw new Error(`the system did not boot:\n${program.lines.join('\n')}`)
      this.#pid = (await initBelow(String(program.child.pid))) ?? ''
      return this.#pid !== '' && (await this.#enter('echo up').catch(() => '')) === 'up'
    })
    await this.#enter('systemctl is-system-running --wait || true')
  }
}

async function initBelow(pid: string): Promise<string | undefined> {
  try {
    if (readFileSync(`/proc/${pid}/comm`, 'utf8') === 'systemd\n') return pid
    return await initBelow((await execute('pgrep', ['--newest', '--parent', pid])).stdout.trim())
  } catch {
    // It has no child yet, or was a short-lived helper.
    return undefined
  }
}
