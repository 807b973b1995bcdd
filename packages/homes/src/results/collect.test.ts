// SPDX-License-Identifier: Apache-2.0
// Collects from real folders with links, FIFOs and sparse files. GNU find is the independent check of the globs.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { collectFiles } from './collect.ts'
import type { Collected } from './collect.ts'

const SECRET = 'the token of the runner'
const MIB = 2 ** 20

function openHome(files: Record<string, string | Buffer> = {}): Disposable & { home: string; outside: string } {
  const folder = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-collect-'))
  const [home, outside] = [join(folder.path, 'home'), join(folder.path, 'outside')]
  for (const path of [home, outside]) fs.mkdirSync(path)
  fs.writeFileSync(join(outside, 'a.log'), SECRET)
  for (const [path, content] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(home, path)), { recursive: true })
    fs.writeFileSync(join(home, path), content)
  }
  return { home, outside, [Symbol.dispose]: () => folder.remove() }
}

function textsOf({ files, content }: Collected): Record<string, string> {
  let end = 0
  const texts = files.map(({ name, bytes }) => [name, content.toString('utf8', end, (end += bytes))] as const)
  assert.equal(end, content.length)
  return Object.fromEntries(texts)
}

test('finds files in the home, in the own folder and on drive C:, and none of ours', async () => {
  using site = openHome({
    'crash.dmp': 'dump',
    '.config/unity3d/Studio/Racer/Player.log': 'player',
    '.nestri-lock.log': 'ours',
    '.saved-beside/racer/files/games/logs/deep/run.txt': 'beside',
    '.saved-beside/racer/files/games/unnamed.log': 'not in the home',
    '.windows-games/games/drive_c/users/steamuser/AppData/Local/Racer/ERROR.TXT': 'windows',
  })
  const own = { root: site.home, path: '.saved-beside/racer/files/games' }
  const paths = ['~/crash.dmp', '~/*.dmp', '~/**/*.log', './logs', 'C:/Users/*/appdata/**/error.txt']
  const collected = await collectFiles({ paths, home: site.home, own, isWindows: true })
  const wanted = { 'crash.dmp': 'dump', 'Player.log': 'player', 'run.txt': 'beside', 'ERROR.TXT': 'windows' }
  assert.deepEqual([textsOf(collected), collected.note], [wanted, ''])
  const none = await collectFiles({ paths: ['~/CRASH.dmp', '../outside/a.log'], home: site.home, isWindows: false })
  assert.deepEqual([none.files, none.note], [[], 'The game wrote none of the files to collect.'])
})

test('leaves out a dump of 10 GiB, links and a FIFO, keeps the end of a long log, and says so', async () => {
  using site = openHome({ 'giant.dmp': 'MDMP', 'long.log': `${'x'.repeat(9 * MIB)}the end`, 'small.dmp': '\0' })
  const { home, outside } = site
  fs.truncateSync(join(home, 'giant.dmp'), 10 * 1024 * MIB)
  fs.symlinkSync(join(outside, 'a.log'), join(home, 'token.log'))
  fs.linkSync(join(outside, 'a.log'), join(home, 'hard.log'))
  fs.symlinkSync(outside, join(home, 'folder'))
  execFileSync('mkfifo', [join(home, 'fifo.log')])
  const paths = ['~/*.dmp', '~/token.log', '~/**/*.log', '~/folder/a.log', 'a.log']
  const collected = await collectFiles({ paths, home, own: { root: home, path: 'folder' }, isWindows: false })
  assert.deepEqual(collected.files, [
    { name: 'small.dmp', bytes: 1 },
    { name: 'long.log', bytes: 8 * MIB },
  ])
  assert.ok(textsOf(collected)['long.log']?.endsWith('xthe end'))
  assert.equal(
    collected.note,
    'Left out, because a session keeps at most 32 MiB: giant.dmp (10 GiB). Only the end is kept of: long.log (9 MiB). Left out, because links are not followed: token.log, hard.log. Left out, because only regular files are read: fifo.log.',
  )
})

test('gives a search of countless files up, and still finds a file that is named', async () => {
  using site = openHome({ 'crash.dmp': 'dump' })
  for (let at = 0; at < 10_100; at++) fs.writeFileSync(join(site.home, `${at}.log`), '')
  const paths = ['~/crash.dmp', '~/*.log', `~/${'**/'.repeat(30)}${'*a'.repeat(40)}b`]
  const { files, note } = await collectFiles({ paths, home: site.home, isWindows: false })
  assert.deepEqual([files.length, files[0]], [20, { name: 'crash.dmp', bytes: 4 }])
  assert.match(note, /at most 20 files: .* more\. There were too many files or folders to search all of: ~\/\*\.log/)
})

test('judges a file again that is swapped or grows after it was found', async () => {
  using site = openHome({ first: '1', swapped: '2', grown: '3', 'folder/a.log': '4' })
  const { home, outside } = site
  const paths = ['~/first', '~/swapped', '~/grown', '~/folder/a.log']
  // It runs in the collector's first pause, which follows the first file.
  setImmediate(() => {
    for (const name of ['swapped', 'folder']) fs.rmSync(join(home, name), { recursive: true })
    fs.symlinkSync(join(outside, 'a.log'), join(home, 'swapped'))
    fs.symlinkSync(outside, join(home, 'folder'))
    fs.truncateSync(join(home, 'grown'), 1024 * MIB)
  })
  assert.deepEqual(textsOf(await collectFiles({ paths, home, isWindows: false })), { first: '1' })
})

const NAMES = ['a.log', 'A.LOG', 'b.dmp', '.x', '-rf', 'nul.log', 'a\nb', '<i>.log', '..\\a', 'é.log', 'x'.repeat(200)]
const entry = fc.record({
  folders: fc.array(fc.constantFrom('d', 'e', '.x'), { maxLength: 3 }),
  name: fc.constantFrom(...NAMES, 'd'),
  kind: fc.constantFrom('text', 'text', 'binary', 'binary', 'sparse', 'link', 'folder link', 'hard link'),
  bytes: fc.nat(120),
})
const folderPart = fc.constantFrom('d', 'e', '*', '?', '**')
const globs = fc.tuple(fc.array(folderPart, { maxLength: 2 }), fc.constantFrom('*', '*.log', '?.*', '*a*', 'a.log'))

function make(
  { home, outside }: { home: string; outside: string },
  { folders, name, kind, bytes }: typeof entry extends fc.Arbitrary<infer T> ? T : never,
  id: number,
): void {
  const path = join(home, ...folders, name)
  const isFree = folders.every((_, at) => {
    return fs.lstatSync(join(home, ...folders.slice(0, at + 1)), { throwIfNoEntry: false })?.isDirectory() ?? true
  })
  if (!isFree || fs.lstatSync(path, { throwIfNoEntry: false })) return
  fs.mkdirSync(dirname(path), { recursive: true })
  if (kind === 'hard link') fs.linkSync(join(outside, 'a.log'), path)
  else if (kind.endsWith('link')) fs.symlinkSync(kind === 'link' ? join(outside, 'a.log') : outside, path)
  else fs.writeFileSync(path, `${(kind === 'text' ? '.' : '\0').repeat(bytes)}<${id}>`)
  if (kind === 'sparse') fs.truncateSync(path, 10 * 1024 * MIB)
}

/** The contents that find names, with undefined for a giant. */
function foundByFind(home: string, [folders, name]: [string[], string]): (Buffer | undefined)[] {
  const toRegex = (part: string): string => part.replaceAll('.', '[.]').replaceAll('*', '[^/]*').replaceAll('?', '[^/]')
  const regex = `[.]/${folders.map((part) => (part === '**' ? '([^/]+/)*' : `${toRegex(part)}/`)).join('')}${toRegex(name)}`
  const args = ['.', '-regextype', 'posix-extended', '-regex', regex, '-type', 'f', '-links', '1', '-print0']
  const listed = execFileSync('/usr/bin/find', args, { cwd: home, env: { LC_ALL: 'C.UTF-8' }, encoding: 'utf8' })
  const paths = listed.split('\0').flatMap((path) => (path === '' ? [] : join(home, path)))
  return paths.map((path) => (fs.statSync(path).size > MIB ? undefined : fs.readFileSync(path)))
}

test('takes only what find names, within the limits and under harmless names, and notes each loss', async () => {
  const limits = { files: 4, sessionBytes: 300, textBytes: 80 }
  const property = fc.asyncProperty(fc.array(entry, { maxLength: 30, size: 'max' }), globs, async (entries, glob) => {
    using site = openHome()
    for (const [id, one] of entries.entries()) make(site, one, id)
    const paths = [`~/${glob.flat().join('/')}`]
    const collected = await collectFiles({ paths, home: site.home, isWindows: false, limits })
    const { files, content, note } = collected
    assert.ok(files.length <= limits.files && content.length <= limits.sessionBytes && !content.includes(SECRET))
    assert.equal(new Set(files.map(({ name }) => name.toLowerCase())).size, files.length)
    for (const { name } of files) assert.match(name, /^(?!nul\.|[.-])[\wé.+-]{1,56}$/i)
    const wanted = foundByFind(site.home, glob).map((one) => one?.toString())
    const texts = Object.values(textsOf(collected))
    for (const text of texts) assert.ok(wanted.some((one) => one === text || (one?.[0] === '.' && one.endsWith(text))))
    const isWhole = wanted.every((one) => one !== undefined && texts.includes(one))
    assert.equal(/at most|Only the end/.test(note), !isWhole, note)
    if (isWhole) assert.equal(texts.length, wanted.length)
  })
  await fc.assert(property, { seed: 111, numRuns: 200 })
})
