// SPDX-License-Identifier: Apache-2.0
// `nestri push`: uploads a game's folder as an image, and prints the objects that run it. It needs no cluster.

import { realpath, stat } from 'node:fs/promises'
import { resolve } from 'node:path'
import { EXIT_USAGE, parseCommand, UsageError } from '@nestri/cli'
import { formatBytes } from '@nestri/protocol/library'
import { ExitError, fileProblem, messageOf, printable, runApp, standardError, standardOutput } from '@nestri/runtime'
import { stringify } from 'yaml'
import { readCommandConfig } from './config.ts'
import { listBuild } from './push/build-folder.ts'
import { findCredentials } from './push/credentials.ts'
import { pushImage } from './push/push-image.ts'
import { findGame, objectsOf } from './push/pushed-game.ts'
import type { GameChoices } from './push/pushed-game.ts'
import { parseReference } from './push/reference.ts'
import type { Reference } from './push/reference.ts'
import { Registry } from './push/registry.ts'

interface Push {
  folder: string
  reference: Reference
  choices: GameChoices
  allowsPlainHttp: boolean
}

const DNS_LABEL = /^[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/
const SECRET_NAME = /^[a-z\d]([a-z\d.-]{0,251}[a-z\d])?$/
const MAX_WARNINGS = 20
/** kubectl reads YAML 1.1, in which a title like `No` needs quotes. */
const YAML = { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false } as const

function report(line: string): void {
  standardError.write(`${printable(line)}\n`)
}

function refuse(problem: string): never {
  throw new ExitError(EXIT_USAGE, printable(problem))
}

function readArguments(): Push {
  const { values, positionals } = parseCommand('push', process.argv.slice(2))
  const [folder, image] = positionals
  if (!folder || !image || positionals.length > 2) throw new UsageError('push', 'Name one folder and one image.')
  let reference: Reference
  try {
    reference = parseReference(image)
  } catch (error) {
    refuse(`"${image}" is not the name of an image: ${messageOf(error)}.`)
  }
  const { title, program, 'pull-secret': pullSecret } = values
  const { name = reference.repository.replace(/.*\//, '').replaceAll(/[._]+/g, '-') } = values
  if (!DNS_LABEL.test(name)) refuse(`"${name}" needs up to 63 lower-case letters, digits and hyphens. Give --name.`)
  if (pullSecret !== undefined && !SECRET_NAME.test(pullSecret)) refuse(`"${pullSecret}" is not the name of a Secret.`)
  return {
    folder: resolve(readCommandConfig().workingFolder, folder),
    reference,
    choices: { name, title, program, pullSecret, isRoom: values.room },
    allowsPlainHttp: values['plain-http'],
  }
}

async function push({ folder, reference, choices, allowsPlainHttp }: Push, signal: AbortSignal): Promise<object[]> {
  const root = await realpath(folder)
  if (!(await stat(root)).isDirectory()) throw new Error('it is a file. Unpack it, and push its folder')
  const game = await findGame(folder, choices)
  const { entries, skipped } = await listBuild(root, signal)
  for (const sentence of skipped.slice(0, MAX_WARNINGS)) report(`Warning: ${sentence}`)
  if (skipped.length > MAX_WARNINGS) report(`Warning: ${skipped.length - MAX_WARNINGS} more are left out.`)
  for (const entry of entries)
    if (entry.type === 'File' && game.unexecutable.includes(entry.path)) entry.isExecutable = true
  const bytes = entries.reduce((sum, entry) => sum + entry.bytes, 0)
  report(`Pushing ${game.title} (${formatBytes(bytes)}), which starts with ${game.program}.`)
  const { env } = readCommandConfig()
  using registry = new Registry({
    env,
    reference,
    allowsPlainHttp,
    credentials: async () => await findCredentials(reference.registry, env),
    onRetry: (problem) => report(`Trying again, because ${problem}`),
    signal,
  })
  await registry.connect()
  const digest = await pushImage({ root, entries }, registry, { report, signal })
  return objectsOf(game, { image: `${reference.registry}/${reference.repository}:${reference.tag}@${digest}`, bytes })
}

// runApp ends with 0 after a signal, and a script would then go on as if the command had finished.
process.exitCode = 1
await runApp({ name: 'push', logLevel: 'warn' }, async ({ signal }) => {
  const request = readArguments()
  const objects = await push(request, signal).catch((error: unknown) => {
    throw new ExitError(1, printable(`${request.folder} was not pushed: ${fileProblem(error) ?? messageOf(error)}`))
  })
  standardOutput.write(objects.map((object) => stringify(object, YAML)).join('---\n'))
  process.exitCode = 0
})
