// SPDX-License-Identifier: Apache-2.0
// The entry point of `operator portal RELAY`, which serves the library of one relay. It connects @nestri/portal to the
// cluster. The portal shares the operator's image, but has its own pod and its own rights.

import { Portal } from '@nestri/portal'
import type { Backend } from '@nestri/portal'
import { makesLink } from '@nestri/portal/invites'
import type { InviteRequest } from '@nestri/portal/invites'
import { createSigner, RelayRefusal } from '@nestri/room'
import type { Sign } from '@nestri/room'
import { logFailure, messageOf, pause, untilAborted, waitFor } from '@nestri/runtime'
import type { App } from '@nestri/runtime'
import { PORTAL_FILES } from '../api/game.ts'
import { relayNames } from '../api/relay.ts'
import type { OperatorConfig } from '../config.ts'
import type { ClusterAccess } from '../kube/kube-config.ts'
import { createKube } from '../kube/kube.ts'
import { runManager } from '../kube/manager.ts'
import { resources } from '../kube/objects.ts'
import { ClusterResultStore } from '../result-files/store.ts'
import { filesToken } from '../result-files/token.ts'
import { VERSION } from '../version.ts'
import { clusterBackend } from './backend.ts'
import type { ClusterBackend } from './backend.ts'
import { RELAY_KEY_WITHIN_MS, serveControl } from './control.ts'
import { documentStore } from './document-store.ts'
import type { ClusterDocument } from './document-store.ts'
import { portalElection } from './election.ts'
import { ClusterHomeJobs } from './home-jobs.ts'
import { CLOSED_ANNOTATION, libraryUrl } from './library-status.ts'

const RETRY_MS = 1_000
/** How long a command waits for the portal to start: long enough for a killed portal's Lease to expire. */
const START_WITHIN_MS = 20_000
/** How often the stored documents are read again to notice a restore. The portal has no right to watch Secrets. */
const RELOAD_MS = 3_000

/**
 * Acquires the portal's Lease, and then serves the library until the app's signal aborts.
 * @throws {LeaseLostError} if another portal has taken over
 */
export async function runPortal(
  name: string,
  config: OperatorConfig,
  access: ClusterAccess,
  { log, signal, stack }: App,
): Promise<void> {
  const { namespace, probePort, metricsPort } = config.settings
  const fence = { writableForMs: (): number => election?.writableForMs() ?? Infinity }
  const kube = stack.use(createKube({ access, userAgent: `nestri-portal/${VERSION}`, log, fence }))
  const election = portalElection(config, kube, log)
  const { registry } = kube.metrics
  const keySecret = { namespace, name: relayNames.portalKey(name) }
  const keyStore = documentStore(kube.client, resources.secrets, keySecret, PORTAL_FILES.key)
  const { forgetKey, ...withKey } = keyUsers(keyStore)
  const homeJobs = new ClusterHomeJobs(kube.client, { namespace, name })
  const isLeader = (): boolean => fence.writableForMs() > 0
  const backend = {
    ...clusterBackend(kube, { namespace, name }, config.room.acceptsUnenforced),
    homeJobs,
    resultStore: stack.use(new ClusterResultStore(homeJobs.withResultsPod)),
    ...withKey,
    isLeader,
  }
  const onAudit = (entry: object): void => log.info(entry, 'audit')
  const portal = new Portal({ backend, settings: config.portal, log, registry, onAudit })
  let unavailableReason = 'the portal is starting, or another one still holds the Lease'
  portal.relays.on('failed', (error) => {
    if (!(error instanceof RelayRefusal)) return
    // A restore may have replaced the key without changing its ID, so read the key again after every refusal.
    forgetKey()
    unavailableReason = "the relay has not read the portal's key yet, which takes up to two minutes"
  })
  const address = (): string => addressOf(backend, config, name)
  stack.use(await serveControl(commandsOf(portal, backend.sessions, { address, reason: () => unavailableReason })))
  // The chart is installed before any relay exists, so the pod reports ready while `serve` waits for the relay.
  const findStartProblem = async (): Promise<string | undefined> =>
    backend.relay()?.spec.portal === undefined
      ? `there is no NestriRelay ${name} with spec.portal in namespace ${namespace}`
      : await Promise.all([claimDocuments(backend, config.identity), keyStore.read()]).then(() => undefined, messageOf)
  const serve = async (end: AbortSignal): Promise<void> => {
    // Close the portal inside the leader's task, so that its last write comes before the Lease is released.
    await using _portal = portal
    for (let reason = await findStartProblem(); reason !== undefined; reason = await findStartProblem()) {
      if (reason !== unavailableReason) log.warn({ reason }, 'portal waits')
      unavailableReason = reason
      await pause(RETRY_MS, end)
      if (end.aborted) return
    }
    unavailableReason = `no pod of NestriRelay ${name} answers`
    await portal.start()
    await Promise.race([portal.failed, untilAborted(end), reloadPeriodically(portal, backend.sessions, end)])
  }
  const ports = { probes: { port: probePort, address: '' }, metrics: { port: metricsPort, address: '' } }
  const work = { informers: backend.informers, controllers: [], leaderOnly: [{ run: serve }] }
  await runManager({ ...ports, ...work, log, registry, ...(election && { election }) }, signal)
}

/**
 * Takes the stored documents over from an earlier portal, so that the API server refuses any write that the earlier
 * portal has already sent. Also withdraws that portal's jobs on saved games.
 */
async function claimDocuments(
  { people, sessions, homeJobs }: ClusterBackend & { homeJobs: ClusterHomeJobs },
  identity: string,
): Promise<void> {
  await people.claim(identity)
  await sessions.claim(identity)
  await homeJobs.reset()
}

/** The library's address for links, without a slash at its end. */
function addressOf(backend: ClusterBackend, config: OperatorConfig, relay: string): string {
  const url = config.portal.url || libraryUrl(backend.relay()?.status)
  if (!url) throw new Error(`NestriRelay ${relay} has no ready pod with an address`)
  return url.replace(/\/$/, '')
}

/** @param reason says why the library is not served yet */
function commandsOf(
  portal: Portal,
  sessions: ClusterDocument,
  { address, reason }: Record<'address' | 'reason', () => string>,
): Parameters<typeof serveControl>[0] {
  // The pod reports ready before it holds the Lease, so a script's request may arrive before the portal starts.
  const until = async (holds: () => boolean, deadlineMs: number): Promise<void> => {
    await waitFor(holds, { what: 'the portal', deadlineMs }).catch(() => undefined)
    if (!holds()) throw new Error(reason())
  }
  return {
    'host-link': async () => {
      if (portal.relays.openCount === 0) throw new Error(reason())
      return address() + (await portal.hostInvite())
    },
    maintenance: async (request) => {
      await until(() => portal.isStarted, START_WITHIN_MS)
      return await maintain(portal, sessions, request)
    },
    invite: async (text) => {
      const request = JSON.parse(text) as InviteRequest
      // A link would lead nowhere before a relay serves the library, but a revocation must not wait for that.
      if (makesLink(request)) await until(() => portal.relays.openCount > 0, RELAY_KEY_WITHIN_MS)
      else await until(() => portal.isStarted, START_WITHIN_MS)
      return await portal.invite(request, makesLink(request) ? address() : '')
    },
  }
}

/**
 * Runs a maintenance request. It updates CLOSED_ANNOTATION before it answers, so that the next `nestri status` shows
 * whether the library is closed.
 */
async function maintain(portal: Portal, sessions: ClusterDocument, request: string): Promise<object> {
  const before = closedAnnotation(portal)
  const state = await portal.maintain(JSON.parse(request))
  if (closedAnnotation(portal) !== before) await publishClosed(portal, sessions)
  return state
}

function closedAnnotation({ closed }: Portal): string | undefined {
  return closed && JSON.stringify(closed)
}

async function publishClosed(portal: Portal, sessions: ClusterDocument): Promise<void> {
  const published = sessions.annotate(CLOSED_ANNOTATION, closedAnnotation(portal))
  await logFailure(published, 'nestri status cannot show yet whether the library is closed')
}

async function reloadPeriodically(portal: Portal, sessions: ClusterDocument, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    await portal.reload()
    // The Host page or a restore may also have closed or opened the library, so keep the annotation up to date.
    if (sessions.annotation(CLOSED_ANNOTATION) !== closedAnnotation(portal)) await publishClosed(portal, sessions)
    await pause(RELOAD_MS, signal)
  }
}

/** What the portal does with its key, which it reads once, and again after `forgetKey`. */
function keyUsers(store: ClusterDocument): Required<Pick<Backend, 'sign' | 'filesToken'>> & { forgetKey: () => void } {
  let known: { text: string; sign: Sign } | undefined
  const read = async (): Promise<NonNullable<typeof known>> => {
    const text = (await store.read()) ?? ''
    return { text, sign: await parseSigner(text) }
  }
  return {
    sign: async (claims) => await (known ??= await read()).sign(claims),
    filesToken: async (session) => filesToken((known ??= await read()).text, session),
    forgetKey: () => (known = undefined),
  }
}

async function parseSigner(text: string): Promise<Sign> {
  const jwk = JSON.parse(text) as { kid: string }
  return await createSigner(jwk, jwk.kid)
}
