// SPDX-License-Identifier: Apache-2.0
// Finds the games that are installed on this machine. It only reads.

import { desktopEntries } from './desktop-entries.ts'
import { heroic } from './heroic.ts'
import { lutris } from './lutris.ts'
import { retroArch } from './retroarch.ts'
import { Scan } from './scan.ts'
import type { Places } from './scan.ts'
import { steam } from './steam.ts'

export async function discover(places: Places): Promise<Pick<Scan, 'games' | 'problems'>> {
  const scan = new Scan(places)
  for (const source of [desktopEntries, steam, lutris, heroic, retroArch]) await source(scan)
  return scan
}
