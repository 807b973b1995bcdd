// SPDX-License-Identifier: Apache-2.0
// Kubernetes objects as they are on the wire, and the table of the resources that the operator touches. The shapes are
// those of @kubernetes/client-node, whose models hold Dates where JSON has strings.

import type {
  CoreV1Event,
  EventsV1Event,
  V1ConfigMap,
  V1Deployment,
  V1Lease,
  V1LimitRange,
  V1NetworkPolicy,
  V1Node,
  V1ObjectMeta,
  V1PersistentVolume,
  V1PersistentVolumeClaim,
  V1Pod,
  V1PodDisruptionBudget,
  V1Secret,
  V1Service,
  V1StatefulSet,
} from '@kubernetes/client-node'

/** `T` as JSON carries it: timestamps are RFC 3339 strings. */
export type Json<T> = T extends Date
  ? string
  : T extends (infer Item)[]
    ? Json<Item>[]
    : T extends object
      ? { [Key in keyof T]: Json<T[Key]> }
      : T

/** Metadata of an object that the API server has stored. */
export type ObjectMeta = Json<V1ObjectMeta> & { name: string }

/** Any object. */
export interface KubeObject {
  apiVersion: string
  kind: string
  metadata: ObjectMeta
}

/** A built-in object with its metadata present, as every stored one is. */
type Stored<T> = Omit<Json<T>, 'apiVersion' | 'kind' | 'metadata'> & KubeObject

export type ConfigMap = Stored<V1ConfigMap>
export type Deployment = Stored<V1Deployment>
export type Event = Stored<EventsV1Event>
export type LegacyEvent = Stored<CoreV1Event>
export type Lease = Stored<V1Lease>
export type LimitRange = Stored<V1LimitRange>
export type NetworkPolicy = Stored<V1NetworkPolicy>
export type Node = Stored<V1Node>
export type PersistentVolume = Stored<V1PersistentVolume>
export type PersistentVolumeClaim = Stored<V1PersistentVolumeClaim>
export type Pod = Stored<V1Pod>
export type PodDisruptionBudget = Stored<V1PodDisruptionBudget>
export type Secret = Stored<V1Secret>
export type Service = Stored<V1Service>
export type StatefulSet = Stored<V1StatefulSet>

/** Where objects of one kind live in the API. `T` is their shape. */
export interface ResourceType<T extends KubeObject = KubeObject> {
  /** API group, empty for the core group. */
  readonly group: string
  readonly version: string
  /** Plural name, as in the path. */
  readonly plural: string
  readonly kind: string
  readonly namespaced: boolean
  /** Carries `T` for the compiler alone. */
  readonly shape?: T
}

/** Describes a namespaced resource. */
export function resourceType<T extends KubeObject>(
  apiVersion: string,
  kind: string,
  plural: string,
  { namespaced = true }: { namespaced?: boolean } = {},
): ResourceType<T> {
  const [first = '', second] = apiVersion.split('/')
  return second === undefined
    ? { group: '', version: first, plural, kind, namespaced }
    : { group: first, version: second, plural, kind, namespaced }
}

/** `v1` or `group/version`. */
export function apiVersionOf({ group, version }: ResourceType): string {
  return group === '' ? version : `${group}/${version}`
}

/** The built-in resources that the operator reads or writes. */
export interface Resources {
  readonly configMaps: ResourceType<ConfigMap>
  readonly deployments: ResourceType<Deployment>
  readonly events: ResourceType<Event>
  readonly leases: ResourceType<Lease>
  readonly limitRanges: ResourceType<LimitRange>
  readonly networkPolicies: ResourceType<NetworkPolicy>
  readonly nodes: ResourceType<Node>
  readonly persistentVolumeClaims: ResourceType<PersistentVolumeClaim>
  readonly persistentVolumes: ResourceType<PersistentVolume>
  readonly pods: ResourceType<Pod>
  readonly podDisruptionBudgets: ResourceType<PodDisruptionBudget>
  readonly secrets: ResourceType<Secret>
  readonly services: ResourceType<Service>
  readonly statefulSets: ResourceType<StatefulSet>
}

export const resources: Resources = {
  configMaps: resourceType('v1', 'ConfigMap', 'configmaps'),
  deployments: resourceType('apps/v1', 'Deployment', 'deployments'),
  events: resourceType('events.k8s.io/v1', 'Event', 'events'),
  leases: resourceType('coordination.k8s.io/v1', 'Lease', 'leases'),
  limitRanges: resourceType('v1', 'LimitRange', 'limitranges'),
  networkPolicies: resourceType('networking.k8s.io/v1', 'NetworkPolicy', 'networkpolicies'),
  nodes: resourceType('v1', 'Node', 'nodes', { namespaced: false }),
  persistentVolumeClaims: resourceType('v1', 'PersistentVolumeClaim', 'persistentvolumeclaims'),
  persistentVolumes: resourceType('v1', 'PersistentVolume', 'persistentvolumes', { namespaced: false }),
  pods: resourceType('v1', 'Pod', 'pods'),
  podDisruptionBudgets: resourceType('policy/v1', 'PodDisruptionBudget', 'poddisruptionbudgets'),
  secrets: resourceType('v1', 'Secret', 'secrets'),
  services: resourceType('v1', 'Service', 'services'),
  statefulSets: resourceType('apps/v1', 'StatefulSet', 'statefulsets'),
}

/** Name of an object within its kind. Cluster-scoped objects have the namespace ''. */
export interface ObjectKey {
  namespace: string
  name: string
}

/** The key of an object. */
export function keyOf({ metadata }: KubeObject): ObjectKey {
  return { namespace: metadata.namespace ?? '', name: metadata.name }
}

/** Whether an object belongs to this very owner, and not to one of the same name before it. */
export function isOwnedBy({ metadata }: KubeObject, owner: KubeObject): boolean {
  return metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid) === true
}

/** `namespace/name`, or `name` for cluster-scoped objects. */
export function keyText({ namespace, name }: ObjectKey): string {
  return namespace === '' ? name : `${namespace}/${name}`
}
