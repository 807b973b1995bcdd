// SPDX-License-Identifier: Apache-2.0
// A machine with a GPU, where there is none: Debian 13 with our runner in QEMU, whose virtio GPU is a real DRM device with a
// render node, GBM, DRI3 and accelerated OpenGL. This machine's processor draws behind it and runs everything in it by
// emulation: what it shows is that a way works, not how fast.

import { mkdir, writeFile } from 'node:fs/promises'
import { createServer, type Server, type Socket } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { TestContext } from 'node:test'
import { type Child, spawnChild, withDeadline } from '@nestri/runtime'
import { PROJECT } from '../../scripts/images/inside.mjs'
import { ensureMachine } from '../../scripts/images/machine.mjs'
import { ROOT, VERBOSE } from './config.ts'
import type { MachineCommand, MachineEvent, MachineStatus } from './machine-agent.ts'

/** A stock kernel hangs under the KVM of some hosts, and CI has none: emulation everywhere, so that all see the same. */
const MACHINE = ['-accel', 'tcg,thread=multi,tb-size=1024', '-cpu', 'max', '-m', '4096', '-smp', '2']
const BOOT_MS = 120_000
/** The machine's name for the one that it runs on. */
export const OUTSIDE = '10.0.2.2'

export interface Job {
  /** Text that it has written so far. */
  output: () => string
  /** Resolves when it has ended. */
  ended: Promise<MachineStatus>
  signal: (signal: 'SIGTERM' | 'SIGKILL' | 'SIGINT') => void
}

export interface JobOptions {
  env?: Readonly<Record<string, string>>
  cwd?: string
  /** Else as a pod runs. */
  asRoot?: boolean
}

export interface GpuMachine extends AsyncDisposable {
  /** Starts a program in it. */
  start: (command: readonly string[], options?: JobOptions) => Job
  /** Runs a shell script in it and returns what it writes; throws where it fails or takes longer than `withinMs`. */
  run: (script: string, options?: JobOptions & { withinMs?: number }) => Promise<string>
}

/** Starts the machine and waits until it does what it is told. */
export async function startGpuMachine(): Promise<GpuMachine> {
  const files = await ensureMachine()
  const stack = new AsyncDisposableStack()
  try {
    const agent = await listen()
    stack.defer(() => {
      agent.server.close()
    })
    const display = await startScreen(stack)
    const lines: string[] = []
    const onLine = (line: string): void => {
      lines.push(line)
      if (VERBOSE) process.stderr.write(`[machine] ${line}\n`)
    }
    const child = spawnChild({
      name: 'qemu',
      command: 'qemu-system-x86_64',
      args: [
        ...[...MACHINE, '-vga', 'none', '-device', 'virtio-gpu-gl-pci', '-display', 'sdl,gl=on'],
        ...['-netdev', 'user,id=net', '-device', 'virtio-net-pci,netdev=net'],
        ...['-serial', 'stdio', '-monitor', 'none', '-no-reboot'],
        ...['-drive', `file=${files.disk},format=raw,if=virtio,cache=unsafe,snapshot=on`],
        ...['-virtfs', `local,path=${ROOT},mount_tag=project,security_model=none,readonly=on`],
        ...['-virtfs', `local,path=${files.programs},mount_tag=code,security_model=none,readonly=on`],
        ...['-kernel', files.kernel, '-initrd', files.ramdisk, '-append'],
        `console=ttyS0 root=/dev/vda rw quiet panic=-1 mitigations=off init=/usr/local/lib/nestri/start-machine nestri.port=${agent.port}`,
      ],
      env: { PATH: process.env['PATH'] ?? '', DISPLAY: display, LIBGL_ALWAYS_SOFTWARE: '1', TMPDIR: '/tmp' },
      stdin: 'ignore',
      onStdout: onLine,
      onStderr: onLine,
    })
    stack.defer(async () => {
      await child.stop({ graceMs: 0 })
      await mkdir(join(ROOT, 'build', 'log'), { recursive: true })
      await writeFile(join(ROOT, 'build', 'log', 'gpu-machine.log'), `${lines.join('\n')}\n`)
    })
    const socket = await ready(agent.connected, child, lines)
    stack.defer(() => {
      socket.destroy()
    })
    const machine = machineOf(socket, stack)
    // The disk's font cache is out of date. Every labwc would spend ten seconds on its own one.
    await machine.run('fc-cache --system-only', { asRoot: true, withinMs: BOOT_MS })
    return machine
  } catch (error) {
    await stack.disposeAsync()
    throw error
  }
}

async function listen(): Promise<{ server: Server; port: number; connected: Promise<Socket> }> {
  const connected = Promise.withResolvers<Socket>()
  const server = createServer((socket) => connected.resolve(socket))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const address = server.address()
  return { server, port: typeof address === 'object' ? (address?.port ?? 0) : 0, connected: connected.promise }
}

/** A screen that nobody sees: the machine's GPU draws through an OpenGL context on it. */
async function startScreen(stack: AsyncDisposableStack): Promise<string> {
  const number = Promise.withResolvers<string>()
  const child = spawnChild({
    name: 'screen',
    command: 'Xvfb',
    args: ['-displayfd', '1', '-screen', '0', '640x480x24', '-nolisten', 'tcp'],
    env: { PATH: process.env['PATH'] ?? '' },
    stdin: 'ignore',
    onStdout: number.resolve,
  })
  stack.defer(async () => {
    await child.stop({ graceMs: 500 })
  })
  return `:${await withDeadline(number.promise, 10_000, 'the start of the screen')}`
}

async function ready(connected: Promise<Socket>, qemu: Child, lines: readonly string[]): Promise<Socket> {
  const ended = qemu.exited.then(() => {
    throw new Error('the machine has ended')
  })
  return await withDeadline(Promise.race([connected, ended]), BOOT_MS, 'the start of the machine').catch(
    (error: unknown) => {
      throw new Error(`${String(error)}\n${lines.slice(-30).join('\n')}`)
    },
  )
}

interface RunningJob {
  chunks: Buffer[]
  end: (status: MachineStatus) => void
}

function machineOf(socket: Socket, stack: AsyncDisposableStack): GpuMachine {
  const jobs = new Map<number, RunningJob>()
  const send = (command: MachineCommand): void => {
    socket.write(`${JSON.stringify(command)}\n`)
  }
  createInterface({ input: socket }).on('line', (line) => {
    const { id, bytes, status } = JSON.parse(line) as MachineEvent
    const job = jobs.get(id)
    if (bytes !== undefined) job?.chunks.push(Buffer.from(bytes, 'base64'))
    if (status !== undefined) job?.end(status)
  })
  socket.on('close', () => {
    for (const job of jobs.values()) job.end({ code: null, signal: 'the machine has ended' })
  })
  const start: GpuMachine['start'] = (command, { env = {}, cwd = '/', asRoot = false } = {}) => {
    const id = jobs.size + 1
    const chunks: Buffer[] = []
    const ended = Promise.withResolvers<MachineStatus>()
    jobs.set(id, { chunks, end: ended.resolve })
    send({
      type: 'start',
      id,
      command: asRoot ? command : [...AS_USER, ...command],
      env: { ...ENVIRONMENT, ...env },
      cwd,
    })
    return {
      output: () => Buffer.concat(chunks).toString(),
      ended: ended.promise,
      signal: (signal) => send({ type: 'signal', id, signal }),
    }
  }
  return {
    start,
    run: async (script, { withinMs = 60_000, ...options } = {}) => {
      const job = start(['sh', '-ec', script], options)
      const what = `the machine's answer to: ${script.slice(0, 200)}`
      const { code, signal } = await withDeadline(job.ended, withinMs, what).catch((error: unknown) => {
        job.signal('SIGKILL')
        throw new Error(`${String(error)}\n${job.output()}`)
      })
      if (code !== 0) throw new Error(`${script.slice(0, 200)} ended with ${code ?? signal}:\n${job.output()}`)
      return job.output()
    },
    [Symbol.asyncDispose]: async () => await stack.disposeAsync(),
  }
}

/** What the image sets, and what a container has. */
const ENVIRONMENT = {
  GST_REGISTRY_1_0: '/opt/nestri/gstreamer-registry.bin',
  NODE_ENV: 'production',
  PATH: '/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin:/usr/games',
  HOME: '/home/nestri',
  XDG_RUNTIME_DIR: '/run/user/1000',
  LANG: 'C.UTF-8',
}
/** As a pod runs: user 1000 with the group of its device. */
const AS_USER = ['setpriv', '--reuid=1000', '--regid=1000', '--groups=render,video']

/**
 * Node strips types with WebAssembly. Under QEMU's emulation, V8 sometimes aborts in Runtime_WasmTriggerTierUp when it starts
 * to optimize that code. So the code stays unoptimized, and the tests run in the one process that has this flag.
 */
const WITHOUT_WASM_TIER_UP = ['--liftoff-only', '--test-isolation=none']

interface InsideResult {
  name: string
  skipped: boolean
  /** Why it failed; missing where it passed. */
  error?: string
  ms: number
}

/** Runs test files of the project in the machine and reports each of their tests as one of `t`. */
export async function testInside(
  t: TestContext,
  machine: GpuMachine,
  { files, named, ...options }: { files: readonly string[]; named: RegExp } & Pick<JobOptions, 'asRoot'>,
): Promise<void> {
  const reporter = `--test-reporter=${PROJECT}/scripts/test/lines-reporter.mjs`
  // Everything there takes ten times as long.
  const flags = ['--conditions=source', '--test', '--test-timeout=300000', reporter]
  const command = ['node', ...WITHOUT_WASM_TIER_UP, ...flags, `--test-name-pattern=${named.source}`, ...files]
  const job = machine.start(command, { ...options, cwd: PROJECT })
  const { code, signal } = await job.ended
  const lines = job.output().split('\n')
  const results = lines.filter((line) => line.startsWith('{"name":')).map((line) => JSON.parse(line) as InsideResult)
  if (results.length === 0 || (code !== 0 && results.every(({ error }) => error === undefined))) {
    throw new Error(`node ended with ${signal ?? code} after ${results.length} tests:\n${lines.slice(-60).join('\n')}`)
  }
  for (const { name, skipped, error, ms } of results) {
    await t.test(`${name} (${(ms / 1000).toFixed(1)} s in the machine)`, { skip: skipped }, () => {
      if (error !== undefined) throw new Error(error)
    })
  }
}
