// SPDX-License-Identifier: Apache-2.0
// A gamepad server and a session that plays its gamepads, as a room has them.

import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadAddon } from '../../src/addon/addon.ts'
import { startGamepadServer } from '../../src/runner/game/gamepad-server.ts'
import type { GamepadServerOptions } from '../../src/runner/game/gamepad-server.ts'
import { openGamepads } from '../../src/runner/game/gamepads.ts'
import { ordinaryEnv } from './environment.ts'
import { sessionOptions, startSession } from './native-session.ts'

export async function openGamepadRig(options: Partial<GamepadServerOptions> = {}) {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-pads-'))
  const gamepads = openGamepads(folder)
  const { gamepads: link } = gamepads.ofStream
  assert.ok(link, gamepads.reason)
  const warnings: string[] = []
  const server = startGamepadServer({
    ...link,
    folder: gamepads.folder,
    atStart: 1,
    byKernel: false,
    env: ordinaryEnv(),
    log: { warn: (line: unknown) => void warnings.push(String(line)) },
    ...options,
  })
  await server.started
  const { session } = await startSession(loadAddon(), { ...sessionOptions(), gamepads: link })
  return {
    folder,
    gamepads,
    server,
    session,
    warnings,
    [Symbol.asyncDispose]: async () => {
      await session.close()
      await server[Symbol.asyncDispose]()
      gamepads[Symbol.dispose]()
      // Wine's server writes into it for a moment longer.
      await rm(folder, { recursive: true, maxRetries: 20, retryDelay: 200 })
    },
  }
}
