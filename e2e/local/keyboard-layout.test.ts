// SPDX-License-Identifier: Apache-2.0
// The game's keyboard follows the layout in the pass of the owner's current device.

import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { encodeInput, KEY_CODES } from '@nestri/protocol'
import type { InputEvent } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { inSeconds, runnerClaims } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { openRelay, openRunner } from '../support/programs.ts'

const ROOM = 'layout'
/** Keys by position, and text as a phone sends it. */
const LINE: InputEvent[] = [
  ...['KeyY', 'Semicolon', 'KeyQ'].flatMap((name) =>
    [true, false].map((pressed) => ({ type: 'key', code: KEY_CODES.get(name) ?? 0, pressed }) as const),
  ),
  { type: 'text', text: 'Ω\n' },
]

test('each device of the owner types in its own layout, and an unknown layout changes nothing', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'nestri-layout-'))
  const [game, typed] = [join(folder.path, 'game.sh'), join(folder.path, 'typed')]
  await writeFile(game, `#!/bin/sh\nexec xterm -u8 -e sh -c 'exec cat >> ${typed}'\n`, { mode: 0o755 })
  await using relay = await openRelay()
  const NESTRI_TOKEN = await relay.keys.sign({ ...runnerClaims(ROOM), generation: 0 })
  await using _runner = await openRunner(relay, { room: ROOM, game, env: { RESOLUTION: '320x240', NESTRI_TOKEN } })
  for (const [keyboardLayout, line] of Object.entries({ de: 'zöqΩ', fr: 'ymaΩ', nowhere: 'ymaΩ', us: 'y;qΩ' })) {
    const pass = { use: 'pass', room: ROOM, role: 'player', viewer: 'ada', owner: true, keyboardLayout } as const
    const token = await relay.keys.sign({ ...pass, link: ['admission-1'], exp: inSeconds(60) })
    using device = new TestViewer({ url: relay.url, room: ROOM, token })
    await device.playing(1)
    await writeFile(typed, '')
    let seq = 0
    const types = async (): Promise<boolean> => {
      if ((await readFile(typed, 'utf8')).includes(line)) return true
      for (const event of LINE) await device.input('input', encodeInput({ ...event, seq: ++seq }))
      return false
    }
    await waitFor(types, { what: `${line} with ${keyboardLayout}`, deadlineMs: 15_000, everyMs: 300 })
  }
})
