// SPDX-License-Identifier: Apache-2.0
// What benches need to open a library and to use its page.

export { withRetroArch } from '../cluster/retroarch.ts'
export { openSuite, type Suite } from '../cluster/suite.ts'
export { scrollingRom } from '../game-roms.ts'
export * from './cluster.ts'
export * from './machine.ts'
export { appId, pair } from './moonlight-journey.ts'
export * from './pages.ts'
export { collectionObjects } from './rom-play.ts'
export * from './site.ts'
