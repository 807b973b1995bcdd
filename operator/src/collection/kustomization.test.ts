// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdirSync, mkdtempDisposableSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import sharp from 'sharp'
import { MAX_STORED_COVER_BYTES } from '../api/collection.ts'
import { NESTRI_COLLECTION_DEFAULT_SPEC } from '../api/nestri-collection.gen.ts'
import { smallCover } from './covers.ts'
import { writeKustomization } from './kustomization.ts'

const noise = await sharp(randomBytes(240 * 360 * 4), { raw: { width: 240, height: 360, channels: 4 } })
  .png()
  .toBuffer()

test('a cover of noise fits, other files give none, and a failing volume is an error', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-covers-'))
  const file = join(folder.path, 'a.png')
  await assert.rejects(smallCover(file), /ENOENT/)
  writeFileSync(file, noise)
  const cover = await smallCover(file)
  assert.ok(cover && cover.length <= MAX_STORED_COVER_BYTES)
  const { format, width, height } = await sharp(cover).metadata()
  assert.deepEqual([format, height / width], ['jpeg', 1.5])
  for (const content of ['', noise.subarray(0, 50), '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>']) {
    writeFileSync(file, content)
    assert.equal(await smallCover(file), undefined)
  }
})

test('a kustomization follows its volume, except an empty one, and replaces no other', async (t) => {
  // The scanner waits for files that were just written.
  t.mock.timers.enable({ apis: ['Date'], now: 0 })
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-games-'))
  const [volume, output] = [join(folder.path, 'nas'), join(folder.path, 'out')]
  mkdirSync(volume)
  for (const name of ['No.gb', 'No.png', 'Other.gb', 'Kart.z64']) writeFileSync(join(volume, name), noise)
  const spec = { ...NESTRI_COLLECTION_DEFAULT_SPEC, existingClaim: 'nas' }
  const write = async (name = 'nas') => await writeKustomization({ volume, output, name, spec, signal: t.signal })
  const written = () => readdirSync(output).map((file) => readFileSync(join(output, file), 'utf8'))
  assert.deepEqual(await write(), {
    games: 2,
    problems: ['Kart: it needs the libretro core mupen64plus_next or parallel_n64'],
  })

  rmSync(join(volume, 'Other.gb'))
  await write()
  const files = written()
  assert.equal(files.length, 2)
  assert.match(
    files.join(''),
    /resources:\n {2}- (nas-\w{12})\.yaml\n#.*title: "No".*name: \1-cover.*cover\.jpg: \/9j\//s,
  )

  await assert.rejects(write('second'), /was not written for the collection second/)
  for (const name of readdirSync(volume)) rmSync(join(volume, name))
  await assert.rejects(write(), /no ROM was found/)
  assert.deepEqual(written(), files)
})

test('a list above a restricted folder is written with the groups of that folder', async (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: 0 })
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-games-'))
  const [volume, output] = [join(folder.path, 'nas'), join(folder.path, 'out')]
  for (const [path, content] of Object.entries({
    'bios/scph5501.bin': 'bios',
    'ROMs/psx/adults/House.bin': 'track',
    'ROMs/psx/adults/House.cue': 'FILE "House.bin" BINARY',
    'ROMs/psx/Dark House.m3u': 'adults/House.cue',
  })) {
    mkdirSync(dirname(join(volume, path)), { recursive: true })
    writeFileSync(join(volume, path), content)
  }
  const overrides = [{ path: 'ROMs/psx/adults', groups: ['adults'] }]
  const spec = { ...NESTRI_COLLECTION_DEFAULT_SPEC, existingClaim: 'nas', overrides }
  await writeKustomization({ volume, output, name: 'nas', spec, signal: t.signal })
  const games = readdirSync(output).filter((file) => file.startsWith('nas-'))
  assert.equal(games.length, 1)
  assert.match(readFileSync(join(output, games.join()), 'utf8'), /title: Dark House.*groups:\s+- adults\n/s)
})
