// SPDX-License-Identifier: Apache-2.0
// A NestriCollection on a real API server, with operator and scanner as processes. There is no kubelet, so the rig starts
// the scanner for the pod that the operator creates.

import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { applyCrds, startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { waitFor } from '@nestri/runtime'
import { startOurs } from '@nestri/testing'
import type { Program } from '@nestri/testing'
import { ROOT } from '../config.ts'
import { startOperator } from '../operator.ts'
import type { OperatorProcess } from '../operator.ts'

const NESTRI = '/apis/nestri.io/v1alpha1/namespaces/default'
const PODS = '/api/v1/namespaces/default/pods'

interface ScannerPod {
  metadata: { name: string }
  spec: { containers: [{ args: [command: string, folder: string, tokenHash: string] }] }
}

export interface CollectionStatus {
  observedGeneration: number
  games?: number
  leftOut?: number
  problems?: string[]
  conditions?: { type: string; reason: string; message: string }[]
}

export class CollectionRig implements AsyncDisposable {
  readonly api: ApiServer
  readonly #stack = new AsyncDisposableStack()

  private constructor(api: ApiServer) {
    this.api = this.#stack.use(api)
  }

  /** Has the collection `roms`, and no operator yet. */
  static async open(spec: object = {}): Promise<CollectionRig> {
    await using stack = new AsyncDisposableStack()
    const rig = stack.use(new CollectionRig(await startApiServer({ audit: 'Metadata' })))
    await applyCrds(rig.api, `${ROOT}crds`)
    await rig.send('POST', `${NESTRI}/nestricollections`, {
      apiVersion: 'nestri.io/v1alpha1',
      kind: 'NestriCollection',
      metadata: { name: 'roms' },
      spec: { existingClaim: 'nas', ...spec },
    })
    stack.move()
    return rig
  }

  async startOperator(): Promise<OperatorProcess> {
    return this.#stack.use(
      await startOperator(await this.api.kubeconfigFile(), {
        HOME_JOB_IMAGE: 'localhost/none:1',
        NESTRI_RUNNER_IMAGES: 'retroarch=localhost/none:1',
      }),
    )
  }

  /** Returns when the pod is ready. */
  async startScanner(volume: string): Promise<Program> {
    const pod = await waitFor(async () => (await this.send<{ items: ScannerPod[] }>('GET', PODS)).items[0], {
      what: "the scanner's pod",
      deadlineMs: 60_000,
    })
    const ip = `127.66.${randomInt(256)}.${randomInt(1, 255)}`
    const scanner = this.#stack.use(
      startOurs('operator/src/main.ts', {}, [...pod.spec.containers[0].args.with(1, volume), ip]),
    )
    const refusesStrangers = async (): Promise<boolean> =>
      (await fetch(`http://${ip}:8091/scan`).catch(() => undefined))?.status === 401
    await waitFor(refusesStrangers, { what: 'the scanner', deadlineMs: 60_000 })
    const containerStatuses = [{ name: 'scanner', ready: true }]
    await this.send('PATCH', `${PODS}/${pod.metadata.name}/status`, {
      status: { podIP: ip, podIPs: [{ ip }], containerStatuses },
    })
    return scanner
  }

  async change(spec: object): Promise<void> {
    await this.send('PATCH', `${NESTRI}/nestricollections/roms`, { spec })
  }

  /** Waits until Ready has that reason for the present spec, with that many games. */
  async reaches(reason: string, games: number, deadlineMs = 60_000): Promise<CollectionStatus> {
    let last: CollectionStatus | undefined
    const look = async (): Promise<CollectionStatus | false> => {
      const { metadata, status } = await this.send<{ metadata: { generation: number }; status: CollectionStatus }>(
        'GET',
        `${NESTRI}/nestricollections/roms`,
      )
      last = status
      const isCurrent = status.observedGeneration === metadata.generation && status.games === games
      return isCurrent && status.conditions?.find(({ type }) => type === 'Ready')?.reason === reason && status
    }
    return await waitFor(look, { what: reason, deadlineMs, everyMs: 200 }).catch((cause: unknown) => {
      throw new Error(`the collection is not ${reason} with ${games} games: ${JSON.stringify(last)}`, { cause })
    })
  }

  /** Writes to games and covers so far, without those to a status. */
  async countWrites(): Promise<number> {
    return (await this.api.auditEvents()).filter(
      ({ verb, objectRef }) =>
        !['get', 'list', 'watch'].includes(verb) &&
        /^roms-\w{12}/.test(objectRef?.name ?? '') &&
        !objectRef?.subresource,
    ).length
  }

  async send<T>(method: string, path: string, body?: object): Promise<T> {
    const { status, text, json } = await this.api.request<T>(method, path, { body })
    assert.ok(status < 300, text)
    return json
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }
}
