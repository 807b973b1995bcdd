// SPDX-License-Identifier: Apache-2.0
// What viewers on WebSockets cost a relay: the CPU time for twenty, and the memory for one who stops reading.

import { setTimeout as wait } from 'node:timers/promises'
import { inviteClaims, openRelay, openRunner, openSocketViewer } from '@nestri/e2e'
import { waitFor } from '@nestri/runtime'
import type { BenchOptions } from '../options.ts'
import { cpuMsBetween, listProcesses, memoryMib, type ProcessInfo, processTree } from '../processes.ts'

const ROOM = 'crowd'
const VIEWERS = 20
/** With sound. x264 spends about 6 Mbit/s of this target on the test pattern. */
const STREAM = {
  NESTRI_CAPTURE: 'test',
  NESTRI_LAUNCH_CMD: '',
  AUDIO_CAPTURE_METHOD: 'pulseaudio',
  RESOLUTION: '960x540',
  FRAMERATE: '60',
  VIDEO_BITRATE: '8500',
  VIDEO_BITRATE_MIN: '8500',
  VIDEO_BITRATE_MAX: '8500',
}
/** The relay drops a silent socket after 15 s. */
const STALL_MS = 10_000

export interface CrowdCost {
  /** Of the relay and its media workers. */
  percentOfCore: number
  /** What each viewer received, on average. */
  receivedKbps: number
  stalledMib: number
}

export async function measureCrowd({
  seconds,
  warmUpSeconds,
}: Pick<BenchOptions, 'seconds' | 'warmUpSeconds'>): Promise<CrowdCost> {
  await using relay = await openRelay()
  await using _runner = await openRunner(relay, { room: ROOM, env: STREAM })
  const token = await relay.keys.sign(inviteClaims(ROOM, 'spectator'))
  using stack = new DisposableStack()
  const viewers = Array.from({ length: VIEWERS }, () =>
    stack.use(openSocketViewer({ url: relay.url, room: ROOM, token })),
  )
  await waitFor(() => viewers.every(({ frames }) => frames.length > 0), { what: 'video', deadlineMs: 30_000 })
  const processes = (): ProcessInfo[] => processTree(listProcesses(), relay.child.pid ?? 0)
  let bytes = 0
  using _counter = setInterval(() => {
    for (const { frames } of viewers) for (const { data } of frames.splice(0)) bytes += data.length
  }, 100)
  await wait(1_000 * warmUpSeconds)
  const [before, bytesBefore, startMs] = [processes(), bytes, performance.now()]
  await wait(1_000 * seconds)
  const ms = performance.now() - startMs
  const percentOfCore = (100 * cpuMsBetween(before, processes())) / ms
  const receivedKbps = (8 * (bytes - bytesBefore)) / ms / VIEWERS
  if (viewers.some(({ audioPackets }) => audioPackets === 0)) throw new Error('a viewer got no sound')
  const beforeMib = memoryMib(processes())
  viewers[0]?.socket.pause()
  await wait(STALL_MS)
  return { percentOfCore, receivedKbps, stalledMib: memoryMib(processes()) - beforeMib }
}
