// SPDX-License-Identifier: Apache-2.0
// Which save a ROM gets after the host has changed its file. Each start appends a letter to the save.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { sessionEnv } from '@nestri/homes'
import { romAt } from './roms.ts'
import { separateSaves } from './saves.ts'

let root: string
let starts: number
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'nestri-roms-'))
  mkdirSync(join(root, 'roms'))
  starts = 0
})
afterEach(() => rmSync(root, { recursive: true }))

const FUNCTIONS = `rom() { for name; do head -c 4096 /dev/urandom >"$name"; done; }
  zip() { python3 -m zipfile -c "$@"; shift; rm "$@"; }
  cue() { echo "FILE \\"$2\\" BINARY" >"$1"; }
  as_released() { sed -Ei 's/,"(content|core)":"[^"]*"//g' $saves/../nestri-saves.json; }
  saves=../home/.config/retroarch/saves`
const sh = (script: string): string =>
  execFileSync('sh', ['-ec', `${FUNCTIONS}\n${script}`], { cwd: join(root, 'roms'), encoding: 'utf8' })

function play(name: string, { env = {}, core = 'core', suffix = '.srm' } = {}): string {
  const HOME = join(root, 'home')
  const command = separateSaves({
    env: { HOME, ...env },
    command: ['retroarch', '-L', core, join(root, 'roms', name)],
    cwd: HOME,
    romFolder: '',
  })
  const { folder, stem } = romAt(command.at(-1) ?? '')
  const save = join(HOME, '.config/retroarch/saves', folder, stem + suffix)
  mkdirSync(join(save, '..'), { recursive: true })
  appendFileSync(save, 'abcdefgh'.charAt(starts++))
  return readFileSync(save, 'utf8')
}

/** Each step is a change, the ROM that is then played, and its save afterwards. */
const STORIES: Record<string, string[]> = {
  'follows renames, also back to an earlier name': [
    'rom A.gb|A.gb|a',
    'mv A.gb B.gb|B.gb|ab',
    'zip C.zip B.gb|C.zip|abc',
    '|C.zip#B.gb|abcd',
    'python3 -m zipfile -e C.zip .; rm C.zip; mv B.gb A.gb|A.gb|abcde',
    'mv A.gb D.gb|D.gb|abcdef',
  ],
  'follows a disc with its tracks, and through conversions': [
    'rom A.bin; cue A.cue A.bin|A.cue|a',
    'mkdir B; mv A.bin B/B.bin; rm A.cue; cue B/B.cue B.bin|B/B.cue|ab',
    'mv B ..; rom B.chd|B.chd|abc',
    'rm B.chd; mv ../B/* .|B.cue|abcd',
    'rm B.*; rom B.chd|B.chd|abcde',
  ],
  "follows by an earlier release's records": [
    'rom A.gb; truncate -s 40M A.gb|A.gb|a',
    'as_released; zip B.zip A.gb|B.zip|ab',
    'rom C.gb; zip C.zip C.gb|C.zip|c',
    'as_released; python3 -m zipfile -e C.zip .; rm C.zip|C.gb|cd',
  ],
  'follows two ROMs that swap their names': [
    'rom A.gb B.gb|A.gb|a',
    '|B.gb|b',
    'mv A.gb x; mv B.gb A.gb; mv x B.gb|A.gb|bc',
    '|B.gb|ad',
    '|A.gb|bce',
  ],
  'does not pass to a namesake': [
    'rom A.gb A.iso A.chd|A.gb|a',
    'rom A.gb; zip A.zip A.gb|A.zip|b',
    'rom A.gbc|A.gbc|c',
    '|A.iso|d',
    '|A.chd|e',
  ],
  'does not pass to a second copy': ['rom A.gb|A.gb|a', 'cp A.gb B.gb|B.gb|b', 'rm A.gb|B.gb|bc'],
  'does not pass to a disc with an equal sheet': [
    'rom 1.bin; cue Ant.cue 1.bin|Ant.cue|a',
    'as_released; rom 1.bin; mv Ant.cue Bee.cue|Bee.cue|b',
  ],
  'stays if two could be meant': [
    'rom A.gb A.gbc|A.gb|a',
    '|A.gbc|b',
    'mv A.* ..; rom A.7z|A.7z|c',
    'mv ../A.* .|A.gb|ad',
  ],
  'survives a wrong guess': [
    'rom A.iso|A.iso|a',
    'mv A.iso ..; rom A.chd|A.chd|ab',
    'mv ../A.iso .|A.iso|ac',
    '|A.chd|abd',
  ],
  'does not overwrite one that the menu has made': [
    'rom A.gb|A.gb|a',
    'mv A.gb B.gb; printf menu >$saves/roms/B.srm|B.gb|menub',
  ],
}

for (const [title, steps] of Object.entries(STORIES)) {
  test(`a save ${title}`, () => {
    for (const step of steps) {
      const [change = '', rom = '', save] = step.split('|')
      sh(change)
      assert.equal(play(rom), save, step)
    }
  })
}

test('the library tells a namesake that the sandbox hides from a ROM that is gone', () => {
  sh('rom A.iso B.iso')
  for (const rom of ['A.iso', 'B.iso']) play(rom)
  sh('rm *; rom A.chd B.chd')
  const env = { RETROARCH_MISSING_ROMS: JSON.stringify([join(root, 'roms/B.iso')]) }
  assert.deepEqual([play('A.chd', { env }), play('B.chd', { env })], ['c', 'bd'])
})

test('a zipped DS ROM gets an upload under the name that its core reads, and keeps it in another core', () => {
  sh('rom A.nds; zip A.zip A.nds; mkdir -p ../home/.nestri-uploads; printf up >../home/.nestri-uploads/game')
  const env = sessionEnv({ game: 'game', room: 'room', fresh: false, copiedBy: 'runner' })
  assert.equal(play('A.zip', { env, core: '/cores/desmume_libretro.so', suffix: '.dsv' }), 'upa')
  sh('cd $saves/roms; touch -d @1 *; echo "|<--Snip above here" >>A.dsv')
  assert.equal(play('A.zip', { env, core: 'melonds', suffix: '.sav' }), 'upab')
})
