// SPDX-License-Identifier: Apache-2.0
// A room of ours for the comparisons: today's, or a release's with its own relay and page.

import { NODE, openRelay, roomIsLive, ROOT, runnerEnv, startProgram } from '@nestri/e2e'
import type { RelayHost } from '@nestri/e2e'
import { RUNNER_V8_FLAGS } from '@nestri/runtime'
import { treeOf } from '../latency/scene.ts'
import type { Room, Work } from './open-room.ts'

const ROOM = 'ours'
const RUNNER_ARGS = [...RUNNER_V8_FLAGS, '--conditions=source', `${ROOT}streamer/src/runner/main.ts`]

/** @param release from `setUpRelease` */
export async function openOurs(work: Work, release?: RelayHost): Promise<Room> {
  const { size, framerateFps, bitrateKbps, game, address } = work
  await using stack = new AsyncDisposableStack()
  const listen = address === undefined ? {} : { NESTRI_LISTEN_ADDRESS: '0.0.0.0' }
  const relay = stack.use(await openRelay(listen, undefined, release))
  const settings = {
    NESTRI_CAPTURE: 'x11',
    NESTRI_LAUNCH_CMD: game.join(' '),
    NESTRI_GRACE: '0',
    RESOLUTION: `${size.widthPx}x${size.heightPx}`,
    FRAMERATE: String(framerateFps),
    VIDEO_BITRATE: String(bitrateKbps),
    VIDEO_BITRATE_MAX: String(bitrateKbps),
  }
  const [command, args] = release?.command(NODE, RUNNER_ARGS) ?? [NODE, RUNNER_ARGS]
  const env = await runnerEnv(relay, { room: ROOM, env: settings })
  const runner = stack.use(startProgram({ name: 'runner', command, args, env }))
  await roomIsLive(relay, ROOM, runner)
  const linkOf = async (role: 'player' | 'spectator'): Promise<string> =>
    (await relay.link(ROOM, role)).replace('127.0.0.1', address ?? '127.0.0.1')
  const [link, spectatorLink] = [await linkOf('player'), await linkOf('spectator')]
  const opened = stack.move()
  return {
    link,
    spectatorLink,
    processes: () => treeOf(runner),
    relay: () => treeOf(relay.program),
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}
