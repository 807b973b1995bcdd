// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { prepareDoom } from './doom-gamepad.ts'

test("Doom's exit screen does not delay the end of the demo, unless the player's settings ask for it", (t) => {
  const data = mkdtempSync(join(tmpdir(), 'nestri-doom-'))
  t.after(() => rmSync(data, { recursive: true }))
  const file = join(data, 'chocolate-doom', 'chocolate-doom.cfg')
  const prepared = (before?: string): string => {
    if (before !== undefined) writeFileSync(file, before)
    prepareDoom(['chocolate-doom'], { XDG_DATA_HOME: data })
    return readFileSync(file, 'utf8')
  }
  assert.match(prepared(), /^show_endoom 0$/m)
  assert.match(prepared('joystick_index 0\n'), /^joystick_index 0\n+show_endoom 0\n$/)
  assert.equal(prepared('show_endoom    1\n'), 'show_endoom    1\n')
})

test("does not write Doom's settings through a link that the game has left", (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'nestri-doom-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const [HOME, outside] = [join(folder, 'home'), join(folder, 'outside')]
  const file = join(HOME, '.local/share/chocolate-doom/chocolate-doom.cfg')
  prepareDoom(['chocolate-doom'], { HOME })
  writeFileSync(outside, 'mine')
  rmSync(file)
  symlinkSync(outside, file)
  prepareDoom(['chocolate-doom'], { HOME })
  assert.equal(readFileSync(outside, 'utf8'), 'mine')
})

test("Doom's settings name the gamepad as the system's SDL does, also in a home from another system", (t) => {
  const data = mkdtempSync(join(tmpdir(), 'nestri-doom-'))
  t.after(() => rmSync(data, { recursive: true }))
  const file = join(data, 'chocolate-doom', 'chocolate-doom.cfg')
  const guidWith = (library: string): string | undefined => {
    writeFileSync(join(data, library), '')
    prepareDoom(['chocolate-doom'], { XDG_DATA_HOME: data }, [join(data, library)])
    return /^joystick_guid +"(\w+)"$/m.exec(readFileSync(file, 'utf8'))?.[1]
  }
  const [debian12, debian13] = ['libSDL2-2.0.so.0.2600.5', 'libSDL2-2.0.so.0.3200.4']
  assert.equal(guidWith(debian12), '030003f05e0400008e02000010010000')
  assert.equal(guidWith(debian13), '030081b85e0400008e02000010010000')
  assert.equal(guidWith(debian12), '030003f05e0400008e02000010010000')
  writeFileSync(file, 'joystick_guid "0300abcd"\n')
  assert.equal(guidWith(debian13), '0300abcd')
})
