// SPDX-License-Identifier: Apache-2.0
// The real programs, started as their users start them: by command line and environment, each in its own process.

import { type Channel, channel } from 'node:diagnostics_channel'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { RoomInfo, RoomList } from '@nestri/protocol'
import { type Child, freePorts, RUNNER_V8_FLAGS, spawnChild, waitFor } from '@nestri/runtime'
import { baseEnv, NODE, ROOT, VERBOSE, X11_CLOCK } from './config.ts'
import { inviteClaims, type Keys, makeKeys, operatorClaims, runnerClaims } from './keys.ts'

const RUNNER = 'streamer/src/runner/main.ts'

/** Every line of every program and page, as `{ source, line }`. */
export const OUTPUT: Channel = channel('nestri-e2e-output')

/** A program with everything it printed. */
export interface Program extends AsyncDisposable {
  child: Child
  /** Lines of standard output and error, in order of arrival. */
  lines: string[]
}

export interface ProgramOptions {
  name: string
  command: string
  args?: readonly string[]
  env?: Readonly<Record<string, string>>
}

/** Starts any program with the base environment plus `env`. */
export function startProgram({ name, command, args = [], env = {} }: ProgramOptions): Program {
  const lines: string[] = []
  const onLine = (line: string): void => {
    lines.push(line)
    OUTPUT.publish({ source: `${name}-${child.pid}`, line })
    if (VERBOSE) process.stderr.write(`[${name}] ${line}\n`)
  }
  const child: Child = spawnChild({
    name,
    command,
    args,
    env: { ...baseEnv(), ...env },
    onStdout: onLine,
    onStderr: onLine,
  })
  return {
    child,
    lines,
    [Symbol.asyncDispose]: async () => {
      await child.stop({ graceMs: 6_000 })
    },
  }
}

/** Starts one of our own entry points, e.g. `relay/src/main.ts`. `prefix` is a command that execs its arguments. */
export function startOurs(
  entry: string,
  env: Readonly<Record<string, string>>,
  args: readonly string[] = [],
  prefix: readonly string[] = [],
): Program {
  const flags = [...(entry === RUNNER ? RUNNER_V8_FLAGS : []), '--conditions=source']
  const [command = NODE, ...words] = [...prefix, NODE, ...flags, join(ROOT, entry), ...args]
  return startProgram({ name: entry.split('/')[0] ?? entry, command, args: words, env })
}

export interface Relay extends AsyncDisposable {
  program: Program
  port: number
  /** UDP and TCP port of the first worker; the next workers follow. */
  mediaPort: number
  metricsPort: number
  env: Readonly<Record<string, string>>
  keys: Keys
  url: string
  /** The page of a room for a role. */
  link: (room: string, role: 'player' | 'spectator') => Promise<string>
  /** What the operator sees of a room, or undefined. */
  room: (name: string) => Promise<RoomInfo | undefined>
  /** What it asks its only room's encoder for at this moment; the room's stats are up to a second old. */
  targetKbps: () => Promise<number>
  /** Sends everybody to other relays, and waits until neither room nor viewer is left. */
  drain: () => Promise<void>
  /** kill -9, then the same relay again on the same ports with the same keys. */
  crashAndRestart: () => Promise<void>
}

/** Starts a relay on free ports of loopback and waits until it is ready. Relays with the same keys can be one mesh. */
export async function openRelay(env: Readonly<Record<string, string>> = {}, sharedKeys?: Keys): Promise<Relay> {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-e2e-'))
  const keys = sharedKeys ?? (await makeKeys(folder))
  const port = await freePorts(4)
  const all = {
    ENDPOINT_PORT: String(port),
    WEBRTC_UDP_MUX: String(port + 1),
    METRICS_PORT: String(port + 3),
    METRICS: 'true',
    NESTRI_LISTEN_ADDRESS: '127.0.0.1',
    NESTRI_WORKERS: '2',
    NESTRI_MESH: 'off',
    NESTRI_KEYS_DIR: keys.folder,
    PERSIST_DIR: folder,
    ...env,
  }
  const url = `http://127.0.0.1:${port}`
  const operator = await keys.sign(operatorClaims())
  let program = startOurs('relay/src/main.ts', all)
  const ready = async (): Promise<void> => {
    await waitFor(() => answers(`${url}/readyz`, program), { what: 'a ready relay', deadlineMs: 20_000, everyMs: 100 })
  }
  await ready()
  return {
    get program() {
      return program
    },
    port,
    mediaPort: port + 1,
    metricsPort: port + 3,
    env: all,
    keys,
    url,
    link: async (room, role) => `${url}/?room=${room}#token=${await keys.sign(inviteClaims(room, role))}`,
    room: async (name) => {
      const response = await fetch(`${url}/api/rooms`, { headers: { authorization: `Bearer ${operator}` } })
      const list = (await response.json()) as RoomList
      return list.rooms.find(({ room }) => room === name)
    },
    targetKbps: async () => {
      const metrics = await (await fetch(`http://127.0.0.1:${port + 3}/metrics`)).text()
      return Number(/^nestri_relay_target_bitrate_bits_per_second\{stat="mean"\} (\S+)/m.exec(metrics)?.[1]) / 1_000
    },
    drain: async () => {
      const isEmpty = async (): Promise<boolean> => {
        const headers = { authorization: `Bearer ${operator}` }
        const response = await fetch(`${url}/api/drain`, { method: 'POST', headers })
        const { rooms, viewers } = (await response.json()) as { rooms: number; viewers: number }
        return rooms === 0 && viewers === 0
      }
      await waitFor(isEmpty, { what: 'an empty relay', deadlineMs: 20_000, everyMs: 200 })
    },
    crashAndRestart: async () => {
      program.child.signal('SIGKILL')
      await program.child.exited
      program = startOurs('relay/src/main.ts', all)
      await ready()
    },
    [Symbol.asyncDispose]: async () => {
      await program[Symbol.asyncDispose]()
      await rm(folder, { recursive: true, force: true })
    },
  }
}

async function answers(url: string, program: Program): Promise<boolean> {
  if (program.child.status !== undefined) throw new Error(`the relay ended:\n${program.lines.join('\n')}`)
  try {
    return (await fetch(url)).ok
  } catch {
    return false
  }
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
    NESTRI_TOKEN: await relay.keys.sign(runnerClaims(room, epoch)),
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
