// SPDX-License-Identifier: Apache-2.0
// The encryption of RTSP messages: a length, a counter, the tag, and the text in AES-128-GCM. Pure.

import { createCipheriv, createDecipheriv } from 'node:crypto'

const ENCRYPTED_FLAG = 0x8000_0000
const COUNTER_AT = 4
const TAG_AT = 8
export const HEADER_BYTES = 24

/** The last two bytes of the nonce: from the client, or from the host. */
type Sender = 'CR' | 'HR'

/** The length of the whole envelope that starts with this header. */
export function envelopeBytes(header: Buffer): number {
  return HEADER_BYTES + (header.readUInt32BE() % ENCRYPTED_FLAG)
}

export function seal(key: Buffer, sender: Sender, counter: number, text: string): Buffer {
  const cipher = createCipheriv('aes-128-gcm', key, nonce(counter, sender))
  const body = Buffer.concat([cipher.update(text), cipher.final()])
  const header = Buffer.alloc(TAG_AT)
  header.writeUInt32BE(ENCRYPTED_FLAG + body.length)
  header.writeUInt32BE(counter, COUNTER_AT)
  return Buffer.concat([header, cipher.getAuthTag(), body])
}

/** Undefined if the envelope was not sealed with this key by this sender. */
export function unseal(key: Buffer, sender: Sender, envelope: Buffer): { counter: number; text: string } | undefined {
  try {
    const counter = envelope.readUInt32BE(COUNTER_AT)
    const cipher = createDecipheriv('aes-128-gcm', key, nonce(counter, sender), { authTagLength: 16 })
    cipher.setAuthTag(envelope.subarray(TAG_AT, HEADER_BYTES))
    return { counter, text: Buffer.concat([cipher.update(envelope.subarray(HEADER_BYTES)), cipher.final()]).toString() }
  } catch {
    return undefined
  }
}

function nonce(counter: number, sender: Sender): Buffer {
  const bytes = Buffer.alloc(12)
  bytes.writeUInt32LE(counter)
  bytes.write(sender, 10)
  return bytes
}
