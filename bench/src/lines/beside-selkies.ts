// SPDX-License-Identifier: Apache-2.0
// Our room and both modes of Selkies over lines that the kernel impairs. The browser is in a network namespace of its own,
// and frames are read from its screen.

import { execFileSync } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { type TestHost, TestNetwork } from '@nestri/cluster'
import { CHROMIUM, openScreen } from '@nestri/e2e'
import { openChromiumOn, watchScreen } from '../latency/on-screen.ts'
import type { OpenRoom } from '../peers/open-room.ts'
import { openOurs } from '../peers/ours.ts'
import { openSelkies } from '../peers/selkies.ts'
import { SCENE } from '../peers/turns.ts'
import { median } from '../stats.ts'
import { CLEAN_LINE, SCENARIOS } from './scenarios.ts'
import { type Staleness, stalenessOf } from './staleness.ts'

export const SYSTEMS: Readonly<Record<string, OpenRoom>> = {
  ours: openOurs,
  'selkies-websockets': openSelkies,
  'selkies-webrtc': async (work) => await openSelkies({ ...work, isWebRtc: true }),
}
export const COMPARED: readonly string[] = ['drop-1.5M', 'loss-2%', 'loss-5%']
const BASELINE_SECONDS = 3

export async function measureBeside(
  open: OpenRoom,
  name: string,
  { seconds, warmUpSeconds }: { seconds: number; warmUpSeconds: number },
  blocksWebRtc = false,
): Promise<Staleness> {
  await using network = new TestNetwork()
  const segment = await network.segment('192.0.2')
  const player = await network.host({ at: [[segment, 2]], gateway: '192.0.2.250' })
  // Chromium cancels its requests when an address appears, as the link-local one does after two seconds.
  execFileSync(...player.command('sysctl', ['-w', 'net.ipv6.conf.all.disable_ipv6=1']))
  const shape = (rateKbps: number, queueMs: number): void =>
    void execFileSync(
      'tc',
      `qdisc replace dev ${segment.bridge} root tbf rate ${rateKbps}kbit burst 4kb latency ${queueMs}ms`.split(' '),
    )
  // A large segment would be dropped as a whole.
  execFileSync('ip', ['link', 'set', segment.bridge, 'gso_max_segs', '1'])
  shape(CLEAN_LINE.rateKbps, CLEAN_LINE.queueMs)
  await using room = await open({
    ...SCENE,
    size: { widthPx: 1280, heightPx: 720 },
    bitrateKbps: 6_000,
    address: '192.0.2.250',
  })
  const others = `oifname ${segment.bridge} th dport != ${new URL(room.link).port} drop`
  if (blocksWebRtc)
    execFileSync(
      ...player.command('nft', [
        `table ip office { chain out { type filter hook output priority filter; ${others}; }; }`,
      ]),
    )
  await using screen = await openScreen()
  const executablePath = await chromiumAt(player, screen.folder)
  const args = [`--unsafely-treat-insecure-origin-as-secure=${new URL(room.link).origin}`]
  await using _browser = await openChromiumOn(room.link, screen, { executablePath, args })
  await screen.showsNewFrame()
  await wait(warmUpSeconds * 1_000)
  const normalMs = median((await watchScreen(screen, BASELINE_SECONDS)).agesMs)

  const { capacityKbps, impairment = {} } = SCENARIOS[name] ?? {}
  shape(capacityKbps?.(0) ?? CLEAN_LINE.rateKbps, impairment.queueMs ?? CLEAN_LINE.queueMs)
  const drop = `numgen random mod 1000 < ${Math.round((impairment.loss ?? 0) * 1_000)} drop`
  const rules = `table ip loss { chain in { type filter hook input priority filter; iifname ${segment.bridge} ${drop}; }; }`
  execFileSync(...player.command('nft', [rules]))
  const fromMs = performance.now()
  const { agesMs, timesMs } = await watchScreen(screen, seconds)
  const frames = timesMs.map((atMs, i) => ({ atMs, lateMs: (agesMs[i] ?? 0) - normalMs }))
  return stalenessOf([{ atMs: fromMs, lateMs: 0 }, ...frames], fromMs, performance.now())
}

async function chromiumAt(host: TestHost, folder: string): Promise<string> {
  const file = join(folder, 'chromium')
  await writeFile(file, `#!/bin/sh\nexec ${host.command(CHROMIUM, []).flat().join(' ')} "$@"\n`, { mode: 0o755 })
  return file
}
