// SPDX-License-Identifier: Apache-2.0
// Everything that an operator does for the rooms and relays of a namespace, from their creation to their end.

import { waitFor } from '@nestri/runtime'
import type { ApiServer } from '@nestri/cluster'

const SOON_MS = 90_000

/** A namespace with rooms and relays. */
export class Scenario {
  readonly #api: ApiServer
  readonly #namespace: string

  /** @param endpointPort port of loopback at which something answers as a relay does */
  constructor(api: ApiServer, namespace: string) {
    this.#api = api
    this.#namespace = namespace
  }

  /** Relays that are reached in each way, one of which may not be. */
  async relays(endpointPort: number): Promise<void> {
    const common = {
      ...{ endpointPort, mediaPort: endpointPort > 60_000 ? endpointPort - 100 : endpointPort + 1, workersPerPod: 1 },
      ...{ metrics: { enabled: false }, persistence: { enabled: false } },
    }
    const relay = async (name: string, spec: object): Promise<void> =>
      await this.#make('nestrirelays', name, { ...common, ...spec })
    await relay('main', { exposure: { type: 'ClusterIP' }, networkPolicy: { enabled: true } })
    await relay('node-port', { exposure: { type: 'NodePort' }, replicas: 2, drain: { timeoutSeconds: 1 } })
    await relay('balanced', { exposure: { type: 'LoadBalancer' } })
    // The namespace does not admit host ports.
    await relay('on-host', { exposure: { type: 'HostPort' } })
    await this.#until('the relay to be there', 'nestrirelays', 'main', ({ status }) => status?.['readyReplicas'] === 1)
    await this.#until('both', 'nestrirelays', 'node-port', ({ status }) => status?.['readyReplicas'] === 2)
    await this.#change('nestrirelays', 'main', { networkPolicy: { enabled: false }, auth: { keyGeneration: 2 } })
    await this.#change('nestrirelays', 'node-port', { replicas: 1 })
    await this.#gone('/api/v1', 'services', 'node-port-1')
    await this.#gone('/apis/networking.k8s.io/v1', 'networkpolicies', 'main')
  }

  /** Rooms with a volume of their own, with one of somebody's, with a GPU by claim, and one whose pod's name is taken. */
  async rooms(): Promise<void> {
    const path = `/namespaces/${this.#namespace}`
    const taken = { metadata: { name: 'taken-runner' }, spec: { containers: [{ name: 'none', image: 'none' }] } }
    await this.#post(`/api/v1${path}/pods`, taken)
    const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } }
    await this.#post(`/api/v1${path}/persistentvolumeclaims`, { metadata: { name: 'mine' }, spec: claim })
    const room = async (name: string, spec: object): Promise<void> =>
      await this.#make('nestrirooms', name, {
        relayRef: { name: 'main' },
        gpu: { mode: 'none' },
        storage: { saves: { enabled: false } },
        session: { startTimeoutSeconds: 3600, idleTimeoutSeconds: 0 },
        resources: { requests: { cpu: '100m', memory: '64Mi' }, limits: { memory: '1Gi' } },
        ...spec,
      })
    await room('plain', {})
    await this.#make('nestrigames', 'kart', { title: 'Kart', room: {} })
    await this.#until('its status', 'nestrigames', 'kart', ({ status }) => status?.['conditions'] !== undefined)
    await this.#make('nestricollections', 'roms', { existingClaim: 'none' })
    await this.#until('its status', 'nestricollections', 'roms', ({ status }) => status?.['conditions'] !== undefined)
    await this.#post('/apis/storage.k8s.io/v1/storageclasses', {
      ...{ metadata: { name: 'grows' }, provisioner: 'nestri.io/none', allowVolumeExpansion: true },
    })
    await room('saved', { storage: { saves: { enabled: true, size: '1Gi', storageClassName: 'grows' } } })
    await room('mine', { storage: { saves: { enabled: true, existingClaim: 'mine' } } })
    await room('taken', {})
    await room('claimed', { gpu: { mode: 'exclusive', vendor: 'nvidia', allocation: 'resourceClaim' } })
    for (const name of ['plain', 'saved', 'mine', 'claimed']) await this.#there('pods', `${name}-runner`)
    await this.#bind('saved-saves')
    await this.#change('nestrirooms', 'saved', { storage: { saves: { size: '2Gi' } } })
  }

  /** Plays the provisioner: only what is bound may grow. */
  async #bind(claim: string): Promise<void> {
    await this.#post('/api/v1/persistentvolumes', {
      metadata: { name: 'volume' },
      spec: {
        capacity: { storage: '1Gi' },
        accessModes: ['ReadWriteOnce'],
        storageClassName: 'grows',
        claimRef: { namespace: this.#namespace, name: claim },
        hostPath: { path: '/simulated' },
      },
    })
  }

  /** Ends a session, or begins another. */
  async suspend(suspend: boolean): Promise<void> {
    await this.#change('nestrirooms', 'plain', { suspend })
    if (suspend)
      await this.#until('no session', 'nestrirooms', 'plain', ({ status }) => status?.['phase'] === 'Suspended')
    else await this.#there('pods', 'plain-runner')
  }

  /** Deletes everything, and waits until what was made for it is gone. */
  async end(): Promise<void> {
    for (const kind of ['nestrirooms', 'nestrirelays']) {
      const { status, text } = await this.#api.request('DELETE', this.#path(kind))
      if (status !== 200) throw new Error(text)
    }
    await this.#gone('/api/v1', 'pods', 'plain-runner')
    await this.#gone('/apis/apps/v1', 'statefulsets', 'main')
  }

  #path(plural: string, name = ''): string {
    return `/apis/nestri.io/v1alpha1/namespaces/${this.#namespace}/${plural}${name === '' ? '' : `/${name}`}`
  }

  async #make(plural: string, name: string, spec: object): Promise<void> {
    const kind = {
      nestrirooms: 'NestriRoom',
      nestrirelays: 'NestriRelay',
      nestrigames: 'NestriGame',
      nestricollections: 'NestriCollection',
    }[plural]
    await this.#post(this.#path(plural), { apiVersion: 'nestri.io/v1alpha1', kind, metadata: { name }, spec })
  }

  async #post(path: string, body: object): Promise<void> {
    const { status, text } = await this.#api.request('POST', path, { body })
    if (status !== 201) throw new Error(text)
  }

  async #change(plural: string, name: string, spec: object): Promise<void> {
    const { status, text } = await this.#api.request('PATCH', this.#path(plural, name), { body: { spec } })
    if (status !== 200) throw new Error(text)
  }

  async #until(
    what: string,
    plural: string,
    name: string,
    holds: (object: { status?: Record<string, unknown> }) => boolean,
  ): Promise<void> {
    let last = ''
    try {
      await waitFor(
        async () => {
          const { json, text } = await this.#api.request<{ status?: Record<string, unknown> }>(
            'GET',
            this.#path(plural, name),
          )
          last = text
          return holds(json)
        },
        { what: `${name}: ${what}`, deadlineMs: SOON_MS, everyMs: 100 },
      )
    } catch (error) {
      throw new Error(`${name} is ${last}`, { cause: error })
    }
  }

  async #there(plural: string, name: string): Promise<void> {
    await this.#answers(`/api/v1/namespaces/${this.#namespace}/${plural}/${name}`, 200)
  }

  async #gone(base: string, plural: string, name: string): Promise<void> {
    await this.#answers(`${base}/namespaces/${this.#namespace}/${plural}/${name}`, 404)
  }

  async #answers(path: string, status: number): Promise<void> {
    await waitFor(async () => (await this.#api.request('GET', path)).status === status, {
      what: `${path} to be ${status === 404 ? 'gone' : 'there'}`,
      deadlineMs: SOON_MS,
      everyMs: 100,
    })
  }
}
