// SPDX-License-Identifier: Apache-2.0
// A library of PC games on a cluster, in a namespace that enforces Pod Security restricted. A folder of the node is the NAS.

import { execFileSync } from 'node:child_process'
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { withImages } from '../cluster/retroarch.ts'
import type { Suite } from '../cluster/suite.ts'
import { LIBRARY_NAMESPACE, openClusterSite } from '../library/cluster.ts'
import { signIn } from '../library/pages.ts'
import { collectionObjects } from '../library/rom-play.ts'
import type { Site } from '../library/site.ts'
import { SMALL_VIDEO } from './journeys.ts'

const VOLUME = 'e2e-pc-games'
const SHARE = `/var/lib/nestri-volumes/${VOLUME}`

export interface PcCluster extends AsyncDisposable {
  site: Site
  host: Page
  /** The volume's `pc` folder, as this machine sees it. */
  pc: string
  /** The folder of a person's home, as this machine sees it. */
  homeOf: (person: string) => Promise<string>
}

/**
 * @param fill writes the games
 * @param games how many these are
 */
export async function openPcCluster(
  suite: Suite,
  games: number,
  fill: (pc: string) => Promise<void> | void,
): Promise<PcCluster> {
  const { kubectl } = suite
  const cluster = await withImages(suite, ['runner-common', 'runner-windows'])
  const pc = join(cluster.root, SHARE, 'pc')
  await using stack = new AsyncDisposableStack()
  stack.defer(async () => {
    await kubectl.run(['delete', 'pv', VOLUME, '--ignore-not-found'])
    await rm(join(cluster.root, SHARE), { recursive: true, force: true })
  })
  await mkdir(pc, { recursive: true })
  await fill(pc)
  execFileSync('chmod', ['-R', 'a+rX', join(cluster.root, SHARE)])
  const site = stack.use(await openClusterSite(suite, []))
  const [volume = {}, claim = {}, collection] = collectionObjects(VOLUME, SHARE)
  const { widthPixels, heightPixels, framerate } = SMALL_VIDEO
  // The usual requests of two games exceed a node with two cores.
  const room = { display: { widthPixels, heightPixels, framerate }, resources: { requests: { cpu: '100m' } } }
  const spec = { existingClaim: 'nas', programsPath: 'pc', scanIntervalSeconds: 5, room }
  await kubectl.applyObjects(LIBRARY_NAMESPACE, volume, claim, { ...collection, spec })
  const listed = ['wait', 'ncol/roms', '-n', LIBRARY_NAMESPACE, `--for=jsonpath={.status.games}=${games}`]
  await kubectl.run([...listed, '--timeout=150s'], { timeoutMs: 160_000 })
  const host = await signIn(site.browser, site.hostLink)
  const homeOf = async (person: string): Promise<string> => {
    const name = await kubectl.run([
      'get',
      'pvc',
      `${person}-home`,
      '-n',
      LIBRARY_NAMESPACE,
      '-o',
      'jsonpath={.spec.volumeName}',
    ])
    return join(
      cluster.root,
      await kubectl.run(['get', 'pv', name, '-o', 'jsonpath={.spec.local.path}{.spec.hostPath.path}']),
    )
  }
  const opened = stack.move()
  return { site, host, pc, homeOf, [Symbol.asyncDispose]: async () => await opened.disposeAsync() }
}
