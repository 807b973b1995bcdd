// SPDX-License-Identifier: Apache-2.0
// A library on a simulated cluster. Its nodes run no pods, so operator, relay and portal are processes of this machine.

import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { startSimulatedCluster } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { ROOT, startOperator, startOurs } from '@nestri/e2e'
import { freePorts, waitFor } from '@nestri/runtime'
import { created } from '../reconcile/clients.ts'
import { quiet } from '../reconcile/measure.ts'
import { CAPACITY, RELAYS_PATH, relayObject } from '../reconcile/objects.ts'
import { progress } from '../support/run-bench.ts'

export interface SimulatedLibrary extends AsyncDisposable {
  api: ApiServer
  hostLink: string
  /** Waits until the operator has nothing left to do for so many objects. */
  settled: (objects: number) => Promise<void>
}

const SLICES_PATH = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices'
/** By this the portal finds the relay. Kubernetes makes none, because it takes an address of loopback only as a name. */
const RELAY_SLICE = {
  metadata: { name: 'relay', labels: { 'kubernetes.io/service-name': 'relay-pods' } },
  addressType: 'FQDN',
  endpoints: [{ addresses: ['127.0.0.1'] }],
}
const NODES = 10
const SOON = { deadlineMs: 60_000, everyMs: 200 }

/** It has no games yet. */
export async function openSimulatedLibrary(): Promise<SimulatedLibrary> {
  await using stack = new AsyncDisposableStack()
  const cluster = { nodes: NODES, capacity: CAPACITY, log: progress, crds: join(ROOT, 'crds') }
  const { api } = stack.use(await startSimulatedCluster(cluster))
  const KUBECONFIG = await api.kubeconfigFile()
  const operator = stack.use(await startOperator(KUBECONFIG))
  const port = await freePorts(6)
  await created(api, RELAYS_PATH, relayObject(port, { portal: { maxSessions: 10 } }))
  const relay = {
    NESTRI_LISTEN_ADDRESS: '127.0.0.1',
    ENDPOINT_PORT: `${port}`,
    WEBRTC_UDP_MUX: `${port + 1}`,
    NESTRI_MESH: 'off',
    NESTRI_WORKERS: '1',
  }
  stack.use(
    startOurs('relay/src/main.ts', { ...relay, NESTRI_KEYS_DIR: await mountKeys(api), PERSIST_DIR: api.folder }),
  )
  await closeKubelets(api, port + 5)
  await created(api, SLICES_PATH, RELAY_SLICE)
  const inPod = {
    KUBECONFIG,
    TMPDIR: api.folder,
    METRICS_PORT: '0',
    NESTRI_PROBE_PORT: '0',
    NESTRI_NAMESPACE: 'default',
    NESTRI_PORTAL_URL: `http://127.0.0.1:${port}`,
  }
  stack.use(startOurs('operator/src/main.ts', inPod, ['portal', 'relay']))
  const { lines } = stack.use(startOurs('operator/src/main.ts', inPod, ['host-link']))
  const hostLink = await waitFor(() => lines.find((line) => line.includes('#invite=')), { what: 'a link', ...SOON })
  const opened = stack.move()
  return {
    api,
    hostLink,
    settled: async (objects) => await quiet(operator, objects),
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}

/** Gives the nodes an unused port, so that a request for a log cannot reach a real kubelet of this machine. */
async function closeKubelets(api: ApiServer, port: number): Promise<void> {
  const body = { status: { daemonEndpoints: { kubeletEndpoint: { Port: port } } } }
  for (let node = 0; node < NODES; node++) await api.request('PATCH', `/api/v1/nodes/node-${node}/status`, { body })
}

/** Writes the relay's keys into a folder, as a kubelet would, and returns that folder. */
async function mountKeys(api: ApiServer): Promise<string> {
  const path = '/api/v1/namespaces/default/secrets/relay-relay-keys'
  const readKeys = async (): Promise<[string, string][] | false> => {
    const keys = Object.entries((await api.request<{ data?: Record<string, string> }>('GET', path)).json.data ?? {})
    return keys.some(([file]) => file.startsWith('portal')) && keys
  }
  const folder = join(api.folder, 'keys')
  await mkdir(folder)
  for (const [file, text] of await waitFor(readKeys, { what: "the relay's keys", ...SOON }))
    await writeFile(join(folder, file), text, 'base64')
  return folder
}
