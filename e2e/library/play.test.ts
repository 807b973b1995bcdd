// SPDX-License-Identifier: Apache-2.0
// A library on one machine: the first game, what is refused, and its files.

import assert from 'node:assert/strict'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { startOurs } from '../support/index.ts'
import { endAll, firstJourneys, sceneOf } from '../support/library/first-journeys.ts'
import { openMachineSite, writeGames } from '../support/library/machine.ts'
import { click, pressPlay, sees, until } from '../support/library/pages.ts'
import { gameObject, SMALL_ROOM } from '../support/library/site.ts'

const scene = sceneOf(async () => await openMachineSite({ env: { NESTRI_AUTH: 'open' } }))
const data = (path: string): string => join(scene.site.home, '.local/share/nestri', path)

firstJourneys(scene)

test("a new file appears without a restart, and its game sees neither the accounts nor another person's home", async () => {
  const { site, host } = scene
  const launchCommand = [
    'sh',
    '-c',
    `find ${data('')} -maxdepth 2 -printf '%P ' >~/part; mv ~/part ~/seen; exec sleep 100`,
  ]
  await writeGames(join(site.home, 'games'), [
    gameObject('peek', 'Peek', { room: { ...SMALL_ROOM, runner: { launchCommand } } }),
  ])
  writeFileSync(join(site.home, 'games/broken.yaml'), 'kind: NestriGame\nspec: [')
  await sees(host, /broken\.yaml:2:\d+ is not YAML/)
  await click(host, 'Library')
  await pressPlay(host, 'Peek')
  assert.equal(
    await until('the list', async () => await site.inHome('host', 'cat seen').catch(() => false)),
    'homes homes/host',
  )
  await endAll(scene, 'host')
})

test('the accounts and the audit log are private and hold no token', async () => {
  const secrets = [scene.site.hostLink.slice(-22), ...(await scene.host.context().cookies()).map(({ value }) => value)]
  for (const file of [data('library/people.json'), data('library/audit.log')]) {
    assert.equal(statSync(file).mode & 0o777, 0o600)
    for (const secret of secrets) assert.ok(!readFileSync(file, 'utf8').includes(secret))
  }
  assert.match(
    readFileSync(data('library/audit.log'), 'utf8'),
    /"actor":"host","action":"invite","target":"zoe-b","address":"127.0.0.1","result":"ok"/,
  )
})

test('a second library on the same accounts is refused, and damaged accounts stop the start and stay as they are', async () => {
  const { home, restart } = scene.site
  await using second = startOurs('local/src/main.ts', { HOME: home }, [join(home, 'games')])
  await second.child.exited
  assert.match(second.lines.join('\n'), /Another library already runs/)
  const damaged = readFileSync(data('library/people.json'), 'utf8').slice(0, -20)
  writeFileSync(data('library/people.json'), damaged)
  await assert.rejects(restart(), /people\.json is damaged: it is not JSON/)
  assert.equal(readFileSync(data('library/people.json'), 'utf8'), damaged)
})
