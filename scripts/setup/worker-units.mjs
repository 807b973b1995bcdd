// SPDX-License-Identifier: Apache-2.0
// Lets the worker's sources be compiled many files at a time. Each file alone costs the compiler the same templates of the
// standard library, flatbuffers and Abseil again, which is two thirds of its time.

import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'
import { SetupError } from './errors.mjs'

/** Larger ones save little time and leave processors idle at the end. */
const UNIT_BYTES = 200 * 1024
/** What a file defines outside of functions and classes for itself alone. */
const OWN_NAMES = [
  /^\t{0,3}(?:(?:alignas\(\d+\)|static|inline|constexpr|thread_local|const)\s+)+[\w:<>,*& ]*?\b(\w+)\s*(?=[[({=;])/gm,
  /^#define (\w+)/gm,
]
/** Each file names itself so for its log lines; the next one replaces it. */
const REPLACED = 'MS_CLASS'

/** Names that keep a file from being compiled together with one that has them too. */
function ownNamesOf(text) {
  const names = OWN_NAMES.flatMap((pattern) => [...text.matchAll(pattern)].map(([, name]) => name))
  return new Set(names.filter((name) => name !== REPLACED))
}

/**
 * Puts sources together, neighbours first, so that no two of a unit define the same name for themselves.
 * @param {{path: string, text: string}[]} sources
 * @param {number} [unitBytes]
 * @returns {string[][]} paths
 */
export function unitsOf(sources, unitBytes = UNIT_BYTES) {
  const units = []
  for (const { path, text } of sources) {
    const names = ownNamesOf(text)
    const isOwnOf = (unit) => [...names].some((name) => unit.names.has(name))
    let unit = units.find((one) => one.bytes + text.length <= unitBytes && !isOwnOf(one))
    if (unit === undefined) {
      unit = { paths: [], bytes: 0, names: new Set() }
      units.push(unit)
    }
    unit.paths.push(path)
    unit.bytes += text.length
    for (const name of names) unit.names.add(name)
  }
  return units.map(({ paths }) => paths)
}

/** Replaces a list of sources by units that include them. */
async function replaceList(folder, list) {
  const build = join(folder, 'meson.build')
  const text = await readFile(build, 'utf8')
  const found = new RegExp(`^${list} = \\[([^\\]]*)\\]`, 'm').exec(text)
  if (found === null) throw new SetupError(`${build} has no list ${list}`)
  const paths = [...found[1].matchAll(/'([^']+)'/g)].map(([, path]) => path)
  const sources = await Promise.all(
    paths.map(async (path) => ({ path, text: await readFile(join(folder, path), 'utf8') })),
  )
  const names = []
  for (const [index, unit] of unitsOf(sources).entries()) {
    const name = join('units', `${index + 1}.cpp`)
    const lines = unit.map((path) => `#undef ${REPLACED}\n#include "${relative('units', path)}"\n`)
    await mkdir(dirname(join(folder, name)), { recursive: true })
    await writeFile(join(folder, name), lines.join(''))
    names.push(`  '${name}',\n`)
  }
  await writeFile(
    build,
    text.replace(found[0], () => `${list} = [\n${names.join('')}]`),
  )
}

/**
 * Changes a copy of the worker's source so that it is compiled in units.
 * @param {string} source
 */
export async function compileInUnits(source) {
  await replaceList(source, 'common_sources')
}
