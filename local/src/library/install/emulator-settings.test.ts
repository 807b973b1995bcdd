// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { pcRoom, readPcGame } from '@nestri/collections'
import { windowsProgram, writeFiles } from '@nestri/collections/pc-files'
import { mayUseEmulator } from './emulator-settings.ts'
import { describeGame } from './game-description.ts'

function gogGame(path: string, words: string, files: Record<string, string | Buffer>): fs.DisposableTempDir {
  const folder = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-emulator-'))
  const playTasks = [{ isPrimary: true, path, workingDir: path.split('/')[0], arguments: words }]
  writeFiles(folder.path, { [path]: windowsProgram(), 'goggame-7.info': JSON.stringify({ playTasks }), ...files })
  return folder
}

async function install(folder: string, choice = {}): Promise<string[]> {
  await describeGame(folder, { title: 'Cave', launch: undefined, mayUseEmulator: true, registry: [] })
  const room = pcRoom((await readPcGame(folder)).launch ?? assert.fail(), '/pc/Cave', choice)
  return 'problem' in room ? assert.fail(room.problem) : room.launchCommand
}

test("the paths in a DOSBox game's settings get the slashes and case of the disk, and nothing else changes", async () => {
  const conf = (...paths: string[]): Buffer =>
    Buffer.from(
      `[cpu]\r\ncycles=9000\r\n[autoexec]\r\nmount C ${paths[0]}\r\n@imgmount d ${paths[1]} ${paths[2]} -t iso\r\nmount e ..\\gone\r\npath=c:\\game\r\necho \xc9\xcd\r\n`,
      'latin1',
    )
  using game = gogGame('DOSBOX/DOSBox.exe', String.raw`-conf "..\CAVE.conf" -noconsole -c "mount f ..\cd"`, {
    'cave.conf': conf(String.raw`"C:\Game\my data"`, String.raw`"..\cd\one.ins"`, String.raw`..\cd\two.iso`),
    'My Data/cave.com': '',
    'CD/One.ins': 'FILE "ONE.GOG" BINARY\r\n',
    'CD/one.gog': '',
    'CD/Two.iso': '',
  })
  const read = (name: string): Buffer => fs.readFileSync(join(game.path, name))
  assert.deepEqual(await install(game.path), [
    ...['env', '-C', '/pc/Cave/DOSBOX', 'dosbox'],
    ...['-conf', '../cave.conf', '-c', 'mount f ../CD'],
  ])
  assert.deepEqual(read('cave.conf'), conf('"../My Data"', '"../CD/One.ins"', '../CD/Two.iso'))
  assert.equal(String(read('CD/One.ins')), 'FILE "one.gog" BINARY\r\n')
  assert.equal((await install(game.path, { wine: '/opt/wine' }))[4], '/pc/Cave/DOSBOX/DOSBox.exe')
})

test("a ScummVM game finds its data, and saves in its own folder, also without its installer's paths", async () => {
  for (const [ini, adapted, added] of [
    ['path=C:\\Game\\\nsavepath=..\\SAVED', 'path=..\nsavepath=../Saved', []],
    ['path=D:\\GOG', 'path=D:\\GOG', ['--path=..', '--savepath=../saves']],
  ] as const) {
    using game = gogGame('ScummVM/scummvm.exe', String.raw`--no-console -c "..\sky.ini" sky`, {
      'sky.ini': ini,
      'Saved/a': '',
    })
    assert.deepEqual((await install(game.path)).slice(3), ['scummvm', ...added, '-c', '../sky.ini', 'sky'])
    assert.equal(fs.readFileSync(join(game.path, 'sky.ini'), 'utf8'), adapted)
    assert.equal(fs.existsSync(join(game.path, 'saves')), added.length > 0)
  }
})

test('a game that has run with its own DOSBox keeps it, and one without its settings does not', async () => {
  using game = gogGame('DOSBOX/DOSBox.exe', String.raw`-conf ..\cave.conf`, { '__support/app/cave.conf': '' })
  assert.equal(await mayUseEmulator(await readPcGame(game.path)), true)
  writeFiles(game.path, { 'cave.conf': '' })
  assert.equal(await mayUseEmulator(await readPcGame(game.path)), false)
})
