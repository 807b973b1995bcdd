// SPDX-License-Identifier: Apache-2.0
// The TypeScript interface of the gateway's addon (gateway/native). No call blocks, and those for a stream that has
// ended do nothing.

import { fileURLToPath } from 'node:url'
import { loadNative, type NativeOffer } from '@nestri/native'
import { isInDist } from '@nestri/runtime'
import type { ChildStreamEvent } from './contract.ts'
import type { InputRights, StreamFormat, StreamKeys } from './media.ts'

type Listener = (stream: number, type: ChildStreamEvent['type'], text: string, numbers: object) => void

export interface GatewayAddon {
  interfaceVersion: number
  hasElement: (name: string) => boolean
  /** Once. Throws the system's error. */
  listen: (at: { address: string; port: number }, listener: Listener) => void
  open: (keys: StreamKeys, stream: number) => void
  connect: (offer: NativeOffer, stream: number) => void
  play: (format: StreamFormat, stream: number) => void
  setInput: (rights: InputRights, stream: number) => void
  setParity: (parity: { percent: number; minPackets: number }, stream: number) => void
  tell: (what: 'key-frame' | 'close' | 'abort', stream: number) => void
  closeAll: () => void
}

const ADDON_PATH = fileURLToPath(
  new URL(`${isInDist(import.meta.url) ? '../../..' : '../..'}/native/build/nestri_gateway.node`, import.meta.url),
)
const ELEMENTS = ['rtpbin', 'webrtcbin', 'srtpdec', 'dtlsdec', 'sctpdec', 'nicesrc']

/** @throws {Error} with what is missing */
export function loadGatewayAddon(): GatewayAddon {
  const addon = loadNative<GatewayAddon>(ADDON_PATH, 1)
  const missing = ELEMENTS.filter((element) => !addon.hasElement(element))
  if (missing.length > 0) throw new Error(`GStreamer lacks ${missing.join(', ')}`)
  return addon
}
