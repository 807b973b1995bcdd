// SPDX-License-Identifier: Apache-2.0
// `npm run bench:starts`: how long Play takes in a library on one machine, on a test card and on a cluster.

import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { putFile, ROOT } from '@nestri/e2e'
import {
  collectionObjects,
  LIBRARY_NAMESPACE,
  openClusterSite,
  openMachineSite,
  scrollingRom,
  type Suite,
  withRetroArch,
} from '@nestri/e2e/library'
import { openTestGpu } from '@nestri/gpu-drivers'
import { readOptions } from '../options.ts'
import type { Row } from '../report.ts'
import { ROM_FILE, shareRom } from '../sessions/games.ts'
import { measureWarm, runBench } from '../support/run-bench.ts'
import { withCluster } from '../support/with-cluster.ts'
import { Player, TITLES } from './play.ts'

const DOOM_FILE = `${ROOT}examples/games/freedoom.yaml`
const SHARE = '/var/lib/nestri-volumes/bench-starts'
const DEFAULTS = { starts: 8, seconds: 1, warmUpSeconds: 1 }
const options = readOptions('starts', ['machine', 'cluster', 'gpu'], DEFAULTS, process.argv.slice(2))

/** `prefix` is a command that runs the launcher. */
async function onMachine(prefix: readonly string[] = []): Promise<Row[]> {
  const prepare = async (home: string): Promise<void> => {
    await putFile(home, ROM_FILE, scrollingRom())
    await cp(DOOM_FILE, join(home, 'games/freedoom.yaml'))
  }
  await using site = await openMachineSite({ games: [], prefix: [...prefix], prepare })
  const player = await Player.signIn(site)
  await shareRom(site, player.page)
  return await measureWarm(options.starts, async () => await player.playAll())
}

/** On NVIDIA's test card. The first turn, which does not count, stores the verdict. */
async function onCard(): Promise<Row[]> {
  using gpu = await openTestGpu(['nvidia'])
  return await onMachine(gpu.withCards)
}

/** The cluster is removed afterwards, so its objects are not. */
async function onCluster(suite: Suite): Promise<Row[]> {
  const { kubectl } = suite
  const here = ['-n', LIBRARY_NAMESPACE]
  await putFile(join((await withRetroArch(suite)).root, SHARE), `ROMs/gb/${TITLES.rom}.gb`, scrollingRom())
  const site = await openClusterSite(suite, [])
  await using _viewers = site.viewers
  await kubectl.applyObjects(LIBRARY_NAMESPACE, ...collectionObjects('bench-starts', SHARE))
  await kubectl.run(['apply', ...here, '-f', DOOM_FILE])
  const isListed = '--for=jsonpath={.status.conditions[?(@.type=="Ready")].reason}=Listed'
  await kubectl.run(['wait', 'ncol/roms', ...here, isListed, '--timeout=150s'], { timeoutMs: 160_000 })
  const player = await Player.signIn(site)
  return await measureWarm(options.starts, async () => await player.playAll())
}

// Each part has a report of its own. These two need root, so they run only by name.
if (options.only.length > 1) throw new RangeError('--only takes one part')
if (options.only.includes('gpu')) await runBench('starts-gpu', options, onCard)
else if (options.only.includes('cluster'))
  await runBench('starts-cluster', options, async () => await withCluster(onCluster))
else await runBench('starts', options, async () => await onMachine())
