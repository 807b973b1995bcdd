// SPDX-License-Identifier: Apache-2.0
// The real programs, started as their users start them: by command line and environment, each in its own process.

import { waitFor } from '@nestri/runtime'
import { inviteClaims, operatorClaims, runnerClaims, startOurs, startRelay } from '@nestri/testing'
import type { Program, RelayHost, RelayProcess, TestKeys } from '@nestri/testing'
import { X11_CLOCK } from './config.ts'

const RUNNER = 'streamer/src/runner/main.ts'

export interface Relay extends RelayProcess {
  /** The page of a room for a role. */
  link: (room: string, role: 'player' | 'spectator') => Promise<string>
  /** What it asks its only room's encoder for at this moment; the room's stats are up to a second old. */
  targetKbps: () => Promise<number>
  /** Sends everybody to other relays, and waits until neither room nor viewer is left. */
  drain: () => Promise<void>
}

/** Starts a relay on free ports of loopback and waits until it is ready. Relays with the same keys can be one mesh. */
export async function openRelay(
  env: Readonly<Record<string, string>> = {},
  sharedKeys?: TestKeys,
  host?: RelayHost,
): Promise<Relay> {
  const relay = await startRelay(env, undefined, sharedKeys, host)
  const { url, keys, metricsPort } = relay
  return Object.assign<RelayProcess, Omit<Relay, keyof RelayProcess>>(relay, {
    link: async (room, role) => `${url}/?room=${room}#token=${await keys.sign(inviteClaims(room, role))}`,
    targetKbps: async () => {
      const metrics = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text()
      return Number(/^nestri_relay_target_bitrate_bits_per_second\{stat="mean"\} (\S+)/m.exec(metrics)?.[1]) / 1_000
    },
    drain: async () => {
      const isEmpty = async (): Promise<boolean> => {
        const headers = { authorization: `Bearer ${await keys.sign(operatorClaims())}` }
        const response = await fetch(`${url}/api/drain`, { method: 'POST', headers })
        const { rooms, viewers } = (await response.json()) as { rooms: number; viewers: number }
        return rooms === 0 && viewers === 0
      }
      await waitFor(isEmpty, { what: 'an empty relay', deadlineMs: 20_000, everyMs: 200 })
    },
  })
}

export interface StreamerOptions {
  room: string
  epoch?: number
  env?: Readonly<Record<string, string>>
}

/** With one page that decodes it, this fills two slow cores: it is for what is about rates, and for benches. */
export const FULL_RATE = { FRAMERATE: '60' } as const
const FRAMERATE = '20'

/** Environment of a runner for a room on `relay`: the test source at 720p20 without sound, unless `env` says more. */
export async function runnerEnv(
  relay: Relay,
  { room, epoch = 1, env = {} }: StreamerOptions,
): Promise<Record<string, string>> {
  return {
    RELAY_URL: `ws://127.0.0.1:${relay.port}`,
    NESTRI_ROOM: room,
    NESTRI_EPOCH: String(epoch),
    NESTRI_TOKEN: await relay.keys.sign(runnerClaims(room, { epoch })),
    NESTRI_CAPTURE: 'test',
    AUDIO_CAPTURE_METHOD: 'none',
    VIDEO_ENCODER_TYPE: 'software',
    RESOLUTION: '1280x720',
    FRAMERATE,
    ...env,
  }
}

/** Starts a streamer alone (no desktop, no game) and waits until its room is live. */
export async function openStreamer(relay: Relay, options: StreamerOptions): Promise<Program> {
  const streamer = startOurs('streamer/src/main.ts', await runnerEnv(relay, options))
  await roomIsLive(relay, options.room, streamer)
  return streamer
}

/** Starts the supervisor of a room's processes and waits until the room is live. `game` is the launch command. */
export async function openRunner(relay: Relay, options: StreamerOptions & { game?: string }): Promise<Program> {
  const game = options.game ?? `${X11_CLOCK} --fps ${options.env?.['FRAMERATE'] ?? FRAMERATE}`
  const env = { NESTRI_CAPTURE: 'x11', NESTRI_LAUNCH_CMD: game, ...options.env }
  const runner = startOurs(RUNNER, await runnerEnv(relay, { ...options, env }))
  await roomIsLive(relay, options.room, runner)
  return runner
}

/** Waits until media of a room flows; an ended program is told with its last words. */
export async function roomIsLive(relay: Relay, room: string, program: Program, deadlineMs = 30_000): Promise<void> {
  await waitFor(
    async () => {
      if (program.child.status !== undefined)
        throw new Error(`the runner ended:\n${program.lines.slice(-30).join('\n')}`)
      return (await relay.room(room))?.state === 'live'
    },
    { what: `live room ${room}`, deadlineMs, everyMs: 100 },
  ).catch((error: unknown) => {
    throw new Error(`${String(error)}\n${program.lines.slice(-30).join('\n')}`)
  })
}
