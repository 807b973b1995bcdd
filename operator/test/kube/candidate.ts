// SPDX-License-Identifier: Apache-2.0
// A program that takes part in an election until it is told or killed: `candidate.ts KUBECONFIG NAME`. It prints what
// it logs.

import { fromKubeConfigFiles } from '../../src/kube/kube-config.ts'
import { createKube } from '../../src/kube/kube.ts'
import { LeaderElection } from '../../src/kube/leader-election.ts'
import { untilLeaseReleased } from '../../src/kube/lease-watch.ts'
import { tellingLog } from './support.ts'

const [, , file = '', identity = ''] = process.argv
const aborter = new AbortController()
process.on('SIGTERM', () => aborter.abort())
const log = tellingLog((message) => process.stdout.write(`${message}\n`))
await using kube = createKube({ access: await fromKubeConfigFiles([file]), userAgent: identity, log })
const election = new LeaderElection({
  client: kube.unfencedClient,
  lease: { namespace: 'default', name: 'operator' },
  identity,
  metrics: kube.metrics,
  log,
  untilReleased: async (seen, signal) => await untilLeaseReleased(kube.transport, seen, signal),
})
await election.lead(aborter.signal, async () => {
  await new Promise<void>((resolve) => {
    aborter.signal.addEventListener('abort', () => resolve())
  })
})
