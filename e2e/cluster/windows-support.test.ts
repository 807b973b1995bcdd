// SPDX-License-Identifier: Apache-2.0
// Windows games find codecs, their language and their own libraries, in restricted pods of runner-windows.

import { after } from 'node:test'
import type { Page } from 'playwright-core'
import { openSuite, step } from '../support/cluster/suite.ts'
import { PHONE } from '../support/library/controller.ts'
import { newFriend } from '../support/library/pages.ts'
import { playsJapanese, playsMedia, playsModded, putChecks } from '../support/pc/checks.ts'
import { openPcCluster, type PcCluster } from '../support/pc/cluster.ts'

const suite = await openSuite()
let cluster: PcCluster
let phone: Page
after(async () => await cluster?.[Symbol.asyncDispose]())

step('a collection lists the games', async () => {
  cluster = await openPcCluster(suite, 4, putChecks)
  phone = await newFriend(cluster.host, 'Ada', PHONE)
})

step('videos are drawn and an MP3 is heard, with 32 and 64 bits', async () => {
  await playsMedia(cluster.site, cluster.host)
})

step('a Japanese game shows its text and finds its folder', async () => {
  await playsJapanese(cluster.site, cluster.pc, phone)
})

step("a game's own libraries load, and a phone's text arrives whole", async () => {
  await playsModded(cluster.site, phone)
})
