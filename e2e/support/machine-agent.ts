// SPDX-License-Identifier: Apache-2.0
// Runs inside the machine with a GPU, as root: starts what the tests outside ask for, and tells them what it writes and how
// it ends. One JSON text a line each way. Imports nothing of ours, so that it starts soon.

import { type ChildProcess, spawn } from 'node:child_process'
import { connect } from 'node:net'
import { createInterface } from 'node:readline'

/** What the machine is asked for. */
export type MachineCommand =
  | { type: 'start'; id: number; command: readonly string[]; env: Readonly<Record<string, string>>; cwd: string }
  | { type: 'signal'; id: number; signal: NodeJS.Signals }

/** How a program of the machine ended. */
export interface MachineStatus {
  code: number | null
  signal: string | null
}

/** What it tells of a program: output in base64, and its end. */
export interface MachineEvent {
  id: number
  bytes?: string
  status?: MachineStatus
}

/** This machine's name for the one that it runs on. */
const OUTSIDE = '10.0.2.2'
const children = new Map<number, ChildProcess>()

const socket = connect(Number(process.argv[2]), OUTSIDE)
const send = (event: MachineEvent): void => {
  socket.write(`${JSON.stringify(event)}\n`)
}

function start({ id, command: [program = '', ...args], env, cwd }: Extract<MachineCommand, { type: 'start' }>): void {
  const child = spawn(program, args, { cwd, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] })
  children.set(id, child)
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (bytes: Buffer) => send({ id, bytes: bytes.toString('base64') }))
  }
  child.on('error', (error) => {
    send({ id, bytes: Buffer.from(error.message).toString('base64'), status: { code: 127, signal: null } })
  })
  child.on('close', (code, signal) => {
    children.delete(id)
    send({ id, status: { code, signal } })
  })
}

/** Ends the program and what it has started. */
function end({ id, signal }: Extract<MachineCommand, { type: 'signal' }>): void {
  const { pid } = children.get(id) ?? {}
  try {
    if (pid !== undefined) process.kill(-pid, signal)
  } catch {
    // It has just ended by itself.
  }
}

socket.on('close', () => process.exit(0))
socket.on('error', () => process.exit(1))
createInterface({ input: socket }).on('line', (line) => {
  const command = JSON.parse(line) as MachineCommand
  if (command.type === 'start') start(command)
  else end(command)
})
