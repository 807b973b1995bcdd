// SPDX-License-Identifier: Apache-2.0
// What kstatus and the rules of examples/gitops make of the statuses that a real operator writes.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { after, describe, test } from 'node:test'
import { ensureTools } from '@nestri/cluster'
import { LONG, ROOT } from '../support/config.ts'
import { startOperator } from '../support/operator.ts'
import { objectsIn } from './helm.ts'
import { openSimulation, untilMatch } from './simulated.ts'

/** The verdicts of kstatus, Flux and Argo CD. */
const HEALTHY = /^Current Current Healthy/
const UNSEEN = /^InProgress InProgress Progressing: Waiting for the Nestri operator/
const ROOM = { gpu: { mode: 'none' }, storage: { saves: { enabled: false } } }
const ALL = ['nrl/nestri', 'nr/doom', 'ng/kart']

describe('health', { skip: !LONG && 'its judge is compiled for npm run verify:long' }, async () => {
  const judge = (await ensureTools(['gitops-health'])).bin('gitops-health')
  const stack = new AsyncDisposableStack()
  after(async () => await stack.disposeAsync())
  const { api, kubectl, apply, patch } = await openSimulation(stack)
  const [kustomization] = await objectsIn(`${ROOT}examples/gitops/flux.yaml`)
  const { healthCheckExprs } = (kustomization?.['spec'] ?? {}) as { healthCheckExprs: { kind: string }[] }
  await kubectl.run(['create', 'configmap', 'argocd-cm'])
  const argo = JSON.parse(
    await kubectl.run([
      'patch',
      'configmap/argocd-cm',
      '--patch-file',
      `${ROOT}examples/gitops/argocd-cm.yaml`,
      '-o',
      'json',
    ]),
  ) as { data: Record<string, string> }

  async function verdicts(name: string, change = (text: string): string => text): Promise<string> {
    const object = JSON.parse(change(await kubectl.run(['get', name, '-o', 'json']))) as { kind: string }
    const flux = healthCheckExprs.find(({ kind }) => kind === object.kind)
    const lua = argo.data[`resource.customizations.health.nestri.io_${object.kind}`]
    return execFileSync(judge, { input: JSON.stringify({ object, flux, lua }), encoding: 'utf8' })
  }

  async function becomes(name: string, wanted: RegExp): Promise<void> {
    await untilMatch(async () => await verdicts(name), wanted)
  }

  test('nothing is healthy until the operator has seen its latest spec', async () => {
    await patch('nrl/nestri', { spec: { portal: {} } })
    // No runner really connects here, and a room on somebody else's relay is ready without that.
    await apply('NestriRoom', 'doom', { ...ROOM, relayURL: 'ws://relay.invalid' })
    await apply('NestriGame', 'kart', { title: 'Kart', room: {} })
    for (const name of ALL) assert.match(await verdicts(name), UNSEEN, name)
    await using first = await startOperator(await api.kubeconfigFile())
    for (const name of ALL) await becomes(name, HEALTHY)

    await first.stop()
    await patch('nrl/nestri', { spec: { portal: { maxSessions: 3 } } })
    await patch('nr/doom', { spec: { resources: { requests: { cpu: '123m' } } } })
    await patch('ng/kart', { spec: { title: 'Kart 2' } })
    for (const name of ALL) assert.match(await verdicts(name), UNSEEN, name)
    stack.use(await startOperator(await api.kubeconfigFile()))
    for (const name of ALL) await becomes(name, HEALTHY)
  })

  test('a sleeping room is healthy by our rules, while kstatus alone keeps waiting', async () => {
    await patch('nr/doom', { spec: { suspend: true } })
    await becomes('nr/doom', /^InProgress Current Healthy/)
  })

  test('a room that waits for a GPU is in progress', async () => {
    await apply('NestriRoom', 'waits', { ...ROOM, gpu: { mode: 'exclusive', vendor: 'amd' } })
    await becomes('nr/waits', /^InProgress InProgress Progressing: .*amd/)
  })

  test('a room and a game that the operator refuses have failed, and a repaired game is healthy', async () => {
    const env = [{ name: 'A', valueFrom: { secretKeyRef: { name: 'nestri-portal-people', key: 'people.json' } } }]
    await apply('NestriRoom', 'refused', { ...ROOM, runner: { env } })
    await apply('NestriGame', 'refused', { title: 'Refused', room: { runner: { env } } })
    for (const name of ['nr/refused', 'ng/refused'])
      await becomes(name, /^Failed Failed Degraded: .*nestri-portal-people/)
    await apply('NestriGame', 'refused', { title: 'Repaired', room: {} })
    await becomes('ng/refused', HEALTHY)
  })

  test('a collection whose scanner cannot start has failed, and one that scans is in progress', async () => {
    await apply('NestriCollection', 'roms', { existingClaim: 'missing' })
    await becomes('ncol/roms', /^InProgress Failed Degraded: .*(scanner|volume)/)
    // No scanner runs here, so these two are the operator's status with another answer.
    const answering = (status: string) => (text: string) => text.replace('"status": "False"', `"status": "${status}"`)
    assert.match(await verdicts('ncol/roms', answering('Unknown')), /^InProgress InProgress Progressing/)
    assert.match(await verdicts('ncol/roms', answering('True')), HEALTHY)
  })

  test('a relay is in progress without a ready pod, and has failed without its image', async () => {
    await patch(
      'pod/nestri-0',
      { status: { conditions: [{ type: 'Ready', status: 'False' }] } },
      '--subresource=status',
    )
    await becomes('nrl/nestri', /^InProgress InProgress Progressing/)
    const container = { name: 'relay', image: 'missing:1', state: { waiting: { reason: 'ImagePullBackOff' } } }
    await patch('pod/nestri-0', { status: { containerStatuses: [container] } }, '--subresource=status')
    await becomes('nrl/nestri', /^Failed Failed Degraded: .*missing:1/)
  })
})
