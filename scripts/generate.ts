// SPDX-License-Identifier: Apache-2.0
// Writes every generated file: types from crds/, docs from the tables that the programs read, and the version of package.json
// wherever it stands. With --check it writes nothing and fails when a file differs from what would be written.

import { readFileSync, writeFileSync } from 'node:fs'
import { readCrdSchema } from './generate/crd.ts'
import { generateAlerts } from './generate/alerts.ts'
import { generateChartReadme } from './generate/chart.ts'
import { generateCommands } from './generate/commands.ts'
import { generateDashboards } from './generate/dashboard-json.ts'
import type { ReasonCatalogue } from './generate/errors.ts'
import { withOpaqueRoom, withRoomSpec } from './generate/game-crd.ts'
import { generateTypes } from './generate/types.ts'
import { generateVersions } from './generate/versions.ts'

const ROOT = new URL('../', import.meta.url)

const ROOM_CRD = 'crds/nestriroom.yaml'
const RELAY_CRD = 'crds/nestrirelay.yaml'
const GAME_CRD = 'crds/nestrigame.yaml'
const COLLECTION_CRD = 'crds/nestricollection.yaml'

/** The CRDs that have generated parts. */
function crds(): Record<string, string> {
  const file = new URL(ROOM_CRD, ROOT)
  const { schema } = readCrdSchema(file)
  return {
    [GAME_CRD]: withRoomSpec(readFileSync(new URL(GAME_CRD, ROOT), 'utf8'), schema),
  }
}

function gameResource(): ReturnType<typeof readCrdSchema> {
  const game = readCrdSchema(new URL(GAME_CRD, ROOT))
  return { ...game, schema: withOpaqueRoom(game.schema) }
}

/** The types of the custom resources, by path from the repository's root. */
function generatedTypes(): Record<string, string> {
  const types = (source: string): string => generateTypes({ ...readCrdSchema(new URL(source, ROOT)), source })
  return {
    'packages/protocol/src/room/nestri-room.gen.ts': types(ROOM_CRD),
    'packages/protocol/src/room/nestri-game.gen.ts': generateTypes({ ...gameResource(), source: GAME_CRD }),
    'operator/src/api/nestri-relay.gen.ts': types(RELAY_CRD),
    'operator/src/api/nestri-collection.gen.ts': types(COLLECTION_CRD),
  }
}

/** The documents, by path. They come from tables that import the generated types, so they are loaded after those. */
async function generatedDocs(): Promise<Record<string, string>> {
  const { generateConfiguration } = await import('./generate/configuration.ts')
  const { generateErrors } = await import('./generate/errors.ts')
  return {
    'docs/commands.md': generateCommands(),
    'docs/configuration.md': generateConfiguration({
      room: readCrdSchema(new URL(ROOM_CRD, ROOT)),
      relay: readCrdSchema(new URL(RELAY_CRD, ROOT)),
      game: gameResource(),
      collection: readCrdSchema(new URL(COLLECTION_CRD, ROOT)),
    }),
    'docs/errors.md': generateErrors({
      room: await reasonsOf('reasons.ts', 'ROOM_REASONS'),
      relay: await reasonsOf('relay-reasons.ts', 'RELAY_REASONS'),
    }),
  }
}

/** What follows from the records of ROM systems. They are loaded after the generated types too. */
async function romSystemFiles(): Promise<Record<string, string>> {
  const { generateRomSystems } = await import('./generate/rom-systems.ts')
  return generateRomSystems()
}

/** The chart's README. */
function chartReadme(): Record<string, string> {
  const read = (file: string): string => readFileSync(new URL(`charts/nestri/${file}`, ROOT), 'utf8')
  const sources = { values: read('values.yaml'), schema: read('values.schema.json'), chart: read('Chart.yaml') }
  return { 'charts/nestri/README.md': generateChartReadme(sources) }
}

/** Dashboards and alerts, as the chart carries them. */
function monitoring(): Record<string, string> {
  return { ...generateDashboards(), 'charts/nestri/files/alerts.yaml': generateAlerts() }
}

/** The definitions as the chart carries them: helm takes no file from outside of a chart's folder. */
function chartCopies(): Record<string, string> {
  const paths = [ROOM_CRD, RELAY_CRD, GAME_CRD, COLLECTION_CRD]
  return Object.fromEntries(
    paths.map((path) => [`charts/nestri/files/${path}`, readFileSync(new URL(path, ROOT), 'utf8')]),
  )
}

/** A catalogue of the operator's. It is a program and no package of ours imports it, so that only its data is asked for. */
async function reasonsOf(file: string, name: string): Promise<ReasonCatalogue> {
  const module = (await import(new URL(`operator/src/api/${file}`, ROOT).href)) as Record<string, ReasonCatalogue>
  const catalogue = module[name]
  if (catalogue === undefined) throw new Error(`${file} has no ${name}`)
  return catalogue
}

/** Every generated file with the text that it should have. */
export async function generated(): Promise<Record<string, string>> {
  return {
    ...generateVersions(),
    ...crds(),
    ...generatedTypes(),
    ...chartCopies(),
    ...chartReadme(),
    ...monitoring(),
    ...(await generatedDocs()),
    ...(await romSystemFiles()),
  }
}

/** The files whose text on disk is not the generated one. */
export function driftedFiles(files: Readonly<Record<string, string>>): string[] {
  return Object.keys(files).filter((path) => currentText(path) !== files[path])
}

function currentText(path: string): string | undefined {
  try {
    return readFileSync(new URL(path, ROOT), 'utf8')
  } catch {
    return undefined
  }
}

function write(files: Readonly<Record<string, string>>): void {
  for (const path of driftedFiles(files)) {
    writeFileSync(new URL(path, ROOT), files[path] ?? '')
    console.log(`wrote ${path}`)
  }
}

if (import.meta.main) {
  if (process.argv.includes('--check')) {
    const drifted = driftedFiles(await generated())
    if (drifted.length > 0) {
      console.error(`not up to date: ${drifted.join(', ')}\nRun: npm run generate`)
      process.exitCode = 1
    }
  } else {
    // These two change files that the others are generated from.
    write(generateVersions())
    write(crds())
    write({ ...generatedTypes(), ...chartCopies(), ...chartReadme(), ...monitoring() })
    write(await generatedDocs())
  }
}
