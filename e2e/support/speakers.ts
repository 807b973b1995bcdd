// SPDX-License-Identifier: Apache-2.0
// A 5.1 test signal with a different tone on each channel, and a player's speakers that tell which tones they play.

import { execFile } from 'node:child_process'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isDeepStrictEqual, promisify } from 'node:util'
import { waitFor } from '@nestri/runtime'
import { startProgram } from '@nestri/testing'
import { baseEnv } from './config.ts'

/** By PulseAudio's names of the channels. */
const TONES_HZ = {
  'front-left': 400,
  'front-right': 600,
  'front-center': 900,
  lfe: 100,
  'rear-left': 1_300,
  'rear-right': 1_700,
}
const RATE_HZ = 8_000
const AMPLITUDE = 8_000
/** 100 ms, in which every tone has a whole number of periods. */
const WINDOW_FRAMES = RATE_HZ / 10

/** For each speaker, the channels whose tones it plays. */
export type Heard = Readonly<Record<string, readonly string[]>>

export const SURROUND: Heard = Object.fromEntries(Object.keys(TONES_HZ).map((channel) => [channel, [channel]]))
export const DOWNMIX: Heard = {
  'front-left': ['front-left', 'front-center', 'lfe', 'rear-left'],
  'front-right': ['front-right', 'front-center', 'lfe', 'rear-right'],
}

function formatOf(channels: readonly string[]): string {
  return `--raw --format=s16le --rate=${RATE_HZ} --channels=${channels.length} --channel-map=${channels.join(',')}`
}

/** Writes the test signal into `folder`, and returns a shell command that plays it without end. */
export async function toneCommand(
  folder: string,
  channels: readonly string[] = Object.keys(TONES_HZ),
): Promise<string> {
  const tones = Object.entries(TONES_HZ).flatMap(([channel, hz]) => (channels.includes(channel) ? [hz] : []))
  const samples = Int16Array.from({ length: RATE_HZ * tones.length }, (_, i) => {
    const seconds = Math.floor(i / tones.length) / RATE_HZ
    return AMPLITUDE * Math.sin(2 * Math.PI * (tones[i % tones.length] ?? 0) * seconds)
  })
  const file = join(folder, `tones-${tones.length}.raw`)
  await writeFile(file, samples)
  return `while cat ${file}; do :; done | pacat --latency-msec=200 ${formatOf(channels)}`
}

/** The tones on each channel of interleaved samples at 8 kHz, if they are less than 20 dB below the test signal. */
export function tonesIn(samples: Buffer, channels: readonly string[]): Heard {
  const window = samples.subarray(-WINDOW_FRAMES * channels.length * 2)
  const amplitude = (channel: number, hz: number): number => {
    let [real, imaginary] = [0, 0]
    for (let frame = 0; frame < WINDOW_FRAMES; frame++) {
      const sample = window.readInt16LE(2 * (frame * channels.length + channel))
      real += sample * Math.cos((2 * Math.PI * hz * frame) / RATE_HZ)
      imaginary += sample * Math.sin((2 * Math.PI * hz * frame) / RATE_HZ)
    }
    return (2 * Math.hypot(real, imaginary)) / WINDOW_FRAMES
  }
  const tonesOf = (channel: number): string[] =>
    Object.entries(TONES_HZ).flatMap(([name, hz]) => (amplitude(channel, hz) > AMPLITUDE / 10 ? [name] : []))
  return Object.fromEntries(channels.map((name, channel) => [name, tonesOf(channel)]))
}

export interface Speakers extends AsyncDisposable {
  /** Of programs that play on them. */
  env: Readonly<Record<string, string>>
  /** Waits until exactly these tones play; speakers that are not named must be silent. */
  play: (expected: Heard) => Promise<void>
}

/** Starts a sound server with one sink. */
export async function openSpeakers(layout: '5.1' | 'stereo'): Promise<Speakers> {
  await using stack = new AsyncDisposableStack()
  const channels = Object.keys(layout === '5.1' ? SURROUND : DOWNMIX)
  const folder = await mkdtemp(join(tmpdir(), 'nestri-speakers-'))
  stack.defer(async () => await rm(folder, { recursive: true, force: true }))
  const env = { PULSE_SERVER: `unix:${folder}/socket`, PULSE_COOKIE: `${folder}/cookie` }
  // Chromium takes the number of speakers from the first setting, not from the sink.
  const settings = `default-sample-channels = ${channels.length}\nremixing-use-all-sink-channels = no\n`
  await writeFile(join(folder, 'daemon.conf'), settings)
  const args = [
    ...['-n', '--use-pid-file=no', '--exit-idle-time=-1'],
    ...['-L', `module-null-sink rate=48000 norewinds=1 channels=${channels.length} channel_map=${channels.join(',')}`],
    ...['-L', `module-native-protocol-unix auth-anonymous=1 socket=${folder}/socket`],
  ]
  stack.use(
    startProgram({
      name: 'speakers',
      command: 'pulseaudio',
      args,
      env: { HOME: folder, XDG_RUNTIME_DIR: folder, PULSE_CONFIG_PATH: folder },
    }),
  )
  const record = async (): Promise<Heard> => {
    const script = `parec --latency-msec=20 ${formatOf(channels)} | head -c ${4 * WINDOW_FRAMES * channels.length}`
    const options = { env: { ...baseEnv(), ...env }, encoding: 'buffer', timeout: 10_000 } as const
    return tonesIn((await promisify(execFile)('sh', ['-c', script], options)).stdout, channels)
  }
  await waitFor(async () => await record().catch(() => undefined), { what: 'a sound server', deadlineMs: 20_000 })
  const opened = stack.move()
  return {
    env,
    play: async (expected) => {
      const wanted = Object.fromEntries(channels.map((channel) => [channel, expected[channel] ?? []]))
      let heard: Heard = {}
      const isHeard = async (): Promise<boolean> => isDeepStrictEqual((heard = await record()), wanted)
      await waitFor(isHeard, { what: JSON.stringify(wanted), deadlineMs: 30_000 }).catch((error: unknown) => {
        throw new Error(`${String(error)}; the speakers play ${JSON.stringify(heard)}`)
      })
    },
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}
