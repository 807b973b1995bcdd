// SPDX-License-Identifier: Apache-2.0
// The gateway's entry point: wires all parts together and runs until shutdown.

import { EXIT_CONFIG, ExitError, openMetricsServer, runApp, untilAborted } from '@nestri/runtime'
import type { App } from '@nestri/runtime'
import { readConfig } from './config.ts'
import { serveRequest } from './http/routes.ts'
import { Devices } from './library/devices.ts'
import { upstreamOf } from './library/upstream.ts'
import { startMedia } from './media/supervisor.ts'
import { GatewayMetrics } from './metrics.ts'
import { readIdentity } from './pairing/identity.ts'
import { Pairings } from './pairing/pairings.ts'
import { openPorts } from './ports.ts'
import { serveRtsp } from './rtsp/serve.ts'
import { Streams } from './stream/streams.ts'

const { settings, problems, env } = readConfig()

async function gateway({ signal, stack, log }: App): Promise<void> {
  if (problems !== '') throw new ExitError(EXIT_CONFIG, problems)
  const { address, port, httpsPort, metricsPort, metricsAddress } = settings
  const identity = await readIdentity(settings.keysDir)
  const upstream = upstreamOf(settings.relayUrl, identity.secret, log)
  const metrics = new GatewayMetrics()
  const media = stack.use(await startMedia({ address, port, env, log, onExit: () => metrics.mediaExits.inc() }))
  const streams = stack.use(new Streams({ media, metrics, log }))
  const devices = stack.use(new Devices(upstream))
  const pairings = new Pairings({ identity, portal: upstream.portal, metrics, log })
  const services = { settings, identity, devices, pairings, streams, metrics, log }
  if (metricsPort !== undefined)
    stack.use(await openMetricsServer({ port: metricsPort, address: metricsAddress, registry: metrics.registry }))
  stack.use(
    await openPorts({
      address,
      ports: [...new Set([port, httpsPort ?? port])],
      tls: identity.tls,
      onRequest: (request, response) => void serveRequest(services, request, response),
      onRtsp: (socket) => serveRtsp(socket, () => streams.dialogs()),
    }),
  )
  log.info({ address, port }, 'gateway is listening')
  await untilAborted(signal)
}

const logLevel = settings.debug || settings.verbose ? 'debug' : 'info'
await runApp({ name: 'gateway', logLevel, endWithParent: settings.endWithParent }, gateway)
