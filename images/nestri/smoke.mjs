// SPDX-License-Identifier: Apache-2.0
// The image prints the links of a live room, and Chromium plays it.

import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { run } from '../../scripts/setup/command.mjs'
import { pinnedNode, root } from '../../scripts/setup/paths.mjs'
import { hasProgram } from '../../scripts/setup/system.mjs'

/** @param {import('../../scripts/images/smoke.mjs').Bench} bench */
export async function smoke({ start, freePort, until }) {
  const room = await start('nestri', { env: { ENDPOINT_PORT: String(await freePort()), NESTRI_WORKERS: '1' } })
  const link = await until('the Play link', async () => /Play +(\S+)/.exec(room.lines.join('\n'))?.[1], 60_000, [room])
  assert.ok((await fetch(link.replace('localhost', '127.0.0.1'))).ok)
  // A machine that only builds images may have no browser.
  const player = `${root}/e2e/friends/support/play-main.ts`
  if (hasProgram('chromium') && existsSync(player)) await run(pinnedNode, ['--conditions=source', player, link])
  assert.equal(await room.stop(40_000), 0, room.lastLines())
}
