// SPDX-License-Identifier: Apache-2.0
// The room's sound servers, as far as this machine has them: programs are recorded, and hear the players' microphones.

import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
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
const FORMAT = ['--raw', '--format=s16le', '--rate=8000', '--latency-msec=50']
const MONITOR = [`--device=${ROOM_MONITOR}`]
const SURROUND = ['front-left', 'front-right', 'front-center', 'lfe', 'rear-left', 'rear-right']
/** A tone of 400 Hz for 10 s. */
const TONE = Int16Array.from({ length: 80_000 }, (_, i) => 16_000 * Math.sin((i * Math.PI) / 10))

type Env = Readonly<Record<string, string>>

const servers = (['pulseaudio', 'pipewire'] as const satisfies readonly SoundServer[]).filter((method) =>
  SOUND_PROGRAMS[method].every((program) => findProgram(program, PATH) !== undefined),
)

test('there is a sound server', () => assert.notEqual(servers.length, 0))

/** Runs `use` with a sound server and the environment of its clients. */
async function withServer(method: SoundServer, channels: number, use: (env: Env) => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'nestri-sound-'))
  after(() => rmSync(folder, { recursive: true, force: true }))
  const log = createLogger('test', 'silent')
  const running = audioStep({ method, channels, microphone: true, folder, env: { PATH }, log }).start({})
  try {
    await use({ PATH, HOME: folder, ...(await running.ready) })
  } finally {
    await running.stop(1_000)
  }
}

interface Route {
  /** Arguments of `pacat` and `parec`. */
  sink?: readonly string[]
  source?: readonly string[]
  /** The channels that are played and recorded. */
  played?: readonly string[]
  recorded?: readonly string[]
}

/** Plays a tone on the first channel, and returns the recorded channels that have it. */
async function heardOn(env: Env, route: Route): Promise<string[]> {
  const { sink = [], source = [], played = ['mono'], recorded = ['mono'] } = route
  const format = (map: readonly string[]): string[] => [
    ...FORMAT,
    `--channels=${map.length}`,
    `--channel-map=${map.join()}`,
  ]
  const tone = Int16Array.from({ length: TONE.length * played.length }, (_, i) => TONE[i / played.length] ?? 0)
  const player = spawn('pacat', [...format(played), ...sink], { env, stdio: ['pipe', 'ignore', 'inherit'] })
  player.stdin.on('error', () => undefined).end(Buffer.from(tone.buffer))
  const recorder = spawn('parec', [...format(recorded), ...source], { env, stdio: ['ignore', 'pipe', 'inherit'] })
  const peaks = recorded.map(() => 0)
  let count = 0
  recorder.stdout.on('data', (sound: Buffer) => {
    for (let at = 0; at + 1 < sound.length; at += 2) {
      const channel = count++ % peaks.length
      peaks[channel] = Math.max(peaks[channel] ?? 0, sound.readInt16LE(at))
    }
  })
  try {
    await waitFor(() => Math.max(...peaks) > 8_000, { what: 'the tone', deadlineMs: 8_000 })
    return recorded.filter((_, channel) => (peaks[channel] ?? 0) > 500)
  } finally {
    player.kill()
    recorder.kill()
  }
}

for (const method of servers) {
  for (const channels of [2, 6]) {
    test(`${method}, ${channels} channels: the game is recorded, and hears a player's microphone by default`, async () => {
      await withServer(method, channels, async (env) => {
        const left = ['front-left']
        assert.deepEqual(await heardOn(env, { source: MONITOR, played: left, recorded: left }), left)
        assert.deepEqual(await heardOn(env, { sink: [`--device=${MICROPHONE_SINK}`] }), ['mono'])
      })
    })
  }

  test(`${method}: six channels are 5.1, and a stereo game stays on the front speakers`, async () => {
    await withServer(method, 6, async (env) => {
      const sinks = execFileSync('pactl', ['list', 'sinks'], { env, encoding: 'utf8' })
      assert.ok(sinks.includes(`Channel Map: ${SURROUND.join()}`), sinks)
      const route = { source: MONITOR, played: ['front-left', 'front-right'], recorded: SURROUND }
      assert.deepEqual(await heardOn(env, route), ['front-left'])
    })
  })
}
