// SPDX-License-Identifier: Apache-2.0
// Runs one session on the addon: chooses the encoder, watches that frames flow, and turns what the addon tells into
// events of the contract. Everything here is on the JavaScript thread; media never is.

import { CommandError } from '@nestri/native'
import { NestriError } from '@nestri/protocol'
import type { StreamStats } from '@nestri/protocol'
import { messageOf, withDeadline } from '@nestri/runtime'
import type { NativeAddon, NativeEvent, NativeSession } from '../addon/addon.ts'
import { chooseEncoder, copiesOf, liveBitrateOf } from '../pipeline/choose.ts'
import type { Candidate, Registry } from '../pipeline/choose.ts'
import { describeAudio, describeEncoder, describeSession } from '../pipeline/describe.ts'
import { fitSize } from '../pipeline/fit-size.ts'
import { ENCODER_CONTRACT_VERSION } from './contract.ts'
import type { Capabilities, DirectState, ProbedEncoder, SessionRequest, Started } from './contract.ts'
import { ENCODERS } from '../pipeline/encoders.ts'
import { type BackendEvents, type CommandOf, type EncoderBackend, notStarted } from './backend.ts'
import { CalmReports } from './calm-reports.ts'
import { describeDecoder, withDecodedCopy } from './decoders.ts'
import { withLastFrame } from './last-frame.ts'
import type { Loopbacks } from './loopbacks.ts'
import { probeAll } from './probe-all.ts'
import { Prober } from './prober.ts'
import { openRunning, type Running } from './running-session.ts'
import type { SecondEncoder } from './second-encoder.ts'
import { countSlowSeconds } from './slow-encoder.ts'
import { startFailure } from './start-failure.ts'
import type { Fault } from './start-failure.ts'
import { nextFault, nextStall } from './stall-watchdog.ts'
import type { FaultyPart, StallAction } from './stall-watchdog.ts'
import { addSample, loadOf, statsOf, openWindow } from './stream-stats.ts'
import { Warnings } from './warnings.ts'

/** How often the ages are read. */
const TICK_MS = 250
/** Longer than a still screen goes without a frame. */
const STALLED_FROM_MS = 1_500
/** How often figures are told. */
const STATS_MS = 1_000
/** How long the old connection goes on after the new one is there: relays need a few round trips to switch. */
const OVERLAP_MS = 1_000
/** A driver that hangs blocks the restart for good, and the stall watchdog rests while there is no connection. */
const RESTART_MS = 8_000
/** A player waits for the probe. Software has no driver that could fail after a key frame and one more. */
const SHORT_PROBE = { frames: 2 }

export class GstreamerBackend implements EncoderBackend {
  readonly #addon: NativeAddon
  readonly #events: BackendEvents
  readonly #registry: Registry
  readonly #prober: Prober
  readonly #warnings = new Warnings()
  #reports = new CalmReports()
  #running: Running | undefined
  #starting = false
  #ended = false

  constructor(addon: NativeAddon, events: BackendEvents) {
    this.#addon = addon
    this.#events = events
    this.#registry = (element) => addon.inspectElement(element)
    this.#prober = new Prober(addon, events)
  }

  capabilities(): Capabilities {
    return {
      version: ENCODER_CONTRACT_VERSION,
      backend: 'gstreamer',
      requestedBackend: 'gstreamer',
      fallbackReason: '',
      gstreamer: this.#addon.gstreamerVersion(),
      encoders: ENCODERS.map(({ element }) => element).filter((element) => this.#addon.hasElement(element)),
    }
  }

  async start(request: SessionRequest): Promise<Started> {
    if (this.#running !== undefined || this.#starting)
      throw new CommandError('already-started', 'a session is already running')
    this.#starting = true
    this.#events.emit({ type: 'status', state: 'starting', reason: '' })
    try {
      return await this.#start(request)
    } finally {
      this.#starting = false
    }
  }

  async #start(request: SessionRequest): Promise<Started> {
    const { preference, decodeTo, lastFrameTo, ...parts } = request
    const { video, source } = parts
    const gpuOf = ({ path }: Candidate): { gpu?: string } =>
      path.from === 'DMABuf' ? { gpu: preference.gpu.cardPath } : {}
    const { candidate, info } = await chooseEncoder(
      this.#registry,
      preference,
      async (one) =>
        await this.#prober.probeChecked(
          one,
          video,
          { ...gpuOf(one), ...(one.record.type === 'software' && SHORT_PROBE) },
          preference.proven,
        ),
      this.#addon.gstreamerVersion(),
    )
    this.#events.emit({ type: 'probing', name: '' })
    const { native, missing } = describeEncoder(candidate, video)
    const options = describeSession({
      ...parts,
      source: source.kind === 'wayland' ? { ...source, ...gpuOf(candidate) } : source,
      encoder:
        decodeTo === undefined
          ? withLastFrame(native, lastFrameTo, this.#addon)
          : { ...native, launch: withDecodedCopy(native.launch, describeDecoder(native.codec, this.#addon), decodeTo) },
      audio: request.audio === null ? null : describeAudio(request.audio),
    })
    const session = this.#addon.openSession(options, (event) => this.#onNative(event))
    const timer = setInterval(() => this.#tick(), TICK_MS)
    const running = openRunning({ session, candidate, timer }, request, this.#events.emit)
    this.#running = running
    this.setFraming({ size: video, viewport: null })
    try {
      await session.start()
    } catch (error) {
      const faults = running.startFaults ?? []
      this.#stopWatching()
      await session.close()
      const failure = startFailure(error, faults, source)
      if (candidate.path.from === 'system') throw failure
      const message = `frames are copied, because they cannot stay on the GPU: ${failure.message}`
      this.#events.emit({ type: 'log', level: 'warn', message })
      return await this.#start({ ...request, preference: { ...preference, frameMemory: 'system' } })
    }
    const faults = running.startFaults ?? []
    running.startFaults = undefined
    for (const fault of faults) this.#onFault(fault)
    this.#events.emit({ type: 'status', state: 'ready', reason: '' })
    const encoder = { ...info, capture: source.kind, copies: copiesOf(candidate, source.kind) }
    return { encoder, missing: [...missing], liveBitrate: liveBitrateOf(candidate) }
  }

  #stopWatching(): void {
    clearInterval(this.#running?.timer)
    this.#running = undefined
  }

  async probe(command: CommandOf<'probe'>): Promise<ProbedEncoder[]> {
    const found = await probeAll(command, {
      registry: this.#registry,
      version: this.#addon.gstreamerVersion(),
      probe: async (candidate) => await this.#prober.probeChecked(candidate, command.video, {}, []),
    })
    this.#events.emit({ type: 'probing', name: '' })
    return found
  }

  loopbacks(): Loopbacks {
    return this.#prober.loopbacks
  }

  async answer(sdp: string): Promise<void> {
    // A request of the previous connection may have crossed the restart.
    this.#running?.second.set(null)
    try {
      await this.#session().setAnswer(sdp)
    } catch (error) {
      throw new NestriError('ERR_SDP', { detail: messageOf(error) }, { cause: error })
    }
  }

  pause(ms: number): void {
    this.#session().pause(ms)
  }

  second(): SecondEncoder {
    return this.#running?.second ?? notStarted()
  }

  setWatched(watched: boolean): void {
    const { rest, lastFrameTo } = this.#running ?? notStarted()
    rest.setWatched(watched || lastFrameTo !== undefined)
  }

  setHalved(halved: boolean): void {
    this.#session().setHalved(halved)
    if (this.#running !== undefined) this.#running.isHalved = halved
  }

  sendPointer(isOn: boolean): void {
    this.#session().sendPointer(isOn)
  }

  setFraming(framing: CommandOf<'framing'>['framing']): void {
    const { session, candidate } = this.#running ?? notStarted()
    session.setFraming({ ...framing, size: fitSize(candidate, framing.size) })
  }

  setBitrate(bitrateKbps: number): void {
    this.#session().setBitrate(bitrateKbps)
    const running = this.#running
    if (running !== undefined) running.video = { ...running.video, bitrateKbps }
  }

  requestKeyFrame(reason: 'join' | 'request' | 'drop'): void {
    this.#session().requestKeyFrame(reason)
  }

  input(viewer: string, message: Uint8Array): void {
    if (!this.#session().injectInput(viewer, message)) throw new CommandError('invalid-input', 'invalid input message')
  }

  addInputStream({ viewer, channel, streamId }: CommandOf<'input-stream'>): void {
    this.#session().addInputStream({ viewer, channel, streamId })
  }

  removeInputStream(streamId: number): void {
    this.#session().removeInputStream(streamId)
  }

  release(viewer: string): void {
    this.#session().releaseInput(viewer)
  }

  setGamepadsOnly(viewers: readonly string[]): void {
    this.#session().setGamepadsOnly(viewers)
  }

  setSeats(players: CommandOf<'seats'>['players']): void {
    this.#session().setSeats(players)
  }

  setKeyboardLayout(layout: string): void {
    this.#session().setKeyboardLayout(layout)
  }

  async restartEncoder(overlap: boolean): Promise<void> {
    const running = this.#running ?? notStarted()
    running.connected = false
    running.overlaps = overlap
    running.rest.wake()
    running.second.leaveToConnection()
    const { candidate, video, lastFrameTo } = running
    const native = withLastFrame(describeEncoder(candidate, video).native, lastFrameTo, this.#addon)
    running.restarting ??= (
      overlap ? running.session.replaceEncoder(native) : running.session.restartEncoder(native)
    ).finally(() => {
      running.restarting = undefined
    })
    await running.restarting
  }

  stats(): StreamStats {
    return this.#running?.stats ?? notStarted()
  }

  directState(): DirectState {
    const { isDirect, framesEncoded } = this.#session().stats()
    return { isDirect, framesEncoded }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended = true
    const running = this.#running
    this.#stopWatching()
    await running?.session.close()
  }

  #session(): NativeSession {
    return this.#running?.session ?? notStarted()
  }

  #onNative(event: NativeEvent): void {
    const { emit } = this.#events
    switch (event.type) {
      case 'offer':
      case 'input-ready':
      case 'screen-clock':
      case 'pointer':
        return emit(event)
      case 'connection':
        return this.#onConnection(event.state)
      case 'first-frame':
        return emit({ type: 'log', level: 'info', message: 'the first frame came out of the encoder' })
      case 'copied':
        return emit({ type: 'log', level: 'debug', message: `a program copied text of ${event.bytes} bytes` })
      case 'uplink':
        return this.#reports.take(event.report, performance.now()).forEach((report) => emit({ type: 'uplink', report }))
      case 'transition':
        return emit({ type: 'video-transition', stage: event.stage, before: event.before, after: event.after })
      case 'warning':
        return this.#warn(event.element, event.message)
      case 'error':
        if (event.part === 'second') return this.#running?.second.fail(`${event.element}: ${event.message}`)
        return this.#onFault(event)
    }
  }

  #warn(element: string, warning: string): void {
    const message = this.#warnings.take(element, warning, performance.now())
    if (message !== undefined) this.#events.emit({ type: 'log', level: 'warn', message })
  }

  #onConnection(state: Extract<NativeEvent, { type: 'connection' }>['state']): void {
    const running = this.#running
    if (running === undefined) return
    if (state === 'connected' && !running.connected) {
      // A new connection has other clocks.
      this.#reports = new CalmReports()
      this.#events.emit({ type: 'status', state: 'streaming', reason: '' })
    }
    running.connected = state === 'connected'
    this.#events.emit({ type: 'connection', state })
    if (!running.connected || !running.overlaps) return
    running.overlaps = false
    // Whoever watches is led from the old pictures to the new ones meanwhile.
    setTimeout(() => {
      running.session.leaveOldEncoder().catch(() => undefined)
    }, OVERLAP_MS).unref()
  }

  #onFault(fault: Fault): void {
    const running = this.#running
    const { part, element, message } = fault
    if (running?.startFaults !== undefined) {
      running.startFaults.push(fault)
      return
    }
    // A restart in progress tears the old pipeline down; what that one still says no longer matters.
    if (running === undefined || (part === 'encoder' && running.restarting !== undefined)) return
    const { state, action } = nextFault(running.faults, { part, nowMs: performance.now() })
    running.faults = state
    this.#events.emit({ type: 'log', level: 'error', message: `${part} failed in ${element}: ${message}` })
    if (action === 'restart-encoder') this.#restartOrEnd()
    if (action === 'fatal') this.#fatal(new NestriError('ERR_PIPELINE', { element, detail: message }), part)
  }

  #restartOrEnd(): void {
    withDeadline(this.restartEncoder(false), RESTART_MS, 'the restart').catch((error: unknown) => {
      const detail = messageOf(error)
      this.#fatal(new NestriError('ERR_PIPELINE', { element: 'encoder', detail }, { cause: error }), 'encoder')
    })
  }

  #fatal({ code, message }: NestriError, part: FaultyPart): void {
    if (this.#ended) return
    this.#ended = true
    const encoder = part === 'encoder' ? (this.#running?.candidate.name ?? '') : ''
    this.#events.onFatal({ code, message: message.slice(0, 4000), encoder })
  }

  #tick(): void {
    const running = this.#running
    if (running === undefined) return
    const nowMs = performance.now()
    const stats = running.session.stats()
    for (const report of running.session.takePlayerScreens()) this.#events.emit({ type: 'player-screen', ...report })
    running.window = addSample(running.window, stats)
    const { isResting } = running.rest
    // Half a tick of tolerance: timers are late, and a missed second would halve the rate of the figures.
    if (nowMs - running.window.startMs >= STATS_MS - TICK_MS / 2) {
      const { shares, video } = running
      const framerateFps = running.isHalved ? video.framerateFps / 2 : video.framerateFps
      const measured = statsOf(running.window, { nowMs, targetBitrateKbps: video.bitrateKbps, shares })
      running.stats = { ...measured, targetFramesPerSecond: framerateFps, ...(isResting && { resting: true }) }
      this.#events.emit({ type: 'stats', stats: running.stats })
      this.#events.emit({ type: 'load', ...loadOf(running.window, nowMs) })
      if (running.connected && running.stall.step === 0 && measured.framesPerSecond >= 1) running.rest.onFlowing()
      running.window = openWindow(nowMs, stats)
      const { seconds, warning } = countSlowSeconds(running.slowSeconds, running.stats, { ...video, framerateFps })
      running.slowSeconds = seconds
      if (warning !== undefined) this.#warn(running.candidate.name, warning)
    }
    const { ages } = stats
    const isStalled = ages.encoded < 0 || (running.connected && ages.encoded > STALLED_FROM_MS)
    const starvedMs = isResting ? 0 : running.starvation.takeMs(nowMs, isStalled)
    const sample = { nowMs, ages, connected: running.connected, isResting, starvedMs }
    const { state, actions } = nextStall(running.stall, sample)
    running.stall = state
    for (const action of actions) this.#recover(action)
  }

  #recover(action: StallAction): void {
    switch (action.kind) {
      case 'report': {
        const { stage, stalledMs, attempt } = action
        return this.#events.emit({ type: 'video-stall', stage, stalledMs, attempt })
      }
      case 'key-frame':
        return this.#session().requestKeyFrame('drop')
      case 'restart-encoder':
        return this.#restartOrEnd()
      case 'recovered':
        return this.#events.emit({ type: 'log', level: 'info', message: 'video stall ended' })
      case 'fatal':
        return this.#fatal(
          new NestriError('ERR_VIDEO_STALL', { seconds: Math.round(action.stalledMs / 1000), stage: action.stage }),
          action.stage === 'source' ? 'producer' : 'encoder',
        )
    }
  }
}
