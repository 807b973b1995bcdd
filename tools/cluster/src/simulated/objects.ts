// SPDX-License-Identifier: Apache-2.0
// What a simulated cluster is made of: nodes, the scheduler's configuration, and the stages by which kwok plays kubelet.
// Pure.

import { stringify } from 'yaml'

/** A node that is ready from the start; the scheduler asks for no more. */
export function nodeObject(
  name: string,
  { capacity, labels }: { capacity: Readonly<Record<string, string>>; labels: Readonly<Record<string, string>> },
): object {
  const resources = { cpu: '1000', memory: '4Ti', pods: '10000', ...capacity }
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name,
      labels: { 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux', 'kubernetes.io/arch': 'amd64', ...labels },
    },
    status: {
      phase: 'Running',
      capacity: resources,
      allocatable: resources,
      addresses: [
        { type: 'InternalIP', address: '127.0.0.1' },
        { type: 'Hostname', address: name },
      ],
      conditions: [{ type: 'Ready', status: 'True', reason: 'Simulated', message: 'kwok plays its kubelet' }],
    },
  }
}

/** A scheduler alone, without the client-side throttle that would be measured instead of the cluster. */
export function schedulerConfig(kubeconfig: string): string {
  return stringify({
    apiVersion: 'kubescheduler.config.k8s.io/v1',
    kind: 'KubeSchedulerConfiguration',
    leaderElection: { leaderElect: false },
    clientConnection: { kubeconfig, qps: 1000, burst: 2000 },
  })
}

/** Pods run as soon as they are bound, and are gone as soon as they are deleted. */
export function stages(podIP: string): string {
  const documents = [
    stage('node-ready', 'Node', {
      selector: [
        {
          key: '.status.conditions.[] | select( .type == "Ready" ) | .status',
          operator: 'NotIn',
          values: ['True'],
        },
      ],
      next: { statusTemplate: 'conditions:\n- {type: Ready, status: "True", reason: Simulated}\n' },
    }),
    stage('pod-running', 'Pod', {
      selector: [
        { key: '.metadata.deletionTimestamp', operator: 'DoesNotExist' },
        { key: '.status.phase', operator: 'In', values: ['Pending'] },
        { key: '.status.podIP', operator: 'DoesNotExist' },
      ],
      next: { statusTemplate: podStatus(podIP) },
    }),
    stage('pod-gone', 'Pod', {
      selector: [{ key: '.metadata.deletionTimestamp', operator: 'Exists' }],
      next: { finalizers: { empty: true }, delete: true },
    }),
  ]
  return documents.map((document) => stringify(document)).join('---\n')
}

function stage(name: string, kind: string, { selector, next }: { selector: object[]; next: object }): object {
  return {
    apiVersion: 'kwok.x-k8s.io/v1alpha1',
    kind: 'Stage',
    metadata: { name },
    spec: { resourceRef: { apiGroup: 'v1', kind }, selector: { matchExpressions: selector }, next },
  }
}

/** Go template of a running pod's status. */
function podStatus(podIP: string): string {
  return `{{ $now := Now }}
phase: Running
startTime: {{ $now | Quote }}
hostIP: 127.0.0.1
podIP: ${podIP}
podIPs:
- ip: ${podIP}
conditions:
- {type: Initialized, status: "True", lastTransitionTime: {{ $now | Quote }}}
- {type: ContainersReady, status: "True", lastTransitionTime: {{ $now | Quote }}}
- {type: Ready, status: "True", lastTransitionTime: {{ $now | Quote }}}
containerStatuses:
{{ range .spec.containers }}
- image: {{ .image | Quote }}
  imageID: {{ .image | Quote }}
  name: {{ .name | Quote }}
  ready: true
  started: true
  restartCount: 0
  state:
    running: {startedAt: {{ $now | Quote }}}
{{ end }}
`
}
