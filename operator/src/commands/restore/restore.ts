// SPDX-License-Identifier: Apache-2.0
// Carries out a restore: first every check, then the files, and last the objects that start games.

import { join } from 'node:path'
import type { Writable } from 'node:stream'
import { storeBackup } from '@nestri/homes/backup'
import type { Reserve } from '@nestri/homes/backup'
import { formatBytes } from '@nestri/protocol/library'
import { messageOf, waitFor } from '@nestri/runtime'
import { RELAYS } from '../../api/relay.ts'
import { isApiError } from '../../kube/errors.ts'
import { keyOf, resources } from '../../kube/objects.ts'
import type { PersistentVolumeClaim } from '../../kube/objects.ts'
import { partOf, writeArchive } from '../backup/format.ts'
import { CLAIMS, idOf, isMoonlightSecret, isOfOperator, KINDS, NAMESPACES, typeOf } from '../backup/kinds.ts'
import type { Saved } from '../backup/kinds.ts'
import { NAME_LABEL } from '../backup/pod-spec.ts'
import { namesOf, say } from '../backup/report.ts'
import type { Outcome } from '../backup/report.ts'
import { freeBytes, stageFiles, swapFiles } from '../backup/volume-files.ts'
import type { Connection } from '../connect.ts'
import type { Archive } from './archive.ts'
import { isOfInstallation, needsConsent } from './plan.ts'
import type { Step } from './plan.ts'
import { prepare } from './prepare.ts'
import type { Choices, Prepared } from './prepare.ts'
import type { Filling } from './storage.ts'
import { makeWay, takeStep, tryStep } from './writes.ts'

const ACCOUNT_WITHIN_MS = 60_000
const RESTART_GRACE_SECONDS = 5

export interface RestoreOptions extends Choices {
  /** Gets the objects that are replaced. */
  workingFolder: string
  reserve: Reserve
  /** Gets the sentence that a failure from now on has to add. */
  onChange: (sentence: string) => void
}

type Run = Connection & Prepared

/** @throws with the reason. Nothing is lost then, and the same call can be repeated */
export async function restore(connection: Connection, archive: Archive, options: RestoreOptions): Promise<Outcome> {
  const run: Run = { ...connection, ...(await prepare(connection, archive, options)) }
  const { kube, namespace, signal, fillings, journal } = run
  for (const { claim } of fillings) await about(claim, requireFree(run, claim))
  if (fillings.length > 0) await run.pods.prepare()
  if (!run.hasNamespace) {
    // Dry runs need it.
    const metadata = { name: namespace, labels: run.manifest.labels }
    await kube.client.create(NAMESPACES, { apiVersion: 'v1', kind: 'Namespace', metadata }, signal)
    options.onChange('Only the empty namespace was created.')
  }
  const steps = await acceptedSteps(run)
  for (const filling of fillings) await about(filling.claim, checkVolume(run, filling))
  await keepReplaced(run, steps, options)

  await journal.begin(steps.some(({ object }) => isOfInstallation(object)))
  options.onChange('Nothing is lost. Run the same command again to finish.')
  const pullsImage = ({ object }: Step): boolean =>
    run.settings.imagePullSecrets.some((name) => idOf(object) === `Secret/${name}`)
  await takeSteps(run, steps.filter(pullsImage))
  for (const [at, filling] of fillings.entries()) {
    say(`${filling.claim.metadata.name}: writing ${formatBytes(filling.bytes)} (${at + 1} of ${fillings.length})`)
    await about(filling.claim, fill(run, filling, archive))
  }
  await writeObjects(
    run,
    steps.filter((step) => !pullsImage(step)),
  )
  await journal.end()
  return { lines: [...run.lines, `The pods are starting. See: nestri status -n ${namespace}`], warnings: run.warnings }
}

/** Names the object in a failure. */
async function about(object: Saved, work: Promise<void>): Promise<void> {
  await work.catch((cause: unknown) => {
    throw new Error(`${idOf(object)}: ${messageOf(cause)}`, { cause })
  })
}

async function acceptedSteps(run: Run): Promise<Step[]> {
  const accepted: Step[] = []
  const attempt = async (step: Step): Promise<void> => {
    try {
      await tryStep(run, step)
      accepted.push(step)
    } catch (error) {
      // The operator makes another one, so a taken node port need not stop the restore.
      if (step.object.kind !== 'Service' || !isOfOperator(step.object) || !isApiError(error, 'Invalid')) throw error
      run.warnings.push(`The relay's address changes: ${error.message}`)
    }
  }
  for (const step of run.steps) await about(step.object, attempt(step))
  return accepted
}

async function requireFree({ pods }: Run, claim: PersistentVolumeClaim): Promise<void> {
  const users = namesOf(await pods.usersOf(claim))
  if (users.length > 0) throw new Error(`pod ${users.join(', ')} is using it; end that session, or suspend that room`)
}

async function checkVolume(run: Run, { claim, bytes, step }: Filling): Promise<void> {
  if (step !== undefined) await tryStep(run, step)
  const admitsPod = async (): Promise<boolean> => {
    try {
      await tryStep(run, { action: 'create', object: run.pods.render(claim) }, resources.pods)
      return true
    } catch (error) {
      // A new namespace gets it a moment later.
      if (messageOf(error).includes('serviceaccount "default" not found')) return false
      throw error
    }
  }
  await waitFor(admitsPod, { what: 'the service account default', deadlineMs: ACCOUNT_WITHIN_MS, everyMs: 300 })
  if (!claim.spec?.volumeName) return
  say(`${claim.metadata.name}: checking`)
  await using volume = await run.pods.open(claim)
  const free = await freeBytes(volume.shell)
  if (bytes > free)
    throw new Error(
      `it needs ${formatBytes(bytes)} beside its present files, and has ${formatBytes(free)} free; enlarge it`,
    )
}

/** The file is a backup itself, so restoring it undoes the change. */
async function keepReplaced(
  { namespace, signal }: Run,
  steps: readonly Step[],
  options: RestoreOptions,
): Promise<void> {
  if (!steps.some(needsConsent)) return
  const objects = steps.flatMap(({ action, live }) => (action === 'rebind' ? [] : (live ?? [])))
  const file = join(
    options.workingFolder,
    `before-restore-${namespace}-${new Date().toISOString().replaceAll(':', '')}.tar.gz`,
  )
  const manifest = { namespace, labels: {}, inUse: [], unread: [] }
  const write = async (output: Writable, disks: string[]) => {
    await writeArchive({ objects, manifest }, options.reserve.guard(disks), output, signal)
    return { warnings: [] }
  }
  await storeBackup(file, { write }, signal)
  say(`The objects that are replaced are kept in ${file}.`)
}

async function fill(run: Run, { claim, step }: Filling, archive: Archive): Promise<void> {
  const { kube, namespace, signal } = run
  const { name } = claim.metadata
  if (step !== undefined) await takeStep(run, step)
  const stored = (await kube.client.get(CLAIMS, { namespace, name }, signal)) ?? claim
  await using volume = await run.pods.open(stored)
  // Somebody may have pressed Play since the first check. And our pod keeps rooms out of homes only.
  await requireFree(run, claim)
  await stageFiles(volume.shell, archive.read(partOf(name)))
  await requireFree(run, claim)
  const aside = await swapFiles(volume.shell, partOf(name))
  await run.journal.noteFilled(stored)
  if (aside !== '') say(`${name}: its earlier files are kept in its folder ${aside}.`)
}

async function writeObjects(run: Run, steps: readonly Step[]): Promise<void> {
  const comesLast = ({ object }: Step): boolean => KINDS.indexOf(typeOf(object)) >= KINDS.indexOf(RELAYS)
  const setsKeys = ({ object }: Step): boolean =>
    isMoonlightSecret(object) || (object.kind === 'Secret' && isOfOperator(object))
  const { kube, namespace, signal } = run
  // They remember keys and removed devices.
  const labelSelector = `${NAME_LABEL} in (nestri-relay,nestri-portal,nestri-moonlight)`
  const isStale = run.journal.isResumed || steps.some(setsKeys)
  const stale = isStale ? await kube.client.list(resources.pods, { namespace, labelSelector, signal }) : []
  // While a relay exists, the operator would mix its keys with the restored ones.
  for (const step of steps.filter(comesLast)) await makeWay(run, step)
  await takeSteps(
    run,
    steps.filter((step) => !comesLast(step)),
  )
  for (const pod of stale)
    await kube.client.delete(resources.pods, keyOf(pod), { gracePeriodSeconds: RESTART_GRACE_SECONDS, signal })
  await takeSteps(run, steps.filter(comesLast))
}

async function takeSteps(run: Run, steps: readonly Step[]): Promise<void> {
  for (const step of steps) await about(step.object, takeStep(run, step))
}
