// SPDX-License-Identifier: Apache-2.0
// Gamepads as programs of others read them: those that Debian has for looking at pads, and SDL's own test.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { readdir, readlink } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { promisify } from 'node:util'
import { encodeInput, GAMEPAD_BUTTONS } from '@nestri/protocol'
import type { GamepadButtonName, GamepadState } from '@nestri/protocol'
import { findProgram, pause, waitFor } from '@nestri/runtime'
import type { NativeSession } from '../src/addon/addon.ts'
import type { Gamepads } from '../src/runner/game/gamepads.ts'
import { ordinaryEnv } from './support/environment.ts'
import { outputOf, Reader } from './support/gamepad-reader.ts'
import { openGamepadRig } from './support/gamepad-rig.ts'

/** SDL's own tests, and what they say of a pad that comes and of one that is played. Debian 12 has no third version. */
const SDL_TESTS = [
  {
    version: 2,
    program: '/usr/libexec/installed-tests/SDL2/testjoystick',
    comes: /Joystick device 1 added/,
    isPlayed: /[Bb]utton 0 (down|pressed)/,
  },
  {
    version: 3,
    program: '/usr/libexec/installed-tests/SDL3/testcontroller',
    comes: /Gamepad \d+ added[^]*Gamepad \d+ added[^]*Player index: 1/,
    // It draws the buttons and says nothing of them.
    isPlayed: /Opened gamepad X360 Controller/,
  },
]
const REST: GamepadState = { buttons: 0, sticks: [0, 0, 0, 0], triggers: [0, 0] }

let rig: Awaited<ReturnType<typeof openGamepadRig>>
let folder: string
let gamepads: Gamepads
let session: NativeSession
let seq = 0

// Gamepads are never unplugged, so each test has a server of its own, with one gamepad from the start.
beforeEach(async () => {
  rig = await openGamepadRig()
  ;({ folder, gamepads, session } = rig)
})

afterEach(async () => await rig[Symbol.asyncDispose]())

function move(viewer: string, state: Partial<GamepadState>, pad = 0): void {
  const message = encodeInput({ type: 'pad', pad, ...REST, ...state, seq: ++seq })
  assert.ok(session.injectInput(viewer, message))
}

function buttons(...names: GamepadButtonName[]): Partial<GamepadState> {
  return { buttons: names.reduce((bits, name) => bits | (1 << GAMEPAD_BUTTONS.indexOf(name)), 0) }
}

function unplug(viewer: string, pad = 0): void {
  assert.ok(session.injectInput(viewer, encodeInput({ type: 'unplug', pad, seq: ++seq })))
}

/** The server is another process. It takes messages in order, so it has taken all that were sent before the last gamepad's. */
async function plugged(count: number): Promise<void> {
  await waitFor(() => session.stats().gamepads.length === count, { what: `${count} gamepads`, deadlineMs: 5_000 })
}

test('evtest sees an Xbox 360 pad, reads what a player does, and keeps it until the room ends', async () => {
  move('anna', {})
  await using reader = new Reader(gamepads, ['stdbuf', '-oL', 'evtest', '/dev/input/event0'])
  await reader.says(/Testing/)
  assert.match(reader.said, /Input device ID: bus 0x3 vendor 0x45e product 0x28e version 0x110/)
  assert.match(reader.said, /Input device name: "Microsoft X-Box 360 pad"/)
  assert.match(reader.said, /Event code 304 \(BTN_SOUTH\)[^]*Event code 318 \(BTN_THUMBR\)/)
  assert.match(reader.said, /\(ABS_RZ\)\s+Value\s+0\s+Min\s+0\s+Max\s+255/)
  move('anna', { ...buttons('south', 'up'), sticks: [-32768, 0, 0, 12345], triggers: [0, 255] })
  await reader.says(/\(BTN_SOUTH\), value 1[^]*\(ABS_X\), value -32768[^]*\(ABS_RY\), value 12345[^]*SYN_REPORT/)
  assert.match(reader.said, /\(ABS_RZ\), value 255[^]*\(ABS_HAT0Y\), value -1/)
  unplug('anna')
  await reader.says(/\(BTN_SOUTH\), value 0/)
  move('anna', buttons('east'), 1)
  await reader.says(/\(BTN_EAST\), value 1/)
  await Promise.all([once(reader.child, 'close'), rig.server[Symbol.asyncDispose]()])
  assert.match(reader.said, /No such device/)
})

test('jstest reads the old interface, with the state from before it was opened', async () => {
  move('anna', { ...buttons('east'), triggers: [255, 0] })
  move('ben', {})
  await plugged(2)
  await using reader = new Reader(gamepads, ['stdbuf', '-o0', 'jstest', '--event', '/dev/input/js0'])
  await reader.says(/Event: type 129, time \d+, number 1, value 1/)
  assert.match(reader.said, /Joystick \(Microsoft X-Box 360 pad\) has 8 axes \(X, Y, Z, Rx, Ry, Rz, Hat0X, Hat0Y\)/)
  await reader.says(/type 130, time \d+, number 2, value 32767/)
  move('anna', { sticks: [0, 20_000, 0, 0] })
  await reader.says(/type 1, time \d+, number 1, value 0/)
  await reader.says(/type 2, time \d+, number 1, value 20028/)
})

/** Games may clear the variable that keeps SDL from asking udev. */
const SDL_WAYS = [
  { way: '', prefix: [] },
  { way: ' through udev', prefix: ['env', '--unset=SDL_JOYSTICK_DISABLE_UDEV'] },
]
for (const { version, program, comes, isPlayed, way, prefix } of SDL_TESTS.flatMap((sdl) =>
  SDL_WAYS.map((how) => ({ ...sdl, ...how })),
)) {
  const skip = !existsSync(program) && 'it is not installed'
  test(`SDL ${version} finds a pad that comes later${way}, and two players have one each`, { skip }, async () => {
    await using reader = new Reader(gamepads, [...prefix, 'stdbuf', '-oL', program], {
      SDL_VIDEODRIVER: 'dummy',
      SDL_JOYSTICK_ALLOW_BACKGROUND_EVENTS: '1',
    })
    await waitFor(() => reader.child.pid !== undefined, { what: 'SDL', deadlineMs: 1_000 })
    move('anna', {})
    move('ben', {})
    await waitFor(
      () => session.stats().gamepads.length === 2 && session.stats().gamepads.some(({ readers }) => readers > 0),
      {
        what: 'SDL to open a pad',
        deadlineMs: 8_000,
      },
    )
    move('anna', buttons('south'))
    await reader.says(comes)
    await reader.says(isPlayed)
  })

  // xboxdrv 0.8.8 passes no event on in its first minute, so e2e/cluster/launchers.test.ts plays with it.
  test(`SDL ${version} sees the gamepad of xboxdrv come and go${way}`, { skip }, async () => {
    await using game = new Reader(gamepads, [...prefix, 'stdbuf', '-oL', program], { SDL_VIDEODRIVER: 'dummy' })
    await game.says(/(device 0|Gamepad \d+) added/)
    await using remapper = new Reader(gamepads, ['xboxdrv', '--evdev', '/dev/input/event0', '--mimic-xpad'])
    await game.says(/added[^]*(device 1|Gamepad \d+) added/)
    remapper.child.kill('SIGKILL')
    await game.says(/(device|Gamepad) \d+ removed/)
  })
}

const hasUdevadm = findProgram('udevadm', ordinaryEnv()['PATH'] ?? '') !== undefined
test('udevadm finds a pad by its node, and reports one that comes later', {
  skip: !hasUdevadm && 'it is not installed',
}, async () => {
  const info = await outputOf(gamepads, ['udevadm', 'info', '/dev/input/js0'])
  assert.match(info, /^E: DEVNAME=\/dev\/input\/js0$[^]*^E: ID_INPUT_JOYSTICK=1$/m)
  await using monitor = new Reader(gamepads, ['udevadm', 'monitor', '--udev', '--subsystem-match=input'])
  await monitor.says(/UDEV - /)
  move('anna', {})
  move('ben', {})
  await monitor.says(/add +\S+\/input1\/event1 \(input\)/)
})

const hasWine = findProgram('wine', ordinaryEnv()['PATH'] ?? '') !== undefined
test('Wine lists a pad', { skip: !hasWine && 'it is not installed' }, async () => {
  move('anna', {})
  const env = { WINEPREFIX: join(folder, 'wine'), WINEDEBUG: '-all', WINEDLLOVERRIDES: 'mscoree,mshtml=' }
  const key = String.raw`HKLM\SYSTEM\CurrentControlSet\Enum`
  await waitFor(
    async () => {
      await using reader = new Reader(gamepads, ['wine', 'reg', 'query', key, '/s'], env)
      await once(reader.child, 'close')
      return /VID_045E&PID_028E/i.test(reader.said)
    },
    { what: 'the pad in the registry', deadlineMs: 60_000, everyMs: 1_000 },
  )
})

test('who reads too slowly is told that he has missed something, and then how it is', async () => {
  move('anna', {})
  await using event = new Reader(gamepads, ['stdbuf', '-oL', 'evtest', '/dev/input/event0'])
  await using old = new Reader(gamepads, ['stdbuf', '-oL', 'jstest', '--event', '/dev/input/js0'])
  await event.says(/Testing/)
  await old.says(/number 7, value 0/)
  for (const { child } of [event, old]) child.kill('SIGSTOP')
  for (let i = 0; i < 3_000; i++) move('anna', { sticks: [i % 2 === 0 ? -9_000 : 9_000, 0, 0, 0] })
  move('ben', {})
  await plugged(2)
  for (const { child } of [event, old]) child.kill('SIGCONT')
  await pause(200)
  move('anna', { sticks: [-32_768, 0, 0, 0] })
  await event.says(/SYN_DROPPED[^]*\(ABS_X\), value -32768/)
  await old.says(/type 2, [^]*type 130, time \d+, number 0, value (8941[^]*number 0, value )?-32767/)
})

test('a pad stays with its player over a lost connection, and rests meanwhile', async () => {
  move('anna', {})
  move('ben', buttons('south'))
  await plugged(2)
  await using reader = new Reader(gamepads, ['stdbuf', '-oL', 'evtest', '/dev/input/event1'])
  await reader.says(/Testing/)
  session.releaseInput('ben')
  await reader.says(/\(BTN_SOUTH\), value 0/)
  seq = 0
  move('ben', buttons('east'))
  await reader.says(/\(BTN_EAST\), value 1/)
})

const canCompile32 = process.arch === 'x64' && findProgram('gcc', ordinaryEnv()['PATH'] ?? '') !== undefined
test('programs of 32 bits see the same', { skip: !canCompile32 && 'no compiler for them' }, async () => {
  const program = join(folder, 'reader')
  const source = `#include <fcntl.h>
#include <linux/input.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <unistd.h>
int main(void) {
  struct input_event event;
  char name[64] = "";
  int pad = open("/dev/input/event0", O_RDWR);
  ioctl(pad, EVIOCGNAME(sizeof(name)), name);
  printf("%s, %zu bytes\\n", name, sizeof(event));
  fflush(stdout);
  while (read(pad, &event, sizeof(event)) == sizeof(event)) {
    printf("%d %d %d\\n", event.type, event.code, event.value);
    fflush(stdout);
  }
  perror("end");
}`
  await promisify(execFile)('sh', ['-c', `printf '%s' "$0" | /usr/bin/gcc -m32 -x c - -o "$1"`, source, program])
  move('anna', {})
  await using reader = new Reader(gamepads, [program])
  await reader.says(/Microsoft X-Box 360 pad, 16 bytes/)
  move('anna', buttons('north'))
  await reader.says(/1 308 1\n0 0 0/)
  await rig.server[Symbol.asyncDispose]()
  await reader.says(/end: No such device/)
})

const hasUinput = existsSync('/dev/uinput')
test('a pad that the kernel makes is the same to programs, line by line', {
  skip: !hasUinput && 'no uinput',
}, async () => {
  await using kernel = await openGamepadRig({ byKernel: true })
  const { gamepads: made, session: other, warnings } = kernel
  const both = (state: Partial<GamepadState>): void => {
    const message = encodeInput({ type: 'pad', pad: 0, ...REST, ...state, seq: ++seq })
    for (const one of [session, other]) assert.ok(one.injectInput('anna', message))
  }
  both({})
  const nodes = await waitFor(
    async () => {
      const found = (await readdir(made.folder)).filter((name) => !name.startsWith('.')).toSorted()
      return found.length === 2 ? found : undefined
    },
    { what: `two nodes; ${JSON.stringify(warnings)}`, deadlineMs: 5_000 },
  )
  const info = await outputOf(made, ['udevadm', 'info', `/dev/input/${nodes[0]}`])
  assert.match(info, /^P: \/devices\/virtual\/input\/[^]*^E: ID_INPUT_JOYSTICK=1$/m)
  assert.equal(await readlink(join(made.folder, '.uinput')), '/dev/uinput')
  const listed = await outputOf(made, ['ls', '/sys/class/input'])
  assert.match(listed, new RegExp(`^${nodes[0]}\ninput\\d+\n${nodes[1]}\n$`))
  const programs: [command: string[], old: boolean, ready: RegExp, last: RegExp][] = [
    [['evtest'], false, /Testing/, /ABS_HAT0Y\), value -1\n.*SYN_REPORT/],
    [['jstest', '--event'], true, /number 7, value 0/, /type 2, time \S+, number 7, value -32767/],
    [['fftest'], false, /Enter effect number/, /Enter effect number/],
  ]
  for (const [command, isOld, ready, last] of programs) {
    both({})
    const start = (seen: Gamepads, node = ''): Reader =>
      // Its errors among its other lines, in their order.
      new Reader(seen, ['sh', '-c', 'exec "$@" 2>&1', 'sh', 'stdbuf', '-o0', ...command, `/dev/input/${node}`])
    await using own = start(gamepads, isOld ? 'js0' : 'event0')
    await using kernels = start(made, nodes[isOld ? 1 : 0])
    for (const reader of [own, kernels]) await reader.says(ready)
    both({ ...buttons('south', 'up'), sticks: [-32768, 0, 0, 12345], triggers: [0, 255] })
    for (const reader of [own, kernels]) await reader.says(last)
    // What follows is the pad at rest, because nobody moves it any more.
    const [expected, said] = [own, kernels].map(({ said: text }) =>
      text
        .slice(0, (last.exec(text)?.index ?? 0) + (last.exec(text)?.[0].length ?? 0))
        .replaceAll(/time -?[\d.]+/g, 'time')
        .replaceAll(/\/dev\/input\/\w+/g, 'the pad'),
    )
    assert.equal(said, expected)
  }
  await kernel.server[Symbol.asyncDispose]()
  assert.equal(await outputOf(made, ['ls', '-A', '/dev/input']), '')
})

test('where no pad can be plugged in the reason is told, once', async () => {
  await using nowhere = await openGamepadRig({ folder: join(folder, 'nowhere'), atStart: 0 })
  const { session: other, warnings } = nowhere
  for (const count of [1, 2]) other.injectInput('anna', encodeInput({ type: 'pad', pad: 0, ...REST, seq: count }))
  await waitFor(() => warnings.length > 0, { what: 'the reason', deadlineMs: 2_000 })
  await pause(100)
  assert.equal(warnings.length, 1)
  assert.match(warnings[0] ?? '', /nowhere: No such file or directory/)
})
