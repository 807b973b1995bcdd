// SPDX-License-Identifier: Apache-2.0
// No runner gets the claim with the scheduled backups.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { renderPod } from '../../../src/room/children/pod.ts'
import { condition, decide } from '../../support/decisions.ts'
import { aPod, aRoom, CONFIG, merged, running } from '../../support/room-fixtures.ts'

test('a room is refused exactly if its pod would mount the claim with the backups', async () => {
  const name = fc.constantFrom('vault', 'ada-home', 'doom-saves', 'nas')
  const storage = fc.record(
    {
      home: fc.record({ name: fc.constantFrom('ada', 'bo'), size: fc.constant('1Gi') }),
      saves: fc.record({ enabled: fc.boolean(), existingClaim: fc.oneof(name, fc.constant('')) }),
      library: fc.record({ existingClaim: name, readOnly: fc.boolean() }),
    },
    { requiredKeys: [] },
  )
  await fc.assert(
    fc.property(storage, name, fc.constantFrom('play', 'other'), (chosen, claim, namespace) => {
      const room = aRoom({ storage: chosen })
      const saves = {
        claim: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: '' } },
        usedBy: undefined,
      }
      const { create } = decide({ room, saves })
      assert.ok(create)
      const pod = JSON.stringify(renderPod({ ...create, room, config: CONFIG, access: '' }))
      const wouldMount = namespace === 'play' && pod.includes(`"claimName":"${claim}"`)
      const guarded = decide({ room, saves, config: { ...CONFIG, backupClaim: `${namespace}/${claim}` } })
      assert.equal(guarded.create === undefined, wouldMount)
      if (wouldMount) assert.match(condition(guarded, 'Accepted').message ?? '', /holds the backups/)
    }),
    { seed: 79, numRuns: 200 },
  )
})

test('a runner that mounted the claim before it held backups is deleted, even if its spec has changed since', () => {
  const volumes = [{ name: 'library', persistentVolumeClaim: { claimName: 'vault' } }]
  const seen = { room: aRoom({}, { epoch: 1 }), pod: merged(aPod(running()), { spec: { containers: [], volumes } }) }
  assert.equal(decide(seen).deletePod, undefined)
  assert.equal(decide({ ...seen, config: { ...CONFIG, backupClaim: 'play/vault' } }).deletePod?.uid, 'pod-uid')
})
