// SPDX-License-Identifier: Apache-2.0
// @ts-check
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { compileInUnits, withDistinctNames } from './worker-units.mjs'

/** @param {string[]} texts */
const renamed = (...texts) => withDistinctNames(texts.map((text) => ({ path: '', text }))).map(({ text }) => text)

test('a static name that two files define is renamed in the later one, with its uses', () => {
  for (const declaration of [
    'static constexpr size_t Name{ 3000 };',
    'alignas(4) static thread_local uint8_t Name[65536];',
    'inline static void Name(uv_handle_t* handle)',
    'static std::mutex Name;',
    'namespace RTC\n{\n\tnamespace BWE\n\t{\n\t\tstatic constexpr int Name{ 1 };',
  ]) {
    const text = `${declaration}\nuse(Name, LongerName);\n`
    assert.deepEqual(renamed(text, text), [text, text.replace(/\bName\b/g, 'Name_1')])
  }
})

test('a static variable inside a function keeps its name', () => {
  const text = 'namespace RTC\n{\n\tvoid Send()\n\t{\n\t\tstatic uint8_t buffer[4];\n\t\tthis->buffer = buffer;\n'
  assert.deepEqual(renamed(text, text), [text, text])
})

test('files on the path of a packet go into the hot unit, and the other files into the cold one', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-units-'))
  t.after(async () => await rm(folder, { recursive: true }))
  const listed = ['src/Worker.cpp', 'src/RTC/RTP/Packet.cpp', 'src/RTC/Consumer.cpp', 'src/RTC/SRTP/SrtpSession.cpp']
  for (const path of [...listed, 'src/main.cpp']) {
    await mkdir(dirname(join(folder, path)), { recursive: true })
    await writeFile(join(folder, path), `// text of ${path}`)
  }
  const build = join(folder, 'meson.build')
  await writeFile(build, `common_sources = [\n${listed.map((path) => `  '${path}',\n`).join('')}]\n`)
  await assert.rejects(compileInUnits(folder), /lacks common_sources or cpp_pch/)

  await writeFile(build, `${await readFile(build, 'utf8')}  cpp_pch: 'pch/worker.hpp',\n`)
  await compileInUnits(folder)
  const filesIn = async (unit = '') => (await readFile(join(folder, unit), 'utf8')).match(/(?<=text of ).*/g)
  assert.deepEqual(await filesIn('hot.cpp'), [
    'src/RTC/Consumer.cpp',
    'src/RTC/RTP/Packet.cpp',
    'src/RTC/SRTP/SrtpSession.cpp',
  ])
  assert.deepEqual(await filesIn('cold.cpp'), ['src/Worker.cpp', 'src/main.cpp'])
  assert.match(await readFile(build, 'utf8'), /^common_sources = \['hot.cpp'\]\n {2}link_whole: .*'cold.cpp'/s)
})
