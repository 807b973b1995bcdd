// SPDX-License-Identifier: Apache-2.0
// Tests whether this user can create the sandbox in which Steam and Proton start games: a user namespace with mounts.

import {
  APPARMOR_SETTING,
  findProgram,
  isContainer,
  printable,
  spawnChild,
  sysctl,
  userNamespaceRemedy,
} from '@nestri/runtime'
import { CONFINE, confined } from './confined.ts'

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

/** Why no sandbox can be created; undefined if one can, or if no program is there to try it. */
export async function probeSandbox(env: Variables): Promise<SandboxProblem | undefined> {
  const path = env['PATH'] ?? ''
  const [command, ...args] = PROBES.find(([program]) => findProgram(program, path) !== undefined) ?? []
  if (command === undefined) return undefined
  const own = { PATH: path, [CONFINE]: env[CONFINE] ?? '' }
  const child = spawnChild(confined({ name: command, command, args, env: own, stdin: 'ignore' }))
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
  if (sysctl(APPARMOR_SETTING) === 1) {
    return {
      remedy: `Give the game launcher an AppArmor profile, or run: sudo sysctl ${APPARMOR_SETTING}=0`,
      isCertain: false,
    }
  }
  return { remedy: userNamespaceRemedy(), isCertain: true }
}
