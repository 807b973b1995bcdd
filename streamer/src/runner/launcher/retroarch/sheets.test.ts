// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { RetroArchConfig } from './config-file.ts'
import { withPlainSheets } from './sheets.ts'

function aMachine(files: Record<string, string | Buffer>) {
  const root = mkdtempDisposableSync(join(realpathSync(tmpdir()), 'nestri-sheets-'))
  const at = (path: string): string => join(root.path, path)
  for (const [path, content] of Object.entries({ 'home/.keep': '', ...files })) {
    mkdirSync(dirname(at(path)), { recursive: true })
    writeFileSync(at(path), content)
  }
  /** Returns the path that RetroArch gets. */
  const start = (rom: string, sorted = rom): string => {
    const [given = [], command = []] = [rom, sorted].map((path) => ['retroarch', '-L', 'core', at(path)])
    return withPlainSheets(new RetroArchConfig({ HOME: at('home') }), given, command, '/').at(-1) ?? ''
  }
  return { at, start, [Symbol.dispose]: () => root.remove() }
}

/** The contents of the tracks, as a core finds them: by the bytes of each line, from the sheet's folder. */
function tracksForCore(sheet: string): string[] {
  const lines = readFileSync(sheet, 'utf8').split(/\r?\n/)
  const beside = (name: string): string => `${dirname(sheet)}/${name}`
  if (sheet.endsWith('.m3u'))
    return lines.filter((line) => /^[^#]/.test(line)).flatMap((line) => tracksForCore(beside(line)))
  return lines.flatMap((line) => /^FILE "(.*)"/.exec(line)?.[1] ?? []).map((name) => readFileSync(beside(name), 'utf8'))
}

const ENCODINGS = {
  utf8: (text: string) => Buffer.from(text),
  bom: (text: string) => Buffer.from(`\ufeff${text}`),
  utf16le: (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  utf16be: (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
  windows1252: (text: string) => Buffer.from(text.replaceAll('’', '\x92'), 'latin1'),
}
const style = fc.record({
  encoding: fc.constantFrom(...(Object.keys(ENCODINGS) as (keyof typeof ENCODINGS)[])),
  lineEnd: fc.constantFrom('\n', '\r\n', '\r'),
  isUpperCase: fc.boolean(),
  hasBackslashes: fc.boolean(),
  hasQuotes: fc.boolean(),
  hasLabels: fc.boolean(),
})
type Style = typeof style extends fc.Arbitrary<infer Value> ? Value : never

function sheetIn(how: Style, paths: string[], lineOf: (name: string, at: number) => string): Buffer {
  const names = paths.map((path) => (how.hasBackslashes ? `.\\${path.replaceAll('/', '\\')}` : path))
  const lines = names.map((name, at) => lineOf(how.isUpperCase ? name.toUpperCase() : name, at) + how.lineEnd)
  return ENCODINGS[how.encoding](lines.join(''))
}

test('however sheets are saved, a core finds each track in order, under the name and folder of the saves', async () => {
  const disc = fc.record({
    how: style,
    folder: fc.constantFrom('', 'Discs/'),
    name: fc.constantFrom('A', 'Zoé and Ada’s'),
  })
  const game = fc.record({ how: style, discs: fc.array(disc, { minLength: 1, maxLength: 3 }) })
  const property = fc.property(game, ({ how, discs }) => {
    const cues = discs.map(({ folder, name }, at) => `${folder}${name} ${9 - at}.cue`)
    const tracksOf = (cue: string): string[] => [1, 2].map((track) => cue.replace(/\.cue$/, `-${track}.bin`))
    const label = (at: number): string => (how.hasLabels ? `|Part ${at}` : '')
    const files = Object.fromEntries<string | Buffer>([
      ['psx/Saga.m3u', sheetIn(how, cues, (name, at) => (how.hasQuotes ? `"${name}"` : name) + label(at))],
      ...cues.flatMap((cue, at) => [
        [
          `psx/${cue}`,
          sheetIn(discs[at]?.how ?? how, tracksOf(basename(cue)), (name) => `FILE "${name}" BINARY`),
        ] as const,
        ...tracksOf(cue).map((track) => [`psx/${track}`, track] as const),
      ]),
    ])
    using machine = aMachine(files)
    const started = machine.start('psx/Saga.m3u')
    assert.match(started, /\/psx\/Saga\.m3u$/)
    assert.deepEqual(tracksForCore(started), cues.flatMap(tracksOf))
    const labels = readFileSync(started, 'utf8').match(/(?<=^#LABEL:).*/gm) ?? []
    assert.deepEqual(labels, how.hasLabels ? cues.map((_, at) => `Part ${at}`) : [])
    assert.equal(machine.start('psx/Saga.m3u'), started)
    for (const [path, content] of Object.entries(files))
      assert.deepEqual(readFileSync(machine.at(path)), Buffer.from(content))
  })
  await fc.assert(property, { seed: 80, numRuns: 40 })
})

test('a sheet that a core can read, or that names a missing file, is started itself', () => {
  using machine = aMachine({
    'psx/a.m3u': '#EXTM3U\r\na.cue\r\n',
    'psx/a.cue': 'FILE a.bin BINARY\r\n',
    'psx/a.bin': 'track',
    'psx/b.m3u': '"a.cue"\ndisk.d64:program\n',
  })
  for (const rom of ['psx/a.m3u', 'psx/a.cue', 'psx/a.bin', 'psx/b.m3u', 'psx/gone.m3u'])
    assert.equal(machine.start(rom), machine.at(rom))
})

test("a copy lies in the folder of a namesake's saves, beside its disc's subchannel file", () => {
  using machine = aMachine({ 'psx/a.cue': 'FILE "A.BIN" BINARY', 'psx/a.bin': 'track', 'psx/a.sbi': 'subchannel' })
  const started = machine.start('psx/a.cue', 'home/alias/psx-2/a.cue')
  assert.match(started, /\/psx-2\/a\.cue$/)
  assert.equal(readFileSync(started.replace(/cue$/, 'sbi'), 'utf8'), 'subchannel')
})

test('no copy moves the saves of a player who keeps them beside the ROM', () => {
  for (const file of ['retroarch.cfg', 'config/Beetle PSX/a.cfg']) {
    using machine = aMachine({
      'psx/a.cue': 'FILE "A.BIN" BINARY',
      'psx/a.bin': 'track',
      [`home/.config/retroarch/${file}`]: 'savefiles_in_content_dir = "true"',
    })
    assert.throws(() => machine.start('psx/a.cue'), new RegExp(`${file} tells RetroArch to keep files beside the ROM`))
  }
})

test('no copy moves the saves of a command with its own settings', () => {
  using machine = aMachine({ 'psx/a.cue': 'FILE "A.BIN" BINARY', 'psx/a.bin': 'track' })
  const config = new RetroArchConfig({ HOME: machine.at('home') })
  for (const option of ['--config', '--appendconfig']) {
    const command = ['retroarch', option, 'my.cfg', '-L', 'core', machine.at('psx/a.cue')]
    assert.throws(() => withPlainSheets(config, command, command, '/'), /chooses the place of saves/, option)
  }
})

test('a sheet in the home gets no copy of a file outside it', () => {
  using machine = aMachine({
    'private/a.cue': 'FILE "A.BIN" BINARY',
    'private/a.bin': 'track',
    'home/direct.m3u': '"../private/a.cue"',
    'home/linked.m3u': '"link/a.cue"',
  })
  symlinkSync('../private', machine.at('home/link'))
  assert.equal(machine.start('home/direct.m3u'), machine.at('home/direct.m3u'))
  assert.throws(() => machine.start('home/linked.m3u'), /links in a game's home are not followed/)
})

test('paths of a Windows drive find discs of one name in their own folders', () => {
  using machine = aMachine({
    'psx/Saga.m3u': 'D:\\ROMs\\psx\\Two\\a.cue\r\nD:\\ROMs\\psx\\One\\a.cue\r\n',
    'psx/One/a.cue': 'FILE "C:\\Rips\\a.bin" BINARY\r\n',
    'psx/One/a.bin': 'one',
    'psx/Two/a.cue': 'FILE "a.bin" BINARY\r\n',
    'psx/Two/a.bin': 'two',
  })
  assert.deepEqual(tracksForCore(machine.start('psx/Saga.m3u')), ['two', 'one'])
})
