// SPDX-License-Identifier: Apache-2.0
// Real engines in a pod: their saves are complete after a suspend, with the default grace period.

import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe } from 'node:test'
import { buildImages, loadBuilt } from '@nestri/deploy'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import { inRunner, relayIs, relayObject, roomIs, roomObject, setSuspended } from '../support/cluster/rooms.ts'
import { install, openNamespace, openSuite, step } from '../support/cluster/suite.ts'
import type { Place, Suite } from '../support/cluster/suite.ts'
import { LONG, ROOT } from '../support/config.ts'
import { copyGames, realGames } from '../support/real-games.ts'

const NAMESPACE = 'e2e-real-saves'
const HOME = '/home/nestri'
const BUILD_MS = 40 * 60_000

describe('real games', { skip: !LONG && 'their image is built for npm run verify:long' }, () => {
  let suite: Suite
  let place: Place
  let image: string

  before(
    async () => {
      suite = await openSuite()
      const { cluster } = suite
      assert.ok(cluster, 'this journey loads an image, so it needs a cluster of its own')
      const folder = await mkdtemp(join(tmpdir(), 'nestri-games-'))
      try {
        await copyGames(join(folder, 'games'))
        const script = `${ROOT}e2e/support/cluster/games-image.mjs`
        const built = await buildImages(script, [join(folder, 'games')], console.log)
        const refs = await loadBuilt({ cluster, loadImages: async (all) => await cluster.loadImages(all) }, built)
        image = refs['runner-games'] ?? ''
      } finally {
        await rm(folder, { recursive: true })
      }
      await install(suite)
      place = await openNamespace(suite, NAMESPACE)
      await suite.kubectl.applyObjects(NAMESPACE, relayObject('nestri'))
      await relayIs(suite, NAMESPACE, 'nestri')
    },
    { timeout: BUILD_MS },
  )
  after(async () => {
    await place?.[Symbol.asyncDispose]()
  })

  for (const { name, what, command, playing, saved } of realGames('/opt/games')) {
    step(`${what} has its complete save after a suspend`, async () => {
      const room = roomObject(name, {
        flavor: 'custom',
        capture: 'auto',
        runner: { image, launchCommand: command },
        display: { widthPixels: 640, heightPixels: 480, framerate: 10 },
        resources: { requests: { cpu: '50m', memory: '128Mi' }, limits: { memory: '2Gi' } },
        storage: { saves: { size: '2Gi', retain: false } },
        session: {},
      })
      await suite.kubectl.applyObjects(NAMESPACE, room)
      await roomIs(suite, NAMESPACE, name, 'Streaming')
      const isPlaying = async (): Promise<boolean> => {
        const log = await suite.kubectl.run(['logs', '-n', NAMESPACE, `${name}-runner`])
        const file = await inRunner(suite, NAMESPACE, name, `ls ${HOME}/${playing} || true`)
        return log.includes('"step":"game","state":"ready"') && file !== ''
      }
      await waitFor(isPlaying, { what: 'the game', deadlineMs: 150_000, everyMs: 1_000 })
      assert.match(await inRunner(suite, NAMESPACE, name, `ls -A ${HOME}`), /^\.nestri-lock,/m, 'the home is locked')

      await setSuspended(suite, NAMESPACE, name, true)
      await setSuspended(suite, NAMESPACE, name, false)
      for (const [file, content] of Object.entries(saved)) {
        assert.match(await inRunner(suite, NAMESPACE, name, `cat ${HOME}/${file}`), content)
      }
      await suite.kubectl.run(['delete', 'nr', name, '-n', NAMESPACE])
    })
  }
})
