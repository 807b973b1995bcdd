// SPDX-License-Identifier: Apache-2.0
// Spare capacity before a real scheduler, and the example's HPA before the real controller. CPU use is made up.

import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { ensureTools, nodeObject, waitEstablished } from '@nestri/cluster'
import { CHART } from '@nestri/deploy'
import { startProgram } from '@nestri/testing'
import { ROOT } from '../support/config.ts'
import { startOperator } from '../support/operator.ts'
import { applyStrictly, helmFor } from './helm.ts'
import { openSimulation, untilMatch } from './simulated.ts'

const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const { api, kubectl, apply, patch } = await openSimulation(stack)
const operator = stack.use(await startOperator(await api.kubeconfigFile()))

async function nodesOf(app: string): Promise<string> {
  const columns = ['--no-headers', '-o', 'custom-columns=:.spec.nodeName']
  const text = await kubectl.run(['get', 'pods', '-l', `app.kubernetes.io/name=${app}`, ...columns])
  return text.trim().split(/\s+/).toSorted().join()
}

/** A custom resource stands in for the metrics server. */
async function serveMetrics(): Promise<void> {
  const name = 'pods.metrics.k8s.io'
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name, annotations: { 'api-approved.kubernetes.io': 'unapproved, for a test' } },
    spec: {
      group: 'metrics.k8s.io',
      scope: 'Namespaced',
      names: { plural: 'pods', kind: 'PodMetrics' },
      versions: [{ name: 'v1beta1', served: true, storage: true, schema }],
    },
  }
  assert.equal(await applyStrictly(api, definition, { dryRun: false }), '')
  await waitEstablished(api, name)
}

/** Divides the load among the relay's pods, and returns its wanted and ready pods. */
async function podsUnderLoad(millicores: number): Promise<string> {
  const { json } = await api.request<{ items: { metadata: { name: string; labels: Record<string, string> } }[] }>(
    'GET',
    '/api/v1/namespaces/default/pods?labelSelector=app.kubernetes.io/name=nestri-relay',
  )
  for (const { name, labels } of json.items.map(({ metadata }) => metadata)) {
    const usage = {
      apiVersion: 'metrics.k8s.io/v1beta1',
      kind: 'PodMetrics',
      metadata: { name, labels },
      timestamp: new Date().toISOString(),
      window: '1s',
      containers: [{ name: 'relay', usage: { cpu: `${Math.round(millicores / json.items.length)}m` } }],
    }
    assert.equal(await applyStrictly(api, usage, { dryRun: false }), '')
  }
  return await kubectl.run(['get', 'nrl/nestri', '-o', 'jsonpath={.spec.replicas} {.status.readyReplicas}'])
}

test("a room takes a placeholder's GPU, and the placeholder waits for the next node", async () => {
  const values = String.raw`crds.install=false,spare.replicas=2,spare.resources.nvidia\.com/gpu=1`
  await (await helmFor(api)).run(['install', 'nestri', CHART, '--set', values])
  await untilMatch(async () => await nodesOf('nestri-spare'), /^node-0,node-0$/)
  await apply('NestriRoom', 'racer', { gpu: { mode: 'exclusive' }, storage: { saves: { enabled: false } } })
  await untilMatch(async () => await nodesOf('nestri-runner'), /^node-0$/)
  await untilMatch(async () => await nodesOf('nestri-spare'), /^<none>,node-0$/)
  const node = nodeObject('added', { capacity: { 'nvidia.com/gpu': '2' }, labels: {} })
  const spec = { taints: [{ key: 'nvidia.com/gpu', effect: 'NoSchedule' }] }
  await api.request('POST', '/api/v1/nodes', { body: { ...node, spec } })
  await untilMatch(async () => await nodesOf('nestri-spare'), /^added,node-0$/)
  await kubectl.run(['delete', 'nr/racer'])
})

test('the example adds relay pods under load, and removes them afterwards', async () => {
  await serveMetrics()
  const name = 'kube-controller-manager'
  await using _controller = startProgram({
    name,
    command: (await ensureTools([name])).bin(name),
    args: [
      `--kubeconfig=${await api.kubeconfigFile()}`,
      '--controllers=horizontal-pod-autoscaler-controller',
      '--horizontal-pod-autoscaler-sync-period=1s',
      '--kube-api-content-type=application/json',
      '--leader-elect=false',
      '--secure-port=0',
    ],
  })
  await kubectl.run(['apply', '-f', `${ROOT}examples/relay-autoscaler.yaml`])
  await untilMatch(async () => await podsUnderLoad(100), /^2 2/)
  await untilMatch(async () => await podsUnderLoad(1_400), /^([34]) \1/)
  // The simulated pods never report that they have drained.
  await patch('nrl/nestri', { spec: { drain: { timeoutSeconds: 1 } } })
  const scaleDown = { stabilizationWindowSeconds: 0, policies: [{ type: 'Pods', value: 1, periodSeconds: 1 }] }
  await patch('hpa/nestri', { spec: { behavior: { scaleDown } } })
  await untilMatch(async () => await podsUnderLoad(100), /^2 2/)
  await untilMatch(async () => String(await operator.metric('nestri_ready_relay_pods')), /^2$/)
})
