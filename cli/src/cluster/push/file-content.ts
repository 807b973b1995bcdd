// SPDX-License-Identifier: Apache-2.0
// Tells programs and private keys by their first bytes, because a build's modes and names cannot be relied on.

import { closeSync, constants, openSync, readSync } from 'node:fs'

/** `crlfScript` has a carriage return in its first line, which Linux takes for a part of the interpreter's name. */
export type Content = 'elf' | 'script' | 'crlfScript' | 'privateKey' | 'other'

/** A PEM file may have a chain of certificates before its key. */
const START_BYTES = 16 * 1024
const PEM_KEY = /-----BEGIN [A-Z\d ]*PRIVATE KEY( BLOCK)?-----/
/** A key within source code or an asset does not make that a key file. OpenSSL may write attributes first, and editors a BOM. */
const KEY_FILE_START =
  /^(\xef\xbb\xbf)?\s*(-----BEGIN |Bag Attributes|subject=|issuer=|Certificate:|\{\s*"type"\s*:\s*"service_account")/
const buffer = Buffer.alloc(START_BYTES)

/** @throws if the file cannot be read */
export function contentOf(file: string): Content {
  // A link or a pipe may have taken the file's place.
  const descriptor = openSync(file, constants.O_NOFOLLOW | constants.O_NONBLOCK)
  try {
    return classify(file, buffer.toString('latin1', 0, readSync(descriptor, buffer)))
  } finally {
    closeSync(descriptor)
  }
}

function classify(file: string, start: string): Content {
  if (start.startsWith('\x7fELF')) return 'elf'
  if (start.startsWith('#!')) return /^[^\n]*\r\n/.test(start) ? 'crlfScript' : 'script'
  // Games have effects in .pfx files, and certificates and indexes in .pem and .key files.
  if (/\.pfx$/i.test(file) && /^0[\x80-\x83]/.test(start)) return 'privateKey'
  return (/\.(pem|key|crt|cer)$/i.test(file) || KEY_FILE_START.test(start)) && PEM_KEY.test(start)
    ? 'privateKey'
    : 'other'
}
