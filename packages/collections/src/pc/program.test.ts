// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { inflateSync } from 'node:zlib'
import { findProgram } from '@nestri/runtime'
import * as fc from 'fast-check'
import { linuxProgram, windowsProgram } from '../../test/pc-files.ts'
import { readIcon } from './icon.ts'
import { installerKind, readProgram } from './program.ts'

const temporary = mkdtempDisposableSync(join(tmpdir(), 'nestri-programs-'))
after(() => temporary.remove())

function fileWith(content: string | Buffer, name = 'a.exe'): string {
  writeFileSync(join(temporary.path, name), content, 'latin1')
  return join(temporary.path, name)
}

/** Two by two pixels. `rest` has the palette, the rows from the bottom up, and the mask. */
function bitmap(depth: number, rest: string): Buffer {
  const header = Buffer.from(new Uint32Array([40, 2, 4, 1 + (depth << 16), 0, 0, 0, 0, depth > 8 ? 0 : 2, 0]).buffer)
  return Buffer.concat([header, Buffer.from(rest.replaceAll(' ', ''), 'hex')])
}

test('tells installers by their signature', async () => {
  const makeself = '#!/bin/sh\n# This script was generated using Makeself 2.2.0\n'
  const cases: [string | Buffer, string | undefined][] = [
    ['PK\x03\x04', 'zip'],
    ['\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1', 'msi'],
    [makeself, 'makeself'],
    [`${makeself}# for mojosetup\n`, 'mojosetup'],
    [windowsProgram({ bits: 32, resources: [{ type: 10, id: 11_111, data: Buffer.from('rDlPtS') }] }), 'inno'],
    [windowsProgram({ overlay: 'ISSetupStream' }), 'installshield'],
    // A game of LÖVE is a program with a zip file at its end.
    [windowsProgram({ overlay: 'PK\x03\x04' }), undefined],
    ['#!/bin/sh\nexec ./game\n', undefined],
    ['', undefined],
  ]
  for (const [content, kind] of cases) assert.equal(await installerKind(fileWith(content)), kind)
})

const hasNsis = findProgram('makensis', process.env['PATH'] ?? '') !== undefined
test('recognizes an installer that NSIS has built, and reads its icon', {
  skip: !hasNsis && 'needs nsis',
}, async () => {
  execFileSync('makensis', ['-V1', fileWith('OutFile game.exe\nSection\nSectionEnd\n', 'a.nsi')])
  const file = join(temporary.path, 'game.exe')
  assert.equal(await installerKind(file), 'nsis')
  assert.equal((await readIcon(file))?.toString('latin1', 1, 4), 'PNG')
})

test('tells the system and the bits of a program, and refuses a pipe', async () => {
  const facts = async (content: string | Buffer, name: string) => {
    const program = await readProgram(fileWith(content, name))
    return program && `${program.kind} ${program.bits}`
  }
  assert.equal(await facts(windowsProgram({ bits: 32 }), 'A.EXE'), 'windows 32')
  assert.equal(await facts(windowsProgram(), 'a.dll'), undefined)
  assert.equal(await facts(linuxProgram(32), 'a'), 'linux 32')
  assert.equal(await facts(linuxProgram(), 'a.AppImage'), 'app-image 64')
  assert.equal((await readProgram(process.execPath))?.isForeign, false)
  execFileSync('mkfifo', [join(temporary.path, 'pipe')])
  for (const read of [readProgram, installerKind, readIcon])
    await assert.rejects(read(join(temporary.path, 'pipe')), /is not a file/)
})

test("turns an icon's bitmap into the same pixels, with its mask or its own opacity", async () => {
  const MASK = '00000000 40000000'
  const cases = [
    bitmap(1, `0000ff00 ff000000 40000000 80000000 ${MASK}`),
    bitmap(4, `0000ff00 ff000000 01000000 10000000 ${MASK}`),
    bitmap(8, `0000ff00 ff000000 00010000 01000000 ${MASK}`),
    bitmap(24, `0000ff ff0000 0000 ff0000 0000ff 0000 ${MASK}`),
    bitmap(32, `0000ff00 ff000000 ff000000 0000ff00 ${MASK}`),
    bitmap(32, '0000ffff ff0000ff ff0000ff 0000ff00'),
  ]
  const [blue, clearRed, red] = ['0000ffff', 'ff000000', 'ff0000ff']
  for (const icon of cases) {
    const entry = Buffer.from(new Uint32Array([0x0202, 0, icon.length, 22]).buffer)
    const ico = Buffer.concat([Buffer.from('000001000100', 'hex'), entry, icon])
    for (const content of [ico, windowsProgram({ icon })]) {
      const png = (await readIcon(fileWith(content))) ?? assert.fail('no icon')
      const rows = inflateSync(png.subarray(png.indexOf('IDAT') + 4)).toString('hex')
      assert.equal(rows, `00${blue}${clearRed}00${red}${blue}`)
    }
  }
})

test('a damaged program gives an answer, and never an error', async () => {
  const program = windowsProgram({ icon: bitmap(8, '00'.repeat(24)) })
  const damage = fc.array(fc.tuple(fc.noBias(fc.nat(program.length - 1)), fc.constantFrom(0, 1, 0x7f, 0xff)), {
    minLength: 8,
  })
  const property = fc.property(damage, async (bytes) => {
    const damaged = Buffer.from(program)
    for (const [at, value] of bytes) damaged[at] = value
    const file = fileWith(damaged)
    await Promise.all([readProgram(file), installerKind(file)])
    assert.ok(((await readIcon(file))?.length ?? 0) < 10_000)
  })
  await fc.assert(property, { seed: 1, numRuns: 200 })
})
