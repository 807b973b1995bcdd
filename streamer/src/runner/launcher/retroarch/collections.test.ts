// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, test } from 'node:test'
import { linkBios } from './bios.ts'
import { adoptDiscSave } from './discs.ts'

const root = mkdtempSync(join(tmpdir(), 'nestri-collection-'))
after(() => rmSync(root, { recursive: true }))
const HOME = join(root, 'home')
const OWN = 'home/.config/retroarch'
const read = (path: string): string => readFileSync(join(root, OWN, path), 'utf8')

function put(path: string, text: string): string {
  mkdirSync(dirname(join(root, path)), { recursive: true })
  writeFileSync(join(root, path), text)
  return join(root, path)
}

test("BIOS links follow the host's files, and never replace a player's own", () => {
  put(`${OWN}/system/own.bin`, 'own')
  for (const place of ['first', 'second']) {
    const bios = put(`${place}/BOOT.BIN`, place)
    linkBios({ HOME, RETROARCH_BIOS_FILES: JSON.stringify({ 'dc/boot.bin': bios, 'own.bin': bios }) })
    assert.deepEqual([read('system/dc/boot.bin'), read('system/own.bin')], [place, 'own'])
  }
  assert.throws(() => linkBios({ HOME, RETROARCH_BIOS_FILES: '/bios' }), /must be a JSON object/)
})

test('a list of discs gets the newest save of its discs, once', () => {
  const command = ['retroarch', '-L', 'core', put('psx/Saga.m3u', '#EXTM3U\r\nSaga 1.cue\r\nSaga 2.cue|Two\r\n')]
  utimesSync(put(`${OWN}/saves/psx/Saga 1.srm`, 'early'), 1, 1)
  utimesSync(put(`${OWN}/saves/Saga 2.srm`, 'late'), 2, 2)
  put(`${OWN}/saves/saturn/Saga 2.srm`, 'of another system')
  adoptDiscSave({ HOME }, command, command)
  assert.deepEqual([read('saves/psx/Saga.srm'), read('saves/Saga 2.srm')], ['late', 'late'])
  put(`${OWN}/saves/psx/Saga.srm`, 'played on')
  adoptDiscSave({ HOME }, command, command)
  assert.equal(read('saves/psx/Saga.srm'), 'played on')
})
