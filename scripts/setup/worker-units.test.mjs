// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { compileInUnits, unitsOf } from './worker-units.mjs'

const sourcesOf = (texts) => Object.entries(texts).map(([path, text]) => ({ path, text }))

test('files are compiled together unless both define a name for themselves', () => {
  const sources = sourcesOf({
    'a.cpp': '#define MS_CLASS "A"\n\tstatic constexpr size_t MaxDropout{ 3000 };\n',
    'b.cpp': '#define MS_CLASS "B"\n\tstatic constexpr size_t MaxMisorder{ 1500 };\n',
    'c.cpp': '\tstatic constexpr uint16_t MaxDropout{ 3000 };\n',
    'd.cpp': '\talignas(4) static uint8_t Buffer[65536];\n',
    'e.cpp': '\talignas(8) static uint8_t Buffer[1];\n',
    'g.cpp': '#define LIMIT 1\n',
    'h.cpp': '#define LIMIT 2\n',
    'i.cpp': 'inline static void onAlloc(uv_handle_t* handle)\n',
    'j.cpp': 'inline static void onAlloc(uv_handle_t* handle)\n',
  })
  assert.deepEqual(unitsOf(sources), [
    ['a.cpp', 'b.cpp', 'd.cpp', 'g.cpp', 'i.cpp'],
    ['c.cpp', 'e.cpp', 'h.cpp', 'j.cpp'],
  ])
})

test('a unit is full at its size', () => {
  const sources = sourcesOf({ 'a.cpp': 'x'.repeat(60), 'b.cpp': 'x'.repeat(60), 'c.cpp': 'x'.repeat(40) })
  assert.deepEqual(unitsOf(sources, 100), [['a.cpp', 'c.cpp'], ['b.cpp']])
})

test('lists of sources name units that include each file once', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-units-'))
  t.after(async () => await rm(folder, { recursive: true }))
  await mkdir(join(folder, 'src'), { recursive: true })
  await writeFile(join(folder, 'meson.build'), "common_sources = [\n  'src/a.cpp',\n  'src/b.cpp',\n]\nrest\n")
  for (const path of [join('src', 'a.cpp'), join('src', 'b.cpp')]) {
    await writeFile(join(folder, path), 'int x;\n')
  }
  await compileInUnits(folder)
  assert.equal(await readFile(join(folder, 'meson.build'), 'utf8'), "common_sources = [\n  'units/1.cpp',\n]\nrest\n")
  assert.equal(
    await readFile(join(folder, 'units', '1.cpp'), 'utf8'),
    '#undef MS_CLASS\n#include "../src/a.cpp"\n#undef MS_CLASS\n#include "../src/b.cpp"\n',
  )
})
