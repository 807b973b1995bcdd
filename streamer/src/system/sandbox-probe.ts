// SPDX-License-Identifier: Apache-2.0
// Tests whether this user can create the sandbox in which Steam and Proton start games: a user namespace with mounts.

import { existsSync, readFileSync } from 'node:fs'
import { findProgram, printable, spawnChild } from '@nestri/runtime'

type Variables = Readonly<Record<string, string>>

export interface SandboxProblem {
  /** What the failed program said. */
  detail: string
  /** What to do, as a sentence without its full stop. */
  remedy: string
  /** False if AppArmor decides per program, so that a game launcher may be allowed what the probe was refused. */
  isCertain: boolean
}

/** Launchers bring their own bubblewrap, so the machine may have none. Neither probe asks for more than pressure-vessel. */
const PROBES = [
  ['bwrap', '--ro-bind', '/', '/', '--dev-bind', '/dev', '/dev', '--proc', '/proc', 'true'],
  ['unshare', '--user', '--map-root-user', '--mount', 'true'],
] as const
const PROBE_MS = 10_000
const APPARMOR = 'kernel.apparmor_restrict_unprivileged_userns'

/** Whether this process runs in a container of Docker, Podman or Kubernetes. */
export function isContainer(env: Variables): boolean {
  return 'KUBERNETES_SERVICE_HOST' in env || ['/.dockerenv', '/run/.containerenv'].some((file) => existsSync(file))
}

/** The number that a kernel setting such as `vm.max_map_count` has; undefined if this kernel lacks it. */
export function sysctl(name: string): number | undefined {
  try {
    return Number(readFileSync(`/proc/sys/${name.replaceAll('.', '/')}`, 'utf8'))
  } catch {
    return undefined
  }
}

/** Why no sandbox can be created; undefined if one can, or if no program is there to try it. */
export async function probeSandbox(env: Variables): Promise<SandboxProblem | undefined> {
  const path = env['PATH'] ?? ''
  const [command, ...args] = PROBES.find(([program]) => findProgram(program, path) !== undefined) ?? []
  if (command === undefined) return undefined
  const child = spawnChild({ name: command, command, args, env: { PATH: path }, stdin: 'ignore' })
  const timer = setTimeout(() => child.signal('SIGKILL'), PROBE_MS)
  const { code } = await child.exited
  clearTimeout(timer)
  // A probe that was killed proves nothing.
  if (code === 0 || code === null) return undefined
  const [said = `${command} ended with exit code ${code}`] = child.stderrTail()
  // bubblewrap goes on with advice that is wrong in a container.
  return { detail: printable(said.replace(/(, likely because|\. See ).*$/, '')), ...causeOf(env) }
}

function causeOf(env: Variables): Omit<SandboxProblem, 'detail'> {
  if ('KUBERNETES_SERVICE_HOST' in env) {
    const remedy = 'Set sandboxProfile.install=true in the chart, and spec.runner.allowSandbox=true in the room'
    return { remedy, isCertain: true }
  }
  if (isContainer(env)) {
    return { remedy: 'Start the container with the security_opt of examples/compose-launcher.yaml', isCertain: true }
  }
  if (sysctl(APPARMOR) === 1) {
    return { remedy: `Give the game launcher an AppArmor profile, or run: sudo sysctl ${APPARMOR}=0`, isCertain: false }
  }
  const setting =
    sysctl('kernel.unprivileged_userns_clone') === 0
      ? 'kernel.unprivileged_userns_clone=1'
      : 'user.max_user_namespaces=15000'
  return { remedy: `Allow user namespaces: sudo sysctl ${setting}`, isCertain: true }
}
