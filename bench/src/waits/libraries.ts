// SPDX-License-Identifier: Apache-2.0
// The waits of a library that grows from 4 games to thousands, on one machine and on a simulated cluster.

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { openBrowser } from '@nestri/e2e'
import { command, gameObject, openMachineSite, sees, signIn, until, writeGames } from '@nestri/e2e/library'
import type { TestGame } from '@nestri/e2e/library'
import { pause, waitFor } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import type { BenchOptions } from '../options.ts'
import { COVER } from '../portal/crowd.ts'
import { measureFocus } from '../portal/timings.ts'
import { concurrently, created } from '../reconcile/clients.ts'
import { ROOMS_PATH } from '../reconcile/objects.ts'
import { watchPods } from '../reconcile/pod-watch.ts'
import type { PodWatch } from '../reconcile/pod-watch.ts'
import { Rooms } from '../reconcile/rooms.ts'
import type { Row } from '../report.ts'
import { progress } from '../support/run-bench.ts'
import { repeated, timeNestri } from './command.ts'
import { openSimulatedLibrary } from './simulated-library.ts'

const SMALL = { from: 0, games: 4, rooms: 0 }
const MACHINE_SIZES = [SMALL, { from: SMALL.games, games: 5_000 }]
/** A slow API server takes minutes to store 5,000 games. `npm run bench:collection` measures that. */
const CLUSTER_SIZES = [SMALL, { from: SMALL.games, games: 1_000, rooms: 50 }]
/** More than the first screen shows. */
const COVERS = 120
const DEADLINE_MS = 600_000
/** The cluster removes a session's objects meanwhile, so that the next Play does not wait for that. */
const END_MS = 1_000
const STORY = 'A long road leads through caves and castles to the last of the seven towers. '.repeat(8)

function gamesOf({ from, games }: { from: number; games: number }): TestGame[] {
  return Array.from({ length: games - from }, (_, at) => from + at).map((number) =>
    gameObject(`game-${number}`, `Tower Road ${String(number).padStart(4, '0')}`, {
      description: `${number}: ${STORY}`,
      home: { of: 'none' },
    }),
  )
}

export async function measureMachine({ starts, quick }: BenchOptions): Promise<Row[]> {
  await using site = await openMachineSite({ games: [] })
  const host = await signIn(site.browser, site.hostLink)
  const folder = join(site.home, 'games')
  const rows: Row[] = []
  for (const size of MACHINE_SIZES.slice(0, quick ? 1 : undefined)) {
    const [games, name] = [gamesOf(size), `machine ${size.games} games`]
    for (const { metadata } of games.slice(0, COVERS)) await writeFile(join(folder, `${metadata.name}.jpg`), COVER)
    await writeGames(folder, games)
    await sees(host, `${size.games} games`, DEADLINE_MS)
    const status = { words: ['status'], env: { HOME: site.home }, says: /http:/ }
    rows.push(
      await measureFocus(name, site, host),
      await repeated(`status ${name}`, starts, async () => await timeNestri(status)),
    )
  }
  return rows
}

export async function measureCluster({ starts, quick }: BenchOptions): Promise<Row[]> {
  await using library = await openSimulatedLibrary()
  const { api } = library
  using pods = await watchPods(api)
  await using browser = await openBrowser()
  const host = await signIn(browser, library.hostLink)
  const env = { HOME: api.folder, KUBECONFIG: await api.kubeconfigFile() }
  const status = { words: ['status', '-n', 'default'], env, says: /\d+ in all/ }
  const report = { words: ['report', '-n', 'default'], env, says: /Wrote nestri-report/ }
  const binaryData = { 'cover.jpg': COVER.toString('base64') }
  const rows: Row[] = []
  for (const size of CLUSTER_SIZES.slice(0, quick ? 1 : undefined)) {
    const [games, name] = [gamesOf(size), `cluster ${size.games} games`]
    progress(`creating ${size.games} games and ${size.rooms} rooms`)
    await concurrently(games.slice(0, COVERS), async ({ metadata }) => {
      const cover = { metadata: { name: `${metadata.name}-cover` }, binaryData }
      await created(api, '/api/v1/namespaces/default/configmaps', cover)
    })
    await concurrently(games, async (game) => await created(api, ROOMS_PATH.replace(/rooms$/, 'games'), game))
    await new Rooms(api, pods).createAll('room', size.rooms)
    await library.settled(size.games)
    await sees(host, `${size.games} games`, DEADLINE_MS)
    rows.push(
      await measureFocus(name, { browser }, host),
      await repeated(`status ${name}`, starts, async () => await timeNestri(status)),
      await repeated(`report ${name}`, starts, async () => await timeNestri(report)),
      await repeated(`play-to-pod ${name}`, starts, async () => await playMs(host, pods)),
    )
  }
  return rows
}

/** From the page's command until the session's pod exists. The session has been ended afterwards. */
async function playMs(host: Page, pods: PodWatch): Promise<number> {
  const before = pods.seenMs.size
  let pressedMs = 0
  // The portal allows six starts a minute.
  await until('an accepted Play', async () => {
    pressedMs = performance.now()
    return (await command(host, 'play', { game: 'game-0' })).code === undefined
  })
  const podMs = await waitFor(() => [...pods.seenMs.values()][before], { what: 'the pod', deadlineMs: 60_000 })
  await command(host, 'end', {})
  await pause(END_MS)
  return podMs - pressedMs
}
