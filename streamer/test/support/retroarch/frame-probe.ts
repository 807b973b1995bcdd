// SPDX-License-Identifier: Apache-2.0
// Builds frame-probe.c, and reads what it has seen of each frame.

import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export interface Frame {
  /** Hashes of the picture, and of the battery save as RetroArch would copy it after this frame. */
  picture: number
  save: number
  /** Stereo samples. */
  sound: number
  soundBeforePicture: number
  endMs: number
  /** What RetroArch was last told during play, or 0. */
  sampleRate: number
}

export class FrameProbe implements Disposable {
  readonly #folder = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-probe-'))
  readonly #library = join(this.#folder.path, 'probe.so')
  readonly #log = join(this.#folder.path, 'frames')

  constructor() {
    execFileSync('cc', ['-O2', '-shared', '-fPIC', '-o', this.#library, join(import.meta.dirname, 'frame-probe.c')])
  }

  /** For `Player.start`. `input` has the D-pad of each frame: 1 up, 2 down, 4 left and 8 right. */
  attach(input: readonly number[], env: Record<string, string> = {}) {
    fs.writeFileSync(this.#log, '')
    const script = input.map((buttons) => buttons.toString(16)).join('')
    return { preload: this.#library, env: { ...env, PROBE_LOG: this.#log, PROBE_INPUT: script } }
  }

  get frames(): Frame[] {
    const lines = fs.readFileSync(this.#log, 'utf8').split('\n').slice(0, -1)
    return lines.map((line) => {
      const [picture = 0, save = 0, sound = 0, soundBeforePicture = 0, endMs = 0, sampleRate = 0] = line
        .split(' ')
        .map(Number)
      return { picture, save, sound, soundBeforePicture, endMs, sampleRate }
    })
  }

  [Symbol.dispose](): void {
    this.#folder.remove()
  }
}
