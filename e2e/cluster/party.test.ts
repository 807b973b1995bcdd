// SPDX-License-Identifier: Apache-2.0
// A party in a library on a cluster.

import { openSuite, step } from '../support/cluster/suite.ts'
import { openClusterSite } from '../support/library/cluster.ts'
import { party, PARTY_GAMES } from '../support/library/party.ts'

const suite = await openSuite()

step(
  'a member and a guest follow the owner, sit a restricted game out, and come back after the portal was killed',
  async () => {
    await using site = await openClusterSite(suite, PARTY_GAMES)
    await party(site)
  },
)
