// SPDX-License-Identifier: Apache-2.0
// The real relay in a child process, on free ports of loopback.

import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { RoomInfo, RoomList } from '@nestri/protocol'
import { freePorts, spawnChild, waitFor } from '@nestri/runtime'
import type { Child } from '@nestri/runtime'
import { anOperator, makeKeys } from './keys.ts'
import type { TestKeys } from './keys.ts'

const MAIN = fileURLToPath(new URL('../../src/main.ts', import.meta.url))
const SHORT_TIMERS = new URL('./short-timers-main.ts', import.meta.url)

/** The variables that a test's Node processes inherit. The compile cache saves much of a relay's start-up time. */
export const INHERITED_ENV: Readonly<Record<string, string>> = Object.fromEntries(
  ['PATH', 'MEDIASOUP_WORKER_BIN', 'NODE_COMPILE_CACHE'].flatMap((name) => {
    const value = process.env[name]
    return value === undefined ? [] : [[name, value]]
  }),
)

/** Environment for `startRelay` that shortens the relay's timeouts: `{ 15_000: 3_000 }` makes those of 15 s take 3 s. */
export function shortTimers(shortenedMs: Readonly<Record<number, number>>): Record<string, string> {
  return { NODE_OPTIONS: `--import=${SHORT_TIMERS.href}`, TEST_SHORT_TIMERS: JSON.stringify(shortenedMs) }
}

export interface RelayProcess extends AsyncDisposable {
  readonly child: Child
  readonly log: readonly string[]
  port: number
  mediaPort: number
  metricsPort: number
  url: string
  keys: TestKeys
  /** What an operator is told. */
  list: () => Promise<RoomList>
  /** Rooms as an operator sees them. */
  rooms: () => Promise<RoomInfo[]>
  room: (name: string) => Promise<RoomInfo | undefined>
  /** kill -9 and start again with the same ports and folder. */
  crashAndRestart: () => Promise<void>
  /** Process ids of the media workers. */
  workerPids: () => Promise<number[]>
}

/** Another place than loopback (TestNetwork). */
export interface RelayHost {
  address: string
  /** The command line that runs a program there. */
  command: (program: string, args: readonly string[]) => [string, string[]]
}

/** The port of a relay that has a host for itself. */
const HOST_PORT = 8088

/** Starts a relay and waits until it says so. */
export async function startRelay(
  env: Readonly<Record<string, string>> = {},
  readyLine = 'relay is ready',
  sharedKeys?: TestKeys,
  host?: RelayHost,
): Promise<RelayProcess> {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-relay-'))
  const keys = sharedKeys ?? (await makeKeys(folder))
  const port = host === undefined ? await freePorts(6) : HOST_PORT
  const all = {
    ...INHERITED_ENV,
    ENDPOINT_PORT: String(port),
    WEBRTC_UDP_MUX: String(port + 1),
    METRICS: 'true',
    METRICS_PORT: String(port + 5),
    ...(host === undefined ? { NESTRI_LISTEN_ADDRESS: '127.0.0.1' } : {}),
    NESTRI_WORKERS: '2',
    NESTRI_MESH: 'off',
    NESTRI_KEYS_DIR: keys.folder,
    PERSIST_DIR: folder,
    ...env,
  }
  const log: string[] = []
  const start = (): Child => {
    const own = ['--conditions=source', '--disable-warning=ExperimentalWarning', MAIN]
    const [command, args] = host?.command(process.execPath, own) ?? [process.execPath, own]
    return spawnChild({
      name: 'relay',
      command,
      args,
      env: all,
      onStderr: (line) => remember(log, line),
    })
  }
  let child = start()
  const url = `${env['NESTRI_TLS_CERT'] === undefined ? 'http' : 'https'}://${host?.address ?? '127.0.0.1'}:${port}`
  const ready = async (): Promise<void> => {
    const listening = (): boolean => {
      if (child.status !== undefined) throw new Error(`the relay ended:\n${log.join('\n')}`)
      return log.some((line) => line.includes(readyLine))
    }
    await waitFor(listening, { what: 'a ready relay', deadlineMs: 60_000, everyMs: 20 })
  }
  await ready()
  const list = async (): Promise<RoomList> => {
    const authorization = `Bearer ${await keys.sign(anOperator())}`
    const response = await fetch(`${url}/api/rooms`, { headers: { authorization } })
    return (await response.json()) as RoomList
  }
  const rooms = async (): Promise<RoomInfo[]> => (await list()).rooms
  return {
    get child() {
      return child
    },
    log,
    port,
    mediaPort: port + 1,
    metricsPort: port + 5,
    url,
    keys,
    list,
    rooms,
    room: async (name) => (await rooms()).find(({ room }) => room === name),
    crashAndRestart: async () => {
      child.signal('SIGKILL')
      await child.exited
      log.length = 0
      child = start()
      await ready()
    },
    workerPids: async () => await childrenOf(child.pid ?? 0),
    [Symbol.asyncDispose]: async () => {
      await child.stop()
      await rm(folder, { recursive: true, force: true })
    },
  }
}

function remember(log: string[], line: string): void {
  log.push(line)
  if (process.env['TEST_VERBOSE'] === '1') process.stderr.write(`${line}\n`)
}

async function childrenOf(pid: number): Promise<number[]> {
  const { readFile } = await import('node:fs/promises')
  const text = await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8')
  return text.trim().split(/\s+/).map(Number)
}
