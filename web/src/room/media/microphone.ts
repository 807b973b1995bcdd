// SPDX-License-Identifier: Apache-2.0
// Captures the player's microphone as 20 ms Opus packets. It is off until the player enables it. Browsers require HTTPS
// and ask the user for permission.

import workletUrl from './microphone-worklet.ts?worker&url'

const RATE_HZ = 48_000
const BITRATE = 32_000
const PACKET_US = 20_000

export interface MicrophoneOptions {
  send: (packet: Uint8Array) => void
  onChange: () => void
}

export class Microphone {
  readonly #options: MicrophoneOptions
  #stop: (() => void) | undefined

  constructor(options: MicrophoneOptions) {
    this.#options = options
  }

  /** Why there can be none on this page; undefined where there can. */
  static get obstacle(): string | undefined {
    if (!isSecureContext) return 'needs HTTPS'
    return 'AudioEncoder' in globalThis ? undefined : 'needs a newer browser'
  }

  get isOn(): boolean {
    return this.#stop !== undefined
  }

  /** @throws {DOMException} where the player or the browser refuses */
  async start(): Promise<void> {
    if (this.isOn) return
    const stream = await navigator.mediaDevices.getUserMedia({
      audio: { channelCount: 1, echoCancellation: true, noiseSuppression: true },
    })
    // Switched on twice while the browser asked: the second one would stay on for good.
    if (this.isOn) {
      for (const track of stream.getTracks()) track.stop()
      return
    }
    const context = new AudioContext({ sampleRate: RATE_HZ, latencyHint: 'interactive' })
    const encoder = new AudioEncoder({
      output: (chunk) => {
        const packet = new Uint8Array(chunk.byteLength)
        chunk.copyTo(packet)
        this.#options.send(packet)
      },
      error: () => this.stop(),
    })
    this.#stop = () => {
      for (const track of stream.getTracks()) track.stop()
      if (encoder.state !== 'closed') encoder.close()
      void context.close()
    }
    encoder.configure({
      codec: 'opus',
      sampleRate: RATE_HZ,
      numberOfChannels: 1,
      bitrate: BITRATE,
      opus: { frameDuration: PACKET_US },
    })
    await context.audioWorklet.addModule(workletUrl)
    const node = new AudioWorkletNode(context, 'microphone', { numberOfOutputs: 0 })
    let timestamp = 0
    node.port.onmessage = ({ data: samples }: MessageEvent<Float32Array<ArrayBuffer>>) => {
      if (encoder.state !== 'configured') return
      const format = { format: 'f32-planar', sampleRate: RATE_HZ, numberOfChannels: 1 } as const
      const data = new AudioData({ ...format, numberOfFrames: samples.length, timestamp, data: samples })
      timestamp += PACKET_US
      encoder.encode(data)
      data.close()
    }
    context.createMediaStreamSource(stream).connect(node)
    this.#options.onChange()
  }

  stop(): void {
    this.#stop?.()
    this.#stop = undefined
    this.#options.onChange()
  }
}
