// SPDX-License-Identifier: Apache-2.0
// Finds the PC games of a volume, in the folder that its collection names.

import { lstat, realpath } from 'node:fs/promises'
import { join, relative } from 'node:path'
import { isWithin } from '@nestri/runtime'
import { findPcGames } from '../pc/find-pc-games.ts'
import type { PcFindings } from '../pc/find-pc-games.ts'
import { fingerprint } from '../pc/fingerprint.ts'
import type { PcGame } from '../pc/pc-game.ts'
import type { Stamps } from '../roms/disk.ts'
import { USUAL_SEATS } from '../roms/rom.ts'
import type { Tile } from './inventory.ts'
import { PC_SYSTEM } from './listing.ts'
import type { ScanRequest } from './listing.ts'
import { Overrides } from './overrides.ts'
import type { VolumeDisk } from './volume-disk.ts'
import { runtimeOf, volumePath, volumeRoom } from './volume-room.ts'

export interface PcTiles {
  tiles: Tile[]
  /** The real paths of the folders that hold no ROMs: that of the games, and those of Wine and Proton. */
  folders: string[]
  /** As in `VolumeListing`. */
  linked: string[]
  problems: string[]
  /** Sampling a tile adds to them. */
  stamps: Stamps[]
  findings?: PcFindings | undefined
}

interface PcScan {
  /** The volume, without links. */
  root: string
  request: ScanRequest
  disk: VolumeDisk
  last: PcFindings | undefined
}

/** Undefined if the request names no folder of programs. */
export async function findPcTiles({ root, request, disk, last }: PcScan): Promise<PcTiles | undefined> {
  if (!request.programsPath) return undefined
  const path = volumePath(request.programsPath)
  const folder = join(root, path)
  const runtimes = [...new Set(request.overrides.flatMap((one) => runtimeOf(one)?.folder ?? []))]
  const linked: string[] = []
  for (const one of [path, ...runtimes]) if (await leadsThroughLink(join(root, one), disk)) linked.push(one)
  const folders = [folder, ...runtimes.map((one) => join(root, one)).filter((one) => !isWithin(one, folder))]
  const none = (problem: string): PcTiles => ({ tiles: [], folders, linked, problems: [problem], stamps: [] })
  if (!isWithin(join(root, volumePath(request.path)), folder))
    return { ...none('programsPath must lie inside path'), folders: [] }
  if (linked.includes(path)) return none(`the folder of PC games, ${path}, is refused: it leads through a link`)
  const listing = await disk.list(folder)
  if (listing === undefined) return none(`the volume has no readable folder ${path}`)
  const overrides = new Overrides(request.overrides)
  const findings = await findPcGames(folder, { disk, last, choiceOf: (name) => overrides.startOf(join(path, name)) })
  const games = [...findings.games.values()].filter((game) => !folders.includes(game.folder))
  const stamps = games.map((game) => game.stamps)
  const tiles: Tile[] = []
  for (const game of games) tiles.push(await tileOf(game, { root, disk, overrides, stamps, linked, programs: path }))
  const loose = findings.looseFiles.map(
    (name) => `${join(path, name)} is skipped: install or unpack it into a folder of its own`,
  )
  linked.push(...[...listing.links.keys()].map((name) => join(path, name)))
  return { tiles, folders, linked, problems: [...findings.problems, ...loose], stamps, findings }
}

interface TileContext extends Pick<PcScan, 'root' | 'disk'>, Pick<PcTiles, 'stamps' | 'linked'> {
  overrides: Overrides
  programs: string
}

async function leadsThroughLink(path: string, disk: VolumeDisk): Promise<boolean> {
  return (await disk.watch(path)) && (await realpath(path).catch(() => path)) !== path
}

async function tileOf(game: PcGame, context: TileContext): Promise<Tile> {
  const path = relative(context.root, game.folder)
  const files = { path, aliases: [], system: PC_SYSTEM, files: [path], bios: {} }
  const room = game.launch && volumeRoom(path, game.launch, context.overrides)
  const problem = game.problem ?? (room && 'problem' in room ? room.problem : await runtimeProblem(game, path, context))
  const entry = {
    ...files,
    title: game.title,
    database: '',
    core: '',
    isExtraCore: false,
    seats: USUAL_SEATS,
    hasUnknownPlayers: true as const,
    needsKeyboard: false,
    problem,
    pc: {
      launch: problem === undefined ? game.launch : undefined,
      candidate: game.candidates[0],
      ...(game.collect && { collect: game.collect }),
    },
  }
  const contentOf: Tile['contentOf'] = async (sampler) => {
    const { content, stamps } = await fingerprint(game.folder, sampler)
    context.stamps.push(stamps)
    return content
  }
  return { files, entry, file: game.folder, cover: game.cover ?? game.icon, contentOf }
}

async function runtimeProblem({ launch }: PcGame, path: string, context: TileContext): Promise<string | undefined> {
  const { root, disk, overrides, linked, programs } = context
  const runtime = launch?.kind === 'windows' ? runtimeOf(overrides.startOf(path)) : undefined
  if (runtime === undefined) return undefined
  const { name, folder, files } = runtime
  if (linked.includes(folder)) return `its ${name}, ${folder}, is refused: it leads through a link`
  if (isWithin(`/${folder}`, `/${programs}`)) return `its ${name} needs a folder of its own, without the games`
  for (const file of files.map((one) => join(root, folder, one))) {
    await disk.watch(file)
    if (!(await lstat(file).catch(() => false))) return `its ${name} lacks the file ${relative(root, file)}`
  }
  return undefined
}
