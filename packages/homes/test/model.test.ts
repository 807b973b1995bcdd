// SPDX-License-Identifier: Apache-2.0
// Random sessions, restores, downloads and uploads on a real home with small limits. SEED=N gives other sequences.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { type HomeJob, SAVES_LIMITS } from '@nestri/protocol/library'
import * as fc from 'fast-check'
import * as current from '../src/index.ts'
import { linkReleasedTar } from './released-tar.ts'
import { NEVER, TestHome } from './test-home.ts'

// The released engine has no other way to change them.
const LIMITS = Object.assign(SAVES_LIMITS, { bytes: 3_000, fileBytes: 1_000, files: 60 })
const RUNS = { seed: Number(process.env['SEED'] ?? 63), numRuns: process.env['NESTRI_TEST_LONG'] ? 60 : 4 }
const ROAMING = 'home/.wine/drive_c/users/nestri/AppData/Roaming'
/** Where each game keeps its files. The first has them directly in the home. */
const GAMES = [
  ['home/world.db', 'home/world.db-wal', 'home/index', 'home/level.dat'],
  ['home/.config/mine/a', 'home/.local/share/mine/a', 'home/.local/share/mine/b/c', 'home/.local/share/mine/b/d/e'],
  ['user.changes.reg', 'drive_c/users/steamuser/Documents/a', 'drive_c/ProgramData/a', 'drive_c/ProgramData/b'].map(
    (name) => `home/.windows-games/Saga/${name}`,
  ),
  ...['home/.kart', `${ROAMING}/One`, `${ROAMING}/Two`, 'layers/doom/files/doom'].map((folder) =>
    ['a', 'b', 'c/d', 'c/e'].map((name) => `${folder}/${name}`),
  ),
]

type Save = Record<string, string>
type State = Save[]

const write = fc.record({
  file: fc.nat(3),
  /** 0 deletes. */
  bytes: fc.constantFrom(0, 0, 10, 10, 10, 10, 600, 900, 1_500),
  count: fc.constantFrom(1, 1, 1, 1, 1, 1, 1, 1, 4, 4, 25, 70),
})
const step = fc.record({
  kind: fc.constantFrom('play', 'play', 'play', 'play', 'back', 'back', 'undo', 'undo', 'download', 'upload'),
  choice: fc.nat(59),
  isReleased: fc.boolean(),
  writes: fc.array(write, { minLength: 1, maxLength: 4 }),
})
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never

/** Leaves room for the folders, which count too. */
function fits(saves: State): boolean {
  const sizes = saves.flatMap((save) => Object.values(save)).map(({ length }) => length)
  const total = sizes.reduce((sum, size) => sum + size, 0)
  return sizes.length <= 25 && total <= LIMITS.bytes && sizes.every((size) => size <= LIMITS.fileBytes)
}

/** So small that only a larger game could cost it its copy. */
function isTiny(save: Save): boolean {
  return Object.keys(save).length <= 2 && Object.values(save).join('').length <= 20
}

class Model extends TestHome {
  readonly seen: State[] = [this.now()]
  readonly sources = new Map<string, { state: State; isReleased: boolean }>()
  readonly counts = { restored: 0, kept: 0, undone: 0 }
  /** Set from a change until the next session. */
  beforeChange: State | undefined

  now(): State {
    const read = (file: string) => [file, fs.readFileSync(join(this.root, file), 'utf8')] as const
    return GAMES.map((files) =>
      Object.fromEntries(
        fs
          .globSync(
            files.map((one) => `${one}.*`),
            { cwd: this.root },
          )
          .map(read),
      ),
    )
  }

  async take({ kind, choice, writes }: Step, engine: typeof current): Promise<void> {
    const source = { state: this.now(), isReleased: engine !== current }
    const pick = (names: string[]) => names[choice % names.length]
    if (kind === 'play') {
      const session = { game: `game-${choice % GAMES.length}`, room: crypto.randomUUID() }
      assert.equal(await engine.copyHome(this.places, session, NEVER), undefined)
      this.sources.set((await this.run({ kind: 'read' })).copies[0]?.id ?? '', source)
      return this.write(GAMES[choice % GAMES.length] ?? [], writes)
    }
    if (kind === 'download') {
      const file = join(this.root, `archive-${this.sources.size}`)
      const result = await engine.runHomeJob(this.places, { kind, titles: [] }, file, NEVER)
      if (result.current?.files) this.sources.set(file, source)
      return assert.deepEqual(this.now(), source.state)
    }
    if (kind === 'upload')
      return await this.change(
        { kind, titles: [] },
        pick([...this.sources.keys()].filter((name) => name.includes('/'))),
      )
    await this.goBack(kind === 'back' ? pick : undefined)
  }

  async goBack(pick?: (ids: string[]) => string | undefined): Promise<void> {
    const { copies, undo } = await this.run({ kind: 'read' })
    const copy = pick ? pick(copies.map(({ id }) => id)) : undo
    const expected = pick ? undefined : this.beforeChange
    await this.change({ kind: 'restore', copy: copy ?? '' }, copy)
    if (expected === undefined) return
    assert.deepEqual(this.now(), expected, 'Undo returns the state before')
    this.counts.undone++
  }

  write(files: string[], writes: Step['writes']): void {
    for (const { file, bytes, count } of writes) {
      const path = join(this.root, files[file] ?? '')
      for (const old of fs.globSync(`${path}.*`)) fs.rmSync(old)
      if (bytes === 0) continue
      fs.mkdirSync(dirname(path), { recursive: true })
      for (let at = 0; at < count; at++) fs.writeFileSync(`${path}.${at}`, `${this.seen.length}`.padEnd(bytes))
    }
    this.seen.push(this.now())
    this.beforeChange = undefined
  }

  async change(job: Extract<HomeJob, { kind: 'restore' | 'upload' }>, name = ''): Promise<void> {
    const source = this.sources.get(name)
    if (source === undefined) return assert.equal(name, '')
    const [before, listing] = [this.now(), this.state()]
    const { preview } = await this.run({ ...job, isPreview: true }, name)
    const { undo = '' } = await this.run({ ...job, confirms: preview?.id }, name)
    let kept = 0
    for (const [at, save] of this.now().entries()) {
      const [wanted = {}, old = {}]: (Save | undefined)[] = [source.state[at], before[at]]
      assert.ok(
        this.seen.some((state) => isDeepStrictEqual(state[at], save)),
        `game ${at} is in a state that it never had`,
      )
      if (isDeepStrictEqual(save, wanted)) {
        this.counts.restored += Number(!isDeepStrictEqual(save, old))
        continue
      }
      kept++
      assert.deepEqual(save, old)
      const wasCopied: boolean = fits(source.state) || (isTiny(wanted) && !source.isReleased)
      assert.ok(!wasCopied || !fits([old]), `game ${at} is within the limits, and has not gone back`)
    }
    assert.ok(kept <= (preview?.kept.count ?? 0), 'the preview names what stays')
    this.counts.kept += kept
    if (this.state() === listing) return
    this.beforeChange = before
    this.sources.set(undo, { state: before, isReleased: false })
  }
}

async function check(released: typeof current): Promise<string> {
  const totals = { restored: 0, kept: 0, undone: 0 }
  const property = fc.property(fc.noBias(fc.array(step, { minLength: 20, maxLength: 30 })), async (steps) => {
    using model = new Model()
    for (const one of steps) await model.take(one, one.isReleased ? released : current)
    for (const name of ['restored', 'kept', 'undone'] as const) totals[name] += model.counts[name]
  })
  await fc.assert(property, { ...RUNS, endOnFailure: true })
  assert.ok(Object.values(totals).every(Boolean), JSON.stringify(totals))
  return JSON.stringify(totals)
}

test("each game's save is always one that it once had, and Undo returns the state before", async (t) => {
  t.diagnostic(await check(current))
})

test('the same holds with copies and archives that eb24aa4d makes', async (t) => {
  const root = join(import.meta.dirname, '../../..')
  fs.mkdirSync(join(root, 'build'), { recursive: true })
  using folder = fs.mkdtempDisposableSync(join(root, 'build/homes-'))
  const script = 'git -c safe.directory="$PWD" archive eb24aa4d:packages/homes | tar -xC "$0"'
  if (spawnSync('sh', ['-c', script, folder.path], { cwd: root }).status !== 0) return t.skip('needs the git history')
  linkReleasedTar(folder.path)
  t.diagnostic(await check((await import(`${folder.path}/src/index.ts`)) as typeof current))
})
