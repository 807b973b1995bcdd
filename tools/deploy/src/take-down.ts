// SPDX-License-Identifier: Apache-2.0
// `npm run down`: takes away what `npm run up` made. A cluster that it brought up goes as a whole.

import {
  ClusterError,
  clusterNames,
  clusterTarget,
  downCluster,
  kubeconfigOfUser,
  nameOption,
  requireRoot,
} from '@nestri/cluster'
import type { UpArguments } from './arguments.ts'
import type { Context } from './bring-up.ts'
import { clientsFor, RELEASE, requireAnswer } from './chart.ts'
import { isOwnNamespace } from './own-namespace.ts'

const GONE_WITHIN_MS = 120_000

/** Takes everything down. What is not there is no error. */
export async function takeDown({ name, namespace }: UpArguments, { log, signal }: Context): Promise<void> {
  if (kubeconfigOfUser() === '') {
    if ((await clusterNames()).includes(name)) requireRoot(process.getuid?.() ?? 0)
    const onWait = (): void => log(`somebody else is bringing ${name} up or down; waiting`)
    const found = await downCluster(name, { onWait, signal })
    log(found ? `the cluster ${name} is gone` : `there is no cluster ${name}`)
    return
  }
  const target = await clusterTarget({ name, log, signal })
  await requireAnswer(target, log, signal)
  const { kubectl, helm } = await clientsFor(target, log, signal)
  if (!(await isOwnNamespace(kubectl, namespace, { signal }))) {
    log(`there is no namespace ${namespace}`)
    return
  }
  const status = await helm.call(['status', RELEASE, '--namespace', namespace], { signal })
  if (status.status === 0) {
    await kubectl.run(['delete', 'nr,nrl', '--all', '-n', namespace, '--wait=true'], { signal })
    await helm.run(['uninstall', RELEASE, '--namespace', namespace, '--wait'], { signal })
    log(`the release ${RELEASE} is uninstalled`)
  }
  const late = { timeoutMs: GONE_WITHIN_MS, signal }
  const gone = await kubectl.call(['delete', 'namespace', namespace, '--ignore-not-found'], late)
  if (gone.status !== 0)
    throw new ClusterError(
      `namespace ${namespace} is not gone: ${gone.stderr.trim()}`,
      `Look at: kubectl describe namespace ${namespace}.`,
    )
  log(`namespace ${namespace} is gone; the definitions of rooms and relays stay`)
  if (target.cluster !== undefined) {
    log(`the cluster of KUBECONFIG stays; npm run cluster -- down${nameOption(target.cluster.name)} ends it`)
  }
}
