// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { test } from 'node:test'
import { sessionSpec } from '@nestri/room'
import { Trust } from '../../sandbox/trust.ts'
import { GameFiles, type Reading } from './game-files.ts'

const game = (name: string, more = '', title = 'Café'): string =>
  `apiVersion: nestri.io/v1alpha1\nkind: NestriGame\nmetadata: {name: ${name}}\nspec:\n  title: ${title}\n${more}${more.includes('room:') ? '' : '  room: {}\n'}`

async function read(files: Record<string, string | Buffer>): Promise<Reading> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-games-'))
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder.path, name)), { recursive: true })
    writeFileSync(join(folder.path, name), content)
  }
  return await new GameFiles(folder.path, 'games', new Trust(join(folder.path, '.data'))).read(() => false)
}

test('reads files as editors and Windows save them, and leaves other files alone', async () => {
  const { games, problems } = await read({
    'a.YAML': `\ufeff${game('a').replaceAll('\n', '\r\n')}`,
    'b.yml': Buffer.from(`\ufeff${game('b', '  home:\n  groups:\n')}`, 'utf16le'),
    'c.yaml.txt': `---\n${game('c')}---\nkind: ConfigMap\n---\n${game('d')}---\n`,
    'A.JPG': '',
    'a.gif': '',
    'b.jfif': '',
    'c.png': '',
    '._a.yaml': '\0',
    'a.yaml~': game('a'),
    'kart/levels.json': '{',
  })
  assert.deepEqual(problems, [])
  assert.deepEqual(
    games.map(({ id, spec }) => id + spec.title),
    ['aCafé', 'bCafé', 'cCafé', 'dCafé'],
  )
  assert.deepEqual(
    games.map(({ coverFile = '' }) => basename(coverFile)),
    ['A.JPG', 'b.jfif', 'c.png', 'c.png'],
  )
})

test('a wrong game costs only itself, and its sentence has the file, the line and the field', async () => {
  const { games, problems } = await read({
    'a.yaml': `${game('a')}---\n${game('b', '  home: {of: none, name: steam}\n')}`,
    'b.yaml': game('a'),
    'c.yaml': game('c', '  room: {flavor: custom}\n'),
    'd.yaml': game('d', '  room: {suspend: true}\n'),
    'e.yaml': game('e', '', '2048'),
  })
  assert.deepEqual(
    games.map(({ id }) => id),
    ['a'],
  )
  assert.match(
    problems.join('\n'),
    /^games\/a.yaml:13:26 spec: home.name needs.*\n.*:6:9 spec.room: flavor custom needs.*\n.*spec.room.suspend .*\n.*:5:10 spec.title .*quot.*\ngames\/b.yaml: .*used in games\/a.yaml$/,
  )
})

test("a path to collect begins in the game's folder, in its home or on drive C:, and stays there", async () => {
  const good = ['logs/*.txt', './a..b', '~/.config/**/Player.log', 'C:/users/*/AppData/a.log']
  const bad = ['/etc/passwd', '~/../x', '..', '~root/x', '%APPDATA%/a.log', '$HOME/a', 'D:/a', 'C:a', 'logs\\a.txt']
  const files = [good, ...bad.map((path) => [path])].map(
    (paths, at) => [`g${at}.yaml`, game(`g${at}`, `  collect: ${JSON.stringify(paths)}\n`)] as const,
  )
  const { games, problems } = await read(Object.fromEntries(files))
  assert.deepEqual([games.map(({ spec }) => spec.collect), problems.length], [[good], bad.length])
  for (const problem of problems) assert.match(problem, /spec.collect.* to collect /)
})

test("a relative program counts from the game's file, and quitting ends the session", async () => {
  const { games } = await read({ 'kart/game.yaml': game('kart', '  room: {runner: {launchCommand: [./kart]}}\n') })
  const runners = games.map(({ spec }) => sessionSpec(spec).runner)
  assert.deepEqual(
    runners.map(({ workingDirectory, onExit }) => [basename(workingDirectory), onExit]),
    [['kart', 'end']],
  )
})
