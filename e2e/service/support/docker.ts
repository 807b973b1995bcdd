// SPDX-License-Identifier: Apache-2.0
// Gives a test file a Docker engine of its own, and runs shell commands with it.

import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { withDeadline } from '@nestri/runtime'
import { CACHE, NODE, type Program, ROOT, startProgram } from '../../support/index.ts'

const COMMAND_MS = 180_000
const LAST_LINES = 40

/**
 * Runs the test file `url` beside an engine, as with-docker.sh describes. The file's first process only waits for that.
 * @returns a folder for the test's files, which is removed even if the test is killed
 */
export function enterDockerHost(url: string): string {
  const folder = process.env['NESTRI_TEST_DOCKER']
  if (folder !== undefined) return folder
  if (process.getuid?.() !== 0) throw new Error('only root can start a Docker engine')
  const script = [join(import.meta.dirname, 'with-docker.sh'), CACHE, NODE, ...process.execArgv, fileURLToPath(url)]
  // In a session of its own, the script survives a SIGKILL to our process group, and can clean up.
  const { status } = spawnSync('setsid', ['setpriv', '--pdeathsig', 'TERM', ...script], { stdio: 'inherit' })
  process.exit(status ?? 1)
}

/** Starts a shell command in the clone, as in a terminal of its own. */
export function start(script: string): Program {
  const names = ['DOCKER_HOST', 'DOCKER_CONFIG']
  const env = Object.fromEntries(names.map((name) => [name, process.env[name] ?? '']))
  const args = [`--chdir=${ROOT}`, 'bash', '-o', 'pipefail', '-ec', script]
  return startProgram({ name: 'docker', command: 'env', args, env })
}

/** Runs a shell command, and returns its standard output. A failure has its last lines. */
export async function run(script: string, deadlineMs: number = COMMAND_MS): Promise<string> {
  await using program = start(script)
  try {
    const { code, signal } = await withDeadline(program.child.exited, deadlineMs, 'the command')
    if (code !== 0) throw new Error(`it ended with ${code ?? signal}`)
  } catch (cause) {
    throw new Error(`${script}\n${program.lines.slice(-LAST_LINES).join('\n')}`, { cause })
  }
  return program.out.join('\n')
}

/** Removes all containers, volumes and networks. */
export async function removeContainers(): Promise<void> {
  await run(`docker ps --all --quiet | xargs --no-run-if-empty docker rm --force
    docker volume prune --all --force
    docker network prune --force`)
}

/** Removes all images except Debian's. With those and the build cache, the next run takes a fraction of the time. */
export async function removeImages(): Promise<void> {
  await run(`docker images --format '{{.Repository}}:{{.Tag}}' | sed '/^localhost.nestri.debian:/d; /<none>/d' |
      xargs --no-run-if-empty docker rmi
    docker image prune --force
    docker builder prune --force --keep-storage 8GB`)
}
