// SPDX-License-Identifier: Apache-2.0
// A program of Debian without installing it: its package, and what it needs and the machine lacks, are unpacked into a
// folder of the cache. Nobody but the bench sees them.

import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { access, mkdir, mkdtemp, readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { readToolsConfig } from '@nestri/cluster'
import { baseEnv } from '../config.ts'

const run = promisify(execFile)
/** Works for everybody: it changes nothing of the system. */
const APT = ['-qq', '-o', 'Debug::NoLocking=1', '--no-install-recommends', '-y', 'install']

/**
 * Provides a package.
 * @returns the folder that stands for `/`; `/` itself where the package is installed
 * @throws {Error} with what to do, where Debian's lists do not have it or the download fails
 */
export async function provideDebianPackage(name: string, log: (line: string) => void): Promise<string> {
  const missing = await apt(['--print-uris', name]).catch((error: unknown) => {
    throw new Error(`apt-get knows no package ${name}; \`apt-get update\` as root may help.\n${String(error)}`)
  })
  const archives = archivesOf(missing)
  if (archives.length === 0) return '/'
  const parent = join(readToolsConfig().cacheRoot, 'debian')
  const hash = createHash('sha256').update(archives.join('\n')).digest('hex')
  const folder = join(parent, `${name}-${hash.slice(0, 12)}`)
  const isThere = async (): Promise<boolean> =>
    await access(folder).then(
      () => true,
      () => false,
    )
  if (await isThere()) return folder
  log(`${name}: downloading ${archives.length} packages of Debian into ${folder}`)
  await mkdir(parent, { recursive: true })
  const making = await mkdtemp(join(parent, `.${name}-`))
  try {
    const [downloads, root] = [join(making, 'archives'), join(making, 'root')]
    await mkdir(join(downloads, 'partial'), { recursive: true })
    await mkdir(root)
    await apt(['--download-only', '-o', `Dir::Cache::archives=${downloads}`, name])
    for (const file of await readdir(downloads)) {
      if (file.endsWith('.deb')) await run('dpkg-deb', ['--extract', join(downloads, file), root], { env: baseEnv() })
    }
    await rename(root, folder).catch(async (error: unknown) => {
      // Another bench was faster.
      if (!(await isThere())) throw error
    })
  } finally {
    await rm(making, { recursive: true, force: true })
  }
  return folder
}

/** The archives in the output of `apt-get --print-uris`, one `'URL' FILE BYTES SUM` a line: `FILE SUM`. Pure. */
export function archivesOf(output: string): string[] {
  return output.split('\n').flatMap((line) => {
    const [, file, sum] = /^'[^']+' (\S+\.deb) \d+ (\S+)/.exec(line) ?? []
    return file === undefined ? [] : [`${file} ${sum}`]
  })
}

async function apt(args: readonly string[]): Promise<string> {
  return (await run('apt-get', [...APT, ...args], { env: { ...baseEnv(), LC_ALL: 'C' } })).stdout
}
