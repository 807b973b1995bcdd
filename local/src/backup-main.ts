// SPDX-License-Identifier: Apache-2.0
// `nestri backup FILE`: writes the data folder into one file. An earlier FILE stays until the new one is complete.

import { randomBytes } from 'node:crypto'
import { createReadStream, existsSync, fstatSync } from 'node:fs'
import { open, realpath, rename, rm, stat } from 'node:fs/promises'
import { basename, dirname, join, resolve } from 'node:path'
import { Writable } from 'node:stream'
import { freeDiskOf, parseCommand, UsageError } from '@nestri/cli'
import { ExitError, messageOf, printable, runApp, standardError } from '@nestri/runtime'
import { listHomes, measure, writeArchive } from './backup/archive.ts'
import type { Contents, TarOptions } from './backup/archive.ts'
import { partsOf } from './backup/contents.ts'
import type { Part } from './backup/contents.ts'
import { Reserve } from './backup/reserve.ts'
import { countPeople } from './backup/restore.ts'
import { readConfig } from './config.ts'
import { isServiceOff, serviceUser, sudoHint } from './control/service-user.ts'

/** The backup is written, but some files are missing from it or may be torn. */
const EXIT_INCOMPLETE = 2
const SHOWN_WARNINGS = 20
const CONTENTS = 'Games that people have installed in their homes are in it. Caches and your games folder are not.'
const SERVICE_OFF = 'This is the data of the system service, which is disabled. For a user unit, run this as its user.'

/** Homes go missing when their disk is not mounted, and a nightly backup would then replace their last copy. */
async function keepIfFuller(file: string, parts: readonly Part[], options: TarOptions): Promise<string[]> {
  const homes = existsSync(file) ? await listHomes(createReadStream(file), options) : []
  const gone = homes.filter((home) => !parts.some(({ path }) => path === home))
  if (gone.length === 0) return []
  const kept = join(dirname(file), `kept-${new Date().toISOString().replaceAll(':', '')}-${basename(file)}`)
  await rename(file, kept)
  return [`${gone.join(', ')}: gone since the earlier backup, which is kept as ${kept}`]
}

/** Data that is larger than the space may fit once it is compressed. A trial that writes nothing tells. */
async function requireSpace(path: string, contents: Contents, reserve: Reserve, options: TarOptions): Promise<void> {
  const dataBytes = [...contents.sizes.values()].reduce((sum, bytes) => sum + bytes, 0)
  let leftBytes = reserve.spareBytes(path)
  if (dataBytes <= leftBytes) return
  const count = async function* (chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      leftBytes -= chunk.length
      if (leftBytes < 0) reserve.require(path, dataBytes)
      yield chunk
    }
  }
  await writeArchive(contents, count, new Writable({ write: (_chunk, _encoding, done) => done() }), options)
}

async function writeToOutput(contents: Contents, reserve: Reserve, options: TarOptions): Promise<string[]> {
  const files = fstatSync(process.stdout.fd).isFile() ? ['/dev/stdout'] : []
  for (const file of files) await requireSpace(file, contents, reserve, options)
  return await writeArchive(contents, reserve.guard(files), process.stdout, options)
}

async function writeToFile(
  given: string,
  contents: Contents,
  reserve: Reserve,
  options: TarOptions,
): Promise<string[]> {
  const file = await realpath(given).catch(() => given)
  if (!existsSync(dirname(file))) throw new Error(`the folder ${dirname(file)} does not exist`)
  if (existsSync(file) && !(await stat(file)).isFile())
    throw new Error(`${given} is not a file; name one like nestri.tar.gz`)
  await requireSpace(dirname(file), contents, reserve, options)
  const guard = reserve.guard([dirname(file)])
  const part = `${file}.${randomBytes(4).toString('hex')}.part`
  const handle = await open(part, 'wx', 0o600)
  try {
    const warnings = await writeArchive(contents, guard, handle.createWriteStream({ flush: true }), options)
    warnings.unshift(...(await keepIfFuller(file, contents.parts, options)))
    await rename(part, file)
    return warnings
  } finally {
    await rm(part, { force: true })
  }
}

await runApp({ name: 'backup', logLevel: 'warn' }, async ({ signal }) => {
  const { values, positionals } = parseCommand('backup', process.argv.slice(2))
  const [file, more] = positionals
  if (!file || more !== undefined) throw new UsageError('backup', 'name one file to write')
  if (file === '-' && process.stdout.isTTY) throw new UsageError('backup', 'standard output is a terminal')
  const reserve = new Reserve(freeDiskOf('backup', values.limit))
  const config = readConfig({ isQuiet: true })
  // Root writes the file, and only the service's user reads what games have written.
  const user = serviceUser(config)
  const folder = (user ?? config).dataFolder
  const hint = user ? '' : sudoHint(config)
  // Also if a signal interrupts it.
  process.exitCode = 1
  try {
    const parts = existsSync(folder) ? await partsOf(folder) : []
    if (parts.length === 0) throw new Error(`${folder} has no data`)
    // Damaged accounts must not replace a good backup with one that cannot be restored.
    await countPeople(folder)
    const options = { folder, path: config.path, signal, user }
    const contents = await measure(parts, options)
    const warnings = await (file === '-'
      ? writeToOutput(contents, reserve, options)
      : writeToFile(resolve(config.workingFolder, file), contents, reserve, options))
    if (user !== undefined && isServiceOff(config)) warnings.unshift(SERVICE_OFF)
    const lines = [`Backed up ${folder}. The backup holds private keys.${hint}`, CONTENTS]
    if (warnings.length > 0) lines.push(`It may be incomplete. Warnings: ${warnings.length}`)
    standardError.write(`${[...lines, ...warnings.slice(0, SHOWN_WARNINGS)].map(printable).join('\n')}\n`)
    process.exitCode = warnings.length > 0 ? EXIT_INCOMPLETE : 0
  } catch (error) {
    throw new ExitError(1, `No backup was written: ${printable(messageOf(error)).replace(/\.$/, '')}.${hint}`)
  }
})
