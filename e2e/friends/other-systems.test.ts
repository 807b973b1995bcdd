// SPDX-License-Identifier: Apache-2.0
// The set-up on systems that are not Debian, as far as they can be simulated, and the image for those without packages.

import assert from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { describe, test } from 'node:test'
import { promisify } from 'node:util'
import { waitFor } from '@nestri/runtime'
import { CACHE, LONG, NODE, type Program, ROOT, startProgram } from '../support/index.ts'

const skip = process.getuid?.() !== 0 && 'needs root'
const execute = promisify(execFile)
const WORKER = `${ROOT}node_modules/mediasoup/worker/out/Release/mediasoup-worker`
/** Systems without apt have these headers in a package. Debian's set-up keeps them in its cache. */
const WEBRTC_HEADERS = { PKG_CONFIG_PATH: globSync(`${CACHE}/gstreamer-headers/*/usr/lib/*/pkgconfig`).join(':') }

function on(system: string, script: string, env: Readonly<Record<string, string>> = {}): Program {
  const args = [...system.split(' '), NODE, ...`scripts/${script}`.split(' ')]
  return startProgram({
    name: system,
    command: `${ROOT}scripts/test/other-system.sh`,
    args,
    env: { NESTRI_CACHE: CACHE, XDG_DATA_HOME: '/mnt', ...env },
  })
}

async function outputOf(program: Program, until?: RegExp): Promise<string> {
  const output = (): string => program.lines.join('\n')
  const isOver = (): boolean => program.child.status !== undefined || until?.test(output()) === true
  await waitFor(isOver, { what: String(until), deadlineMs: 1_200_000, everyMs: 200 })
  return output()
}

const XKB = globSync('/usr/lib/*/pkgconfig/xkbcommon.pc').join(' ')
for (const [system, name, command] of [
  ['fedora 43 noapt', 'libxkbcommon-devel', 'dnf install'],
  ['arch rolling noapt', 'libxkbcommon', 'pacman -S --needed'],
  ['opensuse-tumbleweed 2026 noapt', 'libxkbcommon-devel', 'zypper install'],
] as const) {
  test(`${system}: one line names a missing library and its package, in the start, --check and doctor`, {
    skip,
  }, async () => {
    for (const script of ['start.mjs', 'start.mjs --check', 'doctor.mjs']) {
      await using program = on(system, script, { HIDE: XKB, ...WEBRTC_HEADERS })
      const output = await outputOf(program)
      assert.ok(output.includes(`lacks xkbcommon (${name})`) && output.includes(`  ${command} ${name}\n`), output)
    }
  })
}

describe('builds', { skip: skip || (!LONG && 'they run in npm run verify:long') }, () => {
  test('with the os-release of Ubuntu and apt, Doom goes live on our worker, which is compiled there', async () => {
    await using program = on('ubuntu 24.04 apt', 'start.mjs --port 0')
    const output = await outputOf(program, /Watch +http/)
    assert.match(output, /mediasoup worker: done[^]*room demo: chocolate-doom[^]*room live/)
    assert.doesNotMatch(output, /upstream/)
  })

  for (const system of ['fedora 43 noapt', 'arch rolling noapt']) {
    test(`${system}: without Doom, the test pattern goes live and says why`, async () => {
      const env = { HIDE: '/usr/games/chocolate-doom', MEDIASOUP_WORKER_BIN: WORKER, ...WEBRTC_HEADERS }
      await using program = on(system, 'start.mjs --port 0', env)
      assert.match(
        await outputOf(program, /Ctrl-C ends/),
        /streamer addon: done[^]*room live[^]*a test pattern, because .* chocolate-doom/,
      )
    })
  }

  test("the addons compile with conda-forge's newest GCC", async (t) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'nestri-gcc-'))
    await execute('micromamba', [
      'create',
      '--yes',
      '--quiet',
      '--prefix',
      `${folder.path}/gcc`,
      '-c',
      'conda-forge',
      'gxx_impl_linux-64',
    ])
    const compiler = `${folder.path}/gcc/bin/x86_64-conda-linux-gnu-g++`
    t.diagnostic(execFileSync(compiler, ['-dumpfullversion'], { encoding: 'utf8' }).trim())
    const all = ['streamer', 'view'].flatMap(
      (name) =>
        JSON.parse(readFileSync(`${ROOT}${name}/native/build/compile_commands.json`, 'utf8')) as Record<
          'directory' | 'command' | 'output',
          string
        >[],
    )
    const ours = all.filter(({ output }) => !output.startsWith('tests/'))
    assert.ok(ours.length > 5)
    await Promise.all(
      ours.map(async ({ directory, command }) => {
        const flags = command.replace(/^(\S*ccache )?\S+/, '').replaceAll(/ -(MD|MQ \S+|MF \S+|o \S+|O\d)/g, '')
        const system = `-idirafter /usr/include -idirafter ${dirname(globSync('/usr/include/*/openssl')[0] ?? '')}`
        await execute('sh', ['-c', `${compiler} ${flags} ${system} -fno-diagnostics-color -o /dev/null`], {
          cwd: directory,
        })
      }),
    )
  })
})
