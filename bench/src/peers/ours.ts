// SPDX-License-Identifier: Apache-2.0
// A room of ours for the comparisons.

import { openRelay } from '@nestri/e2e'
import { treeOf } from '../latency/scene.ts'
import { openOwnRunner } from '../support/own-runner.ts'
import { driverEnv, type Room, type Work } from './open-room.ts'

const ROOM = 'ours'
/** As in a room that asks for a GPU. */
const ON_CARD = { NESTRI_CAPTURE: 'auto', VIDEO_ENCODER_TYPE: 'hardware', AUTO_ZERO_COPY: 'true' }

export async function openOurs(work: Work): Promise<Room> {
  const { size, framerateFps, bitrateKbps, game, address } = work
  await using stack = new AsyncDisposableStack()
  const listen = address === undefined ? {} : { NESTRI_LISTEN_ADDRESS: '0.0.0.0' }
  // That is the relay's default, and the other systems serve no metrics either.
  const relay = stack.use(await openRelay({ METRICS: 'false', ...listen }))
  const settings = {
    NESTRI_LAUNCH_CMD: game.join(' '),
    NESTRI_GRACE: '0',
    RESOLUTION: `${size.widthPx}x${size.heightPx}`,
    FRAMERATE: String(framerateFps),
    VIDEO_BITRATE: String(bitrateKbps),
    VIDEO_BITRATE_MAX: String(bitrateKbps),
    ...(work.codec && { VIDEO_CODEC: work.codec }),
    ...(work.usesCard && ON_CARD),
    ...driverEnv(work),
  }
  const runner = stack.use(await openOwnRunner(relay, ROOM, settings))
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
