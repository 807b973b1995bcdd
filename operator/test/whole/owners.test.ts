// SPDX-License-Identifier: Apache-2.0
// OpenShift lets nobody block the deletion of an object whose finalizers they may not set (the admission plugin
// OwnerReferencesPermissionEnforcement): without that right no room and no relay gets anything.

import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { applyCrds, startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { waitFor } from '@nestri/runtime'
import { grantChartRights, ownerRules, runWholeOperator } from '../support/whole-operator.ts'

const API = '/apis/nestri.io/v1alpha1/namespaces/games'
const MADE = [
  '/api/v1/namespaces/games/pods/doom-runner',
  '/api/v1/namespaces/games/persistentvolumeclaims/doom-saves',
  '/apis/apps/v1/namespaces/games/statefulsets/main',
  '/api/v1/namespaces/games/secrets/main-signing-keys',
]
let server: ApiServer

before(async () => {
  server = await startApiServer({
    audit: 'Metadata',
    flags: ['--enable-admission-plugins=OwnerReferencesPermissionEnforcement'],
  })
  await applyCrds(server, new URL('../../../crds', import.meta.url).pathname)
  await grantChartRights(server, await ownerRules())
})

after(async () => await server.stop())

test("rooms and relays start where owners are guarded, with the chart's rights", async () => {
  await using operator = await runWholeOperator(server)
  const saves = { retain: false }
  for (const [path, body] of [
    ['/api/v1/namespaces', { metadata: { name: 'games' } }],
    [
      `${API}/nestrirelays`,
      { kind: 'NestriRelay', metadata: { name: 'main' }, spec: { exposure: { type: 'ClusterIP' } } },
    ],
    [
      `${API}/nestrirooms`,
      {
        kind: 'NestriRoom',
        metadata: { name: 'doom' },
        spec: { gpu: { mode: 'none' }, relayURL: 'ws://relay.example.org:8088', storage: { saves } },
      },
    ],
  ] as const) {
    const apiVersion = 'kind' in body ? 'nestri.io/v1alpha1' : 'v1'
    const { status, text } = await server.request('POST', path, { body: { apiVersion, ...body } })
    assert.equal(status, 201, text)
  }
  const missing = async (): Promise<string[]> => {
    const answers = await Promise.all(MADE.map(async (path) => (await server.request('GET', path)).status))
    return MADE.filter((_, index) => answers[index] !== 200)
  }
  const refused = async (): Promise<string[]> =>
    (await server.auditEvents())
      .filter(({ user, responseStatus }) => user.username === 'nestri-operator' && responseStatus?.code === 403)
      .map(({ verb, requestURI }) => `${verb} ${requestURI}`)
  await waitFor(async () => (await missing()).length === 0, { what: 'what is made', deadlineMs: 30_000 }).catch(
    async (cause: unknown) => {
      throw new Error(`missing: ${(await missing()).join()}; refused: ${(await refused()).join('\n')}`, { cause })
    },
  )
  assert.deepEqual(await refused(), [])
  assert.ok(operator)
})

test("restored children are adopted where owners are guarded, with the chart's rights", async () => {
  const children = [
    ...MADE.slice(2),
    '/api/v1/namespaces/games/configmaps/main-exposure',
    '/apis/policy/v1/namespaces/games/poddisruptionbudgets/main',
  ]
  for (const path of children) {
    const { status, text } = await server.request('PATCH', path, { body: { metadata: { ownerReferences: null } } })
    assert.equal(status, 200, text)
  }
  await using _ = await runWholeOperator(server)
  for (const path of children) {
    const hasOwner = async (): Promise<boolean> => (await server.request('GET', path)).text.includes('"NestriRelay"')
    await waitFor(hasOwner, { what: `an owner of ${path}`, deadlineMs: 30_000 })
  }
})
