// SPDX-License-Identifier: Apache-2.0
// The life of the Debian package on one release, from its installation to its purge.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { until } from '../../support/library/pages.ts'
import {
  assertSaved,
  GAME,
  installPackage,
  inviteFriend,
  openHome,
  PACKAGE_DATA,
  pairedApp,
  play,
  playInApp,
  SERVER,
} from './home.ts'
import type { System } from './system.ts'

const ANSWER_MS = 10_000
const RAISE_VERSION = `cp "$0" newer.deb; dpkg-deb --control newer.deb control; sed -i 's/^Version: .*/&.1/' control/control
  tar -cJf control.tar.xz -C control .; ar r newer.deb control.tar.xz`

/** Adds a game, opens the library to the LAN and to Moonlight apps, and enables the service. */
export async function openToLan(system: System): Promise<void> {
  system.write('/var/lib/nestri/games/saver.json', GAME)
  await system.run(`sed -i 's/^START_ARGS="[^"]*/& --lan --moonlight/' /etc/default/nestri; systemctl enable nestri`)
}

export function packageJourney(deb: string, release: string): void {
  test(`the package on ${release}`, async (t) => {
    await using stack = new AsyncDisposableStack()
    const { host, browser } = await openHome(stack)
    const { path: folder } = stack.use(mkdtempDisposableSync(join(tmpdir(), 'nestri-package-')))
    const system = stack.use(await installPackage(deb, { release, host }))

    await t.test('installs without a compiler or npm, and opens no port', async () => {
      assert.equal(await system.run('for name in cc c++ npm node; do command -v $name || true; done'), '')
      assert.equal(await system.run('systemctl is-enabled nestri nestri-relay || true'), 'disabled\ndisabled')
      assert.equal(await system.run('ss -Hlntu; pgrep -u nestri || true'), '')
      assert.equal(await system.run('systemd-analyze verify --man=no nestri.service nestri-relay.service'), '')
      assert.match(await system.runAsUser('nestri start examples/test-pattern.yaml --check'), /is a valid NestriRoom/)
    })

    await t.test('carries the licence notices of Node, the worker and the page', async () => {
      const names = (await system.run('dpkg --listfiles nestri')).split('\n')
      for (const name of ['licences/node', 'licences/mediasoup', 'licences/libuv1-dev', 'web/dist/licences.txt']) {
        assert.ok(
          names.some((path) => path.includes(name)),
          name,
        )
      }
    })

    await t.test("answers within 10 s of the unit's start", async () => {
      await openToLan(system)
      await using visitor = await browser.newContext({ ignoreHTTPSErrors: true })
      const startedMs = performance.now()
      await system.run('systemctl start nestri')
      assert.equal((await visitor.request.get(`https://${SERVER}:8088/portal/me`)).status(), 200)
      const tookMs = Math.round(performance.now() - startedMs)
      t.diagnostic(`the library answered after ${tookMs} ms`)
      assert.ok(tookMs < ANSWER_MS)
    })

    const friend = await inviteFriend(browser, await system.run('nestri host-link'))
    const app = await pairedApp(stack, friend)
    const isAwake = async (): Promise<boolean> =>
      /Nestri.*sleep.*block/.test(await system.run('systemd-inhibit --list'))
    await t.test('an invited friend plays, which keeps the machine awake', async () => {
      assert.equal(await isAwake(), false)
      await play(friend)
      await until('an inhibitor', isAwake, ANSWER_MS)
      assert.match(await system.run('nestri status || true'), /Bo.*Saver/)
      assert.doesNotMatch(await system.run(`cat ${PACKAGE_DATA}/homes/bo/env`), /NOTIFY_SOCKET|WATCHDOG/)
      assert.doesNotMatch(await system.run('journalctl -u nestri'), /#invite=/)
    })

    execFileSync('sh', ['-ec', RAISE_VERSION, deb], { cwd: join(system.tree, 'srv') })
    const interruptions = {
      'a restart': async () => await system.run('systemctl restart nestri'),
      'an upgrade': async () =>
        await system.run('apt-get install -y --no-remove --no-install-recommends /srv/newer.deb'),
      'a reboot': async () => await system.reboot(),
    }
    let runs = 0
    for (const [name, interrupt] of Object.entries(interruptions)) {
      await t.test(`after ${name} during play, the save is whole and the friend plays on`, async () => {
        await interrupt()
        await assertSaved(system, PACKAGE_DATA, ++runs)
        await play(friend)
      })
    }

    await t.test('a purge during play keeps homes and accounts, and a new installation has them', async () => {
      await system.run(`apt-get purge -y nestri; test ! -e /usr/lib/nestri; test ! -e /etc/default/nestri`)
      await assertSaved(system, PACKAGE_DATA, ++runs)
      await system.run('dpkg --install /mnt/nestri.deb; ! systemctl is-enabled nestri')
      assert.match(await system.run(`cat ${PACKAGE_DATA}/library/people.json`), /"Bo"/)
    })

    await t.test(
      'a backup is restored into another fresh system, where the friend and the paired app play on',
      async () => {
        await assert.rejects(system.run('nestri backup /root/backup.tar.gz'), { code: 2, stdout: /which is disabled/ })
        await system.run('systemctl enable nestri; nestri backup /root/backup.tar.gz')
        copyFileSync(join(system.tree, 'root/backup.tar.gz'), join(folder, 'backup.tar.gz'))
        await system[Symbol.asyncDispose]()
        await using other = await installPackage(deb, { release, host, options: [`--bind-ro=${folder}:/media`] })
        await openToLan(other)
        await other.run('nestri restore /media/backup.tar.gz; systemctl start nestri')
        await play(friend)
        await playInApp(app)
        await other.run('systemctl stop nestri')
        await assertSaved(other, PACKAGE_DATA, ++runs)
      },
    )
  })

  test(`lintian finds no error in the package for ${release}`, () => {
    const report = execFileSync('lintian', ['--allow-root', '--fail-on', 'none', deb], { encoding: 'utf8' })
    assert.deepEqual(report.match(/^E: .*/gm), null)
  })
}
