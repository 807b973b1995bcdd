// SPDX-License-Identifier: Apache-2.0
// Gives services of type LoadBalancer an address each. The host routes the addresses to the node, where kube-proxy takes
// them from there.

import type { ApiClient } from '../../api-server/client.ts'
import { accepted, list } from './api.ts'
import type { Metadata } from './api.ts'

/** `loadBalancerClass` that services may name; those without a class are served too. */
export const LOAD_BALANCER_CLASS = 'nestri.io/cluster'

const SERVICES = '/api/v1/services'

/** What the controller watches. */
export const LOAD_BALANCER_PATHS: readonly string[] = [SERVICES]

export interface Service {
  metadata: Metadata
  spec: { type?: string; loadBalancerClass?: string; loadBalancerIP?: string }
  status?: { loadBalancer?: { ingress?: { ip?: string }[] } }
}

/** What a service's address becomes; '' = it loses the one it has. */
export interface Assignment {
  service: Service
  address: string
}

/** Usable addresses of a /25 or smaller part of a /24, in order. */
export function addressesOf(cidr: string): string[] {
  const [first = '', bits = '32'] = cidr.split('/')
  const bytes = first.split('.').map(Number)
  const last = bytes.pop() ?? 0
  const count = 2 ** (32 - Number(bits))
  return Array.from({ length: count }, (_, index) => [...bytes, last + index].join('.')).slice(1, -1)
}

/** What has to change so that every service has what it is entitled to. Pure. */
export function plan(services: readonly Service[], pool: readonly string[]): Assignment[] {
  const has = ({ status }: Service): string => status?.loadBalancer?.ingress?.[0]?.ip ?? ''
  const served = services.filter(({ spec }) => isServed(spec))
  const taken = new Set(served.map(has).filter((address) => address !== ''))
  const assignments: Assignment[] = services
    .filter((service) => !isServed(service.spec) && pool.includes(has(service)))
    .map((service) => ({ service, address: '' }))
  for (const service of served) {
    if (has(service) !== '') continue
    const requested = service.spec.loadBalancerIP ?? ''
    const free = pool.filter((address) => !taken.has(address))
    const address = requested === '' ? free[0] : free.find((one) => one === requested)
    // None left, or the wanted one is somebody's: it waits.
    if (address === undefined) continue
    taken.add(address)
    assignments.push({ service, address })
  }
  return assignments
}

function isServed({ type, loadBalancerClass = LOAD_BALANCER_CLASS }: Service['spec']): boolean {
  return type === 'LoadBalancer' && loadBalancerClass === LOAD_BALANCER_CLASS
}

/** Assigns addresses and takes back those that are not used any more. */
export async function reconcileLoadBalancers(api: ApiClient, pool: readonly string[]): Promise<void> {
  for (const { service, address } of plan(await list<Service>(api, SERVICES), pool)) {
    const { namespace = 'default', name, resourceVersion } = service.metadata
    const loadBalancer = { ingress: address === '' ? null : [{ ip: address, ipMode: 'VIP' }] }
    const answer = await api.request('PATCH', `/api/v1/namespaces/${namespace}/services/${name}/status`, {
      body: { metadata: { resourceVersion }, status: { loadBalancer } },
    })
    // Gone or changed meanwhile: the watch rings for it.
    if (answer.status !== 404 && answer.status !== 409) accepted(answer, `address of ${namespace}/${name}`)
  }
}
