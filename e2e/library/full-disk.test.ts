// SPDX-License-Identifier: Apache-2.0
// A library whose data lies on a small tmpfs, which another program fills.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { appendFileSync, mkdtempDisposableSync, readFileSync, rmSync, statfsSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { endAll } from '../support/library/first-journeys.ts'
import { openMachineSite } from '../support/library/machine.ts'
import {
  click,
  command,
  inspect,
  newFriend,
  pressPlay,
  sees,
  showsGame,
  signIn,
  until,
} from '../support/library/pages.ts'

const MIB = 1024 * 1024
const skip = process.getuid?.() !== 0 && 'mounting a tmpfs needs root'

test('on a full disk, the host is warned, a player rejoins, and removals survive a restart', { skip }, async () => {
  await using stack = new AsyncDisposableStack()
  const { path: disk } = stack.use(mkdtempDisposableSync(join(tmpdir(), 'nestri-disk-')))
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=64m', 'tmpfs', disk])
  stack.defer(() => void execFileSync('umount', ['--lazy', disk]))
  const filler = join(disk, 'filler')
  const fill = (): void => assert.throws(() => appendFileSync(filler, Buffer.alloc(8 * MIB)), { code: 'ENOSPC' })
  const site = stack.use(await openMachineSite({ env: { XDG_DATA_HOME: disk } }))
  const said = (text: string): number => site.launcher().lines.filter((line) => line.includes(text)).length
  const host = await signIn(site.browser, site.hostLink)
  const [ada, bo] = [await newFriend(host, 'Ada'), await newFriend(host, 'Bo')]
  await pressPlay(ada)
  await showsGame(ada)

  const { bavail, bsize } = statfsSync(disk)
  appendFileSync(filler, Buffer.alloc(bavail * bsize - 6 * MIB))
  await until('the warning', () => said(`The disk of ${disk}/nestri has only`) > 0)
  await click(host, 'Host')
  await sees(host, /has only \d MiB free/)
  await inspect(host, 'disk-warning')

  // More changes than there are reserves, and more lines than the audit log's last block takes.
  for (let i = 0; i < 40; i++) {
    fill()
    assert.equal((await command(host, 'invite', { name: `Friend ${i}` })).code, undefined)
  }
  assert.equal(statSync(join(disk, 'nestri/library/people.json')).size, MIB, 'a reserve was overwritten in place')
  await ada.reload()
  await sees(ada, /disk is full. Do not overwrite a saved game/)
  await showsGame(ada)
  await endAll({ site, host }, 'ada')
  fill()
  assert.equal((await command(host, 'remove-person', { person: 'ada' })).code, undefined)
  assert.equal(said('The disk of'), 1)
  assert.equal(said('The audit log cannot be written'), 1)

  fill()
  await site.restart()
  assert.equal((await command(ada, 'pass', {})).code, 'ERR_SIGNED_OUT')
  await until('the warning', () => said(`The disk of ${disk}/nestri is full`) > 0)

  rmSync(filler)
  await pressPlay(bo)
  await showsGame(bo)
  for (const line of readFileSync(join(disk, 'nestri/library/audit.log'), 'utf8').trim().split('\n'))
    assert.doesNotThrow(() => JSON.parse(line), line)
})
