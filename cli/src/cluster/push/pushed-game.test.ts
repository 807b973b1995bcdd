// SPDX-License-Identifier: Apache-2.0
// What `nestri push` makes of a build's layout.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, test } from 'node:test'
import { listBuild } from './build-folder.ts'
import { hasVersion, libraryFolders, versionedWrapper } from './build-layout.ts'
import type { Patterns } from './left-out.ts'
import { findGame, type GameChoices, objectsOf } from './pushed-game.ts'

const top = fs.mkdtempSync(join(tmpdir(), 'nestri-layout-'))
after(() => fs.rmSync(top, { recursive: true }))

/** Each file without a dot in its name is `printenv`. */
function build(name: string, paths: string[]): string {
  for (const path of paths.map((one) => join(top, name, one))) {
    fs.mkdirSync(dirname(path), { recursive: true })
    if (/\.[^/]*$/.test(path)) fs.writeFileSync(path, '')
    else fs.copyFileSync('/usr/bin/printenv', path)
  }
  return join(top, name)
}

async function gameIn(folder: string, options: Partial<GameChoices> & Patterns = {}) {
  const listing = await listBuild(folder, new AbortController().signal, options)
  return await findGame(folder, listing, { name: 'racer', isRoom: false, ...options })
}

test("the game looks for libraries in its own folders, and then on the image's path", async () => {
  const folder = build('nightly-7', ['bin/racer', 'bin/editor', 'lib/libwheel.so.1', 'plugins/libfog.so'])
  const { title, program, room } = await gameIn(folder)
  assert.deepEqual([title, program], ['racer', 'bin/racer'])
  const [shell = '', ...words] = room.launchCommand.map((word) => word.replace('/games', folder))
  const env = { PATH: '/usr/bin:/bin', LD_LIBRARY_PATH: '/driver' }
  assert.equal(String(execFileSync(shell, [...words, 'LD_LIBRARY_PATH'], { env })), `${folder}/lib:/driver\n`)
})

test('a game without libraries starts directly, and several unrelated programs need a choice', async () => {
  assert.deepEqual((await gameIn(build('plain', ['racer']))).room.launchCommand, ['/games/racer'])
  await assert.rejects(gameIn(build('several', ['one', 'two'])), /Choose one with --program: one, two/)
})

test('an invalid nestri-game.json stops the push with its cause, whatever names the program', async () => {
  const folder = build('broken', ['racer'])
  for (const [json, cause] of [
    ['{"title": "Racer", "arguments": ["--demo-only"],}', /nestri-game.json is broken: .*line 1 column 49/],
    ['// a comment\n{}', /nestri-game.json is broken/],
    ['', /nestri-game.json is broken/],
    ['{"title": null}', /nestri-game.json is broken: title must be a text/],
    ['{"collect": ["%APPDATA%/a.log"]}', /collect.0 must begin in the game's folder/],
    ['{"collect": ["~/a", "logs/../../a"]}', /collect.1 must not have \.\. in it/],
    ['{"startFolder": "gone"}', /the start folder gone is not in/],
  ] as const) {
    fs.writeFileSync(join(folder, 'nestri-game.json'), json)
    for (const options of [{}, { name: 'other' }, { program: 'racer' }])
      await assert.rejects(gameIn(folder, options), cause)
  }
  fs.writeFileSync(join(folder, 'nestri-game.json'), '{"program": "gone"}')
  await assert.rejects(gameIn(folder), /the program gone is not in/)
})

test('the files to collect go from nestri-game.json into the game', async () => {
  const [folder, collect] = [build('collecting', ['racer']), ['~/*.dmp', 'C:/a.log', 'logs']]
  fs.writeFileSync(join(folder, 'nestri-game.json'), JSON.stringify({ collect }))
  const objects = objectsOf(await gameIn(folder), { image: 'racer:1', bytes: 1 })
  assert.partialDeepStrictEqual(objects, [{ kind: 'NestriGame', spec: { collect } }])
})

test('a script with CRLF, an ignored field and a file in the way of a mount each get a warning', async () => {
  const folder = build('warned', ['bin/game', 'sys'])
  fs.writeFileSync(join(folder, 'start.sh'), '#!/bin/sh\r\nexec bin/game\r\n')
  fs.writeFileSync(join(folder, 'nestri-game.json'), '{"title": "A", "args": [], "language": "tlh"}')
  const [crlf = '', fields = '', mount = '', ...others] = (await gameIn(folder)).warnings
  assert.match(crlf, /CRLF.*: start\.sh$/)
  assert.match(fields, /nestri-game.json are ignored.*: args, language$/)
  assert.match(mount, /Rename: sys$/)
  assert.deepEqual(others, [])
})

test('an AppDir starts with AppRun, which is a link to its program', async () => {
  const folder = build('AppDir', ['usr/bin/game'])
  fs.symlinkSync('usr/bin/game', join(folder, 'AppRun'))
  assert.equal((await gameIn(folder)).program, 'AppRun')
  await assert.rejects(gameIn(folder, { exclude: ['usr'] }), /starts with AppRun, but usr is left out/)
})

test('a program that is left out is no candidate, and a file that the command names must be pushed', async () => {
  const folder = build('partly', ['game', 'tools/editor', 'Game_DoNotShip/tool', '.env.game'])
  assert.equal((await gameIn(folder, { exclude: ['tools'] })).program, 'game')
  fs.writeFileSync(join(folder, 'nestri-game.json'), '{"program": "game", "arguments": ["--settings=.env.game"]}')
  await assert.rejects(gameIn(folder), /\.env\.game is left out as secret/)
  await gameIn(folder, { include: ['.env.game'] })
})

test('a folder with its own C library is not searched', () => {
  const paths = ['libz.so.1', 'lib64/libc.so.6', 'lib64/libm.so.6', 'usr/lib/x86_64-linux-gnu/libSDL2-2.0.so.0']
  const entries = paths.map((path) => ({ path }))
  assert.deepEqual(libraryFolders(entries, 'racer'), ['.', 'usr/lib/x86_64-linux-gnu'])
})

test('only a sole folder with a version counts as a wrapper', async () => {
  assert.equal(await versionedWrapper(build('a', ['racer-1.2/racer', '.DS_Store'])), 'racer-1.2')
  assert.equal(await versionedWrapper(build('b', ['racer-1.2/racer', 'README.txt'])), undefined)
  assert.deepEqual(['bin', 'Linux64/x86_64', 'v2/bin'].map(hasVersion), [false, false, true])
})
