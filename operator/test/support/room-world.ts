// SPDX-License-Identifier: Apache-2.0
// A namespace with a relay and a kubelet of the test's own, and the way of a room through its life in steps.

import assert from 'node:assert/strict'
import { resourceOf } from '@nestri/cluster'
import type { ApiServer, AuditEvent } from '@nestri/cluster'
import type { NestriRoomSpecInput } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { conditionOf } from '../../src/api/conditions.ts'
import type { Condition } from '../../src/api/conditions.ts'
import type { Room } from '../../src/api/room.ts'
import type { Kube } from '../../src/kube/kube.ts'
import { epochOf } from '../../src/room/state/observed.ts'
import { connect } from '../kube/support.ts'
import { auditedWrites } from './audit.ts'
import { TestKubelet } from './kubelet.ts'
import { ScriptedRelay } from './scripted-relay.ts'

const WITHIN_MS = 30_000
/** A room that needs neither GPU nor volume. */
const SIMPLE: NestriRoomSpecInput = { gpu: { mode: 'none' }, storage: { saves: { enabled: false } } }

export class RoomWorld implements AsyncDisposable {
  readonly server: ApiServer
  readonly namespace: string
  readonly kubelet: TestKubelet
  readonly relay: ScriptedRelay
  readonly #kube: Kube

  constructor(server: ApiServer, namespace: string, kube: Kube, relay: ScriptedRelay) {
    this.server = server
    this.namespace = namespace
    this.#kube = kube
    this.relay = relay
    this.kubelet = new TestKubelet(server, namespace)
  }

  /** A namespace in which Pod Security `restricted` is enforced, with a relay that is ready. */
  static async make(server: ApiServer, namespace: string): Promise<RoomWorld> {
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' }
    const body = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels } }
    const made = await server.request('POST', '/api/v1/namespaces', { body })
    assert.equal(made.status, 201, made.text)
    const kube = await connect(server)
    await new TestKubelet(server, namespace).node('node-1')
    return new RoomWorld(server, namespace, kube, await ScriptedRelay.start(kube, namespace))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.relay[Symbol.asyncDispose]()
    await this.#kube[Symbol.asyncDispose]()
  }

  path(name: string): string {
    return `/apis/nestri.io/v1alpha1/namespaces/${this.namespace}/nestrirooms/${name}`
  }

  /** Applies a room as a user does. */
  async apply(name: string, spec: NestriRoomSpecInput = SIMPLE, metadata: object = {}): Promise<Room> {
    const body = { apiVersion: 'nestri.io/v1alpha1', kind: 'NestriRoom', metadata: { name, ...metadata }, spec }
    const { status, json, text } = await this.server.request<Room>(
      'PATCH',
      `${this.path(name)}?fieldManager=user&force=true`,
      {
        body,
        contentType: 'application/apply-patch+yaml',
      },
    )
    assert.ok(status < 300, text)
    return json
  }

  /** Merges a change into a room. */
  async patch(name: string, body: object): Promise<void> {
    const { status, text } = await this.server.request('PATCH', this.path(name), { body })
    assert.ok(status < 300, text)
  }

  async room(name: string): Promise<Room | undefined> {
    const { status, json } = await this.server.request<Room>('GET', this.path(name))
    return status === 200 ? json : undefined
  }

  async deleteRoom(name: string): Promise<void> {
    await this.server.request('DELETE', this.path(name))
  }

  /** Waits until `holds` is true of the room, and says the room's own words where it never is. */
  async until(name: string, what: string, holds: (room: Room) => boolean): Promise<Room> {
    let last: Room | undefined
    try {
      return await waitFor(
        async () => {
          last = await this.room(name)
          return last !== undefined && holds(last) ? last : undefined
        },
        { what, deadlineMs: WITHIN_MS },
      )
    } catch (error) {
      throw new Error(`${what}: ${JSON.stringify(last?.status, undefined, 1)}`, { cause: error })
    }
  }

  /** Waits for a condition's reason. */
  async untilReason(name: string, type: string, reason: string): Promise<Condition> {
    const room = await this.until(name, `${type}/${reason} of ${name}`, (one) => reasonOf(one, type) === reason)
    const found = conditionOf(room.status?.conditions, type)
    assert.ok(found)
    return found
  }

  /** Waits for the runner pod, of that epoch where one is named. */
  async untilPod(room: string, epoch?: number): Promise<void> {
    let last: Room | undefined
    const isThere = async (): Promise<boolean> => {
      last = await this.room(room)
      const pod = await this.kubelet.pod(`${room}-runner`)
      return pod !== undefined && (epoch === undefined || epochOf(pod) === epoch)
    }
    const what = `the pod of ${room} in epoch ${epoch ?? 'any'}`
    await waitFor(isThere, { what, deadlineMs: WITHIN_MS }).catch((cause: unknown) => {
      throw new Error(`${what}: ${JSON.stringify(last, undefined, 1)}`, { cause })
    })
  }

  /** Waits until the runner pod is gone or on its way. */
  async untilPodLeaves(room: string): Promise<void> {
    await waitFor(
      async () =>
        (await this.kubelet.pod(`${room}-runner`))?.metadata.deletionTimestamp !== undefined ||
        (await this.kubelet.pod(`${room}-runner`)) === undefined,
      {
        what: `the end of the pod of ${room}`,
        deadlineMs: WITHIN_MS,
      },
    )
  }

  /** Takes a room from its pod to live, each step after the one before is told. */
  async play(name: string, epoch = 1): Promise<Room> {
    const pod = `${name}-runner`
    await this.untilPod(name, epoch)
    await this.kubelet.schedule(pod)
    await this.until(name, `${name} on a node`, ({ status }) => status?.nodeName === 'node-1' && status.epoch === epoch)
    await this.kubelet.running(pod)
    await this.untilReason(name, 'RunnerReady', 'Running')
    this.relay.setRoom(`${this.namespace}.${name}`, { epoch, state: 'live', code: 'live' })
    await this.untilReason(name, 'Streaming', 'Live')
    const room = await this.room(name)
    assert.ok(room)
    return room
  }

  /** Writes of a user about the objects of this namespace, oldest first: `verb resource name status`. */
  async writes(user = 'nestri-operator'): Promise<string[]> {
    const events = await auditedWrites(this.server)
    return events
      .filter((event) => event.user.username === user && event.objectRef?.namespace === this.namespace)
      .map(words)
  }
}

/** Reason of a condition. */
export function reasonOf(room: Room, type: string): string | undefined {
  return conditionOf(room.status?.conditions, type)?.reason
}

function words(event: AuditEvent): string {
  return `${event.verb} ${resourceOf(event)} ${event.objectRef?.name ?? ''} ${event.responseStatus?.code ?? ''}`
}
