// SPDX-License-Identifier: Apache-2.0
// The relay's entry point: reads the configuration, wires all parts together and runs until shutdown.

import { NestriError } from '@nestri/protocol'
import { openMetricsServer, runApp, untilAborted } from '@nestri/runtime'
import type { App, Logger } from '@nestri/runtime'
import type { WebSocket } from 'ws'
import { AccessFile } from './auth/access-file.ts'
import { Admission } from './auth/admission.ts'
import { KeyFolder } from './auth/key-folder.ts'
import { announcedOf, machineAddresses, OWN_WORKERS, readConfig } from './config.ts'
import type { RelayConfig } from './config.ts'
import { OutsideNames } from './exposure/names.ts'
import { ExposureFile, NO_EXPOSURE } from './exposure/exposure.ts'
import { Reach } from './exposure/reach.ts'
import { CLOSE } from './sessions/message-socket.ts'
import { PortalTunnel } from './http/portal-tunnel.ts'
import type { RouteDeps } from './http/routes.ts'
import { openHttpServer, portError } from './http/server.ts'
import type { HttpServerOptions } from './http/server.ts'
import type { TlsFiles } from './http/tls-files.ts'
import { StaticFiles } from './http/static-files.ts'
import { IceServers } from './exposure/ice-servers.ts'
import { RunnerSession } from './sessions/runner-session.ts'
import type { RunnerSessionDeps } from './sessions/runner-session.ts'
import { MeshEntry } from './mesh-entry.ts'
import { joinRooms } from './mesh-rooms.ts'
import type { MeshRooms } from './mesh-rooms.ts'
import { RelayMetrics } from './metrics/metrics.ts'
import { drained } from './rooms/drain.ts'
import { RoomRegistry } from './rooms/registry.ts'
import { MediaWorkers } from './sfu/media-workers.ts'
import { chooseWorker } from './sfu/worker-binary.ts'
import { ViewerSession } from './sessions/viewer-session.ts'
import type { ViewerSessionDeps } from './sessions/viewer-session.ts'
import { MediaEndpoint } from './http/media-endpoint.ts'

async function relay({ signal, stack, log }: App, config: RelayConfig): Promise<void> {
  const { settings } = config
  const open = settings.auth === 'open'
  if (open) log.warn('NESTRI_AUTH=open: anybody who reaches this relay may publish, watch and play')
  const names = stack.use(new OutsideNames({ log }))
  const [exposure] = await Promise.all([
    ExposureFile.open(settings.exposureFile, log, async ({ addresses }) => await names.follow('file', addresses)),
    names.follow('settings', config.announcedAddresses),
  ])
  stack.use(exposure)
  const keys = stack.use(await KeyFolder.open(config.keysFolder, log))
  const accessFile = stack.use(await AccessFile.open(settings.persistDir, log))
  const mesh = new MeshEntry({ config, keys, exposure, log })
  const workers = stack.use(await openWorkers(config, { exposure, names, log }))
  const { maxRooms, maxViewers } = settings
  const reach = new Reach({
    exposure: () => exposure.current,
    toIpAddresses: (addresses) => names.toIpAddresses(addresses),
  })
  const registry = stack.use(
    new RoomRegistry({ workers, access: accessFile.list, log, maxRooms, maxViewers, open, reach: () => reach.status }),
  )
  keys.onHomeRevoked = (home) => registry.revokeHome(home)
  const metrics = new RelayMetrics(settings.metrics)
  let closing = false
  const isClosing = (): boolean => closing
  let others: MeshRooms | undefined
  const listeners = {
    config,
    exposure,
    keys,
    accessFile,
    workers,
    registry,
    reach,
    metrics,
    mesh,
    stack,
    isClosing,
    log,
    others: () => others,
  }
  // First: a relay that says it is ready can be scraped.
  if (settings.metrics) await serveMetrics(listeners)
  const { port, tls } = await openListeners(listeners)
  if (settings.onePort) workers.tcpPort = port
  const host = await mesh.open(port, stack)
  if (host !== undefined) others = joinRooms({ host, registry, exposure, config, port, tls, log }, stack)
  if (exposure.current === undefined) {
    log.warn({ port, file: settings.exposureFile, reason: exposure.problem }, 'relay waits for its exposure file')
    await Promise.race([exposure.known, untilAborted(signal)])
  }
  const mediaPorts = workers.slots.map((slot) => slot.port)
  log.info({ port, tls, mediaPorts, addresses: config.announcedAddresses, auth: settings.auth }, 'relay is ready')
  await untilAborted(signal)
  await drainAtEnd(listeners)
  closing = true
}

async function openWorkers(
  config: RelayConfig,
  { exposure, names, log }: { exposure: ExposureFile; names: OutsideNames; log: Logger },
): Promise<MediaWorkers> {
  return await MediaWorkers.open({
    count: config.workers,
    firstPort: config.firstMediaPort,
    listenAddresses: config.mediaAddresses,
    pipeAddress: config.pipeAddress,
    ownAddresses: () => names.toIpAddresses(announcedOf(config, machineAddresses())),
    exposure: () => {
      const now = exposure.current ?? NO_EXPOSURE
      return { ...now, addresses: names.toIpAddresses(now.addresses) }
    },
    pipePorts: config.pipePorts,
    workerBin: await chooseWorker(config.workerBin, OWN_WORKERS, log),
    log,
  })
}

async function drainAtEnd({ config, registry, exposure, others }: Listeners): Promise<void> {
  const { drainSeconds } = config.settings
  const isFutile = (): boolean =>
    exposure.current?.restarts === true && (others()?.redirector.runnerRelays() ?? []).length === 0
  if (drainSeconds > 0) await drained(registry, drainSeconds * 1_000, isFutile)
}

interface Listeners {
  config: RelayConfig
  exposure: ExposureFile
  keys: KeyFolder
  accessFile: AccessFile
  workers: MediaWorkers
  registry: RoomRegistry
  reach: Reach
  metrics: RelayMetrics
  mesh: MeshEntry
  /** Other relays, once this one is in the mesh. */
  others: () => MeshRooms | undefined
  stack: AsyncDisposableStack
  isClosing: () => boolean
  log: Logger
}

async function serveMetrics({ config, metrics, registry, workers, others, stack }: Listeners): Promise<void> {
  const { metricsPort, listenAddress: address } = config.settings
  const onScrape = async (): Promise<void> => await metrics.collect(registry, workers, others()?.stats())
  const opening = openMetricsServer({ port: metricsPort, address, registry: metrics.registry, onScrape })
  stack.use(
    await opening.catch((error: unknown) => {
      throw portError(error, metricsPort)
    }),
  )
}

/** Opens the public port. At the end everybody is told first, then it is closed. */
async function openListeners(listeners: Listeners): Promise<{ port: number; tls: boolean }> {
  const { config, keys, registry, metrics, mesh, others, stack, log } = listeners
  const { auth, plain, allowedOrigins, persistDir } = config.settings
  const admission = new Admission(keys, auth, registry.access)
  const onRefused = (code: string): void => {
    metrics.refused(code)
    log.debug({ code }, 'refused')
  }
  const onJoined = joinedHandler(listeners)
  const sessions = new Set<ViewerSession | RunnerSession>()
  const keep = (socket: WebSocket, session: ViewerSession | RunnerSession): void => {
    sessions.add(session)
    socket.once('close', () => sessions.delete(session))
  }
  const gate = gateOf(listeners)
  const ice = new IceServers(config.settings, log)
  const { tls, ...port } = portOf(listeners)
  const viewerRelays = (): string[] => others()?.redirector.viewerRelays() ?? []
  const runnerRelays = (): string[] => others()?.redirector.runnerRelays() ?? []
  const media = stack.use(
    new MediaEndpoint({ ...gate, admission, registry, ice, viewerRelays, runnerRelays, log, onJoined }),
  )
  const http = stack.use(
    await openHttpServer({
      ...port,
      tls,
      routes: {
        ...gate,
        admission,
        registry,
        moveRoom: (room, url) => others()?.redirector.moveRunner(registry.here(room), url) ?? false,
        flushAccess: async () => await listeners.accessFile.flush(),
        media,
        files: new StaticFiles(config.viewerFolder, { roams: config.settings.mesh === 'on', frames: allowedOrigins }),
        portal: new PortalTunnel({ ...gate, keys, persistDir, log }),
        plain: tls === undefined ? undefined : plain,
        log,
        onRefused,
      },
      log,
      onViewer: (socket, address) => {
        const deps = { admission, keys, registry, ice, log, onRefused, otherRelays: viewerRelays, onJoined, address }
        keep(socket, new ViewerSession(socket, deps))
      },
      onRunner: (socket) => {
        const onStats: RunnerSessionDeps['onStats'] = (runner, stats) => metrics.reported(runner, stats)
        const deps = { admission, registry, log, onRefused, onStats, otherRelays: runnerRelays }
        keep(socket, new RunnerSession(socket, deps))
      },
      onMesh: mesh.onMesh,
    }),
  )
  stack.defer(() => {
    for (const session of sessions) session.close(new NestriError('ERR_DRAINING'), CLOSE.goingAway)
  })
  return { port: http.port, tls: tls !== undefined }
}

function portOf({
  config,
  workers,
}: Listeners): Pick<HttpServerOptions, 'port' | 'address' | 'tls' | 'publicTls' | 'loopbackCert' | 'findWorker'> {
  const { endpointPort, listenAddress, tlsCert, tlsKey, publicCert, publicKey, onePort } = config.settings
  const pair = (cert?: string, key?: string): TlsFiles | undefined =>
    cert === undefined || key === undefined ? undefined : { cert, key }
  return {
    port: endpointPort,
    address: listenAddress,
    tls: pair(tlsCert, tlsKey),
    publicTls: pair(publicCert, publicKey),
    loopbackCert: config.settings.loopbackCert,
    findWorker: onePort ? (usernameFragment) => workers.find(usernameFragment) : undefined,
  }
}

/** A viewer's media is connected. */
function joinedHandler({ metrics, reach }: Listeners): ViewerSessionDeps['onJoined'] {
  return (ms, address, mediaAddress) => {
    metrics.joined(ms)
    reach.saw(address, mediaAddress)
  }
}

/** What everybody is asked about who comes in by HTTP. */
function gateOf(
  listeners: Listeners,
): Pick<RouteDeps, 'allowedOrigins' | 'publicUrl' | 'unready' | 'isClosing' | 'trustedProxies'> {
  const { config, exposure, workers, others, isClosing } = listeners
  const publicUrl = (): string => exposure.current?.publicUrl ?? ''
  return {
    allowedOrigins: () =>
      [...config.settings.allowedOrigins, publicUrl(), ...(others()?.origins() ?? [])].filter((one) => one !== ''),
    publicUrl,
    unready: () => unreadyOf(exposure, workers),
    trustedProxies: config.trustedProxies,
    isClosing,
  }
}

/** What keeps the relay from serving rooms. */
function unreadyOf(exposure: ExposureFile, workers: MediaWorkers): NestriError | undefined {
  if (exposure.current === undefined) return new NestriError('ERR_EXPOSURE', { detail: exposure.problem.slice(0, 300) })
  return workers.alive ? undefined : new NestriError('ERR_WORKERS')
}

let config: RelayConfig | undefined
let problem: unknown
try {
  config = readConfig()
} catch (error) {
  problem = error
}
await runApp(
  {
    name: 'relay',
    logLevel: config?.logLevel ?? 'info',
    endWithParent: config?.settings.parentStdin ?? false,
    closeDeadlineMs: 2_000,
  },
  async (app) => {
    if (config === undefined) throw problem
    await relay(app, config)
  },
)
