// SPDX-License-Identifier: Apache-2.0
// Carries out a part of a collection's plan.

import { messageOf } from '@nestri/runtime'
import type { Clock } from '@nestri/runtime'
import { childMetadata, COVER_ANNOTATION, coverObject } from '../api/collection.ts'
import type { Collection } from '../api/collection.ts'
import { GAMES } from '../api/game.ts'
import type { KubeClient } from '../kube/contract.ts'
import { isApiError } from '../kube/errors.ts'
import { resources } from '../kube/objects.ts'
import type { GameWrite, Plan } from './plan.ts'
import { fetchCover } from './scanner-client.ts'
import type { ScannerAddress } from './scanner-client.ts'

/** Leaves most of the client's connections to rooms. */
const AT_ONCE = 4
/** After this time the status is written, and a changed spec counts. */
const PASS_MS = 15_000
/** A wrong `spec.room` fails for every game. A single refused game must not stop the others. */
const MAX_FAILURES = 20
const RIGHTS_HINT =
  '. A collection must be in the namespace of a portal: see portal.enabled and portal.namespace in the chart'

export interface WritePass {
  collection: Collection
  /** Undefined while the volume cannot be read. */
  scanner: ScannerAddress | undefined
  client: KubeClient
  clock: Clock
  signal: AbortSignal
}

/** Returns the first failure in the plan's order, if there was one. The next plan has what is left. */
export async function carryOut({ remove, write }: Plan, pass: WritePass): Promise<string | undefined> {
  const endMs = pass.clock.unixMs() + PASS_MS
  const jobs = [
    ...remove.map(
      ({ metadata }) =>
        async () =>
          await removeGame(metadata.name, pass),
    ),
    ...write.map((one) => async () => await writeGame(one, pass)),
  ].entries()
  const failures = new Map<number, string>()
  const work = async (): Promise<void> => {
    for (const [at, job] of jobs) {
      if (pass.clock.unixMs() > endMs || failures.size >= MAX_FAILURES) return
      await job().catch((error: unknown) => {
        const lacksRights = isApiError(error, 'Forbidden') && error.message.includes('cannot')
        failures.set(at, messageOf(error) + (lacksRights ? RIGHTS_HINT : ''))
      })
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, work))
  pass.signal.throwIfAborted()
  return failures.get(Math.min(...failures.keys()))
}

/** The cover goes first, because only its game leads to it. */
async function removeGame(name: string, pass: WritePass): Promise<void> {
  const { collection, client, signal } = pass
  await removeCover(name, pass)
  await client.delete(GAMES, { namespace: collection.metadata.namespace ?? '', name }, { signal })
}

async function removeCover(game: string, { collection, client, signal }: WritePass): Promise<void> {
  const key = { namespace: collection.metadata.namespace ?? '', name: `${game}-cover` }
  await client.delete(resources.configMaps, key, { signal })
}

/** The cover comes first, because browsers cache what they get for its version. A game is also written without it. */
async function writeGame(write: GameWrite, pass: WritePass): Promise<void> {
  const { game, storedCover, hasChanged } = write
  let cover = storedCover
  try {
    cover = await writeCover(write, pass)
  } finally {
    const metadata = { ...game.metadata, annotations: { ...game.metadata.annotations, [COVER_ANNOTATION]: cover } }
    if (hasChanged || cover !== storedCover) await pass.client.apply(GAMES, { ...game, metadata }, pass.signal)
  }
}

/** Returns the version that is stored afterwards. */
async function writeCover({ rom, game, storedCover }: GameWrite, pass: WritePass): Promise<string> {
  const { collection, scanner, client, signal } = pass
  const { name } = game.metadata
  const { coverVersion = '' } = rom
  if (scanner === undefined || coverVersion === storedCover) return storedCover
  const jpeg = coverVersion === '' ? Buffer.alloc(0) : await fetchCover(scanner, rom, signal)
  if (jpeg.length === 0) await removeCover(name, pass)
  else await client.apply(resources.configMaps, coverObject(childMetadata(collection, name), jpeg), signal)
  return coverVersion
}
