// SPDX-License-Identifier: Apache-2.0
// Programs of others that Debian lacks, or has in too old a version. Each is installed the first time, into a folder of
// the cache that only tests and benches see.

import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { readToolsConfig } from '@nestri/cluster'

const execute = promisify(execFile)
const INSTALL_MS = 600_000

async function run(command: string, ...args: string[]): Promise<void> {
  await execute(command, args, { timeout: INSTALL_MS })
}

/** Programs name their libraries and interpreters by path, so the folder cannot be made elsewhere and moved. */
async function provide(
  registry: string,
  packages: readonly string[],
  install: (folder: string) => Promise<void>,
): Promise<string> {
  const folder = join(readToolsConfig().cacheRoot, registry, packages.join('-').replaceAll(/[=*]+/g, '-'))
  const mark = join(folder, 'installed')
  if (!existsSync(mark)) {
    process.stderr.write(`installing ${packages.join(', ')} into ${folder}\n`)
    await rm(folder, { recursive: true, force: true })
    await mkdir(dirname(folder), { recursive: true })
    await install(folder)
    await writeFile(mark, '')
  }
  return join(folder, 'bin')
}

/** The folder with `python` and the programs of packages from PyPI, such as `aiortc==1.17.2`. */
export async function pythonWith(...packages: string[]): Promise<string> {
  return await provide('python', packages, async (folder) => {
    await run('/usr/bin/python3', '-m', 'venv', folder).catch((cause: unknown) => {
      throw new Error('Python cannot make an environment; as root: apt-get install python3-venv', { cause })
    })
    await run(join(folder, 'bin', 'pip'), 'install', '--quiet', ...packages)
  })
}

/** The folder with the programs of packages from conda-forge, such as `ffmpeg=8.1.2`. Needs micromamba. */
export async function condaWith(...packages: string[]): Promise<string> {
  return await provide('conda', packages, async (folder) => {
    await run('micromamba', 'create', '--quiet', '--yes', '--prefix', folder, '--channel', 'conda-forge', ...packages)
  })
}
