// SPDX-License-Identifier: Apache-2.0
// Runs one room on this machine until it is told to end: relay and runner as kept children, the links, and what happens.

import { readFileSync } from 'node:fs'
import { NestriError, roomLink } from '@nestri/protocol'
import type { RoomFacts } from '@nestri/protocol'
import { expiry, INVITE_LIFETIME_SECONDS, inviteClaims, RelayClient, runnerClaims } from '@nestri/room'
import type { Sign, WatchOptions } from '@nestri/room'
import { DeadlineError, ownProgram, pause, printable, systemClock, untilAborted, withDeadline } from '@nestri/runtime'
import type { App, ChildOptions, KeptChild } from '@nestri/runtime'
import { ulid } from 'ulid'
import type { Arguments } from './arguments.ts'
import { startCaretaker } from './caretaker.ts'
import { openCertificate } from './certificate.ts'
import type { Certificate } from './certificate.ts'
import { isWorthTelling, parseLogLine, parseStepChange } from './child-words.ts'
import type { LaunchConfig } from './config.ts'
import type { GameQuit } from './game-quit.ts'
import { openHome } from './home.ts'
import type { Home } from './home.ts'
import { keepProgram } from './kept-child.ts'
import { endMarkedProcesses } from './marked-processes.ts'
import { linkNotes } from './link-notes.ts'
import { LOOPBACK, markOf } from './plan-input.ts'
import { makePlan } from './plan.ts'
import type { Plan } from './plan.ts'
import { claimRelayPorts, machineAddresses, relaySettings, withPrograms } from './prepare.ts'
import type { RoomToRun } from './prepare.ts'
import { makeRunFolder, sweepRuns } from './run-folder.ts'
import type { Screen } from './screen.ts'
import { encoderLines, statusLines } from './status-lines.ts'
import { summary } from './summary.ts'
import { makeInviteKey } from './tokens.ts'

/** A start that takes longer is given up: something hangs that nobody else reports. */
const START_MS = 90_000
const READY_POLL_MS = 50
const WATCH_RETRY_MS = 250
/** What takes longer than this is explained. */
const PATIENCE_MS = 10_000
/** Runner and relay end one after the other; together they stay below 5 s, beside the time that a game takes to quit. */
const RUNNER_GRACE_MS = 3_400
const RELAY_GRACE_MS = 1_000

/** Status of a program that was told to end twice (runApp). */
const EXIT_SECOND_SIGNAL = 130

export interface LaunchOptions {
  args: Arguments
  config: LaunchConfig
  room: RoomToRun
  screen: Screen
  quit: GameQuit
}

/**
 * Runs the room until the signal aborts.
 * @throws {NestriError} when it cannot be started or cannot be kept running
 */
export async function launch(app: App, options: LaunchOptions): Promise<void> {
  const { args, config, screen } = options
  const path = config.env['PATH'] ?? '/usr/bin:/bin'
  const room = withPrograms(options.room, config, args)
  const runs = config.runsFolder()
  // Before the sweep: it ends what a launcher that died left behind in the home.
  const home = await takeHome(app, options, path)
  await sweepRuns(runs, (ms) => screen.step(`waiting up to ${ms / 1000} s for the game of an earlier room to quit`))
  const settings = await claimRelayPorts(relaySettings(config, args), config, args)
  const addresses = args.lan ? machineAddresses() : []
  const certificate = args.lan ? await lanCertificate(options, addresses, path) : undefined

  const runId = ulid().toLowerCase()
  const folder = await makeRunFolder(runs, runId, options.quit.graceMs)
  // Disposed last: it clears up only where this program could not.
  app.stack.use(startCaretaker(runs, path))
  app.stack.use(folder)
  const sign = await makeInviteKey(folder.keys)
  const plan = makePlan({
    room: room.room,
    lan: args.lan,
    display: args.display,
    relay: settings,
    addresses,
    certificate,
    runId,
    folders: folder,
    home: home?.folder,
    env: config.env,
  })
  screen.line(`${summary(room.room, args.display)}\n`)
  await run(app, { ...options, room, plan, sign, runId, certificate, port: settings.endpointPort, signal: app.signal })
}

/** The home that the room names. An existing display has its own programs, which have theirs. */
async function takeHome(
  { signal, stack }: App,
  { args, config, room: { room }, screen }: LaunchOptions,
  path: string,
): Promise<Home | undefined> {
  const name = room.spec.storage.home?.name
  if (name === undefined || args.display !== undefined) return undefined
  const onWait = (words: string): void => screen.step(words)
  const { dataFolder } = config
  const home = stack.use(await openHome({ name, room: room.metadata.name, dataFolder, path, signal, onWait }))
  screen.step(`home ${name} is ${home.folder}`)
  return home
}

interface RunOptions extends LaunchOptions {
  plan: Plan
  sign: Sign
  runId: string
  port: number
  certificate: Certificate | undefined
  /** Aborts at the first Ctrl-C. */
  signal: AbortSignal
}

async function run({ signal, stack }: App, options: RunOptions): Promise<void> {
  const { screen, plan, sign, room, certificate } = options
  const progress = { ready: false, live: false }
  const client = new RelayClient({
    name: 'the relay',
    host: LOOPBACK,
    port: options.port,
    sign,
    clock: systemClock,
    ca: certificate === undefined ? undefined : readFileSync(certificate.certFile, 'utf8'),
  })
  outliveCtrlZ(screen)
  const relay = keepRelay(options, () => progress.ready)
  stack.use(relay)
  const ending = AbortSignal.any([signal, stackSignal(stack)])
  await within(Promise.race([relay.failed, untilReady(client, { signal: ending, screen })]), 'the relay is not ready')
  if (signal.aborted) return
  progress.ready = true
  screen.step(`relay ready on ${plan.origin}`)

  const runner = keepRunner(options, () => progress.live)
  stack.use(runner)
  killOnSecondSignal([runner, relay], options)
  const gpu = room.room.spec.gpu.mode !== 'none'
  const live = Promise.withResolvers<RoomFacts>()
  let before: RoomFacts | undefined
  void keepWatching(client, {
    signal: ending,
    onRooms: ({ rooms }) => {
      const after = rooms.find((facts) => facts.room === plan.room)
      if (progress.live) for (const line of statusLines(before, after, gpu)) screen.status(line)
      if (after?.state === 'live') live.resolve(after)
      before = after
    },
  })
  const failed = Promise.race([relay.failed, runner.failed])
  const facts = await within(Promise.race([failed, live.promise, untilAborted(ending)]), 'the room is not live')
  if (facts === undefined) return
  progress.live = true
  for (const line of encoderLines(undefined, facts, gpu)) screen.step(line)
  screen.step(`room live${facts.encoder === null ? '' : `, encoded by ${facts.encoder.name} (${facts.encoder.type})`}`)
  await showLinks(options, room)
  await Promise.race([failed, untilAborted(signal)])
}

function keepRelay(options: RunOptions, everWorked: () => boolean): KeptChild {
  const { plan, runId, screen } = options
  return keepProgram({
    name: 'the relay',
    start: (n) => program('relay', '../../relay/src/main', plan.relayEnv(n), options),
    everWorked,
    repeatsItself: false,
    sweep: (n) => endMarkedProcesses(markOf(runId, 'relay', n), { graceMs: 0 }),
    onStatus: (line) => screen.status(line),
    graceMs: RELAY_GRACE_MS,
  })
}

function keepRunner(options: RunOptions, everWorked: () => boolean): KeptChild {
  const { plan, runId, screen, sign, room, quit } = options
  const uid = crypto.randomUUID()
  return keepProgram({
    name: 'the runner',
    start: async (incarnation) => {
      const token = await sign(
        runnerClaims({ name: plan.room, session: room.room.spec.session }, { uid, epoch: incarnation }),
      )
      const env = plan.runnerEnv({ epoch: incarnation, token })
      return program('runner', '../../streamer/src/runner/main', env, options)
    },
    everWorked,
    repeatsItself: true,
    sweep: (n) => endMarkedProcesses(markOf(runId, 'runner', n), { graceMs: 0 }),
    onStatus: (line) => screen.status(line),
    graceMs: RUNNER_GRACE_MS + quit.graceMs,
  })
}

/** One of our programs from its source. It ends by itself when this process dies, in its own order. */
function program(
  name: string,
  file: string,
  env: Record<string, string>,
  { screen, args: { verbose }, quit, signal }: RunOptions,
): ChildOptions {
  return {
    name,
    command: process.execPath,
    args: ['--conditions=source', ownProgram(file, import.meta.url)],
    env,
    dieWithParent: false,
    onStdout: (line) => {
      if (verbose) screen.line(`${name}: ${printable(line)}`)
      const change = parseStepChange(line)
      const words = change === undefined ? undefined : quit.onChange(change, signal.aborted)
      if (words !== undefined) screen.status(words)
    },
    onStderr: (line) => {
      if (verbose) screen.line(`${name}: ${printable(line)}`)
      const entry = parseLogLine(line)
      if (entry !== undefined && isWorthTelling(entry)) screen.status(`${entry.name}: ${entry.text}`)
    },
  }
}

async function showLinks(
  { plan, sign, args, screen, certificate }: RunOptions,
  { room, notes }: RoomToRun,
): Promise<void> {
  const subject = { name: plan.room, session: room.spec.session }
  const exp = expiry(Date.now(), INVITE_LIFETIME_SECONDS)
  const player = await sign({ ...inviteClaims(subject, 'player'), exp })
  const spectator = await sign({ ...inviteClaims(subject, 'spectator'), exp })
  const links = (token: string): string[] => plan.origins.map((origin) => roomLink({ origin, room: plan.room, token }))
  screen.links({
    player: links(player),
    spectator: links(spectator),
    notes: linkNotes({
      notes,
      fingerprint: certificate?.fingerprint,
      lan: args.lan,
      links: plan.origins.length,
      display: args.display,
    }),
  })
}

async function lanCertificate(
  { config }: LaunchOptions,
  addresses: readonly string[],
  path: string,
): Promise<Certificate | undefined> {
  return await openCertificate({ folder: config.dataFolder, addresses, nowUnixMs: Date.now(), path })
}

async function keepWatching(client: RelayClient, options: WatchOptions): Promise<void> {
  while (!options.signal.aborted) {
    await client.watchRooms(options).catch(() => undefined)
    await pause(WATCH_RETRY_MS, options.signal)
  }
}

/** Waits until the relay is ready. Of one that takes long it is told why. */
async function untilReady(
  relay: RelayClient,
  { signal, screen }: { signal: AbortSignal; screen: Screen },
): Promise<void> {
  const tellAtMs = performance.now() + PATIENCE_MS
  let isTold = false
  while (!signal.aborted) {
    const reason = await relay.notReadyReason(signal)
    if (reason === undefined) return
    if (!isTold && performance.now() > tellAtMs) {
      screen.step(`the relay is not ready yet: ${reason}`)
      isTold = true
    }
    await pause(READY_POLL_MS, signal)
  }
}

/** @throws {NestriError} ERR_START_TIMEOUT */
async function within<T>(work: Promise<T>, what: string): Promise<T> {
  try {
    return await withDeadline(work, START_MS, what)
  } catch (error) {
    if (!(error instanceof DeadlineError)) throw error
    throw new NestriError('ERR_START_TIMEOUT', { what, seconds: START_MS / 1000 }, { cause: error })
  }
}

/** A signal that aborts when the program begins to close. */
function stackSignal(stack: AsyncDisposableStack): AbortSignal {
  const aborter = new AbortController()
  stack.defer(() => aborter.abort())
  return aborter.signal
}

/**
 * The second Ctrl-C ends this process without closing anything; the groups of its children must not outlive it. However else
 * it ends, they notice and end in order, so that the game can save.
 */
function killOnSecondSignal(children: readonly KeptChild[], { screen, quit }: RunOptions): void {
  process.once('exit', (code) => {
    if (code !== EXIT_SECOND_SIGNAL) return
    for (const child of children) child.kill()
    const words = quit.killedWords()
    if (words !== undefined) screen.status(words)
  })
}

/** Ctrl-Z would stop this program alone: the game would go on, and nobody would look after it. */
function outliveCtrlZ(screen: Screen): void {
  process.on('SIGTSTP', () =>
    screen.status('Ctrl-Z does not stop a room. Ctrl-C ends it; where the shell is back, type fg before'),
  )
}
