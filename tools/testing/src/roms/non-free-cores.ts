// SPDX-License-Identifier: Apache-2.0
// Cores from Debian's non-free component. They are not installed, because the library would then prefer them in every
// other test.

import { execFile } from 'node:child_process'
import { existsSync, globSync } from 'node:fs'
import { copyFile, mkdir, mkdtempDisposable, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { ROOT } from '../config.ts'

const execute = promisify(execFile)
const PACKAGES = { snes9x: 'libretro-snes9x', genesis_plus_gx: 'libretro-genesisplusgx' }
const CACHE = join(ROOT, 'build', 'non-free-cores')
const DOWNLOAD_MS = 300_000

/** The file of a core, which is downloaded once from this machine's Debian mirror. */
export async function nonFreeCore(name: keyof typeof PACKAGES): Promise<string> {
  const file = join(CACHE, `${name}_libretro.so`)
  if (existsSync(file)) return file
  await mkdir(CACHE, { recursive: true })
  await using scratch = await mkdtempDisposable(join(CACHE, 'apt-'))
  const run = async (program: string, ...args: string[]): Promise<string> =>
    (await execute(program, args, { cwd: scratch.path, timeout: DOWNLOAD_MS })).stdout
  const sources = await run('apt-get', 'indextargets', '--format', '$(REPO_URI) $(CODENAME)', 'Label: Debian')
  const source = /^\S+ [a-z]+$/m.exec(sources)?.[0]
  if (source === undefined) throw new Error('apt knows no Debian mirror; run apt-get update')
  await writeFile(join(scratch.path, 'sources.list'), `deb ${source} non-free\n`)
  await mkdir(join(scratch.path, 'lists/partial'), { recursive: true })
  const own = { 'Etc::sourcelist': 'sources.list', 'Etc::sourceparts': 'none', 'State::lists': 'lists', Cache: '.' }
  const options = Object.entries(own).map(([key, path]) => `-oDir::${key}=${join(scratch.path, path)}`)
  await run('apt-get', ...options, 'update')
  await run('apt-get', ...options, 'download', PACKAGES[name])
  await run('dpkg', '--extract', ...globSync(`${scratch.path}/*.deb`), 'files')
  await rename(globSync(`${scratch.path}/files/usr/lib/*/libretro/${name}_libretro.so`)[0] ?? '', file)
  return file
}

/** Puts a core where a library on one machine finds it, as RetroArch's own updater does. */
export async function putNonFreeCore(home: string, name: keyof typeof PACKAGES): Promise<void> {
  const folder = join(home, '.config/retroarch/cores')
  await mkdir(folder, { recursive: true })
  await copyFile(await nonFreeCore(name), join(folder, `${name}_libretro.so`))
}
