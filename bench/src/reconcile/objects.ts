// SPDX-License-Identifier: Apache-2.0
// What the bench puts into the cluster. Pure.

const NAMESPACE = 'default'
export const ROOMS_PATH: string = `/apis/nestri.io/v1alpha1/namespaces/${NAMESPACE}/nestrirooms`
export const RELAYS_PATH: string = `/apis/nestri.io/v1alpha1/namespaces/${NAMESPACE}/nestrirelays`
export const PODS_PATH: string = `/api/v1/namespaces/${NAMESPACE}/pods`

/** GPUs of each of the nodes: all rooms find one. */
export const NODES = 200
export const CAPACITY = { 'nvidia.com/gpu': '60' }

/** A room with a GPU and without a volume: nobody provides volumes here. */
export function roomObject(name: string): object {
  return {
    apiVersion: 'nestri.io/v1alpha1',
    kind: 'NestriRoom',
    metadata: { name },
    spec: {
      flavor: 'demo',
      gpu: { mode: 'exclusive', vendor: 'nvidia', allocation: 'extendedResource' },
      storage: { saves: { enabled: false } },
      session: { startTimeoutSeconds: 3600, idleTimeoutSeconds: 0 },
      resources: { requests: { cpu: '100m', memory: '64Mi' }, limits: { memory: '1Gi' } },
    },
  }
}

/** The relay that all rooms use. `port` is where its pods really answer. */
export function relayObject(port: number, more: object = {}): object {
  return {
    apiVersion: 'nestri.io/v1alpha1',
    kind: 'NestriRelay',
    metadata: { name: 'relay' },
    spec: {
      endpointPort: port,
      mediaPort: port > 60_000 ? port - 100 : port + 1,
      workersPerPod: 1,
      exposure: { type: 'ClusterIP' },
      persistence: { enabled: false },
      metrics: { enabled: false },
      // No limit: a room that finds its relay full waits, and would be waited for.
      capacity: { maxRooms: 0, maxParticipants: 10_000 },
      ...more,
    },
  }
}

/** A pod like a runner's, made without an operator: what the cluster itself can do. */
export function barePod(name: string): object {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { 'app.kubernetes.io/name': 'bare' } },
    spec: {
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 0,
      containers: [
        {
          name: 'runner',
          image: 'localhost/none:1',
          resources: {
            requests: { cpu: '100m', memory: '64Mi' },
            limits: { memory: '1Gi', 'nvidia.com/gpu': '1' },
          },
        },
      ],
    },
  }
}
