// SPDX-License-Identifier: Apache-2.0
// `--try-room`, for the doctor: runs the room of its environment, with the card's trial, desktop, game, capture and encoder.
// A decoder takes the place of relay and player, because a runner's image has neither. Prints the result as JSON.

import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Logger, logFailure, messageOf, pause, runApp, standardOutput, untilAborted } from '@nestri/runtime'
import type { RoomTrial } from '../doctor/play-room.ts'
import { judgeVideoFile } from '../doctor/test-picture.ts'
import type { StreamerConfig } from '../stream/config.ts'
import { EncoderKeeper } from '../stream/encoder-keeper.ts'
import { NO_FAILURES } from '../stream/failed-encoders.ts'
import { readConfig } from './config.ts'
import { GameHealthTracker } from './game/game-health.ts'
import { type OpenStream, type RoomOptions, runRoom } from './room.ts'

/** From the encoder's start. Only a very slow machine needs more than a few seconds. */
const PLAY_MS = 120_000
const POLL_MS = 250

/** What the room has shown so far, and how to end it. */
interface Progress {
  trial: RoomTrial
  end: (problem: string) => void
  video: string
  log: Logger
}

export async function runRoomTrial(): Promise<void> {
  await runApp({ name: 'doctor', logLevel: 'error', endWithParent: true }, async (app) => {
    const folder = app.stack.use(await mkdtempDisposable(join(tmpdir(), 'nestri-doctor-')))
    const done = new AbortController()
    const trial: RoomTrial = { frames: 0, problem: 'it was interrupted' }
    const end = (problem: string): void => {
      if (!done.signal.aborted) trial.problem = problem
      done.abort()
    }
    const onChange: RoomOptions['onChange'] = ({ step, state, reason, output = [] }) => {
      if (step === 'game' && state === 'failed') end([`the game ${reason}`, ...output.slice(-1)].join(': '))
    }
    const openStream = decodedStream({ trial, end, video: join(folder.path, 'video.rgb'), log: app.log })
    const room = { ...readConfig(), openStream, onChange, tracker: new GameHealthTracker([]), repeatsTrial: true }
    await runRoom(room, { ...app, signal: AbortSignal.any([app.signal, done.signal]) }).catch((error: unknown) =>
      end(messageOf(error)),
    )
    standardOutput.write(`${JSON.stringify({ type: 'room-trial', trial })}\n`)
  })
}

function decodedStream(progress: Progress): OpenStream {
  return (config, onStatus) => {
    progress.trial.verdict = config.verdict
    const started = Promise.withResolvers<void>()
    const keeper = openKeeper(config, progress, started.resolve)
    return {
      run: async (signal) => {
        await Promise.race([started.promise, untilAborted(signal)])
        onStatus({ type: 'status', state: 'streaming', reason: '' })
        await watch(progress, signal)
        await untilAborted(signal)
        return { exitCode: 0, reason: 'the doctor has seen enough' }
      },
      reportGame: () => undefined,
      [Symbol.asyncDispose]: async () => await keeper[Symbol.asyncDispose](),
    }
  }
}

/** A room would replace an encoder that fails. Here its failure is the result. */
function openKeeper(
  config: StreamerConfig,
  { trial, end, video, log }: Progress,
  onStarted: () => void,
): EncoderKeeper {
  const { screen, settings } = config
  const sendFraming = (): void => {
    const sent = screen && keeper.process?.request({ type: 'framing', framing: screen.framing })
    if (sent !== undefined) void logFailure(sent, 'the video keeps its framing')
  }
  const keeper: EncoderKeeper = new EncoderKeeper({
    config: { ...config, decodeTo: video },
    log,
    args: [],
    bitrateKbps: () => settings.videoBitrateKbps,
    onEvent: (event) => {
      if (event.type === 'encoder-refused') end(event.message)
      if (event.type === 'encoder-ended') end(`the encoder has ended: ${event.reason}`)
      if (event.type === 'encoder-event' && event.event.type === 'stats' && event.event.stats.isDirect === true)
        trial.encoder &&= { ...trial.encoder, directFrames: true }
      if (event.type !== 'encoder-started') return
      trial.encoder = event.started.encoder
      screen?.watch(sendFraming)
      onStarted()
    },
  })
  keeper.start(NO_FAILURES)
  return keeper
}

async function watch({ trial, end, video }: Progress, signal: AbortSignal): Promise<void> {
  const endsAtMs = performance.now() + PLAY_MS
  for (; !signal.aborted; await pause(POLL_MS, signal)) {
    const { frames, problem } = await judgeVideoFile(video)
    trial.frames = frames
    if (problem === '' || performance.now() > endsAtMs) return end(problem)
  }
}
