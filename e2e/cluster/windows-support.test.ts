// SPDX-License-Identifier: Apache-2.0
// Windows games find codecs, their language and their own libraries, in restricted pods of runner-windows.

import { openSuite, step } from '../support/cluster/suite.ts'
import { PHONE } from '../support/library/controller.ts'
import { newFriend } from '../support/library/pages.ts'
import { playChecks, putChecks } from '../support/pc/checks.ts'
import { openPcCluster } from '../support/pc/cluster.ts'

const suite = await openSuite()

step("videos and music play, Japanese shows, a game's own libraries load, and a phone types", async () => {
  await using cluster = await openPcCluster(suite, 4, putChecks)
  const { site, host, pc } = cluster
  await playChecks(site, pc, [host, await newFriend(host, 'Ada', PHONE)])
})
