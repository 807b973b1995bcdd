// SPDX-License-Identifier: Apache-2.0
// `operator portal RELAY`: the portal of one relay. It shares the operator's image, but not its pod or its rights.

import { Portal } from '@nestri/portal'
import { createSigner, RelayRefusal } from '@nestri/room'
import type { Sign } from '@nestri/room'
import { messageOf, pause, untilAborted } from '@nestri/runtime'
import type { App } from '@nestri/runtime'
import { PORTAL_FILES } from '../api/game.ts'
import { relayNames } from '../api/relay.ts'
import type { OperatorConfig } from '../config.ts'
import type { ClusterAccess } from '../kube/kube-config.ts'
import { createKube } from '../kube/kube.ts'
import { runManager } from '../kube/manager.ts'
import { resources } from '../kube/objects.ts'
import { VERSION } from '../version.ts'
import { clusterBackend } from './backend.ts'
import { documentStore } from './document-store.ts'
import { serveHostLinks } from './host-link.ts'

const RETRY_MS = 1_000

export async function runPortal(
  name: string,
  config: OperatorConfig,
  access: ClusterAccess,
  { log, signal, stack }: App,
): Promise<void> {
  const { namespace, probePort, metricsPort } = config.settings
  const kube = stack.use(createKube({ access, userAgent: `nestri-portal/${VERSION}`, log }))
  const { registry } = kube.metrics
  const backend = clusterBackend(kube, { namespace, name })
  const key = documentStore(
    kube.client,
    resources.secrets,
    { namespace, name: relayNames.portalKey(name) },
    PORTAL_FILES.key,
  )
  let signer: Sign | undefined
  const sign: Sign = async (claims) => await (signer ??= await signerOf(await key.read()))(claims)
  const onAudit = (entry: object): void => log.info(entry, 'audit')
  const portal = stack.use(
    new Portal({ backend: { ...backend, sign }, settings: config.portal, log, registry, onAudit }),
  )
  let obstacle = 'the portal is starting'
  portal.relays.on('failed', (error) => {
    if (!(error instanceof RelayRefusal && error.code === 'ERR_TOKEN_KEY')) return
    signer = undefined
    obstacle = "the relay has not read the portal's key yet, which takes up to two minutes"
  })
  const hostLink = async (): Promise<string> => {
    const url = config.portal.url || backend.relay()?.status?.pods?.find(({ publicURL }) => publicURL)?.publicURL
    if (portal.relays.openCount === 0 || !url) throw new Error(obstacle)
    return url.replace(/\/$/, '') + (await portal.hostInvite())
  }
  stack.use(await serveHostLinks(hostLink))
  // The chart is installed before there is a relay, so the pod is ready while it waits for one.
  const missing = async (): Promise<string | undefined> =>
    backend.relay()?.spec.portal === undefined
      ? `there is no NestriRelay ${name} with spec.portal in namespace ${namespace}`
      : await Promise.all([backend.people.read(), backend.sessions.read(), key.read()]).then(() => undefined, messageOf)
  const run = async (): Promise<void> => {
    for (let reason = await missing(); reason !== undefined; reason = await missing()) {
      if (reason !== obstacle) log.warn({ reason }, 'portal waits')
      obstacle = reason
      await pause(RETRY_MS, signal)
      if (signal.aborted) return
    }
    obstacle = `no pod of NestriRelay ${name} answers`
    await portal.start()
    await Promise.race([portal.failed, untilAborted(signal)])
  }
  const ports = { probes: { port: probePort, address: '' }, metrics: { port: metricsPort, address: '' } }
  await runManager(
    { ...ports, log, registry, informers: backend.informers, controllers: [], leaderOnly: [{ run }] },
    signal,
  )
}

async function signerOf(text = ''): Promise<Sign> {
  const jwk = JSON.parse(text) as { kid: string }
  return await createSigner(jwk, jwk.kid)
}
