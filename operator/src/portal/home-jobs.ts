// SPDX-License-Identifier: Apache-2.0
// Runs the portal's jobs on a cluster. The portal cannot create pods, so it asks the operator for one, and then calls it.

import { randomBytes } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { checkUpload, spareBytes } from '@nestri/homes'
import type { HomeJobRun, HomeJobs } from '@nestri/portal'
import { NestriError } from '@nestri/protocol'
import type { HomeJobResult } from '@nestri/protocol/library'
import { hashOf, logFailure, messageOf, pause } from '@nestri/runtime'
import {
  answerIn,
  ERASING,
  HOME_JOB_PORT,
  MAX_HOME_REQUESTS,
  mayBeHomeOf,
  REQUESTS_ANNOTATION,
} from '../api/home-jobs.ts'
import type { HomeRequest } from '../api/home-jobs.ts'
import { relayNames } from '../api/relay.ts'
import type { KubeClient } from '../kube/contract.ts'
import { resources } from '../kube/objects.ts'
import type { ObjectKey, PersistentVolumeClaim } from '../kube/objects.ts'
import type { WithPod } from '../result-files/store.ts'
import { callHome } from './home-job-http.ts'

/** The portal has no right to watch ConfigMaps. */
const POLL_MS = 300
/** For a game to save, a volume to attach, and an image to be pulled. */
const ANSWER_MS = 180_000

export class ClusterHomeJobs implements HomeJobs {
  readonly transferFolder: string = join(tmpdir(), 'nestri-transfers')
  readonly looksDuringPlay = false
  readonly #client: KubeClient
  readonly #relay: ObjectKey
  readonly #document: ObjectKey
  readonly #requests = new Set<HomeRequest>()
  #lastWrite: Promise<unknown> = Promise.resolve()

  constructor(client: KubeClient, relay: ObjectKey) {
    this.#client = client
    this.#relay = relay
    this.#document = { namespace: relay.namespace, name: relayNames.portalSessions(relay.name) }
  }

  /** Withdraws the requests of an earlier portal, and removes its files. */
  async reset(): Promise<void> {
    await rm(this.transferFolder, { recursive: true, force: true })
    await this.#publish()
  }

  spareBytes(): number {
    return spareBytes(this.transferFolder)
  }

  async list(): Promise<string[]> {
    return (await this.#claims()).map(({ metadata }) => metadata.name.replace(/-home$/, ''))
  }

  async run(run: HomeJobRun): Promise<HomeJobResult> {
    const { home, game = '', job, signal } = run
    // A pod takes seconds to start.
    await checkUpload(job, run.file)
    const action = job.kind.startsWith('upload') ? 'create' : 'open'
    return await this.#withAnswer({ home, game, action, claimUid: '' }, signal, async (host, token) => {
      try {
        return await callHome({ host, port: HOME_JOB_PORT, token }, run)
      } catch (error) {
        if (error instanceof NestriError) throw error
        if ((error as NodeJS.ErrnoException).code === 'ENOSPC') throw refusal("the portal's disk is too full")
        throw new NestriError('ERR_JOB_LOST', { detail: `its pod did not answer (${messageOf(error)})` })
      }
    })
  }

  async remove(home: string, signal: AbortSignal): Promise<void> {
    const claimUid = (await this.#claims()).find(({ metadata }) => metadata.name === `${home}-home`)?.metadata.uid ?? ''
    await this.#withAnswer({ home, game: '', action: 'delete', claimUid }, signal, async () => undefined)
  }

  /** Keeps a pod on the volume of testers' files until `use` resolves. The operator makes that volume if it is missing. */
  readonly withResultsPod: WithPod = async (signal, use) => {
    const request = { home: 'results', game: '', action: 'results', claimUid: '' } as const
    await this.#withAnswer(request, signal, async (host, token) => await use({ host, port: HOME_JOB_PORT, token }))
  }

  async #claims(): Promise<PersistentVolumeClaim[]> {
    const { namespace, name } = this.#relay
    const claims = await this.#client.list(resources.persistentVolumeClaims, { namespace })
    return claims.filter((claim) => mayBeHomeOf(name, claim) && claim.metadata.deletionTimestamp === undefined)
  }

  async #withAnswer<T>(
    fields: Omit<HomeRequest, 'id' | 'tokenHash'>,
    signal: AbortSignal,
    use: (address: string, token: string) => Promise<T>,
  ): Promise<T> {
    if (this.#requests.size >= MAX_HOME_REQUESTS) throw refusal('too many other saved games are open')
    const token = randomBytes(32).toString('base64url')
    const request = { ...fields, id: randomBytes(8).toString('hex'), tokenHash: hashOf(token) }
    this.#requests.add(request)
    try {
      await this.#publish()
      return await use(await this.#untilAnswered(request, signal), token)
    } finally {
      this.#requests.delete(request)
      // If this fails, the pod ends by itself, and the next write withdraws the request.
      await logFailure(this.#publish(), 'the request for a job on a home was not withdrawn')
    }
  }

  async #untilAnswered({ id, action }: HomeRequest, signal: AbortSignal): Promise<string> {
    const endMs = performance.now() + ANSWER_MS
    for (;;) {
      await pause(POLL_MS, signal)
      signal.throwIfAborted()
      const { state = 'waiting', detail = 'the operator does not answer' } =
        answerIn(await this.#client.get(resources.configMaps, this.#document, signal), id) ?? {}
      if (state === 'refused') throw refusal(detail)
      if (state !== 'waiting') return detail
      const subject = action === 'results' ? `the claim ${relayNames.resultFiles(this.#relay.name)}` : 'the saved games'
      if (performance.now() > endMs && detail !== ERASING) throw refusal(`${subject} cannot be opened: ${detail}`)
    }
  }

  async #publish(): Promise<void> {
    const write = async (): Promise<unknown> => {
      const annotations = {
        [REQUESTS_ANNOTATION]: this.#requests.size === 0 ? null : JSON.stringify([...this.#requests]),
      }
      return await this.#client.mergePatch(resources.configMaps, this.#document, { metadata: { annotations } })
    }
    await (this.#lastWrite = this.#lastWrite.then(write, write))
  }
}

function refusal(detail: string): NestriError {
  return new NestriError('ERR_LIBRARY_STATE', { detail })
}
