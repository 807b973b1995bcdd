// SPDX-License-Identifier: Apache-2.0
// The commands of docs/docker.md, so that the test runs what the page says.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { ROOT } from '../../support/config.ts'

const page = readFileSync(`${ROOT}docs/docker.md`, 'utf8')
const BLOCK = /^```\w*\n(.*?)^```$/gms
const inBlocks = [...page.matchAll(BLOCK)].flatMap(([, block = '']) => block.replaceAll(/\\\n */g, '').split('\n'))
/** A command in a sentence counts if it has arguments. */
const inText = page.replaceAll(BLOCK, '').match(/(?<=`)docker \w+ [^`]+/g) ?? []
const commands = [...inBlocks, ...inText].map((line) => line.replace(/ +#.*/, ''))
const taken = new Set<string>()

/** The page's one command that matches, without its comment. */
export function documented(pattern: RegExp): string {
  const [command = '', ...others] = commands.filter((one) => pattern.test(one))
  assert.ok(command !== '' && others.length === 0, `docs/docker.md must have exactly one command like ${pattern}`)
  taken.add(command)
  return command
}

/** The commands that start Docker or build images, and that `documented` has not returned. */
export function untestedCommands(): string[] {
  return commands.filter((one) => /\b(docker |podman run |npm run images)/.test(one) && !taken.has(one))
}
