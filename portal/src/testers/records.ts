// SPDX-License-Identifier: Apache-2.0
// The stored form of the records of testers' sessions, and which of them the limits drop (ADR 72).

import { promisify } from 'node:util'
import { constants, zstdCompress, zstdDecompress } from 'node:zlib'
import { NestriError } from '@nestri/protocol'
import { RESULT_LIMITS, SESSION_ROOM, SLOW_CAUSES, TEST_ENDS } from '@nestri/protocol/library'
import type { LagSample, TestResult } from '@nestri/protocol/library'
import * as v from 'valibot'
import { parseDocument } from '../core/documents.ts'

/** Higher levels save little on these texts, and take several times as long. */
const COMPRESSION = { params: { [constants.ZSTD_c_compressionLevel]: 9 } }
const MAX_JSON_BYTES = 100_000_000
/** Of a link's records, so that a full store is not compressed again for each one. */
const DROPPED_SHARE = 0.05
/** A tester with more records and more compressed bytes than these counts as a flood. */
const [USUAL_SESSIONS, FLOOD_BYTES] = [3, 10_000]

const record = v.object({
  session: v.pipe(v.string(), v.regex(SESSION_ROOM)),
  game: v.string(),
  build: v.string(),
  link: v.string(),
  linkName: v.string(),
  tester: v.number(),
  /** Says who may rate the session. */
  handle: v.string(),
  startedUnixMs: v.number(),
  playedSeconds: v.number(),
  end: v.exactOptional(v.picklist(TEST_ENDS)),
  crashes: v.number(),
  detail: v.exactOptional(v.string()),
  output: v.exactOptional(v.string()),
  /** Sums over `samples`, and how many of those had each cause. */
  lag: v.exactOptional(
    v.object({
      samples: v.number(),
      roundTripMs: v.number(),
      lossPercent: v.number(),
      fps: v.number(),
      causes: v.record(v.picklist(SLOW_CAUSES), v.number()),
    }),
  ),
  rating: v.exactOptional(v.number()),
  feedback: v.exactOptional(v.string()),
  files: v.exactOptional(v.array(v.object({ name: v.string(), bytes: v.number() }))),
  filesNote: v.exactOptional(v.string()),
})
export type TestRecord = v.InferOutput<typeof record>

/** `records` is a JSON array, compressed with Zstandard, in base64. */
const resultsDocument = v.object({ version: v.literal(1), dropped: v.number(), records: v.string() })

export interface StoredRecords {
  records: TestRecord[]
  dropped: number
}

/**
 * @param name of the store, for the message
 * @throws {NestriError} ERR_PORTAL_DOCUMENT
 */
export async function decodeRecords(text: string, name: string): Promise<StoredRecords> {
  const { records, dropped } = parseDocument(resultsDocument, text, name)
  const json = await promisify(zstdDecompress)(Buffer.from(records, 'base64'), {
    maxOutputLength: MAX_JSON_BYTES,
  }).catch(() => {
    throw new NestriError('ERR_PORTAL_DOCUMENT', { name, detail: 'its records cannot be decompressed' })
  })
  return { records: parseDocument(v.array(record), json.toString(), name), dropped }
}

/**
 * Returns the document, and the records that did not fit. A flood costs its own author records first.
 * @param records the oldest first
 */
export async function encodeRecords({
  records,
  dropped,
}: StoredRecords): Promise<{ text: string; left: TestRecord[] }> {
  const left = new Set<TestRecord>()
  for (let kept = records; ; kept = records.filter((one) => !left.has(one))) {
    const packed = await compress(kept)
    if (kept.length <= RESULT_LIMITS.records && packed.length <= RESULT_LIMITS.bytes) {
      const text = JSON.stringify({ version: 1, dropped: dropped + left.size, records: packed.toString('base64') })
      return { text, left: [...left] }
    }
    for (const one of await nextToDrop(kept)) left.add(one)
  }
}

/** Records of the link that takes the most space: the older half of a tester who floods it, or else its oldest. */
async function nextToDrop(records: readonly TestRecord[]): Promise<TestRecord[]> {
  const ended = records.filter(({ end }) => end !== undefined)
  const links = Map.groupBy(ended.length > 0 ? ended : records, ({ link }) => link)
  const link = await largestOf([...links.values()])
  const regulars = [...Map.groupBy(link.records, ({ handle }) => handle).values()]
  const tester = await largestOf(regulars.filter(({ length }) => length > USUAL_SESSIONS))
  const [{ records: victims }, share] = tester.bytes > FLOOD_BYTES ? [tester, 0.5] : [link, DROPPED_SHARE]
  return victims.slice(0, Math.ceil(victims.length * share))
}

/** By the compressed size, because that is what the limit counts. */
async function largestOf(groups: readonly TestRecord[][]): Promise<{ records: TestRecord[]; bytes: number }> {
  let largest = { records: [] as TestRecord[], bytes: 0 }
  for (const records of groups) {
    const { length: bytes } = await compress(records)
    if (bytes > largest.bytes) largest = { records, bytes }
  }
  return largest
}

async function compress(records: readonly TestRecord[]): Promise<Buffer> {
  return await promisify(zstdCompress)(JSON.stringify(records), COMPRESSION)
}

function tenths(value: number): number {
  return Math.round(value * 10) / 10
}

export function withSample(sums: TestRecord['lag'], sample: LagSample): NonNullable<TestRecord['lag']> {
  const { samples = 0, roundTripMs = 0, lossPercent = 0, fps = 0, causes = {} } = sums ?? {}
  const { cause } = sample
  return {
    samples: samples + 1,
    roundTripMs: tenths(roundTripMs + sample.roundTripMs),
    lossPercent: tenths(lossPercent + sample.lossPercent),
    fps: tenths(fps + sample.fps),
    causes: cause === undefined ? causes : { ...causes, [cause]: (causes[cause] ?? 0) + 1 },
  }
}

/** A record as hosts get it. */
export function resultOf({ handle: _handle, lag, ...rest }: TestRecord): TestResult {
  if (lag === undefined) return rest
  const mean = (sum: number): number => tenths(sum / lag.samples)
  const countOf = (cause: (typeof SLOW_CAUSES)[number]): number => lag.causes[cause] ?? 0
  const [cause] = SLOW_CAUSES.filter(countOf).toSorted((a, b) => countOf(b) - countOf(a))
  const slowPercent = mean(100 * SLOW_CAUSES.reduce((sum, one) => sum + countOf(one), 0))
  const means = { roundTripMs: mean(lag.roundTripMs), lossPercent: mean(lag.lossPercent), fps: mean(lag.fps) }
  return { ...rest, lag: { ...means, slowPercent, ...(cause && { cause }) } }
}
