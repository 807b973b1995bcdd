// SPDX-License-Identifier: Apache-2.0
// Programs of others that Debian lacks, or has in too old a version. Each is installed the first time, into a folder of
// the cache that only tests and benches see.

import { execFile, spawnSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { existsSync, globSync } from 'node:fs'
import { copyFile, cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { readToolsConfig } from '@nestri/cluster'
import { lock } from '@nestri/runtime'
import { ROOT } from '../config.ts'

const execute = promisify(execFile)
const INSTALL_MS = 20 * 60_000

async function run(command: string, ...args: string[]): Promise<void> {
  await execute(command, args, { timeout: INSTALL_MS })
}

/** For `skip` of a test: says that an installer is missing, which the set-up does not bring. */
export function without(installer: 'micromamba' | 'cargo'): string | false {
  return spawnSync(installer, ['--version']).status !== 0 && `${installer} is not installed`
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
  return await provide('python', packages, async (folder) => await installPython(folder, packages))
}

/** The same for exactly the wheels that a requirements file pins by hash, without their dependencies. */
export async function pythonWithPinned(name: string, requirements: string): Promise<string> {
  const version = `${name}-${hash('sha256', await readFile(requirements)).slice(0, 12)}`
  const args = ['--require-hashes', '--no-deps', '--only-binary=:all:', '--requirement', requirements]
  await using _installing = await lock(`python-${version}`)
  return await provide('python', [version], async (folder) => await installPython(folder, args))
}

async function installPython(folder: string, pipArgs: readonly string[]): Promise<void> {
  await run('/usr/bin/python3', '-m', 'venv', folder).catch((cause: unknown) => {
    throw new Error('Python cannot make an environment; as root: apt-get install --no-remove python3-venv', { cause })
  })
  await run(join(folder, 'bin', 'pip'), 'install', '--quiet', ...pipArgs)
}

/** The folder with the programs of packages from conda-forge, such as `ffmpeg=8.1.2`. Needs micromamba. */
export async function condaWith(...packages: string[]): Promise<string> {
  return await provide('conda', packages, async (folder) => {
    await run('micromamba', 'create', '--quiet', '--yes', '--prefix', folder, '--channel', 'conda-forge', ...packages)
  })
}

/**
 * The folder for GST_PLUGIN_PATH with GStreamer's whipclientsink and whepclientsrc, which no Debian has. They are compiled
 * from crates.io, with the versions that their own lock file names. Needs cargo.
 */
export async function gstreamerWebrtcPlugin(version: string): Promise<string> {
  const crate = `gst-plugin-webrtc-${version}`
  return await provide('cargo', [crate], async (folder) => {
    const [source, headers, plugins] = [join(folder, 'source'), join(folder, 'headers'), join(folder, 'bin')]
    for (const path of [headers, plugins]) await mkdir(path, { recursive: true })
    // It leaves the crate unpacked in cargo's own folder.
    await run('cargo', 'info', '--quiet', `gst-plugin-webrtc@${version}`)
    const cargoHome = process.env['CARGO_HOME'] ?? join(homedir(), '.cargo')
    await cp(firstOf(join(cargoHome, 'registry', 'src', '*', crate)), source, { recursive: true })
    await run('sh', `${ROOT}packages/native/webrtc-headers.sh`, headers)
    const settings = [`PKG_CONFIG_PATH=${firstOf(join(headers, 'usr', 'lib', '*', 'pkgconfig'))}`]
    settings.push('CARGO_PROFILE_DEV_DEBUG=false', 'CARGO_INCREMENTAL=0')
    const features = ['--no-default-features', '--features=whip,whep,rustls-ring']
    await run('env', `--chdir=${source}`, ...settings, 'cargo', 'build', '--quiet', '--locked', '--lib', ...features)
    await copyFile(join(source, 'target', 'debug', 'libgstrswebrtc.so'), join(plugins, 'libgstrswebrtc.so'))
    for (const path of [source, headers]) await rm(path, { recursive: true })
  })
}

function firstOf(pattern: string): string {
  const [path] = globSync(pattern)
  if (path === undefined) throw new Error(`there is no ${pattern}`)
  return path
}
