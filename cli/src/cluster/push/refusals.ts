// SPDX-License-Identifier: Apache-2.0
// Reads what a registry or its token service says about a request that has failed. Pure.

import * as v from 'valibot'
import type { Reply } from './http-client.ts'

/** Another attempt may succeed. */
export class PassingError extends Error {
  /** How long the server has asked us to wait. */
  waitMs = 0
  /** Whether the server or its proxy has ended the request, as it does at a time limit. */
  isCut = false
}

const MAX_QUOTED_CHARS = 400
const text = v.fallback(v.string(), '')
const errorBody = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ errors: v.array(v.object({ code: text, message: text, detail: text })) }),
)

/** Says who has answered what, in the server's own words. */
export function quoteOf({ url, status, text: body }: Reply): string {
  const { success, output } = v.safeParse(errorBody, body)
  const parts = (success ? output.errors : []).flatMap(({ code, message, detail }) => [code, message, detail])
  // A proxy answers with a page.
  const words = parts.filter(Boolean).join(': ') || body.replaceAll(/<\/?[a-z!][^<>]*>/gi, ' ')
  const quoted = words.replaceAll(/\s+/g, ' ').trim().slice(0, MAX_QUOTED_CHARS)
  return `${url.host} answered with status ${status}${quoted === '' ? '' : `: ${quoted}`}`
}

export function isRefusal({ status }: Reply): boolean {
  return status === 401 || status === 403
}

/** The error for a reply that another attempt may change, with its Retry-After (RFC 9110). Undefined for any other. */
export function passingErrorOf(reply: Reply, nowMs: number): PassingError | undefined {
  const { status, text: body } = reply
  const isBusy = [408, 429].includes(status) || (status >= 500 && ![501, 507].includes(status))
  if (!isBusy && !body.includes('BLOB_UPLOAD_UNKNOWN')) return undefined
  const asked = reply.header('retry-after').trim()
  // A date counts by the server's clock, because ours may be wrong.
  const untilDateMs = Date.parse(asked) - (Date.parse(reply.header('date')) || nowMs)
  const waitMs = /^\d+$/.test(asked) ? 1_000 * Number(asked) : Math.max(0, untilDateMs || 0)
  return Object.assign(new PassingError(quoteOf(reply)), { waitMs, isCut: [408, 502, 504].includes(status) })
}
