// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'
import { NEVER, TestHome } from '../../test/test-home.ts'
import { HostCopies } from './host-copies.ts'

const UPDATE = 'echo v2 >new; mv new host/sub/file'
const KEPT = 'v1 644'

/** The layer has a copy of the host's `sub/file`. Returns its content and mode at the next start, or `dropped`. */
async function copyAfter({ game = '', during = '', after = UPDATE, covered = 'none' }): Promise<string> {
  using home =
    new TestHome(`umask 022; mkdir -p host/sub layers/files$PWD; echo v1 >host/sub/file; touch -d 2020-01-01 host/sub/file
    cp -a host layers/files$PWD; ln -s layers/files$PWD/host/sub own; cd -P own; ${game}`)
  const { root } = home
  const open = (): HostCopies =>
    new HostCopies({
      store: `${root}/layers`,
      folders: [`${root}/host`],
      covered: [`${root}/host/${covered}`],
      freeDisk: Infinity,
    })
  await open().record(NEVER)
  home.sh(during)
  await open().settle(NEVER)
  home.sh(after)
  await open().prepare(NEVER)
  return home.sh('[ -e own/file ] && echo $(cat own/file; stat -c %a own/file) || echo dropped')
}

const CASES: [title: string, steps: Parameters<typeof copyAfter>[0], expected: string][] = [
  ['is dropped if it is unchanged', { after: '' }, 'dropped'],
  ['gives way to an update during the session', { during: UPDATE, after: '' }, 'dropped'],
  ['keeps a mode that the game has set', { game: 'chmod 755 file', after: '' }, 'v1 755'],
  ['gets an update with that mode', { game: 'chmod 755 file' }, 'v2 755'],
  [
    'stays if the game changed it and kept size and time',
    { game: 'echo me >file; touch -d 2020-01-01 file' },
    'me 644',
  ],
  ['stays if the game changed it later', { during: 'echo me >own/file' }, 'me 644'],
  ['stays if the game wrote the same content', { game: 'echo v1 >file' }, KEPT],
  ['stays beside its journal', { game: 'echo 1 >file-wal' }, KEPT],
  ['stays beside the changed half of a save', { during: 'echo 1 >host/sub/map; echo mine >own/map' }, KEPT],
  ['stays in an opaque folder', { game: 'setfattr -n user.overlay.opaque -v y .' }, KEPT],
  ['stays below an opaque folder', { game: 'setfattr -n user.overlay.opaque -v y ..' }, KEPT],
  ["stays if the host's disk is gone", { during: 'rm -r host/sub', after: '' }, KEPT],
  ["stays if the host's folder is now a link", { during: 'mv host/sub .; ln -s ../sub host' }, KEPT],
  ['gets nothing from a covered folder', { game: 'chmod 755 file', covered: 'sub' }, 'v1 755'],
]
const withoutSetfattr = spawnSync('setfattr', ['--version']).error !== undefined && 'needs setfattr'
for (const [title, steps, expected] of CASES) {
  const skip = steps.game?.includes('setfattr') === true && withoutSetfattr
  test(`a layer's copy of the host's file ${title}`, { skip }, async () =>
    assert.equal(await copyAfter(steps), expected),
  )
}

test('the deadline interrupts the reading of a huge file', { timeout: 60_000 }, async () => {
  using home = new TestHome('mkdir -p host layers/files$PWD/host; truncate -s 1T {.,layers/files$PWD}/host/data')
  const copies = new HostCopies({ store: `${home.root}/layers`, folders: [`${home.root}/host`], covered: [] })
  await assert.rejects(copies.settle(AbortSignal.timeout(100)), { name: 'TimeoutError' })
  assert.equal(home.sh('ls layers/files$PWD/host'), 'data')
})
