// SPDX-License-Identifier: Apache-2.0
// `nestri push`: uploads a game's folder as an image, and prints the objects that run it. It needs no cluster.

import { realpath, stat } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { EXIT_USAGE, UsageError } from '@nestri/command-line'
import type { Parsed } from '@nestri/command-line'
import { formatBytes } from '@nestri/protocol/library'
import { ExitError, fileProblem, messageOf, printable, standardError, standardOutput } from '@nestri/runtime'
import { stringify } from 'yaml'
import { runCommand } from '../run-command.ts'
import { readCommandConfig } from './config.ts'
import { listBuild } from './push/build-folder.ts'
import type { Listing } from './push/build-folder.ts'
import { versionedWrapper } from './push/build-layout.ts'
import { findCredentials } from './push/credentials.ts'
import { describeLeftOut } from './push/left-out.ts'
import type { Patterns } from './push/left-out.ts'
import { pushImage } from './push/push-image.ts'
import { findGame, objectsOf } from './push/pushed-game.ts'
import type { GameChoices, PushedGame } from './push/pushed-game.ts'
import { parseReference } from './push/reference.ts'
import type { Reference } from './push/reference.ts'
import { Registry } from './push/registry.ts'

interface Push {
  folder: string
  reference: Reference
  choices: GameChoices
  patterns: Patterns
  allowsPlainHttp: boolean
}

interface Build {
  listing: Listing
  game: PushedGame
}

const DNS_LABEL = /^[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/
const SECRET_NAME = /^[a-z\d]([a-z\d.-]{0,251}[a-z\d])?$/
/** kubectl reads YAML 1.1, in which a title like `No` needs quotes. */
const YAML = { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false } as const

function report(line: string): void {
  standardError.write(`${printable(line)}\n`)
}

function refuse(problem: string): never {
  throw new ExitError(EXIT_USAGE, printable(problem))
}

function readArguments({ values, positionals }: Parsed<'push'>): Push {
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
  if (!DNS_LABEL.test(name))
    refuse(`--name must have up to 63 lower-case letters, digits and hyphens, and "${name}" does not.`)
  if (pullSecret !== undefined && !SECRET_NAME.test(pullSecret)) refuse(`"${pullSecret}" is not the name of a Secret.`)
  return {
    folder: resolve(readCommandConfig().workingFolder, folder),
    reference,
    choices: { name, title, program, pullSecret, isRoom: values.room },
    patterns: { exclude: values.exclude, include: values.include },
    allowsPlainHttp: values['plain-http'],
  }
}

async function readBuild(
  { folder, choices, patterns }: Pick<Push, 'folder' | 'choices' | 'patterns'>,
  signal: AbortSignal,
): Promise<Build> {
  if (!(await stat(folder)).isDirectory()) throw new Error('it is a file. Unpack it, and push its folder')
  // Saved games beside the game's files are kept by their path, which must therefore have no version.
  const wrapper = await versionedWrapper(folder)
  if (wrapper !== undefined) {
    const within = (path: string): string => {
      const start = [`./${wrapper}/`, `/${wrapper}/`, `${wrapper}/`].find((one) => path.startsWith(one))
      return start === undefined ? path : `./${path.slice(start.length)}`
    }
    return await readBuild(
      {
        folder: join(folder, wrapper),
        choices: { ...choices, program: choices.program && within(choices.program) },
        patterns: { exclude: patterns.exclude?.map(within), include: patterns.include?.map(within) },
      },
      signal,
    )
  }
  const listing = await listBuild(await realpath(folder), signal, patterns)
  for (const line of describeLeftOut(listing.leftOut)) report(line)
  const game = await findGame(folder, listing, choices)
  for (const sentence of [...listing.unmatched, ...game.warnings]) report(`Warning: ${sentence}`)
  return { listing, game }
}

async function push(request: Push, signal: AbortSignal): Promise<object[]> {
  const { reference, allowsPlainHttp } = request
  const { listing, game } = await readBuild(request, signal)
  const bytes = listing.entries.reduce((sum, entry) => sum + entry.bytes, 0)
  report(`Pushing ${game.title} (${formatBytes(bytes)}), which starts with ${game.program}.`)
  const { env } = readCommandConfig()
  using registry = new Registry({
    env,
    reference,
    allowsPlainHttp,
    credentials: async () => await findCredentials(reference, env),
    onRetry: (problem, waitMs) => report(`Trying again in ${Math.ceil(waitMs / 1_000)} s, because ${problem}`),
    signal,
  })
  const digest = await pushImage({ ...listing, program: game.program }, registry, { report, signal })
  if (game.pullSecret === undefined && (await registry.hasLoggedIn()))
    report(
      `Warning: the push used a login. If the nodes need one to pull from ${reference.registry}, add --pull-secret.`,
    )
  return objectsOf(game, { image: `${reference.registry}/${reference.repository}:${reference.tag}@${digest}`, bytes })
}

await runCommand('push', async (parsed, { signal }) => {
  const request = readArguments(parsed)
  const objects = await push(request, signal).catch((error: unknown) => {
    throw new ExitError(1, printable(`${request.folder} was not pushed: ${fileProblem(error) ?? messageOf(error)}`))
  })
  standardOutput.write(objects.map((object) => stringify(object, YAML)).join('---\n'))
})
