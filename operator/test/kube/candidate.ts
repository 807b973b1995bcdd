// SPDX-License-Identifier: Apache-2.0
// A candidate in a leader election that runs until it is terminated, and prints its log: `candidate.ts KUBECONFIG NAME
// LEASE_MS`.

import { fromKubeConfigFiles } from '../../src/kube/kube-config.ts'
import { createKube } from '../../src/kube/kube.ts'
import { LeaderElection } from '../../src/kube/leader-election.ts'
import { untilLeaseReleased } from '../../src/kube/lease-watch.ts'
import { forwardingLog } from './support.ts'

const [, , file = '', identity = '', lease = ''] = process.argv
const leaseMs = Number(lease)
const aborter = new AbortController()
process.on('SIGTERM', () => aborter.abort())
const log = forwardingLog((message) => process.stdout.write(`${message}\n`))
await using kube = createKube({ access: await fromKubeConfigFiles([file]), userAgent: identity, log })
const election = new LeaderElection({
  client: kube.unfencedClient,
  lease: { namespace: 'default', name: 'operator' },
  identity,
  metrics: kube.metrics,
  log,
  // The proportions of the defaults: 15, 10 and 2 s.
  leaseMs,
  renewDeadlineMs: (leaseMs * 10) / 15,
  retryMs: (leaseMs * 2) / 15,
  untilReleased: async (seen, signal) => await untilLeaseReleased(kube.transport, seen, signal),
})
await election.lead(aborter.signal, async () => {
  await new Promise<void>((resolve) => {
    aborter.signal.addEventListener('abort', () => resolve())
  })
})
