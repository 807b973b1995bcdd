// SPDX-License-Identifier: Apache-2.0
// The routes of a paired app: its person's games and session.

import { NestriError } from '@nestri/protocol'
import type { App } from '../library/apps.ts'
import type { Device } from '../library/device.ts'
import { untilReady } from '../library/ready.ts'
import { readLaunchRequest, SURROUND_CHANNELS } from '../stream/launch-request.ts'
import { JOIN_MS } from '../stream/stream.ts'
import { pairedDevice } from './context.ts'
import type { Context } from './context.ts'
import type { Elements } from './xml.ts'

/** iOS waits 60 s for a launch. */
const ANSWER_WITHIN_MS = 55_000

export async function listApps(context: Context): Promise<Elements> {
  const { apps } = await (await pairedDevice(context)).view()
  return { App: apps.map(({ title, appId }) => ({ IsHdrSupported: 0, AppTitle: title, ID: appId })) }
}

export async function readCover(context: Context): ReturnType<Device['cover']> {
  const device = await pairedDevice(context)
  const { id, cover } = await requestedApp(context, device)
  return cover === undefined ? undefined : await context.devices.cover(device, id)
}

/** Starts a stream, and for `launch` the session before it. Returns the URL for RTSP. */
export async function startStream(context: Context, kind: 'launch' | 'resume'): Promise<string> {
  const { query, signal, outside, streams, metrics } = context
  const device = await pairedDevice(context)
  streams.takeRecentEnd(device.token)
  try {
    const request = readLaunchRequest(query)
    if (kind === 'launch') {
      const { id: game } = await requestedApp(context, device)
      await device.change('play', { game, video: request.video, surround: request.channels === SURROUND_CHANNELS })
    }
    const session = await untilReady(device, ANSWER_WITHIN_MS - JOIN_MS, signal)
    await streams.open({ device, session: session.id, request, port: outside.port })
  } catch (error) {
    metrics.launches.inc({ result: 'refused' })
    throw error
  }
  metrics.launches.inc({ result: 'ok' })
  return `rtspenc://${outside.host}:${outside.port}`
}

export async function quit(context: Context): Promise<Elements> {
  const device = await pairedDevice(context)
  // An app may quit by itself when its stream ends, but by then another device may be playing.
  if (!context.streams.takeRecentEnd(device.token)) await device.change('end', {})
  return { cancel: 1 }
}

async function requestedApp({ query }: Context, device: Device): Promise<App> {
  const wanted = Number(query.get('appid'))
  const app = (await device.view()).apps.find(({ appId }) => appId === wanted)
  if (app === undefined) throw new NestriError('ERR_NO_GAME')
  return app
}
