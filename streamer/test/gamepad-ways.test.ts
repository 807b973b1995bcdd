// SPDX-License-Identifier: Apache-2.0
// The ways by which games reach a gamepad: libc, sysfs and libudev, in 64 and 32 bits, also in a sandbox.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { existsSync, readdirSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, afterEach, beforeEach, describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { encodeInput } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { outputOf, Reader } from './support/gamepad-reader.ts'
import { openGamepadRig } from './support/gamepad-rig.ts'
import { addMachineDevice, addMachineGamepad } from './support/input-machine.ts'

const SOURCE = fileURLToPath(new URL('support/gamepad-ways.c', import.meta.url))
const NAME = 'Microsoft X-Box 360 pad'
/** What `files event0` prints. */
const BY_FILES = `open: ${NAME}
openat in the folder: ${NAME}
open with extra slashes: ${NAME}
fopen: ${NAME}
stat: device 13:64
lstat: device 13:64
fstat: device 13:64
fstatat: device 13:64
fstatat in the folder: device 13:64
statx: device 13:64
access: /dev/input/event0
faccessat: /dev/input/event0
realpath: /dev/input/event0
glob: /dev/input/event0
readdir: /dev/input/event0
realpath in sysfs: /sys/devices/nestri/gamepad0/input/input0/event0
name in sysfs: ${NAME}
number in sysfs: 13:64
procfs: I: Bus=0003 Vendor=045e Product=028e Version=0110
`
/** What `udev input` prints with one gamepad. */
const BY_UDEV = `found input0 joystick
found /dev/input/event0 joystick 045e event0
found /dev/input/js0 joystick 045e js0
listening
`

const programs = await mkdtemp(join(tmpdir(), 'nestri-ways-'))
after(async () => await rm(programs, { recursive: true }))

async function compile(flags: string): Promise<string> {
  const program = join(programs, `ways${flags.replaceAll(/\W/g, '')}`)
  if (!existsSync(program)) await promisify(execFile)('/usr/bin/gcc', [SOURCE, '-o', program, ...flags.split(' ')])
  return program
}

const ways = await compile('-O0')
let rig: Awaited<ReturnType<typeof openGamepadRig>>
let seq = 0
beforeEach(async () => {
  rig = await openGamepadRig()
})
afterEach(async () => await rig[Symbol.asyncDispose]())

function move(viewer: string, x = 0): void {
  const state = { pad: 0, buttons: 0, sticks: [x, 0, 0, 0], triggers: [0, 0] } as const
  assert.ok(rig.session.injectInput(viewer, encodeInput({ type: 'pad', ...state, seq: ++seq })))
}

/** The first player takes the gamepad that is there from the start. */
function plugInSecond(): void {
  move('anna')
  move('ben')
}

const only32 = { skip: process.arch !== 'x64' && 'only PCs have both word sizes' }
const BUILDS = [
  { what: '64-bit programs', flags: '-O0' },
  { what: 'fortified programs', flags: '-O1 -D_FORTIFY_SOURCE=2 -D_FILE_OFFSET_BITS=64' },
  { what: '32-bit programs', flags: '-m32', ...only32 },
  { what: '32-bit programs for large files', flags: '-m32 -D_FILE_OFFSET_BITS=64', ...only32 },
  { what: '32-bit programs with 64-bit time', flags: '-m32 -D_FILE_OFFSET_BITS=64 -D_TIME_BITS=64', ...only32 },
]

for (const { what, flags, ...options } of BUILDS) {
  test(`${what} find a gamepad with fopen, glob, statx, realpath and the like, and in sysfs`, options, async () => {
    assert.equal(await outputOf(rig.gamepads, [await compile(flags), 'files', 'event0']), BY_FILES)
  })
}

for (const [node, flags, waiting, options] of [
  ['event0', '-O0', 20, {}],
  ['event0', '-m32', 20, only32],
  // It begins with the state of 11 buttons and 8 axes, and has no SYN_REPORT.
  ['js0', '-O0', 29, {}],
] as const) {
  test(`one read of ${node} returns all events that fit (${flags})`, options, async () => {
    await using reader = new Reader(rig.gamepads, [await compile(flags), 'read', node])
    await reader.says(/open/)
    await using witness = new Reader(rig.gamepads, ['stdbuf', '-oL', 'evtest', '/dev/input/event0'])
    await witness.says(/Testing/)
    for (let step = 1; step <= 10; step++) move('anna', 1_000 * step)
    await witness.says(/value 10000\n.*SYN_REPORT/)
    // The server takes messages in order, so all readers have their events once it has taken this one.
    move('ben')
    await waitFor(() => rig.session.stats().gamepads.length === 2, { what: 'the server', deadlineMs: 5_000 })
    reader.child.stdin?.end('3 64\n')
    await reader.closed
    assert.equal(reader.said, `open\n3 of 3\n${waiting - 3} of 64\n`)
  })
}

const has32BitUdev = existsSync('/usr/lib/i386-linux-gnu/libudev.so.1')
for (const { what, flags, ...options } of [
  { what: 'linked', flags: '-DLINKED -ludev' },
  { what: 'loaded by dlopen', flags: '-O0' },
  { what: 'with 32 bits', flags: '-m32', skip: !has32BitUdev && 'libudev1:i386 is not installed' },
]) {
  test(`libudev, ${what}, lists gamepads and reports those that come and go`, options, async () => {
    await using reader = new Reader(rig.gamepads, [await compile(flags), 'udev', 'input'])
    await reader.says(/listening/)
    assert.equal(reader.said, BY_UDEV)
    assert.ok(readdirSync(`/proc/${reader.child.pid}/fd`).length < 50, 'closed monitors left descriptors open')
    plugInSecond()
    await reader.says(
      /add input1 joystick\nadd \/dev\/input\/event1 joystick 045e\nadd \/dev\/input\/js1 joystick 045e/,
    )
    await rig.server[Symbol.asyncDispose]()
    for (const name of ['event0', 'js0', 'input0', 'input1']) await reader.says(new RegExp(`remove .*${name} joystick`))
    assert.doesNotMatch(reader.said, /no event/)
    assert.equal(
      await outputOf(rig.gamepads, ['ls', '-A', '/dev/input', '/sys/class/input']),
      '/dev/input:\n\n/sys/class/input:\n',
    )
  })
}

test('a monitor of another subsystem does not wake up for gamepads', async () => {
  await using other = new Reader(rig.gamepads, [ways, 'udev', 'mem'])
  await using input = new Reader(rig.gamepads, [ways, 'udev', 'input'])
  for (const reader of [other, input]) await reader.says(/listening/)
  plugInSecond()
  await input.says(/add \/dev\/input\/js1/)
  assert.match(other.said, /^found \/dev\/null$[^]*listening\n$/m)
})

test('sysfs gives the capabilities that the device itself reports', async () => {
  await using evtest = new Reader(rig.gamepads, ['stdbuf', '-oL', 'evtest', '/dev/input/event0'])
  await evtest.says(/Testing/)
  const numbers = (text: string, word: string): number[] =>
    [...text.matchAll(new RegExp(`Event ${word} (\\d+)`, 'g'))].map(([, code]) => Number(code))
  const [, , key = '', abs = '', ff = ''] = evtest.said.split(/(?=Event type)/)
  const reported = { key: numbers(key, 'code'), abs: numbers(abs, 'code'), ff: numbers(ff, 'code') }
  for (const [kind, codes] of Object.entries({ ev: numbers(evtest.said, 'type'), ...reported })) {
    const words = await outputOf(rig.gamepads, ['cat', `/sys/class/input/js0/device/capabilities/${kind}`])
    const bits = words.split(' ').reduce((sum, word) => (sum << 64n) | BigInt(`0x${word}`), 0n)
    assert.equal(
      bits,
      codes.reduce((sum, code) => sum | (1n << BigInt(code)), 0n),
      kind,
    )
  }
})

describe("the machine's own devices", () => {
  const machine = join(programs, 'machine')
  addMachineGamepad(machine, 9, '3/54c/ce6/8111')
  addMachineDevice(machine, 'hidraw', '/devices/virtual/hidraw/hidraw0', 'MAJOR=240\nMINOR=0\nDEVNAME=hidraw0\n')
  addMachineDevice(machine, 'sound', '/devices/virtual/sound/card0', '')
  // Events stay within the new network namespace.
  const isolated = '--dev-bind / / --unshare-user --unshare-net --uid 0 --cap-add CAP_NET_ADMIN --die-with-parent'
  const onMachine = (script: string): string[] => [
    ...['bwrap', ...isolated.split(' '), '--unshare-pid', '--bind', join(machine, 'sys'), '/sys'],
    ...['--bind', join(machine, 'dev'), '/dev', '--dev-bind', '/dev/null', '/dev/null'],
    ...['sh', '-c', script, ways],
  ]
  const outside = { env: { SYSTEMD_DEVICE_VERIFY_SYSFS: '0' } }

  test('are hidden from libc and sysfs', async () => {
    const look = onMachine(
      '$0 files event9; for path in /dev/hidraw0 /sys/class/hidraw/*; do test -e $path && echo $path; done',
    )
    assert.match(
      await outputOf(outside, look),
      /^fopen: no gamepad$[^]*^glob: \/dev\/input\/event9$[^]*hidraw0\n.*hidraw0/m,
    )
    const hidden = BY_FILES.replaceAll(/^(?!procfs)(.*?): .*$/gm, '$1: -')
    assert.equal(await outputOf(rig.gamepads, look), hidden)
  })

  test("are hidden from libudev's lists, which keep other subsystems", async () => {
    const lists = async (seen: { env: Record<string, string> }, subsystem: string): Promise<string> => {
      await using reader = new Reader(seen, onMachine(`$0 udev ${subsystem}`))
      await reader.says(/listening/)
      return reader.said
    }
    assert.equal(await lists(outside, 'hidraw'), 'found /dev/hidraw0\nlistening\n')
    assert.equal(await lists(rig.gamepads, 'hidraw'), 'listening\n')
    assert.equal(await lists(rig.gamepads, 'input'), BY_UDEV)
    assert.equal(await lists(rig.gamepads, 'sound'), 'found card0\nlistening\n')
  })

  test('are hidden from monitors, which keep other subsystems', async () => {
    // libudev listens only if udevd seems to run.
    const script = `$0 udev all & while read event; do LD_PRELOAD= $0 announce $event; done`
    const command = onMachine(script).toSpliced(-4, 0, '--tmpfs', '/run', '--dir', '/run/udev/control')
    const events = async (seen: { env: Record<string, string> }): Promise<string[]> => {
      await using reader = new Reader(seen, command)
      await reader.says(/listening/)
      reader.child.stdin?.write('input /devices/input7\nhidraw /devices/hidraw7\ndrm /devices/card7\n')
      await reader.says(/card7/)
      return reader.said.match(/^add .*/gm) ?? []
    }
    assert.deepEqual(await events(outside), ['add input7', 'add hidraw7', 'add card7'])
    assert.deepEqual(await events(rig.gamepads), ['add card7'])
  })
})

for (const where of ['its own path', '/run/gamepads']) {
  test(`a sandbox that has only the gamepads' folder, at ${where}, finds them`, async () => {
    const { folder, env } = rig.gamepads
    const inside = where.startsWith('/') ? where : folder
    const system = ['/usr', '/lib', '/lib32', '/lib64', '/etc', '/sys', programs].flatMap((path) => [
      '--ro-bind-try',
      path,
      path,
    ])
    const sandbox = [
      ...['bwrap', ...system, '--dev', '/dev', '--proc', '/proc', '--die-with-parent', '--bind', folder, inside],
      ...Object.entries(env).flatMap(([name, value]) => ['--setenv', name, value.replace(folder, inside)]),
    ]
    for (const flags of only32.skip === false ? ['-O0', '-m32'] : ['-O0']) {
      assert.equal(await outputOf(rig.gamepads, [...sandbox, await compile(flags), 'files', 'event0']), BY_FILES)
    }
    await using reader = new Reader(rig.gamepads, [...sandbox, ways, 'udev', 'input'])
    await reader.says(/listening/)
    plugInSecond()
    await reader.says(new RegExp(`^${BY_UDEV}[^]*add /dev/input/event1`))
  })
}
