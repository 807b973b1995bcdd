// SPDX-License-Identifier: Apache-2.0
// The runner's part of `nestri check`. It watches the room's own video, and reports on standard output, so that the
// command needs neither a decoder nor the right to run anything in the pod.

import { join } from 'node:path'
import { fromGameEnv } from '@nestri/protocol'
import type { Environment } from '@nestri/protocol'
import { standardOutput } from '@nestri/runtime'
import type { StreamerConfig } from '../../stream/config.ts'
import type { GameHealthTracker } from '../game/game-health.ts'
import { UntrustedFolder } from '../home/untrusted-folder.ts'
import type { StepChange } from '../steps/step-change.ts'
import { CheckJudge } from './check-judge.ts'
import type { CheckReport, Sight } from './check-judge.ts'
import { parseFrame, pngOf, showsPicture } from './frame.ts'
import type { Frame } from './frame.ts'

/**
 * Has the two times of `CheckTimes`, as in `60,60`. It is among the game's variables, which every operator passes on and
 * older runners ignore.
 */
const CHECK_VARIABLE = 'PLAYTEST_CHECK_SECONDS'
const LOOK_MS = 1_000
/** A container's runtime splits long lines, and standard error can then come between their pieces. */
const PNG_PART_BYTES = 3_000
const FRAME_FILE = 'last-frame.ppm'

/** Undefined unless the room belongs to a check. */
export function openCheck(env: Environment, tracker: GameHealthTracker): GameCheck | undefined {
  const [, play, dark] = /^(\d+),(\d+)$/.exec(fromGameEnv(env)[CHECK_VARIABLE] ?? '') ?? []
  if (play === undefined) return undefined
  return new GameCheck(new CheckJudge({ playSeconds: Number(play), darkSeconds: Number(dark) }), tracker)
}

/** It keeps no process alive. */
export class GameCheck {
  readonly #judge: CheckJudge
  readonly #tracker: GameHealthTracker
  #folder: string | undefined
  /** The last frame with a picture, or else the last frame. */
  #screenshot: Frame | undefined
  #hasPicture = false
  #verdict: object | undefined

  constructor(judge: CheckJudge, tracker: GameHealthTracker) {
    this.#judge = judge
    this.#tracker = tracker
    this.#report({ state: 'waiting' })
    setInterval(() => this.#tick(), LOOK_MS).unref()
  }

  /** The configuration of a stream whose frames this check sees. */
  withFrames(config: StreamerConfig): StreamerConfig {
    this.#folder = config.settings.runDir
    return this.#folder === undefined ? config : { ...config, lastFrameTo: join(this.#folder, FRAME_FILE) }
  }

  onChange(change: StepChange): void {
    this.#report(this.#judge.onChange(change, performance.now()))
  }

  /** The verdict is repeated, because the kubelet may rotate the log before the command has read it. */
  #tick(): void {
    if (this.#verdict === undefined) this.#report(this.#judge.onSight(this.#look(), performance.now()))
    else print(this.#verdict)
  }

  #look(): Sight {
    const frame = this.#takeFrame()
    const isPicture = frame !== undefined && showsPicture(frame)
    if (isPicture || !this.#hasPicture) this.#screenshot = frame ?? this.#screenshot
    this.#hasPicture ||= isPicture
    if (this.#tracker.health.state === 'no-window') return 'no-window'
    if (frame === undefined) return 'nothing'
    return isPicture ? 'picture' : 'black'
  }

  /** Removes the file, so that the last frame of a stalled encoder counts only once. */
  #takeFrame(): Frame | undefined {
    if (this.#folder === undefined) return undefined
    const [folder, file] = [new UntrustedFolder(this.#folder), join(this.#folder, FRAME_FILE)]
    try {
      const ppm = folder.read(file)
      folder.remove(file)
      return ppm && parseFrame(ppm)
    } catch {
      // The game can write this folder, and has put something else there.
      return undefined
    }
  }

  #report(report: CheckReport | undefined): void {
    if (report === undefined || this.#verdict !== undefined) return
    if (report.state !== 'passed' && report.state !== 'failed') return print(report)
    const png = this.#screenshot === undefined ? Buffer.alloc(0) : pngOf(this.#screenshot)
    for (let at = 0; at < png.length; at += PNG_PART_BYTES)
      print({ state: 'screenshot', part: png.toString('base64', at, at + PNG_PART_BYTES) })
    this.#verdict = { ...report, pngBytes: png.length }
    print(this.#verdict)
  }
}

function print(report: object): void {
  standardOutput.write(`${JSON.stringify({ type: 'check', ...report })}\n`)
}
