// SPDX-License-Identifier: Apache-2.0
// The cartridge for two as a found game of a library on this machine.

import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { putFile } from '../cluster/rom-volume.ts'
import { installPackages } from '../real-games.ts'
import { twoBlocksRom } from './two-blocks.ts'
import { CARTRIDGE } from './game-night.ts'
import { command, until } from './pages.ts'

/** Installs its emulator, and puts it where the library searches a user's home. */
export async function putCartridge(home: string): Promise<void> {
  await installPackages(['retroarch', 'libretro-nestopia'])
  await putFile(join(home, 'ROMs'), `nes/${CARTRIDGE}.nes`, twoBlocksRom())
}

/** Shares it with everybody, once it is found. */
export async function shareCartridge(host: Page): Promise<void> {
  const filter = { text: CARTRIDGE, system: '', state: 'all' } as const
  const { id } = await until('the cartridge', async () => (await command(host, 'search-games', filter)).games[0])
  await command(host, 'share', { games: [id], isShared: true, groups: [] })
}
