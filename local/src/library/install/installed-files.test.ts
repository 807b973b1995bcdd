// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { windowsProgram, writeFiles } from '@nestri/collections/pc-files'
import { describeGame } from './game-description.ts'
import { folderName } from './game-target.ts'
import { hasChanges, takeInstalled } from './installed-files.ts'
import { readShortcut, windowsWords } from './shortcuts.ts'

const PREFIX = 'home/.windows-games/Süd'
const DRIVE = 'nestri-windows/drive_c'
const EXE = windowsProgram()

/** With an ID list and a path without Unicode, as Wine writes it. */
function shortcut(target: string, args: string, workingFolder = ''): Buffer {
  const header = Buffer.alloc(0x4c + 4)
  header.writeUInt32LE(0x4c)
  header.writeUInt32LE(0x01 | 0x02 | 0x10 | 0x20 | 0x80, 0x14)
  header.writeUInt16LE(2, 0x4c)
  const path = Buffer.from(`${target}\0\0`, 'latin1')
  const info = new Uint32Array([0x1c + path.length, 0x1c, 1, 0, 0x1c, 0, 0x1c + path.length - 1])
  const strings = [workingFolder, args].map((text) => Buffer.from(String.fromCharCode(text.length) + text, 'utf16le'))
  return Buffer.concat([header, Buffer.from(info.buffer), path, ...strings])
}

function folderWith(files: Record<string, string | Buffer>): fs.DisposableTempDir {
  const folder = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-installed-'))
  writeFiles(folder.path, files)
  return folder
}

async function take(root: string): ReturnType<typeof takeInstalled> {
  const [changes = '', home = '', layer = '', gameFolder = ''] = ['changes', 'home', 'layer', 'game'].map((name) =>
    join(root, name),
  )
  for (const folder of [changes, gameFolder]) fs.mkdirSync(folder, { recursive: true })
  const { signal } = new AbortController()
  return await takeInstalled(changes, { home, layer, gameFolder, name: 'Süd', freeDisk: Infinity, signal })
}

test("an installer's files and registry are taken, without its temporary files and caches", async () => {
  using root = folderWith({
    [`${PREFIX}/system.changes.reg`]: 'keys',
    [`${PREFIX}/drive_c/Program Files/Kart/temp/track.dat`]: '',
    [`${PREFIX}/drive_c/users/steamuser/AppData/Local/Temp/ns1.tmp`]: '',
    [`${PREFIX}/drive_c/ProgramData/Package Cache/vc.msi`]: '',
    [`${PREFIX}/drive_c/windows/Installer/1.msi`]: '',
    'home/private.txt': '',
    'layer/on-c-game.dat': '',
  })
  fs.symlinkSync('../../private.txt', join(root.path, PREFIX, 'user.changes.reg'))
  assert.deepEqual(await take(root.path), { files: 2, removed: [], registry: ['keys', ''] })
  for (const path of ['on-c-game.dat', `${DRIVE}/Program Files/Kart/temp/track.dat`])
    assert.ok(fs.existsSync(join(root.path, 'changes', path)), path)
})

test('what Wine writes by itself is no change', async () => {
  const driver = '\n[System\\\\CurrentControlSet\\\\Services\\\\xinput]\n"Start"=dword:00000003\n'
  using root = folderWith({ [`${PREFIX}/system.changes.reg`]: driver, [`${PREFIX}/drive_c/windows/inf/input.pnf`]: '' })
  assert.equal(hasChanges(await take(root.path)), false)
  writeFiles(root.path, { [`${PREFIX}/user.changes.reg`]: '\n[Software\\\\Kart]\n' })
  assert.equal(hasChanges(await take(root.path)), true)
})

test('nothing is taken from an installer that was killed, or whose prefix is a link', async () => {
  using root = folderWith({ [`${PREFIX}/system.reg`]: '', 'private/drive_c/key.txt': '' })
  await assert.rejects(take(root.path), /stopped before/)
  fs.rmSync(join(root.path, PREFIX), { recursive: true })
  fs.symlinkSync(join(root.path, 'private'), join(root.path, PREFIX))
  await assert.rejects(take(root.path), /stopped before/)
})

test("a new game starts as its shortcut says, and a runtime's shortcut does not change that", async () => {
  using game = folderWith({
    [`${DRIVE}/Games/Süd 日/bin/game.exe`]: EXE,
    [`${DRIVE}/Games/Süd 日/tool.exe`]: EXE,
    [`${DRIVE}/Games/Süd 日/unins000.exe`]: EXE,
    [`${DRIVE}/users/Public/Desktop/Play.lnk`]: shortcut('C:\\GAMES\\Süd ?\\bin\\game.exe', '-n "A b"', 'C:\\Games'),
    [`${DRIVE}/users/Public/Desktop/Remove.lnk`]: shortcut('C:\\Games\\Süd ?\\unins000.exe', ''),
    [`${DRIVE}/users/Public/Desktop/Outside.lnk`]: shortcut('Z:\\usr\\bin\\tool.exe', ''),
  })
  const described = (): unknown => JSON.parse(fs.readFileSync(join(game.path, 'nestri-game.json'), 'utf8'))
  const program = `${DRIVE}/Games/Süd 日/bin/game.exe`
  const expected = { title: 'Süd', program, arguments: ['-n', 'A b'], startFolder: `${DRIVE}/Games` }
  await describeGame(game.path, { title: 'Süd', launch: undefined, registry: [] })
  assert.deepEqual(described(), expected)
  writeFiles(game.path, { [`${DRIVE}/users/Public/Desktop/Play.lnk`]: shortcut('C:\\Games\\Süd ?\\tool.exe', '') })
  await describeGame(game.path, { title: undefined, launch: undefined, registry: [] })
  assert.deepEqual(described(), expected)
})

test('a shortcut that is cut off at any length does not throw', () => {
  const whole = shortcut('C:\\a.exe', 'key')
  assert.deepEqual(readShortcut(whole), { target: 'C:\\a.exe', workingFolder: '', arguments: 'key' })
  for (let length = 0; length < whole.length - 8; length++)
    assert.equal(readShortcut(whole.subarray(0, length)), undefined)
})

test('arguments are split as on Windows', () => {
  assert.deepEqual(windowsWords(String.raw`a "b c" C:\d\ \"e "f\\" ""`), ['a', 'b c', 'C:\\d\\', '"e', 'f\\', ''])
})

test('every title gets a plain name for its folder', () => {
  const titles = ['Saga: Part 2', '../../etc', '.hidden.', 'Media', '???', 'ü'.repeat(80)]
  assert.deepEqual(titles.map(folderName), ['Saga Part 2', 'etc', 'hidden', 'Media game', 'game', 'ü'.repeat(60)])
})

test('what a patch has deleted in the layer is listed, also in a folder that it has made again', async (context) => {
  using root = folderWith({
    [`${PREFIX}/user.changes.reg`]: '',
    'game/bin/old.dll': '',
    'game/maps/a': '',
    'game/kept': '',
  })
  for (const name of ['layer', 'work', 'merged']) fs.mkdirSync(join(root.path, name))
  const mount = 'mount -t overlay -o userxattr,lowerdir=game,upperdir=layer,workdir=work overlay merged'
  const script = `${mount} && cd merged && rm -r bin/old.dll maps && mkdir maps && touch maps/b && chmod 700 ../work/work`
  const { status } = spawnSync('unshare', ['--map-root-user', '--mount', 'sh', '-c', script], { cwd: root.path })
  if (status !== 0) return context.skip('this user cannot mount an overlay here')
  const { files, removed } = await take(root.path)
  assert.deepEqual([files, removed], [1, [['bin', 'old.dll'], ['maps']]])
})
