// SPDX-License-Identifier: Apache-2.0
// Decodes and plays the Opus packets of the signalling socket. They go straight to the speakers, because a track in the
// video element would add a second buffer.

const RATE_HZ = 48_000
/** Covers the steps in which the audio clock advances, and ordinary jitter. Seconds. */
const LEAD = 0.03
/** What arrives further ahead than this, as after a stall, is dropped. Seconds. */
const MAX_LEAD = 0.15
/** A lead that was not needed for this long is given up. Seconds. */
const TRIM_AFTER = 2

/** A jitter buffer that only plans: it grows with a burst, and shrinks once packets come evenly. Times in seconds. */
export class SoundSchedule {
  /** How long the last packet waits. */
  lead = 0
  #end = 0
  #neededAt = 0

  /** When to start a packet of `duration` that arrives at `now`, or undefined to drop it. */
  place(now: number, duration: number): number | undefined {
    if (this.#end <= now) this.#end = now + LEAD
    this.lead = this.#end - now
    if (this.lead <= LEAD + duration) this.#neededAt = now
    if (this.lead > MAX_LEAD || now - this.#neededAt > TRIM_AFTER) return undefined
    const start = this.#end
    this.#end += duration
    return start
  }
}

export class SocketSound {
  /** As webrtc-stats names them. */
  readonly counters = { bytesReceived: 0, jitterBufferDelay: 0, jitterBufferEmittedCount: 0 }
  readonly #schedule = new SoundSchedule()
  #output: { context: AudioContext; gain: GainNode } | undefined
  #decoder: AudioDecoder | undefined

  /** Plays a packet at `volume`, 0..1. */
  play(data: Uint8Array, volume: number): void {
    this.counters.bytesReceived += data.length
    if (volume === 0 || !('AudioDecoder' in globalThis)) return
    const { context, gain } = (this.#output ??= openOutput())
    gain.gain.value = volume
    // The browser allows this only after a click or a key.
    if (context.state !== 'running') return void context.resume().catch(() => undefined)
    if (this.#decoder?.state !== 'configured') {
      this.#decoder = new AudioDecoder({ output: (samples) => this.#queue(samples), error: () => undefined })
      this.#decoder.configure({ codec: 'opus', sampleRate: RATE_HZ, numberOfChannels: 2 })
    }
    this.#decoder.decode(new EncodedAudioChunk({ type: 'key', timestamp: 0, data }))
  }

  close(): void {
    if (this.#decoder?.state === 'configured') this.#decoder.close()
    void this.#output?.context.close()
    this.#output = undefined
  }

  #queue(samples: AudioData): void {
    const { numberOfFrames, numberOfChannels } = samples
    const { context, gain } = this.#output ?? {}
    const start = context && this.#schedule.place(context.currentTime, numberOfFrames / RATE_HZ)
    if (context !== undefined && gain !== undefined && start !== undefined) {
      const buffer = context.createBuffer(numberOfChannels, numberOfFrames, RATE_HZ)
      for (let planeIndex = 0; planeIndex < numberOfChannels; planeIndex++)
        samples.copyTo(buffer.getChannelData(planeIndex), { planeIndex, format: 'f32-planar' })
      const source = new AudioBufferSourceNode(context, { buffer })
      source.connect(gain)
      // A start between two samples would be interpolated, and click.
      source.start(Math.round(start * RATE_HZ) / RATE_HZ)
      this.counters.jitterBufferDelay += this.#schedule.lead
      this.counters.jitterBufferEmittedCount += 1
    }
    samples.close()
  }
}

function openOutput(): { context: AudioContext; gain: GainNode } {
  const context = new AudioContext({ sampleRate: RATE_HZ, latencyHint: 'interactive' })
  const gain = context.createGain()
  gain.connect(context.destination)
  return { context, gain }
}
