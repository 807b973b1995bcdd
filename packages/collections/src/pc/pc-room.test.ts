// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { chmodSync, mkdtempDisposableSync, readFileSync, realpathSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { writeFiles } from '../../test/pc-files.ts'
import { readPcGame } from './pc-game.ts'
import type { PcLaunch } from './pc-game.ts'
import { pcRoom } from './pc-room.ts'
import type { PcChoice, PcRoom } from './pc-room.ts'

const WINDOWS: PcLaunch = {
  program: 'bin/a.exe',
  kind: 'windows',
  arguments: ['/x'],
  startFolder: 'bin',
  unexecutable: [],
}
const LINUX: PcLaunch = { ...WINDOWS, program: 'bin/a', kind: 'linux', arguments: [] }

function roomOf(launch: PcLaunch, choice?: PcChoice, folder = '/pc/A'): PcRoom {
  const room = pcRoom(launch, folder, choice)
  return 'problem' in room ? assert.fail(room.problem) : room
}

test("a Windows game gets our Wine, the host's Wine, or Proton", () => {
  assert.deepEqual(roomOf(WINDOWS), {
    flavor: 'windows',
    launchCommand: ['env', '-C', '/pc/A/bin', 'wine', '/pc/A/bin/a.exe', '/x'],
    workingDirectory: '/pc/A',
    env: [],
    allowSandbox: false,
    folders: [],
    pauseWithoutPlayers: true,
  })
  const atTop = { ...WINDOWS, startFolder: '' }
  const wine = roomOf(atTop, { wine: '/opt/w', pauseWithoutPlayers: false })
  assert.deepEqual(
    [wine.launchCommand[0], wine.folders, wine.pauseWithoutPlayers],
    ['/opt/w/bin/wine', ['/opt/w'], false],
  )
  const { launchCommand, env, allowSandbox, folders } = roomOf(atTop, { proton: '/opt/p' })
  assert.deepEqual(
    [launchCommand[0], env, allowSandbox, folders],
    ['umu-run', [{ name: 'PROTONPATH', value: '/opt/p' }], true, ['/opt/p']],
  )
  assert.deepEqual(roomOf(LINUX, { proton: '/opt/p' }), roomOf(LINUX))
})

for (const name of ['a=b', '-i', '$(false) "x'])
  for (const hasMode of [true, false])
    test(`starts a Linux program named ${name} ${hasMode ? 'with' : 'without'} its executable bit`, async () => {
      using temporary = mkdtempDisposableSync(join(realpathSync(tmpdir()), 'nestri-pc-'))
      const program = `${name}/${name}`
      writeFiles(temporary.path, { [program]: '#!/bin/sh\nprintf "%s\\n" "$(pwd)" "$@"\n' })
      if (hasMode) chmodSync(join(temporary.path, program), 0o755)
      const choice = { program, arguments: ['--', 'a b'] }
      const { launch } = await readPcGame(temporary.path, choice)
      const [command = '', ...words] = roomOf(launch ?? assert.fail(), choice, temporary.path).launchCommand
      assert.equal(execFileSync(command, words).toString(), `${temporary.path}/${name}\n--\na b\n`)
    })

for (const [layout, program, mode] of [
  ["Ren'Py", 'lib/py3-linux-x86_64/Story', 0o644],
  ['Java', 'jre/bin/java', 0o644],
  ['a script that has its bit', 'bin/game.x86_64', 0o755],
  ['a helper', 'chrome_crashpad_handler', 0o755],
] as const)
  test(`starts a game whose programs have lost their executable bit: ${layout}`, async () => {
    using temporary = mkdtempDisposableSync(join(realpathSync(tmpdir()), 'nestri-pc-'))
    const tools = Array.from({ length: 40 }, (_, at) => [`jre/bin/a${at}`, '#!/bin/sh\n'] as const)
    const files = { 'start.sh': `#!/bin/sh\nexec ./${program} "$@"\n`, [program]: readFileSync('/usr/bin/echo') }
    writeFiles(temporary.path, { ...Object.fromEntries(tools), ...files })
    chmodSync(join(temporary.path, 'start.sh'), mode)
    const choice = { program: 'start.sh', arguments: Array.from({ length: 20 }, () => 'x') }
    const { launch } = await readPcGame(temporary.path, choice)
    const [command = '', ...words] = roomOf(launch ?? assert.fail(), choice, temporary.path).launchCommand
    assert.equal(String(execFileSync(command, words, { cwd: temporary.path })).trim(), choice.arguments.join(' '))
  })

test('refuses a command that would reach further than the game, or that no room takes', () => {
  const problem = (launch: PcLaunch, choice?: PcChoice) => Object.values(pcRoom(launch, '/pc/A', choice)).join()
  for (const word of ['/pc/B/b.sh', '../B/b', '--x/../../B/b.sh'])
    assert.match(problem({ ...LINUX, arguments: [word] }), /names a file outside the game's folder/)
  assert.match(problem({ ...LINUX, arguments: ['/pc/B/b.sh'] }, { arguments: ['/pc/B/b.sh'] }), /outside/)
  assert.equal(roomOf({ ...LINUX, arguments: ['/dev/null'] }, { arguments: ['/dev/null'] }).flavor, 'custom')
  assert.match(problem(WINDOWS, { wine: '/opt/a=b' }), /must not contain an equals sign/)
  assert.match(problem({ ...WINDOWS, arguments: Array.from({ length: 28 }, () => 'x') }), /at most 32 words/)
})

test("a game's language sets LANG, unless the host has set that variable", () => {
  const japanese = { ...WINDOWS, language: 'ja' }
  assert.deepEqual(roomOf(japanese).env, [{ name: 'LANG', value: 'ja_JP.UTF-8' }])
  assert.deepEqual(roomOf(japanese, { language: 'de' }).env, [{ name: 'LANG', value: 'de_DE.UTF-8' }])
  const env = [{ name: 'LANG', value: 'C' }]
  assert.deepEqual(roomOf(japanese, { env }).env, env)
})
