// SPDX-License-Identifier: Apache-2.0
// A library in the suite's cluster.

import { inRunner, type PodObject, relayIs, relayObject } from '../cluster/rooms.ts'
import { viewerPlace, type ViewerPlace } from '../cluster/place.ts'
import { install, openNamespace, OPERATOR_NAMESPACE, type Suite } from '../cluster/suite.ts'
import { GAMES, type Site, type TestGame } from './site.ts'

export const LIBRARY_NAMESPACE = 'e2e-library'
const VALUES = ['portal.enabled=true', `portal.namespace=${LIBRARY_NAMESPACE}`, 'prepull.flavors={demo}']

/** A room counts until its pod is gone too. */
async function countRooms({ kubectl }: Suite, namespace: string): Promise<number> {
  const pods = await kubectl.list<PodObject>(namespace, ['pods', '-l', 'nestri.io/room'])
  return Math.max(pods.length, (await kubectl.list(namespace, ['nr'])).length)
}

export async function openClusterSite(
  suite: Suite,
  games: readonly TestGame[] = GAMES,
  moreValues: readonly string[] = [],
): Promise<Site & { viewers: ViewerPlace }> {
  const { kubectl } = suite
  const namespace = LIBRARY_NAMESPACE
  await using stack = new AsyncDisposableStack()
  stack.use(await openNamespace(suite, namespace, { 'pod-security.kubernetes.io/enforce': 'restricted' }))
  stack.defer(async () => await install(suite))
  await kubectl.applyObjects(namespace, relayObject('nestri', { portal: {} }), ...games)
  await install(suite, [...VALUES, ...moreValues])
  await relayIs(suite, namespace, 'nestri', 'Available')
  const hostLink = await kubectl.run(['exec', '-n', namespace, 'deploy/nestri-portal', '--', 'host-link'])
  const viewers = stack.use(await viewerPlace(suite.cluster))
  const opened = stack.move()
  return {
    viewers,
    browser: viewers.browser,
    hostLink,
    parts: ['portal', 'operator', 'relay'],
    countRooms: async () => await countRooms(suite, namespace),
    inHome: async (handle, line) => {
      const [room] = await kubectl.list(namespace, ['nr', '-l', `nestri.io/person=${handle}`])
      return (await inRunner(suite, namespace, room?.metadata.name ?? '', `cd; ${line}`)).trim()
    },
    kill: async (part) => {
      const where = [
        '-n',
        part === 'operator' ? OPERATOR_NAMESPACE : namespace,
        '-l',
        `app.kubernetes.io/name=nestri-${part}`,
      ]
      await kubectl.run(['delete', 'pod', ...where, '--grace-period=1'])
    },
    restart: async () => await install(suite, [...VALUES, ...moreValues, `portal.oidc.name=n${Date.now()}`]),
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}
