// SPDX-License-Identifier: Apache-2.0
// Random games and hostile patches on a real disk, with a crash at any rename. SEED=N gives other ones.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { mock, test } from 'node:test'
import { Folder } from '@nestri/homes'
import * as fc from 'fast-check'
import { mergeTree } from './merge-tree.ts'
import { Workspace } from './workspace.ts'

const RUNS = { seed: Number(process.env['SEED'] ?? 77), numRuns: process.env['NESTRI_TEST_LONG'] ? 400 : 30 }
const OPTIONS = { path: '/usr/bin:/bin', freeDisk: Infinity, signal: new AbortController().signal }
const LINKS = ['a', 'b/a', '../a', '../../../secret', '/etc/passwd', 'a/../../secret', '..', '.']

const path = fc.array(fc.constantFrom('a', 'b', 'c d'), { minLength: 1, maxLength: 3 }).map((names) => names.join('/'))
const entry = fc.record({
  path,
  kind: fc.constantFrom('file', 'file', 'file', 'pipe', ...LINKS),
  mode: fc.constantFrom(0o600, 0o400, 0o4755, 0o2777, 0),
})
const scenario = fc.record({
  game: fc.option(fc.array(path, { minLength: 1, maxLength: 6 }), { nil: undefined, freq: 4 }),
  entries: fc.array(entry, { maxLength: 8 }),
  removed: fc.array(path, { maxLength: 2 }),
  crash: fc.constantFrom(undefined, undefined, 'target', 'next', 'finish'),
})

/** Leaves out the paths that collide with earlier ones. */
function compatible<T extends { path: string }>(entries: readonly T[]): T[] {
  const collide = (a: string, b: string): boolean => `${a}/`.startsWith(`${b}/`) || `${b}/`.startsWith(`${a}/`)
  return entries.reduce<T[]>(
    (kept, one) => (kept.some(({ path }) => collide(path, one.path)) ? kept : [...kept, one]),
    [],
  )
}

function put(file: string, kind: string, content: string, mode: number): void {
  fs.mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
  if (kind === 'pipe') execFileSync('mkfifo', [file])
  else if (kind !== 'file') fs.symlinkSync(kind, file)
  else fs.writeFileSync(file, content)
  if (kind === 'file') fs.chmodSync(file, mode)
}

/** By find(1), which follows no link: type, mode and path. */
function listing(folder: string): string[][] {
  const text = execFileSync('find', [folder, '-mindepth', '1', '-printf', String.raw`%y\t%m\t%P\n`], {
    encoding: 'utf8',
  })
  return text
    .split('\n')
    .filter(Boolean)
    .sort()
    .map((line) => line.split('\t'))
}

function contents(folder: string): Record<string, string> {
  const files = listing(folder).filter(([type]) => type === 'f')
  return Object.fromEntries(files.map(([, , name = '']) => [name, fs.readFileSync(join(folder, name), 'utf8')]))
}

function assertSafe(target: string, isOld: (name: string) => boolean): void {
  for (const [type = '', mode = '', name = ''] of listing(target)) {
    assert.match(type, /[fdl]/)
    const real = type === 'l' && execFileSync('realpath', ['-m', join(target, name)], { encoding: 'utf8' }).trim()
    if (real !== false) assert.ok(`${real}/`.startsWith(`${target}/`), real)
    else if (!isOld(name)) assert.match(mode, type === 'd' ? /^755$/ : /^(644|755)$/)
  }
}

test('a game changes whole or not at all, and gets nothing that is unsafe', async () => {
  await fc.assert(
    fc.property(scenario, async ({ game, entries: given, removed, crash }) => {
      using temporary = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-install-'))
      const [library = '', data = '', source = ''] = ['library', 'data', 'source'].map((name) =>
        join(temporary.path, name),
      )
      const target = join(library, 'pc/Game')
      const old = compatible((game ?? []).map((one) => ({ path: one }))).map((one) => one.path)
      const entries = compatible(given)
      put(join(library, 'secret'), 'file', 'secret', 0o600)
      fs.mkdirSync(source)
      for (const name of old) put(join(target, name), 'file', 'old', 0o444)
      for (const { path: name, kind, mode } of entries) put(join(source, name), kind, 'new', mode)
      const before = [listing(library), contents(library)]

      const workspace = await Workspace.open(target, data)
      {
        using from = Folder.at(source)
        using to = Folder.at(workspace.changes)
        await mergeTree(from, to, OPTIONS)
      }
      const { renameSync } = fs
      const rename = mock.method(fs, 'renameSync', (from: string, to: string) => {
        if ((crash === 'target' && from === target) || (crash === 'next' && to === target)) throw new Error('crash')
        renameSync(from, to)
      })
      const finish = async (): Promise<void> => assert.notEqual(crash, 'finish', 'crash')
      const options = { ...OPTIONS, isPatch: game !== undefined, removed: removed.map((one) => one.split('/')), finish }
      const hasCrashed = await workspace.commit(options).then(
        () => false,
        (error: unknown) => (assert.match(String(error), /crash/), true),
      )
      rename.mock.restore()
      await Workspace.recover(data)

      assert.deepEqual(fs.readdirSync(join(data, 'library/installs')), [])
      if (hasCrashed) return assert.deepEqual([listing(library), contents(library)], before)
      assert.deepEqual(fs.readdirSync(join(library, 'pc')), ['Game'])
      const now = listing(target)
      const links = now.flatMap(([type, , name = '']) => (type === 'l' ? name : []))
      const files = entries.flatMap(({ path: name, kind }) => (kind === 'file' ? name : []))
      const isGone = (name: string): boolean =>
        [...removed, ...files, ...links].some((one) => `${name}/`.startsWith(`${one}/`)) ||
        entries.some((one) => one.path.startsWith(`${name}/`))
      const expected = [
        ...old.filter((name) => !isGone(name)).map((name) => [name, 'old']),
        ...files.map((name) => [name, 'new']),
      ]
      assert.deepEqual(contents(target), Object.fromEntries(expected))
      assertSafe(target, (name) => old.some((one) => `${one}/`.startsWith(`${name}/`)) && !files.includes(name))
    }),
    RUNS,
  )
})

test('a patch replaces a name in another case, and never writes through a link', async () => {
  using temporary = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-install-'))
  const target = join(temporary.path, 'Game')
  put(join(target, 'Data/Süd.pak'), 'file', 'old', 0o644)
  put(join(temporary.path, 'mods/own'), 'file', 'own', 0o644)
  put(join(target, 'mods'), '../mods', '', 0)
  const patch = async (name: string): Promise<void> => {
    await using workspace = await Workspace.open(target, join(temporary.path, 'data'))
    put(join(workspace.changes, name), 'file', 'new', 0o644)
    await workspace.commit({ ...OPTIONS, isPatch: true, foldsCase: true, removed: [], finish: async () => undefined })
  }
  await patch('DATA/SÜD.PAK')
  await assert.rejects(patch('mods/own'), /through the link mods/)
  assert.deepEqual(contents(temporary.path), { 'Game/Data/Süd.pak': 'new', 'mods/own': 'own' })
})
