// SPDX-License-Identifier: Apache-2.0
// Writes a namespace's objects and saved games into one file.

import type { Writable } from 'node:stream'
import { storeBackup } from '@nestri/homes/backup'
import type { Reserve } from '@nestri/homes/backup'
import { messageOf } from '@nestri/runtime'
import type { PersistentVolumeClaim } from '../../kube/objects.ts'
import type { Connection } from '../connect.ts'
import { peopleIn } from './accounts.ts'
import { partOf, writeArchive } from './format.ts'
import type { Manifest } from './format.ts'
import { CLAIMS, idOf, isNestriKind, isOfOperator, JOURNAL, listObjects, NAMESPACES, ofType } from './kinds.ts'
import type { Saved } from './kinds.ts'
import { namesOf, say, sentence } from './report.ts'
import type { Outcome } from './report.ts'
import { savesClaims, selectObjects } from './select.ts'
import { packVolume } from './volume-files.ts'
import { findPodSettings, VolumePods } from './volume-pods.ts'

export interface BackupOptions {
  /** An absolute path, or `-`. */
  target: string
  reserve: Reserve
  image: string | undefined
}

type Run = Connection & { pods: VolumePods; manifest: Manifest; warnings: string[] }

/** @throws with the reason. An earlier file of that name is then unchanged */
export async function backUp(connection: Connection, { target, reserve, image }: BackupOptions): Promise<Outcome> {
  const { kube, namespace, signal } = connection
  const { objects: all, forbidden } = await listObjects(connection)
  const objects = selectObjects(all)
  requireWhole(namespace, all, objects)
  // Damaged accounts must not replace a good backup with one that cannot be restored.
  const people = objects.flatMap(peopleIn)
  const saves = savesClaims(objects)
  const claims = saves.filter(({ spec }) => spec?.volumeName)
  const settings = await findPodSettings(connection, all, image)
  const pods = new VolumePods(connection, { job: 'nestri-backup', settings, objects: all })
  if (claims.length > 0) await pods.prepare()
  const { labels = {} } =
    (await kube.client.get(NAMESPACES, { namespace: '', name: namespace }, signal))?.metadata ?? {}
  const manifest: Manifest = { namespace, labels, pods: settings, inUse: [], unread: [] }
  const write = async (output: Writable, disks: string[]) => {
    const run: Run = { ...connection, pods, manifest, warnings: [] }
    await writeArchive({ objects, files: filesOf(claims, run), manifest }, reserve.guard(disks), output, signal)
    const inUse = sentence('In use, so their newest saves may be missing or torn', manifest.inUse)
    return { warnings: [...inUse, ...run.warnings] }
  }
  const warnings = await storeBackup(target, { write }, signal)
  const lines = [
    `Backed up namespace ${namespace}. Objects: ${objects.length}. Accounts: ${people.length}. Volumes with saved games: ${claims.length - manifest.unread.length}.`,
    'The backup holds private keys.',
    ...sentence(
      'The files of these games volumes are not in it',
      namesOf(ofType(CLAIMS, objects).filter((one) => !saves.includes(one))),
    ),
    ...sentence('You may not list these kinds, so they are not in it', forbidden),
  ]
  return { lines, warnings }
}

function requireWhole(namespace: string, all: readonly Saved[], chosen: readonly Saved[]): void {
  if (all.some((object) => idOf(object) === `ConfigMap/${JOURNAL}`))
    throw new Error(
      `a restore is unfinished. Repeat it, or give it up with: kubectl delete configmap ${JOURNAL} -n ${namespace}`,
    )
  if (!chosen.some((object) => isNestriKind(object) || isOfOperator(object)))
    throw new Error(`namespace ${namespace} has no objects of Nestri`)
}

async function* filesOf(claims: readonly PersistentVolumeClaim[], run: Run): AsyncGenerator<Buffer> {
  for (const [at, claim] of claims.entries()) {
    say(`${claim.metadata.name}: reading (${at + 1} of ${claims.length})`)
    yield* filesOfClaim(claim, run)
  }
}

async function* filesOfClaim(
  claim: PersistentVolumeClaim,
  { pods, manifest, warnings, signal }: Run,
): AsyncGenerator<Buffer> {
  const { name } = claim.metadata
  const usersNode = async () => (await pods.usersOf(claim)).map(({ spec }) => spec?.nodeName).find(Boolean)
  const node = await usersNode()
  let hasBegun = false
  try {
    await using volume = await pods.open(claim, node)
    for await (const chunk of packVolume(volume.shell, partOf(name), (line) => warnings.push(`${name}: ${line}`))) {
      hasBegun = true
      yield chunk
    }
    if (node ?? (await usersNode())) manifest.inUse.push(name)
  } catch (cause) {
    // One lost node must not prevent all backups. But half a volume cannot be taken out of the stream again.
    if (hasBegun || signal.aborted) throw new Error(`${name}: ${messageOf(cause)}`, { cause })
    warnings.unshift(`${name} is NOT in the backup: ${messageOf(cause)}`)
  }
  if (hasBegun) (manifest.parts ??= []).push(partOf(name))
  else manifest.unread.push(name)
}
