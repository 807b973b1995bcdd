// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { condition, decide } from '../../../test/support/decisions.ts'
import { aPod, aRoom, aStatus, merged, onNode } from '../../../test/support/room-fixtures.ts'
import { gamesVolume } from './games-volume.ts'
import { PREPARE_SCRIPT, REFUSE_LINKS } from './prepare-script.ts'

/** Runs shell lines that can call `prepare`, and returns their output. */
function run(lines: string): string {
  using root = mkdtempDisposableSync(join(tmpdir(), 'nestri-prepare-'))
  const env = {
    PREPARE_SCRIPT,
    REFUSE_LINKS,
    CLAIM: 'nas',
    MIRROR: 'a/-b */c',
    FOLDER: `${root.path}/nas`,
    VOLUME_HOME: 'home',
  }
  const start =
    'prepare() { sh -c "$PREPARE_SCRIPT" sh "$@"; }; mkdir -p home nas/data; echo host | tee nas/.cfg >nas/data/map'
  const { stdout, stderr } = spawnSync('/bin/sh', ['-ec', `${start}; ${lines}`], {
    cwd: root.path,
    env,
    encoding: 'utf8',
  })
  return (stdout + stderr).trim()
}

function runnerReady(state: object, phase: string) {
  const status = {
    phase,
    initContainerStatuses: [{ name: 'prepare', image: 'game:1', imageID: '', ready: false, restartCount: 0, state }],
  }
  const pod = merged(aPod(onNode({ waiting: { reason: 'PodInitializing' } })), { status })
  return condition(decide({ room: aRoom({}, aStatus()), pod }), 'RunnerReady')
}

test('the room names a file that the games volume lacks', () => {
  const [message, code] = run('prepare nas/.cfg "nas/%s it\'s.gb" || echo $?').split('\n')
  const found = runnerReady({ terminated: { exitCode: Number(code), message } }, 'Failed')
  assert.equal(found.reason, 'LibraryUnavailable')
  assert.match(found.message ?? '', /nas has no readable nas\/%s it's.gb: No such file/)
})

test('the room names an image that its init container cannot pull', () => {
  assert.equal(runnerReady({ waiting: { reason: 'ErrImagePull' } }, 'Pending').reason, 'ImagePullFailed')
})

test('a planted link or file gives way to the mirror, and nothing is written behind it', () => {
  assert.equal(run('ln -s ../nas home/a; prepare; ls nas; find home -empty'), 'data\nhome/a/-b */c')
  assert.equal(run('echo save >home/a; prepare; cat home/a.old; find home -empty'), 'save\nhome/a/-b */c')
})

const canMount = spawnSync('unshare', ['-rm', 'mount', '-t', 'tmpfs', 'none', tmpdir()]).status === 0

test('an image that is mounted noexec is named, unless the mirror holds all its code', { skip: !canMount }, () => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'nestri-prepare-'))
  const start = (options: string, mirrorMiB: number, file: string) => {
    const library = { image: 'example.org/racer:1', mountPath: root.path, mirrorMiB }
    const runner = { launchCommand: ['./racer'], workingDirectory: root.path }
    const { command = [], env = [] } = gamesVolume({ room: aRoom({ runner, storage: { library } }) }).prepare ?? {}
    const mount = `mount -t tmpfs -o ${options} none "$0" && truncate -s 2M "$0/${file}" && exec "$@"`
    const words = command.map((word) => word.replaceAll('$$', '$'))
    const variables = { ...Object.fromEntries(env.map(({ name, value }) => [name, value])), VOLUME_HOME: root.path }
    const { status, stdout } = spawnSync('unshare', ['-rm', 'sh', '-c', mount, root.path, ...words], { env: variables })
    return { exitCode: status, message: String(stdout) }
  }
  for (const terminated of [start('noexec', 0, 'racer'), start('noexec', 1, 'libracer.so.1')])
    assert.match(runnerReady({ terminated }, 'Failed').message ?? '', /racer:1 with noexec.*mirrorMiB/)
  for (const { exitCode } of [start('exec', 0, 'racer'), start('noexec', 1, 'racer.pck'), start('noexec', 3, 'a.so')])
    assert.equal(exitCode, 0)
})

test("a link in place of a PC game's folder, or above it, is refused", () => {
  const start = 'PREPARE_SCRIPT=$REFUSE_LINKS$PREPARE_SCRIPT; ln -s data nas/game; ln -s nas pc'
  assert.equal(run(`${start}; prepare "$PWD/nas/data"; echo ok`), 'ok')
  for (const path of ['nas/game', 'pc/data'])
    assert.match(run(`${start}; prepare "$PWD/${path}" || echo $?`), /leads through a link.*\(ERR_CONFIG\)\n78$/)
})
