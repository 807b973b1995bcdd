// SPDX-License-Identifier: Apache-2.0
// Prepares what a host needs for a relay of its own, or for a public one elsewhere: ports, keys and certificates.

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { RelayAddress } from '@nestri/portal'
import type { RelaySettings } from '@nestri/protocol'
import type { Sign } from '@nestri/room'
import type { Conditions } from '../conditions.ts'
import type { LaunchConfig } from '../config.ts'
import { acmeFiles } from '../friends/certificate-store.ts'
import { homeSigner } from '../friends/relay-line.ts'
import type { RelayLine } from '../friends/relay-line.ts'
import { failing, retryOn } from '../health/checks.ts'
import { NetworkWatch } from '../health/network-watch.ts'
import { broughtCertificate } from '../network/brought-certificate.ts'
import type { BroughtCertificate } from '../network/brought-certificate.ts'
import { makeLoopbackCertificate } from '../network/certificate.ts'
import { keptName, LocalName } from '../network/local-name.ts'
import { hostOf } from '../network/origin.ts'
import { LOOPBACK, relayHost, TLS_LOOPBACK } from '../plan/plan-input.ts'
import type { HostInput } from '../plan/plan-input.ts'
import { claimRelayPorts, relaySettings } from '../start/prepare.ts'
import type { RelayArguments } from '../start/prepare.ts'
import type { RunFolder } from '../process/run-folder.ts'
import type { Screen } from '../terminal/screen.ts'
import { makeInviteKey } from './tokens.ts'

export interface HostOptions {
  args: RelayArguments
  config: LaunchConfig
  screen: Screen
  conditions: Conditions
  /** Aborts when the launcher begins to stop. */
  signal: AbortSignal
  /** Set if friends come from the Internet: where the relay keeps its keys, links and certificate between runs. */
  publicFolder?: string | undefined
  /** Set if a public relay is used instead of one of our own. */
  remote?: RelayLine | undefined
  /** Set if a `.local` name is wanted. A library has no `room`. */
  mdns?: { room: string | undefined } | undefined
}

export interface HostParts {
  input: Omit<HostInput, 'addresses'>
  sign: Sign
  endpoint: RelayAddress
  network: NetworkWatch
  localName?: LocalName | undefined
  brought?: BroughtCertificate | undefined
}

type Run = Pick<HostInput, 'runId' | 'env'> & { folders: RunFolder }

/** @throws {NestriError} if a port or address cannot be used, or no certificate can be made */
export async function ownRelay(options: HostOptions, run: Run): Promise<HostParts> {
  const { args, publicFolder } = options
  const { lan, publicUrl, listen = LOOPBACK } = args
  const relay = await claim(options)
  const kept = publicFolder === undefined ? {} : { keys: join(publicFolder, 'keys'), relay: publicFolder }
  const folders = { ...run.folders, ...kept }
  const proxy = publicUrl === undefined ? undefined : { url: publicUrl, listen }
  const exposureFile = publicFolder && join(folders.path, 'exposure.json')
  const input = { ...run, lan, relay, folders, proxy, exposureFile, certificate: undefined }
  const endpoint = { name: 'the relay', host: relayHost(input), port: relay.endpointPort }
  const parts = { input, endpoint, sign: await makeInviteKey(folders.keys) }
  return lan ? await withTls(parts, options, run) : { ...parts, network: plainNetwork(options, proxy !== undefined) }
}

/** It does not contact the relay. */
export async function remoteRelay(options: HostOptions, run: Run, remote: RelayLine): Promise<HostParts> {
  const port = Number(new URL(remote.origin).port || 443)
  return {
    input: { ...run, remote, lan: false, relay: relaySettings(options.config, options.args), certificate: undefined },
    sign: await homeSigner(remote),
    endpoint: { name: 'the relay', host: hostOf(remote.origin), port, ca: 'system' },
    network: plainNetwork(options, true),
  }
}

/** A service waits for the address of `--listen`, which may belong to a container engine that starts later. */
async function claim({ args, config, publicFolder, conditions, signal }: HostOptions): Promise<RelaySettings> {
  const isPublic = publicFolder !== undefined
  const attempt = async (): Promise<RelaySettings> =>
    await claimRelayPorts(relaySettings(config, args, isPublic), config, args, isPublic)
  const onWait = (error: unknown): void => conditions.set('network', failing(error))
  return await (args.service ? retryOn('ERR_ADDRESS', { signal, onWait }, attempt) : attempt())
}

function plainNetwork({ conditions, screen }: HostOptions, needsNetwork: boolean): NetworkWatch {
  return new NetworkWatch({ conditions, onStatus: (line) => screen.status(line), needsNetwork })
}

async function withTls(
  { input, endpoint, sign }: Omit<HostParts, 'network'>,
  options: HostOptions,
  run: Run,
): Promise<HostParts> {
  const { args, config, screen, conditions, publicFolder } = options
  const isPublic = publicFolder !== undefined
  const brought = broughtCertificate(input.relay, config.workingFolder)
  // With friends, it is their address. The links for home keep the machine's own.
  const named = isPublic ? undefined : (args.address ?? brought?.address)
  const localName = named === undefined ? await openName(options, endpoint.port) : undefined
  const network = new NetworkWatch({
    conditions,
    onStatus: (line) => screen.status(line),
    needsNetwork: named !== LOOPBACK && named !== 'localhost',
    tls: { folder: config.dataFolder, brought, isOnlyForHome: isPublic },
    named,
    localName,
    prefersName: args.service,
  })
  await network.checkCertificates()
  const loopbackCertificate = await makeLoopbackCertificate(run.folders.path, TLS_LOOPBACK)
  const publicCertificate = brought ?? (isPublic ? acmeFiles(publicFolder) : undefined)
  return {
    input: { ...input, named, certificate: network.certificate, loopbackCertificate, publicCertificate },
    endpoint: { ...endpoint, host: TLS_LOOPBACK, ca: await readFile(loopbackCertificate.certFile, 'utf8') },
    sign,
    network,
    localName,
    brought,
  }
}

/** People can join by address if there is no name. */
async function openName({ mdns, config, conditions }: HostOptions, port: number): Promise<LocalName | undefined> {
  try {
    return mdns && new LocalName(await keptName(config.dataFolder, mdns.room), port, conditions)
  } catch (error) {
    conditions.set('name', failing(error))
    return undefined
  }
}
