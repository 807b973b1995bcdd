// SPDX-License-Identifier: Apache-2.0
// Where the preload library is installed. Scripts play the loaders of other distributions.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { installGamepadLibrary } from '../src/system/gamepad-library.ts'
import type { Loader } from '../src/system/gamepad-library.ts'

const folder = mkdtempSync(join(tmpdir(), 'nestri-library-'))
after(() => rmSync(folder, { recursive: true }))

function loader(script: string, build = 'libnestri-pads.so'): Loader {
  const path = join(mkdtempSync(join(folder, 'loader-')), 'ld.so')
  writeFileSync(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  return { path, build }
}

for (const [system, lib64, lib32] of [
  ['Arch', 'lib', 'lib32'],
  ['Fedora', 'lib64', 'lib'],
] as const) {
  test(`on ${system}, each word size finds its library at $LIB`, { skip: process.arch !== 'x64' }, () => {
    const preload = installGamepadLibrary(join(folder, system), [
      loader(`echo 'dl_dst_lib="${lib64}"'`),
      loader(`echo 'dl_dst_lib="${lib32}"'`, 'libnestri-pads-32.so'),
    ])
    // EI_CLASS of the ELF header.
    const bitsAt = (lib: string): number => 32 * readFileSync(preload.replace('$LIB', lib)).readUInt8(4)
    assert.deepEqual([bitsAt(lib64), bitsAt(lib32)], [64, 32])
    assert.deepEqual([bitsAt('lib/x86_64-linux-gnu'), bitsAt('lib/i386-linux-gnu')], [64, 32], 'in a Flatpak')
  })
}

test("a missing 32-bit loader is no error, but the machine's own must answer", () => {
  const missing = { path: join(folder, 'missing'), build: 'libnestri-pads-32.so' }
  assert.match(installGamepadLibrary(join(folder, 'only64'), [loader(`echo 'dl_dst_lib="lib"'`), missing]), /\$LIB/)
  assert.throws(() => installGamepadLibrary(join(folder, 'old'), [loader('exit 1')]), /ld\.so .* needs glibc 2\.33/)
})

test("the rest of a loader's diagnostics is not waited for", () => {
  const slow = loader(`echo 'dl_dst_lib="lib"'; printf '%4000s' ''; sleep 5 >&- 2>&-; touch "$0.finished"`)
  assert.match(installGamepadLibrary(join(folder, 'slow'), [slow]), /\$LIB/)
  assert.ok(existsSync(join(folder, 'slow/lib/libnestri-pads.so')))
  assert.ok(!existsSync(`${slow.path}.finished`))
})

test('the library loads from a folder that is mounted noexec', () => {
  const module = JSON.stringify(import.meta.resolve('../src/system/gamepad-library.ts'))
  const install = `console.log((await import(${module})).installGamepadLibrary(process.argv[1]))`
  const script = `mount -t tmpfs -o noexec none "$0" &&
    LD_PRELOAD=$("$1" --conditions=source --input-type=module -e "$2" "$0") cat /proc/self/maps`
  const args = ['--map-root-user', '--mount', 'sh', '-c', script, folder, process.execPath, install]
  assert.match(execFileSync('unshare', args, { encoding: 'utf8' }), /r-xp .*libnestri-pads\.so/)
})
