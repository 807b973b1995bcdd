// SPDX-License-Identifier: Apache-2.0
// Game launchers on one machine. A script that calls bubblewrap stands in for Steam, and Chromium for Heroic.

import assert from 'node:assert/strict'
import { globSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import {
  CHROMIUM,
  descendants,
  LONG,
  NODE,
  openReceiver,
  openRelay,
  openRunner,
  ROOT,
  runnerEnv,
  startProgram,
} from '../support/index.ts'
import type { Program, Receiver, Relay } from '../support/index.ts'
import { pressRom, SAVED_PRESS } from '../support/launchers/press-rom.ts'
import { fillLibrary, playInSandbox, pressUntil } from '../support/launchers/sandboxed-games.ts'
import { installPackages } from '../support/real-games.ts'

const SMALL = { RESOLUTION: '640x360', FRAMERATE: '10', NESTRI_CAPTURE: 'x11', NESTRI_GRACE: '2' }
/** An ordinary user who can create no user namespace, as in a container with the default seccomp profile. */
const CONFINED = ['--unshare-user', '--disable-userns', '--uid', '1000', '--gid', '1000', '--dev-bind', '/', '/']

let relay: Relay
let folder: string

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'nestri-launchers-'))
  relay = await openRelay({ NESTRI_WORKERS: '1' })
})
after(async () => {
  await relay?.[Symbol.asyncDispose]()
  await rm(folder, { recursive: true, force: true })
})

async function makeFolder(name: string): Promise<string> {
  await mkdir(join(folder, name))
  return join(folder, name)
}

async function joinAsPlayer(room: string): Promise<Receiver> {
  const [, token = ''] = (await relay.link(room, 'player')).split('#token=')
  return openReceiver({ url: relay.url, room, token, role: 'player' })
}

async function startConfined(room: string, env: Readonly<Record<string, string>>): Promise<Program> {
  const runner = [NODE, '--conditions=source', join(ROOT, 'streamer/src/runner/main.ts')]
  const all = await runnerEnv(relay, { room, env: { ...SMALL, HOME: await makeFolder(room), ...env } })
  const program = startProgram({ name: room, command: 'bwrap', args: [...CONFINED, ...runner], env: all })
  return {
    ...program,
    // bwrap passes no signal on, and would end while the game still writes to its home.
    [Symbol.asyncDispose]: async () => {
      for (const pid of descendants(program.child.pid ?? 0, /^(?!bwrap).*runner\/main/)) process.kill(pid, 'SIGTERM')
      await program.child.exited
    },
  }
}

test("games of 64 and 32 bits in a launcher's sandbox find the library and the player's gamepad", async () => {
  const [library, home] = [await makeFolder('library'), await makeFolder('home')]
  await fillLibrary(library)
  const env = { ...SMALL, HOME: home, NESTRI_FLAVOR: 'lutris', ROOM_LIBRARY: library }
  await using _runner = await openRunner(relay, { room: 'sandbox', game: `sh ${library}/play.sh`, env })
  using player = await joinAsPlayer('sandbox')
  const read = async (file: string): Promise<string> => await readFile(join(home, file), 'utf8').catch(() => '')
  await playInSandbox(player, read)
  assert.match(await read('bus'), /string "org\.freedesktop\.DBus"/, 'the launcher has a session bus')
})

test('a room whose sandbox is refused ends with ERR_SANDBOX before its game starts', async () => {
  await using runner = await startConfined('refused', { NESTRI_ALLOW_SANDBOX: 'true', NESTRI_LAUNCH_CMD: 'true' })
  assert.equal((await runner.child.exited).code, 69, runner.lines.join('\n'))
  const output = runner.lines.join('\n')
  assert.match(output, /^the game cannot create its sandbox: bwrap: .*namespace.* \(ERR_SANDBOX\)\n.*docs\/steam\.md/m)
  assert.doesNotMatch(output, /"step":"game"/)
})

test('Heroic opens its window where namespaces are refused, instead of ending with "No usable sandbox"', async () => {
  const programs = await makeFolder('programs')
  const offline = '--disable-background-networking --disable-component-update --host-resolver-rules="MAP * ~NOTFOUND"'
  const script = `#!/bin/sh\nexec ${CHROMIUM} "$@" ${offline} --no-first-run --disable-gpu about:blank\n`
  await writeFile(join(programs, 'heroic'), script, { mode: 0o755 })
  const env = { NESTRI_FLAVOR: 'heroic', PATH: `${programs}:/usr/bin:/bin` }
  await using runner = await startConfined('heroic', env)
  const state = (): string | undefined => /"step":"game","state":"(ready|failed|ended)"/.exec(runner.lines.join())?.[1]
  const first = await waitFor(state, { what: "Heroic's window", deadlineMs: 90_000 })
  assert.equal(first, 'ready', runner.lines.join('\n'))
  assert.match(runner.lines.join('\n'), /games that use Proton need a sandbox, which is refused here/)
})

test('RetroArch plays a ROM with the gamepad, without any setting', {
  skip: !LONG && 'it is installed for npm run verify:long',
}, async () => {
  await installPackages(['retroarch', 'libretro-gambatte'])
  const home = await makeFolder('retro')
  await writeFile(join(home, 'press.gb'), pressRom())
  const game = `retroarch --fullscreen -L gambatte ${home}/press.gb`
  const env = { ...SMALL, HOME: home, NESTRI_FLAVOR: 'retroarch' }
  await using _runner = await openRunner(relay, { room: 'retro', game, env })
  using player = await joinAsPlayer('retro')
  await pressUntil(player, 'the save', async () => {
    const [save] = globSync(`${home}/{,.config/retroarch/**/}press.srm`)
    return save !== undefined && (await readFile(save, 'latin1')).startsWith(SAVED_PRESS)
  })
})
