// SPDX-License-Identifier: Apache-2.0
// The environment of the relay that the launcher starts. Pure.

import { formatEnv, relayEnv } from '@nestri/protocol'
import { LOOPBACK, markOf } from './plan-input.ts'
import type { HostInput } from './plan-input.ts'
import { ordinaryEnv } from './session-environment.ts'

/** All addresses of the machine, of both families. */
const EVERYWHERE = ['0.0.0.0', '::']

/** The environment of the relay's attempt 1, 2, ... */
export function relayEnvironment(input: HostInput, attempt: number): Record<string, string> {
  return { ...ordinaryEnv(input.env), ...relayEnvOf(input, attempt) }
}

function relayEnvOf(
  { lan, relay, addresses, certificate, publicCertificate, exposureFile, runId, folders }: HostInput,
  attempt: number,
): Record<string, string> {
  return formatEnv(relayEnv, {
    ...relay,
    keysDir: folders.keys,
    persistDir: folders.relay,
    // 127.0.0.1 is announced in both cases: the runner and Chromium on this machine take the short way.
    natIps: lan ? [...relay.natIps, ...addresses, LOOPBACK] : [LOOPBACK],
    listenAddress: lan ? '' : LOOPBACK,
    // Firefox pairs loopback with nothing, and looks for the picture at addresses that the machine has at that moment.
    mediaAddresses: relay.mediaAddresses.length > 0 ? relay.mediaAddresses : EVERYWHERE,
    autoAddLocalIp: true,
    tlsCert: certificate?.certFile,
    tlsKey: certificate?.keyFile,
    publicCert: publicCertificate?.certFile,
    publicKey: publicCertificate?.keyFile,
    // NESTRI_AUTH=open must never reach the Internet by accident.
    ...(exposureFile !== undefined && { exposureFile, onePort: true, auth: 'token' as const }),
    // A bare host's network is not a cluster's: nothing but pages that are sent on is served without TLS.
    ...(certificate === undefined ? {} : { plain: 'deny' as const }),
    // One machine, one room: there is nobody to find, and not looking starts sooner.
    mesh: 'off',
    runId: markOf(runId, 'relay', attempt),
    parentStdin: true,
  })
}
