// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { chmodSync, linkSync, mkdirSync, mkdtempDisposableSync, realpathSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { after, test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { linuxProgram, windowsProgram, writeFiles } from '../../test/pc-files.ts'
import { Sampler } from '../roms/samples.ts'
import { fingerprint } from './fingerprint.ts'
import { findStartBatch, listPcPrograms, readPcGame } from './pc-game.ts'

type Files = Record<string, string | Buffer>

const temporary = mkdtempDisposableSync(join(realpathSync(tmpdir()), 'nestri-pc-'))
after(() => temporary.remove())
const [EXE, ELF, SCRIPT] = [windowsProgram(), linuxProgram(), '#!/bin/sh\n']
const NSIS = windowsProgram({ bits: 32, overlay: '\0\0\0\0\xef\xbe\xad\xdeNullsoftInst' })
const PNG = Buffer.from('89504e470d0a1a0a', 'hex')
let count = 0

function folderWith(files: Files, name = 'Game'): string {
  const folder = join(temporary.path, String(++count), name)
  mkdirSync(folder, { recursive: true })
  writeFiles(folder, files)
  return folder
}

const LAYOUTS: [layout: string, program: string, files: Files][] = [
  ['a program beside its installer', 'probe.exe', { 'probe.exe': EXE, 'probe_1.2.exe': NSIS, 'setup_probe.exe': EXE }],
  ['one program below a batch file', 'engine/run.exe', { 'Reset.bat': 'engine\\RUN -reset', 'engine/run.exe': EXE }],
  [
    'a batch file above several programs',
    'Batch.bat',
    { 'Batch.bat': 'engine\\RUN -game base', 'engine/run.exe': EXE, 'engine/light.exe': EXE },
  ],
  [
    'a batch file that is named for starting',
    'Play.cmd',
    { 'Play.cmd': '"%~dp0a.exe" -x', 'a.exe': EXE, 'b.exe': EXE },
  ],
  [
    'batch files for other modes',
    'bin/a.exe',
    { 'Server.bat': 'bin\\a.exe -s', 'bin/Window.bat': 'a -w', 'bin/a.exe': EXE },
  ],
  ['a batch file that starts nothing', 'a.exe', { 'start.bat': 'notepad readme.txt', 'a.exe': EXE }],
  ['a chosen batch file', 'b.bat', { 'nestri-game.json': '{"program": "b.bat"}', 'b.bat': '', 'a.exe': EXE }],
  [
    'a game file with other values for language and emulator',
    'a.exe',
    { 'nestri-game.json': '{"language": 7, "emulator": "mame"}', 'a.exe': EXE },
  ],
  ['an unpacked AppImage', 'AppRun', { AppRun: ELF, 'usr/bin/racer': ELF, 'usr/bin/editor': ELF }],
  ['a program in a subfolder', 'System/saga.exe', { 'System/saga.exe': EXE, 'Data/a.dat': '' }],
  ['a program two levels down', 'bin/x64_dx12/hunt.exe', { 'bin/x64_dx12/hunt.exe': EXE, 'content/a.dat': '' }],
  [
    'a program among helpers',
    'Crash Course.exe',
    Object.fromEntries(
      [
        'Crash Course',
        'unins000',
        'Uninstall',
        'CrashReporter',
        'vc_redist.x64',
        '_CommonRedist/a/b',
        'jre/bin/java',
      ].map((name) => [`${name}.exe`, EXE]),
    ),
  ],
  ['Unity', 'Moon.exe', { 'Moon.exe': EXE, 'Moon_Data/a': '', 'UnityCrashHandler64.exe': EXE, 'Editor.exe': EXE }],
  ['Unity in a wrapping folder', 'Content/Moon.x86_64', { 'Content/Moon.x86_64': ELF, 'Content/Moon_Data/a': '' }],
  ['Godot', 'Cave.exe', { 'Cave.exe': EXE, 'Cave.console.exe': EXE, 'Cave.pck': '' }],
  ['Godot for both systems', 'Cave.x86_64', { 'Cave.exe': EXE, 'Cave.x86_64': ELF, 'Cave.pck': '' }],
  [
    'Unreal with its stub',
    'Star.exe',
    { 'Star.exe': EXE, 'Engine/a': '', 'S/Binaries/Win64/S-Win64-Shipping.exe': EXE },
  ],
  [
    'Unreal without its stub',
    'S/Binaries/Win64/S-Win64-Shipping.exe',
    { 'S/Binaries/Win64/S-Win64-Shipping.exe': EXE, 'S/Binaries/Win64/Tool.exe': EXE, 'Engine/Content/base.pak': '' },
  ],
  ['builds for 32 and 64 bits', 'a64.exe', { 'a.exe': windowsProgram({ bits: 32 }), 'a64.exe': EXE }],
  ["a Linux game's script", 'run.sh', { 'run.sh': SCRIPT, 'bin/engine': ELF, 'libsdl.so.2': ELF, LICENSE: 'text' }],
  [
    'an installed game',
    'nestri-windows/drive_c/Program Files/Maker/Probe/bin/probe.exe',
    {
      'nestri-windows/drive_c/Program Files/Maker/Probe/bin/probe.exe': EXE,
      'nestri-windows/drive_c/Program Files/Common Files/a.exe': EXE,
      'nestri-windows/drive_c/windows/notepad.exe': EXE,
    },
  ],
]

for (const [layout, program, files] of LAYOUTS)
  test(`finds the program of ${layout}, and starts it in its own folder`, async () => {
    const { launch, problem } = await readPcGame(folderWith(files))
    assert.deepEqual([problem, launch?.program], [undefined, program])
    assert.equal(launch?.startFolder, program.split('/').slice(0, -1).join('/'))
  })

const GOG = {
  'app/goggame-1.info': JSON.stringify({ gameId: '1', rootGameId: '2', name: 'A DLC', playTasks: [] }),
  'app/goggame-2.info': `\ufeff${JSON.stringify({
    gameId: '2',
    rootGameId: '2',
    name: 'Old Saga: Gold',
    playTasks: [
      { category: 'tool', path: 'Editor.exe' },
      { isPrimary: true, path: 'SYSTEM\\saga.EXE', workingDir: 'data', arguments: '-conf "..\\a b.conf" -x' },
    ],
  })}\r\n`,
  'app/goggame-2.ico': Buffer.from('000001000100', 'hex'),
  'app/System/Saga.exe': windowsProgram({ bits: 32 }),
  'app/Editor.exe': EXE,
  'app/Data/a': '',
}

test("follows GOG's primary task in any case, and ignores a DLC", async () => {
  const { title, launch, icon, folder } = await readPcGame(folderWith(GOG))
  assert.deepEqual([title, icon], ['Old Saga: Gold', join(folder, 'app/goggame-2.ico')])
  assert.deepEqual(launch, {
    program: 'app/System/Saga.exe',
    kind: 'windows',
    bits: 32,
    arguments: ['-conf', '..\\a b.conf', '-x'],
    startFolder: 'app/Data',
    unexecutable: [],
  })
})

test("the host's choice wins over nestri-game.json, and that over the store", async () => {
  const own = { title: 'Ours', program: 'app\\editor.exe', arguments: ['-e'], startFolder: '.' }
  const folder = folderWith({ ...GOG, 'nestri-game.json': JSON.stringify(own) })
  const read = async (choice = {}) => {
    const { title, launch } = await readPcGame(folder, choice)
    return [title, launch?.program, launch?.arguments.length, launch?.startFolder]
  }
  assert.deepEqual(await read(), ['Ours', 'app/Editor.exe', 1, ''])
  assert.deepEqual(await read({ arguments: [], startFolder: 'APP' }), ['Ours', 'app/Editor.exe', 0, 'app'])
  assert.deepEqual(await read({ program: 'app/system/saga.exe' }), ['Ours', 'app/System/Saga.exe', 3, 'app/Data'])
  assert.deepEqual(await listPcPrograms(folder), ['app/Editor.exe', 'app/System/Saga.exe'])
})

test("reads GOG's layout for Linux, and names the programs that have lost their mode", async () => {
  const folder = folderWith({
    'start.sh': SCRIPT,
    gameinfo: 'Deep Well\r\n1.0\r\n',
    'support/icon.png': PNG,
    'game/well': ELF,
  })
  const { title, launch, icon } = await readPcGame(folder)
  assert.deepEqual([title, icon], ['Deep Well', join(folder, 'support/icon.png')])
  assert.deepEqual([launch?.program, launch?.unexecutable], ['start.sh', ['start.sh', 'game/well']])
  chmodSync(join(folder, 'start.sh'), 0o755)
  assert.deepEqual((await readPcGame(folder)).launch?.unexecutable, ['game/well'])
})

test("follows itch.io's action play, and takes the title from its receipt", async () => {
  const toml = `[[actions]]\r\nname = "editor"\r\npath = "edit.exe"\r\n
[[actions]] # the game\nname = 'play'\npath = "bin\\\\hop{{EXT}}"\nargs = [\n  "--a # b",\n  'c\\d',\n]\n[actions.locales.fr]\nname = "jouer"`
  const receipt = gzipSync(JSON.stringify({ game: { title: 'Hop!' } }))
  const { title, launch } = await readPcGame(
    folderWith({ '.itch.toml': toml, '.itch/receipt.json.gz': receipt, 'edit.exe': EXE, 'bin/hop.exe': EXE }),
  )
  assert.deepEqual([title, launch?.program, launch?.arguments], ['Hop!', 'bin/hop.exe', ['--a # b', 'c\\d']])
})

test('chooses none of several programs, also if one of them has the layout of an engine', async () => {
  const game = await readPcGame(folderWith({ 'a.exe': EXE, 'tools/b.exe': EXE, 'tools/b.pck': '' }, 'Two_Ways-win64'))
  assert.deepEqual([game.title, game.launch, game.candidates], ['Two Ways', undefined, ['a.exe', 'tools/b.exe']])
  assert.equal(game.problem, 'it has several programs, so the host has to choose one: a.exe, tools/b.exe')
})

test('names the cause if a folder cannot start', async () => {
  const named = (fields: object): Files => ({ 'a.exe': EXE, 'nestri-game.json': JSON.stringify(fields) })
  const cases: [Files, RegExp][] = [
    [{}, /^no program for Windows or Linux was found/],
    [{ 'game.exe': NSIS }, /^game\.exe is an installer/],
    [{ 'game.exe': 'MZ' }, /^game\.exe is for DOS/],
    [{ 'a.exe': EXE, 'nestri-game.json': '{' }, /^nestri-game\.json is broken: /],
    [named({ arguments: '-x' }), /^nestri-game\.json is broken: arguments must be a list of texts$/],
    [named({ program: 'b.exe' }), /^the program b\.exe is not in the game's folder$/],
    [named({ program: 'nestri-game.json' }), /is no program/],
    [named({ startFolder: '..' }), /^the start folder \.\. is not in the game's folder$/],
  ]
  for (const [files, problem] of cases) assert.match((await readPcGame(folderWith(files))).problem ?? '', problem)
})

test('follows no link or path out of the folder, and opens no pipe', async () => {
  const folder = folderWith({ 'real/own.bin': ELF, '../Other/other.exe': EXE, '../Other/cover.png': PNG })
  for (const name of ['other.exe', 'cover.png']) symlinkSync(`../Other/${name}`, join(folder, name))
  symlinkSync('../Other', join(folder, 'bin'))
  symlinkSync('real/own.bin', join(folder, 'own'))
  execFileSync('mkfifo', ['pipe.exe', 'nestri-game.json', 'goggame-1.info', 'folder.png'], { cwd: folder })
  const { launch, cover } = await readPcGame(folder)
  assert.deepEqual([launch?.program, cover], ['own', undefined])
  for (const program of [
    'other.exe',
    'bin/other.exe',
    '..\\Other\\other.exe',
    join(folder, '../Other/other.exe'),
    'pipe.exe',
  ])
    assert.match((await readPcGame(folder, { program })).problem ?? '', /is not in the game's folder/)
})

test("a cover wins over the program's icon", async () => {
  const files = { 'a.exe': windowsProgram({ icon: PNG }) }
  const art = async (more: Files) => {
    const { folder, cover, icon } = await readPcGame(folderWith({ ...files, ...more }))
    return [cover, icon].map((path) => path && relative(folder, path))
  }
  assert.deepEqual(await art({}), [undefined, 'a.exe'])
  assert.deepEqual(await art({ 'Folder.JPG': '' }), ['Folder.JPG', undefined])
  assert.deepEqual(await art({ 'a.exe': EXE }), [undefined, undefined])
})

test('reads a small part of a game with 50,000 files, and still finds its program', async () => {
  const folder = folderWith({ 'bin/x64/big.exe': EXE, empty: '' })
  const add = (subfolder: string, files: number): void => {
    mkdirSync(join(folder, subfolder), { recursive: true })
    for (let at = 0; at < files; at++) linkSync(join(folder, 'empty'), join(folder, subfolder, `asset${at}`))
  }
  add('archive', 20_000)
  for (let at = 0; at < 600; at++) add(`data/level${at}`, 50)
  const { launch, cost, stamps } = await readPcGame(folder)
  assert.equal(launch?.program, 'bin/x64/big.exe')
  assert.ok(cost.names < 8_000 && cost.folders < 40, JSON.stringify(cost))
  // Each folder that was listed, and each file that was opened, has a stamp.
  assert.ok(stamps.size < 170, `${stamps.size} stamps`)
  assert.ok((await fingerprint(folder, new Sampler())).stamps.size < 60)
})

test('a batch file starts a game only if one of its lines runs the program', async () => {
  const batchOf = async (text: string) =>
    await findStartBatch(folderWith({ 'Go.bat': `@echo off\r\n${text}\r\n`, 'bin/My Game.exe': EXE }))
  for (const line of [
    '@"bin\\My Game.exe" -x',
    'call "%~dp0bin\\my game"',
    'start "" /wait /D bin "My Game.exe"',
    'START "Title" "bin\\My Game.EXE"',
  ])
    assert.equal(await batchOf(line), 'Go.bat', line)
  for (const line of [
    'rem "My Game.exe"',
    'taskkill /im "My Game.exe"',
    'del "saves\\My Game"',
    'start "My Game" notepad',
  ])
    assert.equal(await batchOf(line), undefined, line)
})
