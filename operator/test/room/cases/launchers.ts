// SPDX-License-Identifier: Apache-2.0
// What rooms with a game launcher say about their sandbox and their sizes.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { condition, decide, reasons } from '../../support/decisions.ts'
import { aPod, aRoom, aStatus, CONFIG, terminated } from '../../support/room-fixtures.ts'

const image = 'registry.example/launcher:1'

test('a room that asks for a sandbox on a cluster without a profile says so, and gets no pod', () => {
  const room = aRoom({ flavor: 'heroic', runner: { image, allowSandbox: true } })
  const plan = decide({ room })
  assert.equal(reasons(plan)['Accepted'], 'NoSandboxProfile')
  assert.match(condition(plan, 'Ready').message ?? '', /sandboxProfile\.install=true/)
  assert.equal(plan.create, undefined)
  const config = { ...CONFIG, sandboxSeccompProfile: 'nestri/sandbox.json' }
  assert.equal(reasons(decide({ room, config }))['Accepted'], 'Accepted')
})

test('a runner whose sandbox is refused names the remedy, and no other runner follows', () => {
  const message = 'the game cannot create its sandbox: bwrap: No permissions to create new namespace (ERR_SANDBOX)\n'
  const room = aRoom({ flavor: 'steam', session: { restartPolicy: 'Always' } }, aStatus())
  const plan = decide({ room, pod: aPod(terminated({ exitCode: 69, message })) })
  assert.equal(reasons(plan)['RunnerReady'], 'SandboxRefused')
  assert.match(condition(plan, 'RunnerReady').message ?? '', /bwrap: No permissions.*sandboxProfile\.install=true/)
  assert.equal(plan.status.phase, 'Failed')
})

test('a launcher with the default sizes gets a warning that names both, and still starts', () => {
  const plan = decide({ room: aRoom({ flavor: 'steam', storage: { saves: { enabled: true } } }) })
  assert.match(
    condition(plan, 'SizesFit').message ?? '',
    /saves\.size=10Gi is below 50Gi, and spec\.resources\.limits\.memory=8Gi is below 12Gi/,
  )
  assert.ok(plan.events.some(({ type, reason }) => type === 'Warning' && reason === 'TooSmall'))
  assert.equal(reasons(plan)['Accepted'], 'Accepted')
})

test('large homes, libraries and existing claims get no warning, and other flavors have no such condition', () => {
  const resources = { limits: { memory: '16Gi' } }
  for (const storage of [
    { home: { name: 'ada', size: '50Gi' } },
    { saves: { enabled: true }, library: { existingClaim: 'games' } },
    { saves: { enabled: true, existingClaim: 'mine' } },
  ]) {
    assert.equal(reasons(decide({ room: aRoom({ flavor: 'steam', resources, storage }) }))['SizesFit'], 'Fit')
  }
  const small = aRoom({ flavor: 'steam', resources, storage: { home: { name: 'ada', size: '20Gi' } } })
  assert.match(condition(decide({ room: small }), 'SizesFit').message ?? '', /spec\.storage\.home\.size=20Gi/)
  assert.equal(reasons(decide({ room: aRoom() }))['SizesFit'], undefined)
})
