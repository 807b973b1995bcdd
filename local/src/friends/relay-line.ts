// SPDX-License-Identifier: Apache-2.0
// The line that a public relay prints for a home: `https://HOST/#home=NAME&key=SECRET`. The secret is the home's private
// key, of which the relay keeps only the public part.

import { createPrivateKey, createPublicKey, randomBytes } from 'node:crypto'
import type { KeyObject } from 'node:crypto'
import { readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { createSigner } from '@nestri/room'
import type { Sign } from '@nestri/room'
import { EXIT_CONFIG, ExitError, messageOf, replaceFile } from '@nestri/runtime'

export interface RelayLine {
  origin: string
  home: string
  /** An Ed25519 seed in base64url. */
  key: string
}

const LINE = /(https:\/\/[^\s/#]+)\/?#home=([\w-]+)&key=([\w-]{43})(?![\w-])/
/** No dot, which ends the home in a room's name. The ids of the relay's other keys do not match either. */
const HOME_NAME = /^[a-z][a-z\d-]{0,30}$/
/** What stands before the seed in PKCS #8 (RFC 8410 §10.3). */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex')

export function formatLine({ origin, home, key }: RelayLine): string {
  return `${origin}/#home=${home}&key=${key}`
}

/**
 * Reads the line of `--relay`, also from within the whole command. An empty one means the saved line.
 * @throws {ExitError} 78
 */
export async function readLine(given: string, dataFolder: string): Promise<RelayLine> {
  const text = given === '' ? await readFile(lineFile(dataFolder), 'utf8').catch(() => '') : given
  if (text === '')
    throw new ExitError(EXIT_CONFIG, '--relay needs the relay key the first time. nestri relay --public prints it.')
  const [, origin = '', home = '', key] = LINE.exec(text) ?? []
  if (key !== undefined && URL.canParse(origin)) return { origin: new URL(origin).origin, home, key }
  throw new ExitError(
    EXIT_CONFIG,
    "The relay key after --relay is not complete. Put all of it in quotes: 'https://HOST/#home=NAME&key=SECRET'",
  )
}

/**
 * The line in a file of `--relay-file`. The file may hold more, such as the whole output of the relay.
 * @throws {ExitError} 78
 */
export async function readLineFile(file: string): Promise<string> {
  const bytes = await readFile(file).catch((error: unknown) => {
    throw new ExitError(EXIT_CONFIG, `--relay-file cannot be read: ${messageOf(error)}`)
  })
  // A line is ASCII, so without the zeros this also reads the UTF-16 that PowerShell saves.
  const [line] = LINE.exec(bytes.toString('latin1').replaceAll('\0', '')) ?? []
  if (line !== undefined) return line
  throw new ExitError(EXIT_CONFIG, `${file} holds no complete relay key like https://HOST/#home=NAME&key=SECRET`)
}

export async function saveLine(line: RelayLine, dataFolder: string): Promise<void> {
  const [file, text] = [lineFile(dataFolder), `${formatLine(line)}\n`]
  // A restart with the same line must work on a full disk.
  if ((await readFile(file, 'utf8').catch(() => '')) !== text) await replaceFile(file, text)
}

export async function homeSigner({ home, key }: RelayLine): Promise<Sign> {
  return await createSigner(privateKeyOf(key).export({ format: 'jwk' }), home)
}

/**
 * Gives a home a key in the relay's key folder, in place of the one that it had, and returns its secret.
 * @throws {ExitError} 78
 */
export async function addHome(keysFolder: string, home: string): Promise<string> {
  if (!HOME_NAME.test(home)) {
    throw new ExitError(
      EXIT_CONFIG,
      `${home} is not a valid name for a site: use up to 31 lower-case letters, digits and hyphens, a letter first`,
    )
  }
  const key = randomBytes(32).toString('base64url')
  const jwk = { ...createPublicKey(privateKeyOf(key)).export({ format: 'jwk' }), use: 'home' }
  await replaceFile(join(keysFolder, `${home}.json`), `${JSON.stringify(jwk)}\n`)
  return key
}

/** @throws {ExitError} 78 */
export async function removeHome(keysFolder: string, home: string): Promise<void> {
  const homes = await listHomes(keysFolder)
  if (!homes.includes(home))
    throw new ExitError(EXIT_CONFIG, `There is no site ${home}. Sites: ${homes.join(', ') || 'none'}`)
  await rm(join(keysFolder, `${home}.json`))
}

export async function listHomes(keysFolder: string): Promise<string[]> {
  const files = await readdir(keysFolder).catch(() => [])
  return files.flatMap((file) => /^(.*)\.json$/.exec(file)?.[1] ?? []).filter((name) => HOME_NAME.test(name))
}

function lineFile(dataFolder: string): string {
  return join(dataFolder, 'relay-line')
}

function privateKeyOf(seed: string): KeyObject {
  return createPrivateKey({
    key: Buffer.concat([PKCS8_PREFIX, Buffer.from(seed, 'base64url')]),
    format: 'der',
    type: 'pkcs8',
  })
}
