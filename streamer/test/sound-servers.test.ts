// SPDX-License-Identifier: Apache-2.0
// The room's sound servers, as far as this machine has them: programs are recorded, and hear the players' microphones.

import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { SOUND_PROGRAMS } from '@nestri/protocol'
import type { SoundServer } from '@nestri/protocol'
import { createLogger, findProgram, waitFor } from '@nestri/runtime'
import { audioStep } from '../src/runner/audio.ts'
import { MICROPHONE_SINK, ROOM_MONITOR } from '../src/stream/session-request.ts'

const PATH = process.env['PATH'] ?? ''
const FORMAT = ['--raw', '--format=s16le', '--rate=8000', '--channels=1']
/** A tone of 400 Hz for 10 s. */
const TONE = Buffer.from(Int16Array.from({ length: 80_000 }, (_, i) => 16_000 * Math.sin((i * Math.PI) / 10)).buffer)

const servers = (['pulseaudio', 'pipewire'] as const satisfies readonly SoundServer[]).filter((method) =>
  SOUND_PROGRAMS[method].every((program) => findProgram(program, PATH) !== undefined),
)

test('there is a sound server', () => assert.notEqual(servers.length, 0))

for (const method of servers) {
  test(`${method}: the game is recorded, and hears a player's microphone by default`, async () => {
    const folder = mkdtempSync(join(tmpdir(), 'nestri-sound-'))
    after(() => rmSync(folder, { recursive: true, force: true }))
    const log = createLogger('test', 'silent')
    const step = audioStep({ method, channels: 2, microphone: true, folder, env: { PATH }, log })
    const running = step.start({})
    try {
      const env = { PATH, HOME: folder, ...(await running.ready) }
      /** Whether what is played into one place is heard at another. */
      const isHeard = async (sink: readonly string[], source: readonly string[]): Promise<boolean> => {
        const player = spawn('pacat', [...FORMAT, ...sink], { env, stdio: ['pipe', 'ignore', 'inherit'] })
        player.stdin.on('error', () => undefined).end(TONE)
        const recorder = spawn('parec', [...FORMAT, ...source], { env, stdio: ['ignore', 'pipe', 'inherit'] })
        let loudest = 0
        recorder.stdout.on('data', (sound: Buffer) => {
          for (let at = 0; at + 1 < sound.length; at += 2) loudest = Math.max(loudest, sound.readInt16LE(at))
        })
        try {
          return await waitFor(() => loudest > 8_000, { what: 'the tone', deadlineMs: 8_000 })
        } finally {
          player.kill()
          recorder.kill()
        }
      }
      assert.ok(await isHeard([], [`--device=${ROOM_MONITOR}`]))
      assert.ok(await isHeard([`--device=${MICROPHONE_SINK}`], []))
    } finally {
      await running.stop(1_000)
    }
  })
}
