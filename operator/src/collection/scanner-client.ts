// SPDX-License-Identifier: Apache-2.0
// The operator's requests to a scanner's pod. Every answer is bounded and checked, since the pod reads untrusted files.

import { once } from 'node:events'
import { request } from 'node:http'
import type { IncomingMessage, RequestOptions } from 'node:http'
import { volumeListing } from '@nestri/collections'
import type { ScanRequest, VolumeListing, VolumeRom } from '@nestri/collections'
import { readLimited } from '@nestri/room'
import * as v from 'valibot'
import { MAX_STORED_COVER_BYTES, SCANNER_PORT } from '../api/collection.ts'

const REQUEST_MS = 10_000
const MAX_LISTING_BYTES = 32 * 2 ** 20

export interface ScannerAddress {
  host: string
  token: string
}

export interface Scanned {
  listing: VolumeListing
  etag: string
}

/** Returns `last` itself if nothing has changed, and undefined while the scan runs. */
export async function fetchListing(
  scanner: ScannerAddress,
  scanRequest: ScanRequest,
  last: Scanned | undefined,
  signal: AbortSignal,
): Promise<Scanned | undefined> {
  const options = { method: 'POST', path: '/scan', headers: { 'if-none-match': last?.etag ?? '' }, signal }
  const response = await send(scanner, options, JSON.stringify(scanRequest))
  const body = await read(response, MAX_LISTING_BYTES)
  if (response.statusCode !== 200) return response.statusCode === 304 ? last : undefined
  const listing = v.parse(volumeListing, JSON.parse(body.toString()), { abortEarly: true })
  return { listing, etag: response.headers.etag ?? '' }
}

/** Empty if the ROM's image cannot be decoded. */
export async function fetchCover(scanner: ScannerAddress, rom: VolumeRom, signal: AbortSignal): Promise<Buffer> {
  const path = `/cover?${new URLSearchParams({ rom: rom.path }).toString()}`
  return await read(await send(scanner, { path, signal }), MAX_STORED_COVER_BYTES)
}

async function send(
  { host, token }: ScannerAddress,
  options: Pick<RequestOptions, 'method' | 'path'> & { headers?: Record<string, string>; signal: AbortSignal },
  body?: string,
): Promise<IncomingMessage> {
  const headers = { ...options.headers, authorization: `Bearer ${token}` }
  const outgoing = request({ ...options, host, port: SCANNER_PORT, headers, agent: false, timeout: REQUEST_MS })
  outgoing.on('timeout', () => {
    const cause = outgoing.socket?.connecting
      ? 'no connection; its node may be down, or a network policy may block it'
      : 'no answer'
    outgoing.destroy(new Error(cause))
  })
  // An error after the headers also ends the response, whose reader gets it.
  outgoing.on('error', () => undefined)
  const [response] = (await once(outgoing.end(body), 'response')) as [IncomingMessage]
  if ((response.statusCode ?? 0) >= 400) throw new Error(await readLimited(response))
  return response
}

async function read(response: IncomingMessage, maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of response as AsyncIterable<Buffer>) {
    if ((size += chunk.length) > maxBytes) throw new Error(`the answer has more than ${maxBytes} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}
