// SPDX-License-Identifier: Apache-2.0
// The real relay in a child process, on free ports of loopback.

import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { RoomInfo, RoomList } from '@nestri/protocol'
import { freePorts, waitFor } from '@nestri/runtime'
import type { Child } from '@nestri/runtime'
import { ROOT } from './config.ts'
import { operatorClaims, makeKeys } from './keys.ts'
import type { TestKeys } from './keys.ts'
import { type Program, startProgram } from './programs.ts'

const MAIN = `${ROOT}relay/src/main.ts`

export interface RelayProcess extends AsyncDisposable {
  readonly program: Program
  readonly child: Child
  readonly log: readonly string[]
  port: number
  /** UDP and TCP port of the first worker; the next workers follow. */
  mediaPort: number
  metricsPort: number
  env: Readonly<Record<string, string>>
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

/** Another place to run: a host of a TestNetwork, or the clone of a release. */
export interface RelayHost {
  /** Default: loopback. */
  address?: string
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
  const port = host?.address === undefined ? await freePorts(6) : HOST_PORT
  const all = { ...defaults(port, host), NESTRI_KEYS_DIR: keys.folder, PERSIST_DIR: folder, ...env }
  let program = await run(all, readyLine, host)
  const url = `${env['NESTRI_TLS_CERT'] === undefined ? 'http' : 'https'}://${host?.address ?? '127.0.0.1'}:${port}`
  const list = async (): Promise<RoomList> => {
    const authorization = `Bearer ${await keys.sign(operatorClaims())}`
    const response = await fetch(`${url}/api/rooms`, { headers: { authorization } })
    return (await response.json()) as RoomList
  }
  const rooms = async (): Promise<RoomInfo[]> => (await list()).rooms
  return {
    get program() {
      return program
    },
    get child() {
      return program.child
    },
    get log() {
      return program.err
    },
    env: all,
    port,
    mediaPort: port + 1,
    metricsPort: port + 5,
    url,
    keys,
    list,
    rooms,
    room: async (name) => (await rooms()).find(({ room }) => room === name),
    crashAndRestart: async () => {
      program.child.signal('SIGKILL')
      await program.child.exited
      program = await run(all, readyLine, host)
    },
    workerPids: async () => await childrenOf(program.child.pid ?? 0),
    [Symbol.asyncDispose]: async () => {
      await program[Symbol.asyncDispose]()
      await rm(folder, { recursive: true, force: true })
    },
  }
}

function defaults(port: number, host: RelayHost | undefined): Record<string, string> {
  return {
    ENDPOINT_PORT: String(port),
    WEBRTC_UDP_MUX: String(port + 1),
    METRICS: 'true',
    METRICS_PORT: String(port + 5),
    ...(host?.address === undefined ? { NESTRI_LISTEN_ADDRESS: '127.0.0.1' } : {}),
    NESTRI_WORKERS: '2',
    NESTRI_MESH: 'off',
  }
}

async function run(env: Record<string, string>, readyLine: string, host: RelayHost | undefined): Promise<Program> {
  const own = ['--conditions=source', '--disable-warning=ExperimentalWarning', MAIN]
  const [command, args] = host?.command(process.execPath, own) ?? [process.execPath, own]
  const program = startProgram({ name: 'relay', command, args, env })
  const isReady = (): boolean => {
    if (program.child.status !== undefined) throw new Error(`the relay ended:\n${program.lines.join('\n')}`)
    return program.err.some((line) => line.includes(readyLine))
  }
  await waitFor(isReady, { what: 'a ready relay', deadlineMs: 60_000, everyMs: 20 })
  return program
}

async function childrenOf(pid: number): Promise<number[]> {
  const text = await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8')
  return text.trim().split(/\s+/).map(Number)
}
