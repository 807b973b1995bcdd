// SPDX-License-Identifier: Apache-2.0
// Builds one family of tools into its folder of the cache, which is whole or not there. Go's own caches make an
// interrupted build go on where it ended.

import { existsSync } from 'node:fs'
import { access, constants, mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { arch } from 'node:os'
import { join } from 'node:path'
import { lockFile, messageOf } from '@nestri/runtime'
import { runCommand, withRetries } from './command.ts'
import type { ToolsConfig } from './config.ts'
import { CACHE_HINT } from './errors.ts'
import { buildArguments, cacheKey, listArguments, requiredVersion } from './families.ts'
import type { Family } from './families.ts'
import { goEnvironment } from './go.ts'
import type { Go } from './go.ts'
import { GO_VERSION } from './go-version.ts'
import { removeLeftovers } from './leftovers.ts'

/** What building needs to know of its surroundings. */
export interface BuildContext {
  config: ToolsConfig
  log: (line: string) => void
  signal?: AbortSignal | undefined
}

/** A family with its place in the cache. */
export interface CachedFamily {
  family: Family
  /** Such as `v1.37.1`. */
  version: string
  folder: string
}

const PROGRESS_EVERY_MS = 30_000
const RETRY_HINT = 'Check the network and the space on the disk, and run it again: it goes on where it ended.'

/** Finds a family's place in the cache. */
export async function locate(family: Family, { cacheRoot, modulesFolder }: ToolsConfig): Promise<CachedFamily> {
  const [goMod, goSum] = await Promise.all(
    ['go.mod', 'go.sum'].map((file) => readFile(join(modulesFolder, family.module, file), 'utf8')),
  )
  const own = join(modulesFolder, family.module, 'main.go')
  const main = existsSync(own) ? await readFile(own, 'utf8') : undefined
  const sources = { goMod: goMod ?? '', goSum: goSum ?? '', goVersion: GO_VERSION, arch: arch(), main }
  return {
    family,
    version: requiredVersion(sources.goMod, family.versionOf),
    folder: join(cacheRoot, 'kube', cacheKey(family, sources)),
  }
}

/** Whether every program of a family is there. */
export async function isBuilt({ family, folder }: CachedFamily): Promise<boolean> {
  const files = Object.keys(family.programs).map((name) => access(join(folder, name), constants.X_OK))
  return await Promise.all(files).then(
    () => true,
    () => false,
  )
}

/**
 * Downloads what a family is compiled from.
 * @returns how many packages that is
 * @throws {ToolsError} when it fails for the third time
 */
export async function downloadSources({ family }: CachedFamily, go: Go, context: BuildContext): Promise<number> {
  const { config, log, signal } = context
  let modules = 0
  const onLine = (line: string): void => {
    if (line.startsWith('go: downloading')) modules += 1
  }
  const startedMs = performance.now()
  const list = (): Promise<string> =>
    runCommand(go.command, listArguments(family), {
      ...commandOptions(family, config, `${family.name}-download`),
      onLine,
      signal,
      hint: RETRY_HINT,
    })
  const onFailure = (error: unknown, pauseMs: number): void => {
    log(`${family.name}: the download failed; again in ${pauseMs / 1000} s. ${messageOf(error)}`)
  }
  const packages = (await withRetries(list, { onFailure, signal })).split('\n').length
  if (modules > 0) log(`${family.name}: ${modules} modules downloaded in ${duration(performance.now() - startedMs)}`)
  return packages
}

/**
 * Builds a family when its sources are there; a builder that waited for another one finds it built.
 * @param sources resolves to the number of packages when they can be compiled
 * @throws {ToolsError} with the compiler's last words
 */
export async function buildFamily(
  cached: CachedFamily,
  go: Go,
  sources: Promise<number>,
  context: BuildContext,
): Promise<void> {
  const { family, folder } = cached
  const { config, log, signal } = context
  const parent = join(config.cacheRoot, 'kube')
  await using _lock = await lockFile(join(parent, 'lock', family.name), {
    env: config.env,
    hint: CACHE_HINT,
    onWait: () => log(`${family.name}: another builder is at work on it; waiting`),
    signal,
  })
  if (await isBuilt(cached)) return
  await removeLeftovers(join(parent, `${family.name}.part-`))
  await rm(join(parent, 'log', `${family.name}.log`), { force: true })
  const startedMs = performance.now()
  const total = await whileWaiting(sources, () => log(`${family.name}: downloading, ${since(startedMs)}`))
  const compileStartedMs = performance.now()
  await mkdir(parent, { recursive: true })
  const making = await mkdtemp(join(parent, `${family.name}.part-`))
  // The go command removes its own folder only where it is let end by itself.
  const work = await mkdtemp(join(parent, `${family.name}.part-`))
  try {
    const compiled = await compile(cached, go, { making, work }, total, context)
    const took = duration(performance.now() - compileStartedMs)
    const about = { version: cached.version, go: go.version, took, compiled }
    await writeFile(join(making, 'about.json'), `${JSON.stringify(about, null, 2)}\n`)
    await rm(folder, { recursive: true, force: true })
    await rename(making, folder)
    log(`${family.name} ${cached.version}: built in ${took}, ${compiled} of ${total} packages compiled`)
  } finally {
    // A compiler may still write what it was about to when the go command was killed.
    for (const folder of [making, work]) await rm(folder, { recursive: true, force: true, maxRetries: 10 })
  }
}

/** Returns how many packages were compiled; the others come from Go's cache. */
async function compile(
  { family, version }: CachedFamily,
  go: Go,
  { making, work }: { making: string; work: string },
  total: number,
  { config, log, signal }: BuildContext,
): Promise<number> {
  let compiled = 0
  const startedMs = performance.now()
  const options = commandOptions(family, config, family.name)
  const building = runCommand(go.command, buildArguments(family, version, making), {
    ...options,
    env: { ...options.env, GOTMPDIR: work },
    // With -v the compiler names each package when it begins with it.
    onLine: () => {
      compiled += 1
    },
    signal,
    hint: family.cgo === true ? `It needs gcc, pkg-config and libseccomp-dev. ${RETRY_HINT}` : RETRY_HINT,
  })
  await whileWaiting(building, () =>
    log(`${family.name}: compiling, ${Math.min(compiled, total)} of ${total} packages, ${since(startedMs)}`),
  )
  return compiled
}

function commandOptions(
  family: Family,
  config: ToolsConfig,
  log: string,
): { cwd: string; env: Record<string, string>; logFile: string } {
  return {
    cwd: join(config.modulesFolder, family.module),
    env: { ...goEnvironment(config), CGO_ENABLED: family.cgo === true ? '1' : '0' },
    logFile: join(config.cacheRoot, 'kube', 'log', `${log}.log`),
  }
}

async function whileWaiting<T>(work: Promise<T>, say: () => void): Promise<T> {
  const timer = setInterval(say, PROGRESS_EVERY_MS)
  try {
    return await work
  } finally {
    clearInterval(timer)
  }
}

function since(startedMs: number): string {
  return duration(performance.now() - startedMs)
}

/** `75000` as `1:15`. */
function duration(ms: number): string {
  const seconds = Math.round(ms / 1000)
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`
}
