// SPDX-License-Identifier: Apache-2.0
// What a security officer asks: rooms run where only the strictest pods are admitted, with no right and no way out, and the
// chart is what linters and the API server want it to be.

import assert from 'node:assert/strict'
import { after, before, describe } from 'node:test'
import { CHART } from '@nestri/deploy'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import {
  condition,
  example,
  linksOf,
  receive,
  relayIs,
  relayObject,
  roomIs,
  roomObject,
} from '../support/cluster/rooms.ts'
import type { RelayObject } from '../support/cluster/rooms.ts'
import { install, openNamespace, openSuite, OPERATOR_NAMESPACE, step } from '../support/cluster/suite.ts'
import type { Place, Suite } from '../support/cluster/suite.ts'

const RELAYS = 'e2e-relays'
const ROOMS = 'e2e-strict'
const STRICT = { 'pod-security.kubernetes.io/enforce': 'restricted', 'pod-security.kubernetes.io/warn': 'restricted' }
const OPERATOR = `system:serviceaccount:${OPERATOR_NAMESPACE}:nestri-operator`

describe('a security officer', () => {
  let suite: Suite
  const places: Place[] = []

  before(async () => {
    suite = await openSuite()
    await install(suite)
    for (const name of [RELAYS, ROOMS]) places.push(await openNamespace(suite, name, STRICT))
    await suite.kubectl.applyObjects(RELAYS, relayObject('nestri', { allowedNamespaces: 'all' }))
    await relayIs(suite, RELAYS, 'nestri')
  })
  after(async () => {
    for (const place of places.toReversed()) await place[Symbol.asyncDispose]()
  })

  step('sees a game stream from a namespace that admits restricted pods alone, by a relay of another one', async () => {
    const name = 'strict'
    const text = (await example('room.yaml')).replace('name: doom', `name: ${name}`)
    await suite.kubectl.apply(ROOMS, text)
    const { status } = await roomIs(suite, ROOMS, name, 'Streaming')
    assert.deepEqual([status?.relay?.namespace, status?.relay?.name], [RELAYS, 'nestri'])
    using viewer = receive((await linksOf(suite, ROOMS, name)).player)
    await viewer.playing()
  })

  step('finds nothing in a runner that it could use to get out', async () => {
    const inRunner = async (command: string): Promise<string> =>
      await suite.kubectl.run(['exec', '-n', ROOMS, 'strict-runner', '--', 'sh', '-c', command])
    assert.equal(await inRunner('id -u'), '1000')
    assert.equal(await inRunner('touch /x 2>/dev/null || echo read-only'), 'read-only')
    assert.equal(await inRunner('ls /var/run/secrets/kubernetes.io 2>/dev/null || echo none'), 'none')
    assert.match(await inRunner('grep CapEff /proc/self/status'), /\t0+$/)
    assert.match(await inRunner('grep NoNewPrivs /proc/self/status'), /\t1$/)
    assert.match(await inRunner('grep Seccomp: /proc/self/status'), /\t2$/)
    // In a user namespace of its own: its user 0 is nobody of the node's.
    assert.doesNotMatch(await inRunner('cat /proc/self/uid_map'), /^\s*0\s+0\s/)
    assert.equal(await inRunner('env | grep -c -i token= || true'), '0', 'the token is in a file')
  })

  step('is warned of nothing when the namespaces of operator and relays become restricted', async () => {
    for (const namespace of [OPERATOR_NAMESPACE, RELAYS, ROOMS]) {
      const label = 'pod-security.kubernetes.io/enforce=restricted'
      const args = ['label', 'namespace', namespace, label, '--overwrite', '--dry-run=server']
      const { status, stderr } = await suite.kubectl.call(args)
      assert.deepEqual([status, stderr], [0, ''], `pods of ${namespace}`)
    }
  })

  step('finds that the operator may not list Secrets, nor exec, nor change nodes', async () => {
    const can = async (...args: string[]): Promise<string> =>
      (await suite.kubectl.call(['auth', 'can-i', ...args, '--as', OPERATOR, '-A'])).stdout.trim()
    assert.equal(await can('list', 'secrets'), 'no')
    assert.equal(await can('watch', 'secrets'), 'no')
    assert.equal(await can('create', 'pods', '--subresource=exec'), 'no')
    assert.equal(await can('patch', 'nodes'), 'no')
    assert.equal(await can('delete', 'persistentvolumeclaims'), 'no')
    assert.equal(await can('list', 'nestrirooms.nestri.io'), 'yes')
  })

  step('gets a chart that helm and the API server find nothing wrong with, whatever is switched on', async () => {
    const everything = [
      ...['networkPolicy.enabled=true', 'operator.watchNamespaces={default}', 'operator.priorityClassName=high'],
      ...['images.pullSecrets={registry}', 'ingress.enabled=true', 'ingress.host=play.example.org'],
    ]
    for (const values of [[], everything]) {
      const settings = values.flatMap((value) => ['--set', value])
      await suite.helm.run(['lint', '--strict', CHART, ...settings])
      const rendered = await suite.helm.run([
        'template',
        'check',
        CHART,
        '-n',
        OPERATOR_NAMESPACE,
        '--no-hooks',
        ...settings,
      ])
      const dryRun = ['--dry-run=server', '--server-side', '--force-conflicts', '--validate=strict', '-f', '-']
      const { status, stderr } = await suite.kubectl.call(['apply', ...dryRun], { input: rendered })
      assert.deepEqual([status, stderr], [0, ''])
    }
    const wrong = await suite.helm.call(['template', 'check', CHART, '--set', 'operator.replicsa=3'])
    assert.match(wrong.stderr, /replicsa/)
  })

  step('sees a relay refused that asks its namespace for more than it admits, and rooms go on beside it', async () => {
    await suite.kubectl.applyObjects(RELAYS, relayObject('on-host', { exposure: { type: 'HostPort' } }))
    const told = async (): Promise<boolean> => {
      const relay = await suite.kubectl.get<RelayObject>(RELAYS, ['nrl', 'on-host'])
      assert.notEqual(condition(relay, 'Available')?.status, 'True')
      return /host ?port/i.test(condition(relay, 'Degraded')?.message ?? '')
    }
    await waitFor(told, { what: 'a relay that tells what it may not', deadlineMs: 60_000, everyMs: 300 })
    await suite.kubectl.applyObjects(ROOMS, roomObject('late', { relayRef: { name: 'nestri', namespace: RELAYS } }))
    await roomIs(suite, ROOMS, 'late', 'Streaming')
  })
})
