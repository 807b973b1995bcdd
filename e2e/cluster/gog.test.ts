// SPDX-License-Identifier: Apache-2.0
// A DOSBox game that GOG's installer has made on one machine plays in a restricted pod of runner-windows.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { after } from 'node:test'
import { openSuite, step } from '../support/cluster/suite.ts'
import { LIBRARY_NAMESPACE } from '../support/library/cluster.ts'
import { beginInstall, installed } from '../support/library/installs.ts'
import { newFriend } from '../support/library/pages.ts'
import { openPcCluster } from '../support/pc/cluster.ts'
import { buildInnoInstallers, caveShows, saveInCave } from '../support/pc/inno.ts'
import { end, openPcLibrary, start } from '../support/pc/journeys.ts'
import { openDebian13 } from '../support/pc/system.ts'

const TITLE = 'Cave Diver'
const suite = await openSuite()
const kept = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-gog-'))
after(() => kept.remove())

step('on one machine, the host installs the game in German', async () => {
  await using system = await openDebian13(32)
  const { setup_cave_diver: setup } = await buildInnoInstallers(system)
  await using library = await openPcLibrary(system)
  const { site, host, pc } = library
  fs.cpSync(setup, join(site.home, 'Downloads', basename(setup)))
  await beginInstall(host, 'cave', { title: TITLE, language: 'German' })
  await installed(host)
  execFileSync('cp', ['-r', join(pc, TITLE), kept.path])
})

step('on the cluster, a friend plays it in German in DOSBox, and finds the save again', async () => {
  await using cluster = await openPcCluster(
    suite,
    1,
    (pc) => void execFileSync('cp', ['-r', join(kept.path, TITLE), pc]),
  )
  const { site, host } = cluster
  await using ada = await newFriend(host, 'Ada')
  await start(ada, TITLE)
  await caveShows(ada, 'green')
  const variables = await suite.kubectl.run(['get', 'nr', '-n', LIBRARY_NAMESPACE, '-o', 'jsonpath={..runner.env}'])
  assert.match(variables, /de_DE\.UTF-8/)
  await saveInCave(ada)
  await end(site, ada)
  await start(ada, TITLE)
  await caveShows(ada, 'yellow')
  await end(site, ada)
})
