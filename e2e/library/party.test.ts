// SPDX-License-Identifier: Apache-2.0
// A party in a library on one machine.

import { test } from 'node:test'
import { openMachineSite } from '../support/library/machine.ts'
import { party, PARTY_GAMES } from '../support/library/party.ts'

test('a party follows its owner, loses no request, learns why it is out, and its link outlasts a restart until it is revoked', async () => {
  await using site = await openMachineSite({ games: PARTY_GAMES })
  await party(site)
})
