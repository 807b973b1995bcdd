// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { MAX_READ_BYTES, romVersion } from './rom-version.ts'
import { romAt } from './roms.ts'

const CARTRIDGE = 'truncate -s 17M a.gba'
const DISC = `truncate -s ${MAX_READ_BYTES + 1} a.bin; touch -d yesterday a.bin; echo 'FILE "a.bin" BINARY' >a.cue`
const patchAtEnd = (file: string) => `printf x | dd of=${file} bs=1 seek=17000000 conv=notrunc status=none`

for (const { title, make, from, change, to = from, isSame } of [
  { title: 'a renamed cartridge', make: CARTRIDGE, from: 'a.gba', change: 'mv a.gba b.gba', to: 'b.gba', isSame: true },
  {
    title: 'a zipped cartridge',
    make: CARTRIDGE,
    from: 'a.gba',
    change: 'python3 -m zipfile -c a.zip a.gba',
    to: 'a.zip',
    isSame: true,
  },
  { title: 'a cartridge with another end', make: CARTRIDGE, from: 'a.gba', change: patchAtEnd('a.gba'), isSame: false },
  { title: 'a second patch', make: 'touch a.gb a.bps', from: 'a.gb', change: 'echo x >a.bps1', isSame: false },
  { title: 'a renamed cue sheet', make: DISC, from: 'a.cue', change: 'mv a.cue b.cue', to: 'b.cue', isSame: true },
  { title: 'a disc that was patched in place', make: DISC, from: 'a.cue', change: patchAtEnd('a.bin'), isSame: false },
]) {
  test(`${title} is ${isSame ? 'the same' : 'another'} version`, () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-version-'))
    const versionAfter = (script: string, name: string) => {
      execFileSync('sh', ['-ec', script], { cwd: folder.path })
      return romVersion(romAt(join(folder.path, name)), '/nonexistent', [])?.id ?? assert.fail('no version')
    }
    assert.equal(versionAfter(make, from) === versionAfter(change, to), isSame)
  })
}
