// SPDX-License-Identifier: Apache-2.0
// What games see of uinput gamepads: the room's and Steam Input's, but not the machine's. Plain files play the kernel.

import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { GamepadHotplug, ROOT } from '../src/runner/game/gamepad-hotplug.ts'
import { addMachineGamepad } from './support/input-machine.ts'

const STEAM_INPUT = '3/28de/11ff/1'

test("with uinput, Steam Input's gamepads are shown beside the room's, and the machine's own are not", async (t) => {
  const machine = mkdtempSync(join(tmpdir(), 'nestri-hotplug-'))
  t.after(() => rmSync(machine, { recursive: true }))
  const folder = join(machine, 'room')
  mkdirSync(folder)
  const errors: unknown[] = []
  using _ = new GamepadHotplug(folder, (error) => errors.push(error), machine)
  const shows = async (...numbers: number[]): Promise<void> => {
    const nodes = numbers.map((number) => `event${number}`)
    const expected = [ROOT, ...nodes, ...nodes, ...numbers.map((number) => `input${number}`)].join()
    const listed = (): string =>
      [folder, join(folder, ROOT, 'sys/class/input')].flatMap((path) => readdirSync(path)).join()
    await waitFor(() => listed() === expected, { what: expected, deadlineMs: 5_000 })
  }

  addMachineGamepad(machine, 3, '3/54c/ce6/8111')
  addMachineGamepad(machine, 4, '3/45e/28e/110')
  symlinkSync(join(machine, 'dev/input/event4'), join(folder, 'event4'))
  await shows(4)
  addMachineGamepad(machine, 5, STEAM_INPUT)
  await shows(4, 5)
  const database = readFileSync(join(folder, ROOT, 'run/udev/data/c13:69'), 'utf8')
  assert.match(database, /^E:ID_INPUT_JOYSTICK=1$[^]*^E:ID_VENDOR_ID=28de$/m)

  rmSync(join(machine, 'dev/input/event5'))
  await shows(4)
  addMachineGamepad(machine, 6, STEAM_INPUT)
  await shows(4, 6)
  rmSync(join(folder, 'event4'))
  await shows()
  assert.deepEqual(errors, [])
})
