// SPDX-License-Identifier: Apache-2.0
// Writes the shipped cores of the ROM systems' records into the RetroArch image and into the manual.

import { globSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { ROM_SYSTEMS, shippedCores } from '@nestri/protocol'
import type { RomSystem } from '@nestri/protocol'

const ROOT = fileURLToPath(new URL('../../', import.meta.url))
const CONTAINERFILE = 'images/runner-retroarch/Containerfile'
/** The first list is installed from Debian 13, and the second from Debian 12. */
const PACKAGE_LIST = /(^ +libretro-\S+ \\\n)+/gm
const SYSTEM_LIST = /(?<=image\s+has\s+cores\s+for\s+)\S[^.]*/

/** @throws {Error} unless the text has exactly two lists of cores */
export function withCorePackages(containerfile: string, records: readonly RomSystem[]): string {
  const lists = [undefined, true].map((isFromDebian12) =>
    shippedCores(records)
      .filter(({ core }) => core.isFromDebian12 === isFromDebian12)
      .map(({ core }) => `    ${core.debianPackage} \\\n`)
      .toSorted()
      .join(''),
  )
  if (containerfile.match(PACKAGE_LIST)?.length !== lists.length)
    throw new Error(`${CONTAINERFILE} must have two lists of libretro packages, with one package on each line`)
  return containerfile.replace(PACKAGE_LIST, () => lists.shift() ?? '')
}

/** Names one system for each core, those from Debian 12 last. A list that is up to date keeps its line breaks. */
export function withShippedSystems(document: string, records: readonly RomSystem[]): string {
  const names = shippedCores(records)
    .toSorted((a, b) => Number(a.core.isFromDebian12 ?? false) - Number(b.core.isFromDebian12 ?? false))
    .map(({ systems }) => systems[0]?.name ?? '')
  const list = new Intl.ListFormat('en-GB').format(new Set(names))
  return document.replace(SYSTEM_LIST, (written) => (written.replaceAll(/\s+/g, ' ') === list ? written : list))
}

/** Every file that lists the image's cores, with the text that it should have. */
export function generateShippedCores(): Record<string, string> {
  const read = (path: string): string => readFileSync(`${ROOT}${path}`, 'utf8')
  const documents = globSync('docs/*.md', { cwd: ROOT }).filter((path) => SYSTEM_LIST.test(read(path)))
  if (documents.length === 0) throw new Error('no page in docs/ has the sentence "The image has cores for …"')
  return {
    [CONTAINERFILE]: withCorePackages(read(CONTAINERFILE), ROM_SYSTEMS),
    ...Object.fromEntries(documents.map((path) => [path, withShippedSystems(read(path), ROM_SYSTEMS)])),
  }
}
