// SPDX-License-Identifier: Apache-2.0
// A ROM in a room without a library follows the player's screen. `npm run bench:roms` measures how evenly.

import assert from 'node:assert/strict'
import { globSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { gameBoyRom } from '../support/game-roms.ts'
import { openRelay, putFile, roomIsLive, runnerEnv, startOurs } from '../support/index.ts'

const ROOM = 'rom'

test("a hand-written room offers to follow the player's screen, and leaves no state in its home", async () => {
  await using home = await mkdtempDisposable(join(tmpdir(), 'nestri-rom-'))
  await putFile(home.path, 'press.gb', gameBoyRom())
  const env = {
    HOME: home.path,
    RESOLUTION: '320x288',
    NESTRI_CAPTURE: 'x11',
    NESTRI_FLAVOR: 'retroarch',
    NESTRI_LAUNCH_CMD: `retroarch --fullscreen -L gambatte ${home.path}/press.gb`,
  }
  await using relay = await openRelay()
  await using runner = startOurs('streamer/src/runner/main.ts', await runnerEnv(relay, { room: ROOM, env }))
  await roomIsLive(relay, ROOM, runner, 60_000)
  const follows = async (): Promise<boolean> => (await relay.room(ROOM))?.stats?.followsScreen === true
  await waitFor(follows, { what: 'a room that follows a screen', deadlineMs: 30_000 })
  await runner.child.stop({ graceMs: 30_000 })
  const written = globSync('.config/retroarch/**', { cwd: home.path })
  assert.ok(written.includes('.config/retroarch/retroarch.cfg'))
  assert.deepEqual(
    written.filter((file) => /\.state|nestri-states/.test(file)),
    [],
  )
})
