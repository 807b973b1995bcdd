// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { openLayers } from './layers.ts'

/** Where the changes to the last of the folders are. */
async function filesOf(store: string, ...folders: string[]): Promise<string> {
  return join(store, [...(await openLayers(store, folders)).values()].at(-1)?.files ?? '')
}

test('a save is found after the game gets a wider, a narrower or a second folder, and after it has moved', async () => {
  using store = mkdtempDisposableSync(join(tmpdir(), 'nestri-layers-'))
  writeFileSync(join(await filesOf(store.path, '/games/kart/bin'), 'save'), 'level 9')
  const steps = [
    ['bin/save', '/games/kart'],
    ['bin/save', '/disk/kart-2'],
    ['save', '/disk/kart-2/bin'],
    ['save', '/data', '/disk/kart-2/bin'],
  ]
  for (const [save = '', ...folders] of steps)
    assert.equal(readFileSync(join(await filesOf(store.path, ...folders), save), 'utf8'), 'level 9', folders.join())
})

test("a link that the game has left does not become a layer's folder", async () => {
  using store = mkdtempDisposableSync(join(tmpdir(), 'nestri-layers-'))
  symlinkSync(store.path, join(await filesOf(store.path, '/kart'), 'bin'))
  await assert.rejects(filesOf(store.path, '/kart/bin/inner'), /kart\/bin a link/)
  assert.ok(!existsSync(join(store.path, 'inner')))
})

test('an uploaded record of folders moves nothing from outside into the layer', async () => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'nestri-layers-'))
  const store = join(root.path, 'store')
  await filesOf(store, '/kart')
  writeFileSync(join(root.path, 'secret'), '')
  writeFileSync(join(store, 'folders'), '/../../secret')
  await filesOf(store, '/other')
  assert.ok(existsSync(join(root.path, 'secret')))
})

/** A start of the game: the host's files, the game's folder, and its program unless that is unknown. */
type Start = [files: string, folder: string, program?: string]

/** The game saves at its first start. Returns what its layer has at the last one. */
async function savesAfter(saves: string, starts: Start[]): Promise<string> {
  using root = mkdtempDisposableSync(join(tmpdir(), 'nestri-layers-'))
  const sh = (script: string): string =>
    execFileSync('sh', ['-ec', script], { cwd: root.path, encoding: 'utf8' }).trim()
  const create = (names: string): string => `for name in ${names}; do install -D /dev/null $name; done`
  let layer = ''
  for (const [files, folder, program] of starts) {
    const real = join(root.path, 'host', folder)
    sh(`rm -rf host; mkdir host; cd host; ${create(files)}`)
    await openLayers(join(root.path, 'store'), [real], program && join(real, program))
    if (layer === '') sh(`cd store/files${real}; ${create(saves)}`)
    layer = `store/files${real}`
  }
  return sh(`find ${layer} -type f -printf '%P\n' | sort | xargs`)
}

const TOP: Start = ['a/run', 'a', 'run']
const BELOW: Start = ['a/b/run', 'a/b', 'run']
const MOVES: [title: string, saves: string, expected: string, ...starts: Start[]][] = [
  ['follow into a subfolder', 'b/slot save', 'b/slot save', TOP, BELOW],
  ['follow up', 'b/slot save', 'b/slot save', BELOW, TOP],
  ['follow down, up and down', 'save', 'save', TOP, BELOW, TOP, BELOW],
  ['follow a copy into a subfolder', 'save', 'save', TOP, ['a/run a/b/run', 'a/b', 'run']],
  ['follow a renamed program into a subfolder', 'save', 'save', TOP, ['a/b/run2', 'a/b', 'run2']],
  ['of an earlier release follow into a subfolder', 'save', 'save', ['a/run', 'a'], BELOW],
  ['of an earlier release follow up', 'save', 'save', ['a/b/run', 'a/b'], TOP],
  ['follow within the shared folder', 'b/save top', 'c/save top', ['a/b/run', 'a', 'b/run'], ['a/c/run', 'a', 'c/run']],
  ['follow a move that also widens the folder', 'save', 'b/save', BELOW, ['c/b/run', 'c', 'b/run']],
  ['stay if the folder only narrows', 'b/save top', 'save', ['a/b/run', 'a', 'b/run'], BELOW],
  ['stay if a script above now starts the game', 'save', 'b/save', BELOW, ['a/run a/b/run', 'a', 'run']],
  ['stay if an update moves only the program', 'save', 'save', TOP, ['a/b/run', 'a', 'b/run']],
  ['of an earlier release stay if the folder only narrows', 'b/save top', 'save', ['a/b/run', 'a'], BELOW],
  ['return after a wrong guess', 'save', 'save', ['a/b/run', 'a'], BELOW, BELOW, ['a/b/run', 'a', 'b/run']],
  ['both stay if the new place has some too', 'save ../save', 'b/save save', BELOW, TOP],
]
for (const [title, saves, expected, ...starts] of MOVES)
  test(`saves ${title}`, async () => assert.equal(await savesAfter(saves, starts), expected))

test('a move that a crash has interrupted is completed', async () => {
  using store = mkdtempDisposableSync(join(tmpdir(), 'nestri-layers-'))
  execFileSync('install', ['-D', '/dev/null', join(store.path, 'files/.nestri-moving/save')])
  writeFileSync(join(store.path, 'folders'), '/old\nparkedFor /old')
  assert.ok(existsSync(join(await filesOf(store.path, '/new'), 'save')))
})
