// SPDX-License-Identifier: Apache-2.0
// The image that pods' sandboxes run: one static program, compiled and packed here, so that no registry is needed.

import { createHash } from 'node:crypto'
import { access, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { dockerArchive } from './docker-archive.ts'
import { ClusterError } from './errors.ts'
import { runProgram } from './programs.ts'

/** What the node calls it. */
export const PAUSE_IMAGE = 'localhost/pause:1'

/** Path of the archive of the image; made once and kept in `cache`. */
export async function pauseArchive(cache: string, architecture: 'amd64' | 'arm64'): Promise<string> {
  const source = fileURLToPath(new URL('./pause.c', import.meta.url))
  const hash = createHash('sha256')
    .update(await readFile(source))
    .update(architecture)
    .digest('hex')
    .slice(0, 16)
  const archive = join(cache, `pause-${hash}.tar`)
  if (await exists(archive)) return archive
  await mkdir(cache, { recursive: true })
  const program = join(cache, `pause-${hash}-${process.pid}`)
  await runProgram('gcc', ['-Os', '-static', '-s', '-o', program, source]).catch((error: unknown) => {
    throw new ClusterError(
      `the program of the pods' sandboxes cannot be compiled: ${error instanceof Error ? error.message : String(error)}`,
      'Install a C compiler with its static library: apt-get install --no-remove gcc libc6-dev.',
    )
  })
  const content = await readFile(program)
  const image = dockerArchive({
    reference: PAUSE_IMAGE,
    architecture,
    files: [{ path: 'pause', mode: 0o755, content }],
    entrypoint: ['/pause'],
  })
  await writeFile(`${program}.tar`, image)
  await rm(program)
  await rename(`${program}.tar`, archive)
  return archive
}

async function exists(path: string): Promise<boolean> {
  return await access(path).then(
    () => true,
    () => false,
  )
}
