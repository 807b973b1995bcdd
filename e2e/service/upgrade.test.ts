// SPDX-License-Identifier: Apache-2.0
// The commands of docs/upgrading.md upgrade the Debian package of the latest release while a friend plays.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { blocksOf } from '../chart/document.ts'
import { ROOT } from '../support/config.ts'
import { LATEST_RELEASE, VERSION } from '../support/versions.ts'
import {
  assertSaved,
  installPackage,
  inviteFriend,
  openHome,
  PACKAGE_DATA,
  pairedApp,
  play,
  playInApp,
  prepare,
} from './support/home.ts'
import { openToLan } from './support/package-journey.ts'

const release = 'bookworm'
const build = [`${ROOT}scripts/released-deb.mjs`, LATEST_RELEASE.commit, release]
const oldDeb = execFileSync(process.execPath, build, { encoding: 'utf8' }).trim()
const deb = await prepare(import.meta.url, 'package', release)

test(`apt upgrades ${LATEST_RELEASE.version} to ${VERSION}, and keeps settings, sign-in, pairing and save`, async () => {
  await using stack = new AsyncDisposableStack()
  const { host, browser } = await openHome(stack)
  const options = [`--bind-ro=${deb}:/srv/nestri_NEW.deb`]
  const system = stack.use(await installPackage(oldDeb, { release, host, options }))
  assert.equal(await system.run('nestri --version'), LATEST_RELEASE.version)
  await openToLan(system)
  await system.run('systemctl start nestri')
  const friend = await inviteFriend(browser, await system.run('nestri host-link'))
  const app = await pairedApp(stack, friend)
  await play(friend)

  const block = (await blocksOf('docs/upgrading.md')).find(({ heading }) => heading === 'The Debian package')
  assert.ok(block)
  // Nothing answers a question, so one about /etc/default/nestri fails.
  const output = await system.run(`cd /srv\n${block.text}`)
  assert.match(output, /^1 upgraded/m)
  assert.equal(output.split('\n').at(-1), VERSION)
  // The path of a program that was not restarted would end with "(deleted)".
  assert.equal(
    await system.run('readlink /proc/$(systemctl show --value -p MainPID nestri)/exe'),
    '/usr/lib/nestri/bin/node',
  )
  assert.equal(await system.run('systemctl is-enabled nestri'), 'enabled')
  await assertSaved(system, PACKAGE_DATA, 1)
  await play(friend)
  await playInApp(app)
})
