// SPDX-License-Identifier: Apache-2.0
// `nestri games`: writes the games of a mounted volume as a kustomization. It needs no cluster.

import { resolve } from 'node:path'
import { parseCommand, UsageError } from '@nestri/cli'
import { readList } from '@nestri/collections'
import { ExitError, fileProblem, messageOf, printable, runApp } from '@nestri/runtime'
import * as v from 'valibot'
import { parseAllDocuments } from 'yaml'
import { COLLECTIONS } from '../api/collection.ts'
import { NESTRI_COLLECTION_DEFAULT_SPEC } from '../api/nestri-collection.gen.ts'
import { writeKustomization } from '../collection/kustomization.ts'
import { readCommandConfig } from './config.ts'

const text = v.exactOptional(v.string())
const groups = v.exactOptional(v.array(v.string()))
const flag = v.exactOptional(v.boolean())
const override = v.strictObject({
  path: v.string(),
  hidden: flag,
  title: text,
  groups,
  program: text,
  startFolder: text,
  arguments: v.exactOptional(v.array(v.string())),
  env: v.exactOptional(v.array(v.strictObject({ name: v.string(), value: v.string() }))),
  pauseWithoutPlayers: flag,
  wine: text,
  proton: text,
})
/** Strict, because a mistyped `groups` or `hidden` would show games to everybody. The API server checks the rest. */
const collectionFile = v.object({
  metadata: v.object({
    name: v.pipe(
      v.string(),
      v.regex(/^[a-z\d]([a-z\d-]{0,38}[a-z\d])?$/, 'a name has up to 40 lower-case letters, digits and hyphens'),
    ),
  }),
  spec: v.strictObject({
    existingClaim: v.string(),
    path: text,
    coresPath: text,
    programsPath: text,
    scanIntervalSeconds: v.exactOptional(v.number()),
    groups,
    home: v.exactOptional(v.strictObject({ size: text, storageClassName: text })),
    room: v.exactOptional(v.record(v.string(), v.unknown())),
    overrides: v.exactOptional(v.array(override)),
  }),
})

async function collectionIn(file: string): Promise<unknown> {
  const documents = [...parseAllDocuments(await readList(file), { version: '1.1' })]
  const [error] = documents.flatMap(({ errors }) => errors)
  if (error !== undefined) throw new Error(`${file}: ${error.message.split(':\n')[0]}`)
  const found = documents.filter((document) => document.get('kind') === COLLECTIONS.kind)
  if (found.length !== 1) throw new Error(`${file} must have one NestriCollection, and has ${found.length}`)
  return found[0]?.toJS()
}

function checked(input: unknown): v.InferOutput<typeof collectionFile> {
  const result = v.safeParse(collectionFile, input)
  if (result.success) return result.output
  const [issue] = result.issues
  throw new Error(`${v.getDotPath(issue)}: ${issue.expected === 'never' ? 'there is no such field' : issue.message}`)
}

await runApp({ name: 'games', logLevel: 'warn' }, async ({ signal }) => {
  const {
    values,
    positionals: [folder, ...more],
  } = parseCommand('games', process.argv.slice(2))
  const { claim, collection, output = 'nestri-games' } = values
  if (folder === undefined || more.length > 0) throw new UsageError('games', 'Name one folder.')
  if ((claim === undefined) === (collection === undefined))
    throw new UsageError('games', 'Give either --claim or --collection.')
  const at = (path: string): string => resolve(readCommandConfig().workingFolder, path)
  try {
    const { metadata, spec } = checked(
      collection === undefined
        ? { metadata: { name: claim }, spec: { existingClaim: claim } }
        : await collectionIn(at(collection)),
    )
    const { games, problems } = await writeKustomization({
      volume: at(folder),
      output: at(output),
      name: metadata.name,
      spec: { ...NESTRI_COLLECTION_DEFAULT_SPEC, ...spec },
      signal,
    })
    for (const problem of problems) process.stderr.write(`Warning: ${printable(problem)}\n`)
    process.stdout.write(
      `Wrote ${games} ${games === 1 ? 'game' : 'games'} to ${output}. Commit the folder, or apply it with kubectl apply -k.\n`,
    )
  } catch (error) {
    throw new ExitError(1, `The games were not written: ${printable(fileProblem(error) ?? messageOf(error))}`)
  }
})
