// SPDX-License-Identifier: Apache-2.0
// Changes a library of PC games at random, and checks who sees each game and what it loads. Every folder and every line of
// a save names its game, so the check needs none of the code under test. A machine and a cluster each provide a library.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { basename, dirname, join } from 'node:path'
import type { GameIdentity, HomeJob, HomeJobResult } from '@nestri/protocol/library'
import { claimLayer, claimPrefix, runHomeJob } from '../src/index.ts'
import type { HomePlaces } from '../src/index.ts'
import { NEVER } from './test-home.ts'

export interface Listed {
  id: string
  /** Absolute. */
  folder: string
  viewers: string[]
  hasNetwork: boolean
}

export interface PcLibrary {
  /** The folders in which games can lie. */
  disks: string[]
  scan: () => Promise<Listed[]>
  /** A cluster has none, because its collection decides. */
  share?: (id: string, groups: string[], hasNetwork: boolean) => Promise<void>
  placesOf: (person: string) => HomePlaces
  /** Starts a session, which calls `claim`. Returns the folder that takes what the game writes beside its files. */
  open: (
    person: string,
    game: Listed,
    claim: (identity: GameIdentity | undefined) => Promise<void>,
  ) => Promise<AsyncDisposable & { path: string }>
}

/** The numbers choose among the folders and games that there are. */
export interface PcStep {
  changes: { action: string; folder: number; other: number }[]
  played: number
  sharesNew: boolean
}

/** What a machine hands to a cluster. */
export interface Handover {
  /** With the lines that `both` loads in each. */
  games: { folder: string; loaded: string[] }[]
  homes: [string, HomePlaces][]
  saved: [string, string[]][]
  log: string[]
}

const EVERYBODY = ['guest', 'adult', 'kid', 'both']
/** The host's wish for each game. Only Crypt has a network. */
export const GAMES: Record<string, { groups: string[] | undefined; viewers: string[] }> = {
  Crypt: { groups: [], viewers: EVERYBODY },
  Remake: { groups: ['adults'], viewers: ['adult', 'both'] },
  Pony: { groups: ['kids'], viewers: ['kid', 'both'] },
  Draft: { groups: undefined, viewers: [] },
}
export const PLAYERS: string[] = ['adult', 'both']

/** All games have one engine, and the same names of files. */
export function install(folder: string, game: string): void {
  fs.mkdirSync(folder, { recursive: true })
  fs.writeFileSync(join(folder, 'start.sh'), '#!/bin/sh\n')
  fs.writeFileSync(join(folder, 'title.txt'), game)
  for (const part of ['a', 'b', 'c']) fs.writeFileSync(join(folder, `${part}.pak`), `${game} ${part} `.repeat(20))
}

/** The game whose files a folder has. */
export function gameIn(folder: string): string {
  return fs.readFileSync(join(folder, 'title.txt'), 'utf8')
}

interface Change {
  folder: string
  other: string
  /** Neither exists yet. The second has the folder's name, on the other disk if there is one. */
  fresh: string
  elsewhere: string
  /** A text that no other step has. */
  unique: string
}

const copy = (from: string, to: string): void => fs.cpSync(from, to, { recursive: true })
const remove = (folder: string): void => fs.rmSync(folder, { recursive: true })

/** After one of these, a game keeps its players and its saves. */
const KEEPING = {
  rename: ({ folder, fresh }: Change) => fs.renameSync(folder, fresh),
  swap: ({ folder, other, fresh }: Change) => {
    fs.renameSync(folder, fresh)
    fs.renameSync(other, folder)
    fs.renameSync(fresh, other)
  },
  'move to a new disk': ({ folder, elsewhere }: Change) => {
    copy(folder, elsewhere)
    remove(folder)
  },
  'patch one file': ({ folder, unique }: Change) => fs.appendFileSync(join(folder, 'a.pak'), unique),
  'patch every file': ({ folder, unique }: Change) => {
    for (const part of ['a', 'b', 'c']) fs.appendFileSync(join(folder, `${part}.pak`), unique)
  },
  'restore from a backup': ({ folder, fresh }: Change) => {
    copy(folder, fresh)
    remove(folder)
    fs.renameSync(fresh, folder)
  },
}
const ACTIONS: Record<string, (change: Change) => void> = {
  ...KEEPING,
  copy: ({ folder, elsewhere }: Change) => copy(folder, elsewhere),
  delete: ({ folder }: Change) => remove(folder),
  reinstall: ({ folder }: Change) => {
    const game = gameIn(folder)
    remove(folder)
    install(folder, game)
  },
  'install another game in its place': ({ folder, unique }: Change) => {
    remove(folder)
    install(folder, unique)
  },
  'empty it for another game': ({ folder, unique }: Change) => {
    for (const name of fs.readdirSync(folder)) remove(join(folder, name))
    install(folder, unique)
  },
  'overwrite it with a known game': ({ folder, other }: Change) => copy(other, folder),
}

export const ACTION_NAMES: string[] = Object.keys(ACTIONS)

/** By game. */
type Outline = Map<string, { viewers: string[]; hasNetwork: boolean; saves: string[] }>

export class PcModel {
  readonly log: string[] = []
  /** By person: every line that they have saved. */
  saved: Map<string, string[]> = new Map(PLAYERS.map((person) => [person, []]))
  readonly library: PcLibrary
  listed: Listed[] = []

  constructor(library: PcLibrary) {
    this.library = library
  }

  async scan(): Promise<void> {
    this.listed = await this.library.scan()
    for (const { folder, viewers, hasNetwork } of this.listed) {
      // A cluster offers every new game to its collection's groups.
      const allowed = GAMES[gameIn(folder)]?.viewers ?? (this.library.share === undefined ? EVERYBODY : [])
      assert.deepEqual(
        viewers.filter((person) => !allowed.includes(person)),
        [],
        `they see ${gameIn(folder)} in ${folder}`,
      )
      assert.ok(!hasNetwork || gameIn(folder) === 'Crypt', `${folder} has a network`)
    }
  }

  /** Returns the lines that the game has loaded. */
  async play(person: string, game: Listed, saves: boolean): Promise<string[]> {
    const line = `${gameIn(game.folder)}:${person}:${this.log.push(`${person} plays ${game.folder}`)}`
    const { prefix, beside } = await this.#session(person, game, saves ? line : undefined)
    assert.deepEqual(prefix, beside, 'the game has half of its saves')
    assert.deepEqual(
      prefix.filter((one) => !one.startsWith(`${gameIn(game.folder)}:${person}:`)),
      [],
    )
    if (saves) this.saved.get(person)?.push(line)
    return prefix
  }

  async step({ changes, played, sharesNew }: PcStep): Promise<void> {
    const titles = this.#folders().map(gameIn)
    const isSimple =
      changes.length === 1 && (changes[0]?.action ?? '') in KEEPING && new Set(titles).size === titles.length
    const before = isSimple ? await this.#outline() : undefined
    for (const change of changes) {
      // Files that are overwritten with content which no scan has seen count as a patch.
      const needsScans = change.action.startsWith('overwrite')
      if (needsScans) await this.scan()
      this.#change(change)
      if (needsScans) await this.scan()
    }
    await this.scan()
    if (before !== undefined) await this.#checkKept(before)
    if (sharesNew) await this.shareAll()
    const game = this.listed[played % this.listed.length]
    if (game !== undefined) await this.play(PLAYERS[played % 2] ?? '', game, true)
  }

  async shareAll(): Promise<void> {
    for (const { id, folder } of this.listed) {
      const { groups } = GAMES[gameIn(folder)] ?? {}
      if (groups !== undefined) await this.library.share?.(id, groups, gameIn(folder) === 'Crypt')
    }
    await this.scan()
  }

  /** Each line is loaded by one game, or is listed, and a game loads it once it is attached. */
  async findEverySave(): Promise<void> {
    const [probe] = this.listed
    if (probe === undefined) return
    const games = this.listed.map(({ id }) => id)
    for (const [person, lines] of this.saved) {
      const found: string[] = []
      for (const game of this.listed) found.push(...(await this.play(person, game, false)))
      const { unused = [] } = await this.run(person, { kind: 'read', games })
      for (const { id } of unused) {
        await this.run(person, { kind: 'attach', game: probe.id, saves: id, hasPrefix: true, games })
        const { prefix, beside } = await this.#session(person, probe)
        assert.deepEqual(prefix, beside)
        found.push(...prefix)
      }
      assert.deepEqual(found.sort(), lines.toSorted())
    }
  }

  /** Runs a job as the portal orders it. */
  async run(person: string, job: HomeJob): Promise<HomeJobResult> {
    return await runHomeJob(this.library.placesOf(person), job, '', NEVER)
  }

  /** Runs `use`, and adds the steps so far to its failure. */
  async explained(use: () => Promise<void>): Promise<void> {
    await use().catch((cause: unknown) => {
      throw new Error(`after:\n${this.log.join('\n')}\n${String(cause)}`, { cause })
    })
  }

  /** Returns the lines that the game loads from both places, and then appends `line` to them. */
  async #session(person: string, game: Listed, line?: string): Promise<{ prefix: string[]; beside: string[] }> {
    const places = this.library.placesOf(person)
    let name: string | undefined
    await using folder = await this.library.open(person, game, async (identity) => {
      await claimLayer(places, { game: game.id, identity }, NEVER)
      name = await claimPrefix(places, { game: game.id, identity }, NEVER)
    })
    const inPrefix = join(places.home, '.windows-games', name ?? assert.fail('no prefix'), 'drive_c/users/slot.sav')
    return { prefix: loadAndSave(inPrefix, line), beside: loadAndSave(join(folder.path, 'saves/slot.sav'), line) }
  }

  async #checkKept(before: Outline): Promise<void> {
    const after = await this.#outline()
    if (this.library.share !== undefined) return assert.deepEqual(after, before)
    // A cluster's rules follow paths, so there a change can narrow a game's players, or hold it back.
    for (const [title, { saves }] of after) assert.deepEqual(saves, before.get(title)?.saves ?? saves)
  }

  async #outline(): Promise<Outline> {
    const outline: Outline = new Map()
    for (const game of this.listed) {
      const { folder, viewers, hasNetwork } = game
      outline.set(gameIn(folder), { viewers, hasNetwork, saves: await this.play('both', game, false) })
    }
    return outline
  }

  #folders(): string[] {
    return this.library.disks.flatMap((disk) => fs.readdirSync(disk).map((name) => join(disk, name))).sort()
  }

  #change({ action, ...numbers }: PcStep['changes'][number]): void {
    const folders = this.#folders()
    const [folder] = folders.splice(numbers.folder % folders.length, 1)
    const other = folders[numbers.other % folders.length]
    if (folder === undefined || other === undefined) return
    const unique = `Name ${this.log.push(`${action}: ${folder}, ${other}`)}`
    const fresh = join(dirname(folder), unique)
    const places = this.library.disks.map((disk) => join(disk, basename(folder)))
    ACTIONS[action]?.({ folder, other, fresh, elsewhere: places.find((one) => !fs.existsSync(one)) ?? fresh, unique })
  }
}

function loadAndSave(file: string, line: string | undefined): string[] {
  const lines = fs.existsSync(file) ? fs.readFileSync(file, 'utf8').trim().split('\n') : []
  if (line === undefined) return lines
  fs.mkdirSync(dirname(file), { recursive: true })
  fs.appendFileSync(file, `${line}\n`)
  return lines
}
