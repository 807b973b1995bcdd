// SPDX-License-Identifier: Apache-2.0
// Writes a volume's games as a kustomization, with one file for each game and its cover.

import { mkdir, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { crc32 } from 'node:zlib'
import { fingerprint, identityOf, Overrides, scanVolume, pcFolder, Sampler } from '@nestri/collections'
import type { VolumeRom, VolumeScan } from '@nestri/collections'
import { NESTRI_ROOM_API_VERSION } from '@nestri/protocol'
import { stringify } from 'yaml'
import { COVER_ANNOTATION, coverObject } from '../api/collection.ts'
import { GAMES, IDENTITY_ANNOTATION } from '../api/game.ts'
import type { NestriCollectionSpec } from '../api/nestri-collection.gen.ts'
import { smallCover, withUsableCovers } from './covers.ts'
import { gameName, gameSpec } from './game-spec.ts'
import { lostOverrideText } from './rules.ts'
import { isEmpty, problemLines, selectRoms, soughtText } from './selection.ts'

const INDEX = 'kustomization.yaml'
/** The scanner trusts a folder once it is 2 s old. */
const SETTLE_MS = 2_500
/** kubectl reads YAML 1.1, in which a title like `No` needs quotes. */
const YAML = { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false } as const

export interface KustomizationOptions {
  /** Where this machine has the volume's root. */
  volume: string
  output: string
  name: string
  spec: NestriCollectionSpec
  signal: AbortSignal
}

/**
 * Games that cannot start are left out, because they would fail a GitOps health check.
 * @throws before it writes, if the volume is empty or partly unreadable, or the folder has somebody else's kustomization
 */
export async function writeKustomization(
  options: KustomizationOptions,
): Promise<{ games: number; problems: string[] }> {
  const { output, name, spec, signal } = options
  const head = `# The collection ${name}, written by nestri games; do not edit.\n`
  const index = join(output, INDEX)
  if (!(await readFile(index, 'utf8').catch(() => head)).startsWith(head.trimEnd()))
    throw new Error(`${index} was not written for the collection ${name}; choose another --output`)
  const { listing, covers } = withUsableCovers(await soundScan(options))
  if (listing.lostPath !== undefined) throw new Error(lostOverrideText(listing.lostPath))
  const overrides = new Overrides(spec.overrides, spec.groups)
  const isOffered = (rom: VolumeRom): boolean => overrides.of(rom).audience !== null
  const { roms, problems } = selectRoms({ stored: [], listing, isOffered, otherGames: 0 })
  const files = new Set<string>()
  await mkdir(output, { recursive: true })
  for (const rom of roms.filter(({ problem }) => problem === undefined)) {
    signal.throwIfAborted()
    const image = covers.get(rom.path)
    const jpeg = image === undefined ? undefined : await smallCover(image)
    const metadata = {
      name: gameName(name, rom),
      annotations: {
        [COVER_ANNOTATION]: jpeg ? crc32(jpeg).toString(36) : '',
        ...(rom.pc && (await identityAnnotation(options.volume, rom))),
      },
    }
    const game = {
      apiVersion: NESTRI_ROOM_API_VERSION,
      kind: GAMES.kind,
      metadata,
      spec: gameSpec(spec, rom, overrides),
    }
    const objects = jpeg ? [game, coverObject({ name: metadata.name }, jpeg)] : [game]
    files.add(`${metadata.name}.yaml`)
    await writeFile(
      join(output, `${metadata.name}.yaml`),
      head + objects.map((one) => stringify(one, YAML)).join('---\n'),
    )
  }
  const kustomization = { apiVersion: 'kustomize.config.k8s.io/v1beta1', kind: 'Kustomization', resources: [...files] }
  await writeFile(index, head + stringify(kustomization, YAML))
  const ofGame = new RegExp(`^${name}-[0-9a-f]{12}\\.yaml$`)
  for (const file of await readdir(output)) if (ofGame.test(file) && !files.has(file)) await rm(join(output, file))
  return { games: files.size, problems: [...problemLines(roms), ...problems] }
}

/** Flux and Argo CD would delete every game that a scan has missed. */
async function soundScan({ volume, spec, signal }: KustomizationOptions): Promise<VolumeScan> {
  let scan = await scanVolume(volume, spec)
  if (!scan.listing.isSettled)
    scan = await wait(SETTLE_MS, undefined, { signal }).then(async () => await scanVolume(volume, spec))
  const { listing } = scan
  const overrides = new Overrides(spec.overrides)
  const unreadable = listing.unreadable.find((path) => overrides.of({ path, aliases: [] }).audience !== null)
  if (unreadable !== undefined)
    throw new Error(
      `the folder ${join(volume, unreadable)} cannot be read; make it readable, or hide it in spec.overrides`,
    )
  if (isEmpty(listing))
    throw new Error(`no ${soughtText(spec)} was found in ${volume}: ${listing.problems[0] ?? 'is the share mounted?'}`)
  if (!listing.isSettled) throw new Error(`${volume} keeps changing; try again when its files are copied`)
  return scan
}

/** With it, a game finds the saves that it has made under another name. */
async function identityAnnotation(volume: string, { path }: VolumeRom): Promise<Record<string, string>> {
  const { content } = await fingerprint(await realpath(join(volume, path)), new Sampler())
  const folder = pcFolder(path, content)
  return { [IDENTITY_ANNOTATION]: JSON.stringify(identityOf({ ...folder, id: '', firstName: folder.name }, [])) }
}
