// SPDX-License-Identifier: Apache-2.0
// Install decides by a download's content. The archives are real, and are unpacked in the real sandbox.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { crc32 } from 'node:zlib'
import { linuxProgram, windowsProgram, writeFiles } from '@nestri/collections/pc-files'
import type { InstallRequest } from '@nestri/protocol/library'
import { sessionSpec } from '@nestri/room'
import { findTool } from '../src/library/install/run-tool.ts'
import { Host } from './support/install-host.ts'

const EXE = windowsProgram()
const NSIS = windowsProgram({ bits: 32, overlay: '\0\0\0\0\xef\xbe\xad\xdeNullsoftInst' })
const DATA = Array.from({ length: 20_000 }, (_, at) => at).join()
const SEVEN_ZIP = findTool(['7z', '7zz'])
const skip = (SEVEN_ZIP === undefined || findTool(['bsdtar']) === undefined) && '7-Zip or bsdtar is not installed'

/** Packs a small game with 7-Zip, and returns the path that was asked for. */
function pack(host: Host, name: string, ...options: string[]): string {
  const [cwd, file] = [join(host.home, 'source'), join(host.home, 'Downloads', name)]
  writeFiles(cwd, { 'Tower/tower.exe': EXE, 'Tower/data.txt': DATA })
  execFileSync(SEVEN_ZIP ?? '', ['a', ...options, file, 'Tower'], { cwd })
  return file
}

/** As Windows writes it: without the flag for UTF-8. */
function zipInCodePage(host: Host, codePage: number, files: Record<string, string | Buffer>): string {
  const file = join(host.home, 'Downloads', `${codePage}.zip`)
  using source = fs.mkdtempDisposableSync(join(host.home, 'source-'))
  writeFiles(source.path, files)
  const options = ['--format=zip', `--options=hdrcharset=CP${codePage}`, '-cf', file, ...fs.readdirSync(source.path)]
  execFileSync('bsdtar', options, { cwd: source.path, env: { ...process.env, LC_ALL: 'C.UTF-8' } })
  return file
}

/** No free program writes RAR, so this stores one file in the format of its version 4. */
function rarOf(name: string, content: Buffer): Buffer {
  const block = (type: number, flags: number, body: Buffer): Buffer => {
    const header = Buffer.concat([Buffer.of(0, 0, type, flags & 0xff, flags >> 8, 7 + body.length, 0), body])
    header.writeUInt16LE(crc32(header.subarray(2)) & 0xffff)
    return header
  }
  const fields = Buffer.alloc(25)
  for (const at of [0, 4]) fields.writeUInt32LE(content.length, at)
  fields.writeUInt32LE(crc32(content), 9)
  // Version 2.0 can read it, and its method is "stored".
  fields.set([20, 0x30, name.length], 17)
  const file = block(0x74, 0x8000, Buffer.concat([fields, Buffer.from(name)]))
  return Buffer.concat([
    Buffer.from('Rar!\x1a\x07\0'),
    block(0x73, 0, Buffer.alloc(6)),
    file,
    content,
    block(0x7b, 0, Buffer.of()),
  ])
}

/** Installs a new game, and returns the program that it starts. */
async function programOf(host: Host, request: InstallRequest): Promise<string | undefined> {
  const { step, problem, game = '' } = await host.install(request)
  assert.equal(step, 'done', problem)
  return host.room(game).runner.launchCommand.at(-1)?.replace('HOME/games/pc/', '')
}

/** The command of the installer that a download holds. */
async function installerOf(host: Host, request: InstallRequest): Promise<string | undefined> {
  const { id, step, problem } = await host.install(request)
  assert.equal(step, 'ready', problem)
  const { runner } = sessionSpec(host.installs.installerOf(id)?.game.spec ?? assert.fail())
  await host.installs.end(id)
  return runner.launchCommand.join(' ').replace(/\S*\/files\//, '')
}

test('Deflate64, split and misnamed archives, an ISO, and an ISO in a zip become games', { skip }, async () => {
  await using host = await Host.open()
  const iso = host.zip('tower.iso', { 'Tower/tower.exe': EXE, 'Tower/data.txt': DATA, 'Tower/setup.exe': EXE })
  const listed = [
    pack(host, 'large.zip', '-mm=Deflate64'),
    `${pack(host, 'split.7z', '-v4k', '-mx0', '-v40k')}.001`,
    iso,
    host.zip('disc.zip', { 'tower.iso': fs.readFileSync(iso), 'readme.txt': 'a' }),
  ]
  const misnamed = pack(host, 'download.php', '-t7z')
  assert.deepEqual((await host.installs.search()).paths.sort(), listed.toSorted())
  for (const [at, path] of [...listed, misnamed].entries()) {
    assert.equal(await programOf(host, { path, title: `Tower ${at}` }), `Tower ${at}/tower.exe`)
    assert.equal(fs.readFileSync(join(host.home, `games/pc/Tower ${at}/data.txt`), 'utf8'), DATA)
  }
})

test('a RAR archive becomes a game, and one that cannot be read names a package', { skip }, async () => {
  await using host = await Host.open()
  const rar = rarOf('tower.exe', EXE)
  host.put({ 'Downloads/tower.rar': rar, 'Downloads/half.rar': rar.subarray(0, 200) })
  assert.equal(await programOf(host, { path: '~/Downloads/tower.rar', title: 'Tower' }), 'Tower/tower.exe')
  assert.match((await host.install({ path: '~/Downloads/half.rar', title: 'Half' })).problem ?? '', /package 7zip-rar/)
})

test('an archive with a password says so', { skip }, async () => {
  await using host = await Host.open()
  for (const name of ['secret.zip', 'secret.7z'])
    assert.match((await host.install({ path: pack(host, name, '-pabc'), title: 'A' })).problem ?? '', /has a password/)
  assert.deepEqual(host.files, [])
})

test("names in a code page are read by the game's language, or else by a guess", { skip }, async () => {
  await using host = await Host.open()
  const novel = zipInCodePage(host, 932, { 'novel/物語.exe': EXE, 'novel/データ/ソ表.txt': 'a' })
  assert.equal(await programOf(host, { path: novel, title: 'Novel' }), 'Novel/物語.exe')
  assert.ok(host.files.includes('pc/Novel/データ/ソ表.txt 644'))
  assert.match(host.installs.view()?.warnings?.join() ?? '', /read as Japanese/)
  assert.partialDeepStrictEqual(host.room(host.game('Novel').id).runner.env, [{ name: 'LANG', value: 'ja_JP.UTF-8' }])
  assert.equal(await programOf(host, { path: zipInCodePage(host, 437, { 'Süd.exe': EXE }), title: 'A' }), 'A/Süd.exe')
  const polish = zipInCodePage(host, 852, { 'Wiedźmin.exe': EXE })
  assert.equal(await programOf(host, { path: polish, title: 'B', language: 'pl' }), 'B/Wiedźmin.exe')
  const wrong = await host.install({ path: zipInCodePage(host, 850, { ü: EXE }), title: 'C', language: 'ja' })
  assert.match(wrong.problem ?? '', /cannot be read as Japanese; choose the game's Language/)
})

test('an installer in an archive or on a disc is run, and a runtime beside a game is not', { skip }, async () => {
  await using host = await Host.open()
  const run = async (name: string, files: Record<string, string | Buffer>): Promise<string | undefined> =>
    await installerOf(host, { path: host.zip(name, files), title: 'Moth' })
  assert.equal(await run('a.zip', { 'moth/moth-1.2.exe': NSIS, 'moth/README.txt': 'a' }), 'wine moth/moth-1.2.exe')
  assert.equal(await run('b.zip', { 'Setup.exe': EXE, 'data/a.cab': 'a', 'vcredist.exe': NSIS }), 'wine Setup.exe')
  const disc = { 'autorun.inf': 'a', 'autorun.exe': EXE, 'setup.exe': EXE, 'game/moth.exe': EXE }
  assert.equal(await run('c.iso', disc), 'wine setup.exe')
  const several = await host.install({ path: host.zip('d.zip', { 'a.exe': NSIS, 'b.exe': NSIS }), title: 'Moth' })
  assert.match(several.problem ?? '', /several installers.*a\.exe, b\.exe/)
  assert.deepEqual(host.files, [])
  const path = host.zip('e.zip', { 'moth.exe': EXE, 'openal.exe': NSIS })
  assert.equal(await programOf(host, { path, title: 'Moth' }), 'Moth/moth.exe')
  const patch = { path: host.zip('f.zip', { 'moth-1.3.exe': NSIS }), game: host.game('Moth').id }
  assert.equal(await installerOf(host, patch), String.raw`wine moth-1.3.exe /D=C:\Game`)
})

test('a lone program is copied, unless it seems to be an installer or the host says so', async () => {
  await using host = await Host.open()
  const manifest = Buffer.from('<requestedExecutionLevel level="requireAdministrator"/>')
  const wizard = windowsProgram({ resources: [{ type: 24, id: 1, data: manifest }] })
  host.put({ 'Downloads/Jam Game.exe': EXE, 'Downloads/Jam Game.pck': 'a', 'Downloads/saga.exe': wizard })
  host.put({ 'Downloads/kart.AppImage': linuxProgram(), 'Downloads/Other/other.exe': EXE })
  const [jam = '', kart = '', saga = '', ...others] = (await host.installs.search()).paths.sort()
  assert.deepEqual(others, [])
  assert.equal(await installerOf(host, { path: saga, title: 'Saga' }), `wine ${saga}`)
  assert.equal(await installerOf(host, { path: jam, title: 'Jam', prefersStream: true }), `wine ${jam}`)
  assert.equal(await programOf(host, { path: jam, title: 'Jam' }), 'Jam/Jam Game.exe')
  assert.equal(await programOf(host, { path: kart, title: 'Kart' }), 'Kart/kart.AppImage')
  assert.ok(fs.existsSync(join(host.home, 'games/pc/Jam/Jam Game.pck')))
})

test('a patch that brings a new program offers it, in the place of an earlier choice too', { skip }, async () => {
  await using host = await Host.open()
  host.put({ 'games/pc/Tower/tower.exe': EXE, 'games/pc/Tower/editor.exe': EXE, 'games/pc/Tower/a.dat': '1.0' })
  await host.catalog.scan()
  const { id: game } = host.game('Tower')
  await host.catalog.pcPrograms.set({ path: 'tower.exe', arguments: '' }, game)
  await host.catalog.rescan()
  const path = host.zip('tower.zip', { 'Tower_v1.2/Tower v1.2.exe': EXE, 'Tower_v1.2/a.dat': '1.2' })
  assert.equal(await programOf(host, { path, game }), 'Tower/tower.exe')
  const { id, newPrograms } = host.installs.view() ?? assert.fail()
  assert.deepEqual(newPrograms, ['Tower v1.2.exe'])
  await assert.rejects(host.installs.confirm({ id, program: '../a.exe' }), /has not added/)
  await host.installs.confirm({ id, program: 'Tower v1.2.exe' })
  assert.equal(host.room(game).runner.launchCommand.at(-1), 'HOME/games/pc/Tower/Tower v1.2.exe')
})

test('a zipped game stays a game, even if it has a trait of an installer', { skip }, async () => {
  await using host = await Host.open()
  const manifest = Buffer.from('<requestedExecutionLevel level="requireAdministrator"/>')
  const games = {
    'saga.exe': { 'saga.exe': windowsProgram({ resources: [{ type: 24, id: 1, data: manifest }] }) },
    'Patchwork.exe': { 'Patchwork.exe': EXE, 'a.dat': '' },
    'moth.exe': { 'moth.exe': EXE, 'setup.exe': EXE, 'autorun.inf': 'a' },
  }
  for (const [program, files] of Object.entries(games))
    assert.equal(
      await programOf(host, { path: host.zip(`${program}.zip`, files), title: program }),
      `${program}/${program}`,
    )
})

test('an installed game starts from its batch file, and a patch keeps that', { skip }, async () => {
  await using host = await Host.open()
  const path = host.zip('a.zip', { 'Play.bat': 'engine\\run.exe -game base\r\n', 'engine/run.exe': EXE })
  assert.match((await programOf(host, { path, title: 'Batch' })) ?? '', /Play\.bat$/)
  const patch = { path: host.zip('b.zip', { 'engine/a.dat': 'a' }), game: host.game('Batch').id }
  assert.match((await programOf(host, patch)) ?? '', /Play\.bat$/)
})
