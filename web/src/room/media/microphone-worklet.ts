// SPDX-License-Identifier: Apache-2.0
// An audio worklet that collects microphone samples into 20 ms chunks.

// TypeScript has no types for this thread.
declare class AudioWorkletProcessor {
  readonly port: MessagePort
}
declare function registerProcessor(name: string, processor: new () => AudioWorkletProcessor): void

const SAMPLES = 960

class MicrophoneProcessor extends AudioWorkletProcessor {
  #piece = new Float32Array(SAMPLES)
  #filled = 0

  process([input]: readonly (readonly Float32Array[])[]): boolean {
    for (const sample of input?.[0] ?? []) {
      this.#piece[this.#filled] = sample
      this.#filled += 1
      if (this.#filled < SAMPLES) continue
      this.port.postMessage(this.#piece, [this.#piece.buffer])
      this.#piece = new Float32Array(SAMPLES)
      this.#filled = 0
    }
    return true
  }
}

registerProcessor('microphone', MicrophoneProcessor)
