// SPDX-License-Identifier: Apache-2.0
// The operator as a process of its own, and what it tells about itself.

import { waitFor } from '@nestri/runtime'
import { type Program, startOurs } from '@nestri/testing'

/** Value of a metric, summed over the series whose labels contain all of `labels`; 0 where there is none. */
export type Metrics = (name: string, labels?: Readonly<Record<string, string>>) => number

export interface OperatorProcess extends AsyncDisposable {
  /** All metrics of one moment. Those of the event loop tell of the time since they were read last. */
  metrics: () => Promise<Metrics>
  /** One metric of now. */
  metric: (...metric: Parameters<Metrics>) => Promise<number>
  /** Resident memory in MiB. */
  memoryMib: () => Promise<number>
  /** kill -9. */
  kill: () => Promise<void>
  /** SIGTERM, as the kubelet ends it; resolves when it has ended. */
  stop: () => Promise<void>
}

/**
 * Starts it and waits until its caches are filled.
 * @param env besides what makes it the only operator of a cluster of this machine
 */
export async function startOperator(
  kubeconfig: string,
  env: Readonly<Record<string, string>> = {},
): Promise<OperatorProcess> {
  const program = startOurs('operator/src/main.ts', {
    // As its image starts it.
    NODE_OPTIONS: '--max-semi-space-size=4',
    KUBECONFIG: kubeconfig,
    NESTRI_LEADER_ELECTION: 'false',
    METRICS_PORT: '0',
    NESTRI_PROBE_PORT: '0',
    NESTRI_RUNNER_IMAGES: 'demo=localhost/none:1',
    NESTRI_RELAY_IMAGE: 'localhost/none:1',
    ...env,
  })
  const { probes, metrics } = await listening(program)
  await waitFor(
    async () => {
      const answer = await fetch(`http://127.0.0.1:${probes}/readyz`).catch(() => undefined)
      return answer?.status === 200
    },
    { what: 'the readiness of the operator', deadlineMs: 120_000, everyMs: 20 },
  )
  const read = async (): Promise<Metrics> => {
    const answer = await fetch(`http://127.0.0.1:${metrics}/metrics`)
    const text = await answer.text()
    return (name, labels = {}) => sumOf(text, name, labels)
  }
  const metric = async (...one: Parameters<Metrics>): Promise<number> => (await read())(...one)
  return {
    metrics: read,
    metric,
    memoryMib: async () => (await metric('process_resident_memory_bytes')) / 1024 ** 2,
    kill: async () => {
      program.child.signal('SIGKILL')
      await program.child.exited
    },
    stop: async () => {
      program.child.signal('SIGTERM')
      await program.child.exited
    },
    [Symbol.asyncDispose]: async () => await program[Symbol.asyncDispose](),
  }
}

async function listening(program: Program): Promise<{ probes: number; metrics: number }> {
  return await waitFor(
    () => {
      if (program.child.status !== undefined)
        throw new Error(`the operator ended: ${program.lines.slice(-5).join('\n')}`)
      const line = program.lines.find((text) => text.includes('operator started'))
      return line === undefined ? undefined : (JSON.parse(line) as { probes: number; metrics: number })
    },
    { what: 'the start of the operator', deadlineMs: 60_000 },
  )
}

/** Sum of the samples of a metric in Prometheus' text format. */
export function sumOf(text: string, name: string, labels: Readonly<Record<string, string>>): number {
  let sum = 0
  for (const line of text.split('\n')) {
    const [, found, inside = '', value] = /^([A-Za-z_:][\w:]*)(?:\{(.*)\})? (\S+)$/.exec(line) ?? []
    if (found !== name) continue
    if (Object.entries(labels).every(([key, wanted]) => inside.includes(`${key}="${wanted}"`))) sum += Number(value)
  }
  return sum
}
