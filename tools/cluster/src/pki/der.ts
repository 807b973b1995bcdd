// SPDX-License-Identifier: Apache-2.0
// Writes the few ASN.1 values that certificates are made of, in DER (X.690). Pure.

const TAG = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  oid: 0x06,
  utf8String: 0x0c,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
} as const

/** One value: tag, length, content. */
export function tagged(tag: number, ...content: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(content)
  return Buffer.concat([Buffer.from([tag]), lengthOf(body.length), body])
}

/** SEQUENCE of values. */
export function sequence(...values: readonly Uint8Array[]): Buffer {
  return tagged(TAG.sequence, ...values)
}

/** SET of values; with more than one the caller sorts them. */
export function set(...values: readonly Uint8Array[]): Buffer {
  return tagged(TAG.set, ...values)
}

/** INTEGER that is not negative, from its bytes (big endian). */
export function integer(bytes: Uint8Array): Buffer {
  let start = 0
  while (start < bytes.length - 1 && bytes[start] === 0) start += 1
  const digits = bytes.subarray(start)
  const signed = (digits[0] ?? 0) >= 0x80 ? Buffer.concat([Buffer.of(0), digits]) : digits
  return tagged(TAG.integer, signed.length === 0 ? Buffer.of(0) : signed)
}

/** BOOLEAN true. */
export function yes(): Buffer {
  return tagged(TAG.boolean, Buffer.of(0xff))
}

/** BIT STRING whose last byte has `unusedBits` of no meaning. */
export function bitString(bytes: Uint8Array, unusedBits = 0): Buffer {
  return tagged(TAG.bitString, Buffer.of(unusedBits), bytes)
}

/** OCTET STRING. */
export function octetString(bytes: Uint8Array): Buffer {
  return tagged(TAG.octetString, bytes)
}

/** UTF8String. */
export function utf8String(text: string): Buffer {
  return tagged(TAG.utf8String, Buffer.from(text, 'utf8'))
}

/** OBJECT IDENTIFIER from its dotted form, such as `2.5.4.3`. */
export function oid(dotted: string): Buffer {
  const [first = 0, second = 0, ...rest] = dotted.split('.').map(Number)
  return tagged(TAG.oid, Buffer.from([first * 40 + second, ...rest.flatMap(base128)]))
}

/** A point in time to the second: UTCTime before 2050, GeneralizedTime from then on (RFC 5280 §4.1.2.5). */
export function time(unixMs: number): Buffer {
  const date = new Date(unixMs)
  const digits = `${date.toISOString().replaceAll(/[-:T]/g, '').slice(0, 14)}Z`
  return date.getUTCFullYear() < 2050
    ? tagged(TAG.utcTime, Buffer.from(digits.slice(2), 'ascii'))
    : tagged(TAG.generalizedTime, Buffer.from(digits, 'ascii'))
}

/** Value with a context tag around it. */
export function explicit(number: number, value: Uint8Array): Buffer {
  return tagged(0xa0 | number, value)
}

/** Bytes with a context tag in place of their own. */
export function implicit(number: number, bytes: Uint8Array): Buffer {
  return tagged(0x80 | number, bytes)
}

function lengthOf(length: number): Buffer {
  if (length < 0x80) return Buffer.of(length)
  const bytes: number[] = []
  for (let rest = length; rest > 0; rest = Math.floor(rest / 256)) bytes.unshift(rest % 256)
  return Buffer.from([0x80 | bytes.length, ...bytes])
}

function base128(value: number): number[] {
  const bytes = [value % 128]
  for (let rest = Math.floor(value / 128); rest > 0; rest = Math.floor(rest / 128)) bytes.unshift(0x80 | (rest % 128))
  return bytes
}
