// SPDX-License-Identifier: Apache-2.0
// What the handler of a request works with.

import type { IncomingMessage } from 'node:http'
import type { GatewaySettings } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import type { Device } from '../library/device.ts'
import type { Devices } from '../library/devices.ts'
import type { GatewayMetrics } from '../metrics.ts'
import type { Identity } from '../pairing/identity.ts'
import type { PairingRequest, Pairings } from '../pairing/pairings.ts'
import { unpaired } from '../refusal.ts'
import type { Streams } from '../stream/streams.ts'

export interface Services {
  settings: Pick<GatewaySettings, 'name' | 'port' | 'httpsPort'>
  identity: Identity
  devices: Devices
  pairings: Pairings
  streams: Streams
  metrics: GatewayMetrics
  log: Logger
}

export interface Context extends Services, PairingRequest {
  isSecure: boolean
  /** The gateway as this app reaches it. */
  outside: { host: string; port: number }
}

/** Rejects unless the request comes with the certificate of a paired app. */
export async function pairedDevice({ certificate, address, identity, devices }: Context): Promise<Device> {
  if (certificate === undefined) throw unpaired()
  return await devices.find(identity.tokenOf(certificate), address)
}

/** A router or a Service may change the port's number, and only the Host header shows that. */
export function outsideOf({ headers, socket }: IncomingMessage, ownPort: number): Context['outside'] {
  const [, host = socket.localAddress ?? '', port] = /^([\w.-]{1,253})(?::(\d{1,5}))?$/.exec(headers.host ?? '') ?? []
  return { host, port: port === undefined || socket.localPort !== ownPort ? ownPort : Number(port) }
}
