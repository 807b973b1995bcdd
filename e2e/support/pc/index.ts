// SPDX-License-Identifier: Apache-2.0
// What benches need to play the Windows test game.

export { openPcCluster } from './cluster.ts'
export { buildProbe, putGame } from './games.ts'
export { end, openPcLibrary, type PcLibrary, start } from './journeys.ts'
export { probeShows } from './screen.ts'
export { NEEDS_ROOT, openDebian13 } from './system.ts'
