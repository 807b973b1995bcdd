// SPDX-License-Identifier: Apache-2.0
// Pairing a Moonlight app. The gateway offers the app's request, a person confirms it with the PIN that the app shows, and
// the gateway reports whether the app knew that PIN.

import * as v from 'valibot'
import { shortText, typedName } from '../messages/message.ts'

export const GATEWAY_SECRET_HEADER = 'nestri-gateway-secret'
export const GATEWAY_CLIENT_HEADER = 'nestri-gateway-client'
/** The longest wait of `await-pin`. */
export const AWAIT_PIN_MS = 5_000
export const DEFAULT_APP_NAME = 'Moonlight'

/** For each request of the gateway. With them, rates and the audit log use the app's IP address. */
export function gatewayHeaders(secret: string, clientAddress: string): Record<string, string> {
  return { [GATEWAY_SECRET_HEADER]: secret, [GATEWAY_CLIENT_HEADER]: clientAddress }
}

/** They need `gatewayHeaders`. A request that is gone is refused with ERR_PAIRING_GONE, unless it is being cancelled. */
export const gatewayCommands = {
  'offer-pairing': v.object({}),
  /** Hands the PIN out once. Repeat it at once, or the request vanishes. */
  'await-pin': v.object({ id: shortText }),
  /** `token` becomes the app's bearer token. Without it, the pairing has failed or was cancelled. */
  'finish-pairing': v.object({
    id: shortText,
    token: v.exactOptional(v.pipe(v.string(), v.regex(/^[\w-]{43}$/, 'must be 32 bytes in base64url'))),
  }),
}

export const accountPairingCommands = {
  'list-pairings': v.object({}),
  /** Answers at once. `read-pairing` has the outcome. */
  'confirm-pairing': v.object({
    id: shortText,
    pin: v.pipe(v.string(), v.regex(/^\d{4}$/, 'must be 4 digits')),
    name: v.exactOptional(typedName),
  }),
  /** For the person who confirmed it. If the pairing has failed, this is refused with the cause. */
  'read-pairing': v.object({ id: shortText }),
}

export type PairingCommand = keyof typeof gatewayCommands | keyof typeof accountPairingCommands

/** An app that waits for its PIN. */
export interface PairingView {
  id: string
  /** Only its last part, unless it is the caller's. */
  address: string
  /** The caller has the same address. */
  isOwnAddress: boolean
  /** Another app waits at this address. */
  isSharedAddress?: true
  ageSeconds: number
}

export interface PairingResults {
  'offer-pairing': { id: string }
  'await-pin': { pin?: string }
  /** The caller's address first, then the newest. */
  'list-pairings': { pairings: PairingView[]; gatewayAddress?: string }
  'read-pairing': { isPaired: boolean }
}
