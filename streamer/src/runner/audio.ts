// SPDX-License-Identifier: Apache-2.0
// The room's own sound server with one sink that nobody hears: programs play into it, the streamer records its monitor.
// Its socket lies in the run's private folder.

import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { otherSoundServer, SOUND_PROGRAMS, SURROUND_OPUS, takeSoundServer } from '@nestri/protocol'
import type { SoundServer, StreamSettings } from '@nestri/protocol'
import { findProgram, waitFor } from '@nestri/runtime'
import type { ChildOptions, Logger } from '@nestri/runtime'
import { MICROPHONE_SINK, ROOM_MONITOR } from '../stream/session-request.ts'
import { startProcesses } from './steps/process-step.ts'
import { outputOf } from '../system/output-of.ts'
import type { Offers, Step } from './steps/step.ts'

/** Name of the room's sink: the streamer records its monitor. */
const SINK = ROOM_MONITOR.replace('.monitor', '')

export interface AudioOptions {
  method: SoundServer
  channels: number
  /** Whether programs hear the players: from a source that is their default one. */
  microphone: boolean
  folder: string
  env: Readonly<Record<string, string>>
  log: Logger
}

const READY_MS = 15_000
const RATE_HZ = 48_000
/** PipeWire's cycle in samples: one Opus frame of 10 ms. Half of it costs more CPU and is hardly earlier. */
const QUANTUM = 480

/**
 * Returns the configured sound server, or the other one if only that is installed. It warns if that overrides an
 * explicit choice. Games that use ALSA reach either server through an ALSA plugin.
 */
export function chooseSoundServer({ audioCaptureMethod }: StreamSettings, path: string, log: Logger): SoundServer {
  const wanted = audioCaptureMethod === 'pipewire' ? 'pipewire' : 'pulseaudio'
  const server = takeSoundServer(wanted, (program) => findProgram(program, path) !== undefined)
  if (server !== wanted && audioCaptureMethod === wanted) log.warn(otherSoundServer(wanted, server))
  return server
}

/** The sound server; offers PULSE_SERVER, and where PipeWire is or would be: a game must not find that of the machine. */
export function audioStep(options: AudioOptions): Step {
  const { folder, method, env, log } = options
  return {
    id: 'audio',
    graceMs: 400,
    programs: SOUND_PROGRAMS[method],
    path: env['PATH'] ?? '',
    start: () => {
      const own = { ...env, HOME: folder, XDG_RUNTIME_DIR: folder, XDG_CONFIG_HOME: folder, XDG_STATE_HOME: folder }
      const programs = method === 'pulseaudio' ? pulseAudio(options) : pipeWire(options)
      const socket = join(folder, method === 'pulseaudio' ? 'pulse.socket' : 'pulse/native')
      const server = `unix:${socket}`
      const offers: Offers = { PULSE_SERVER: server, PIPEWIRE_RUNTIME_DIR: folder }
      return startProcesses({
        programs: programs.map(({ command, args }) => ({
          name: command === 'sh' ? (args.at(-1) ?? command) : command,
          command,
          args,
          env: own,
          onStderr: (line) => log.debug({ line }, 'sound server output'),
        })),
        readyMs: READY_MS,
        ready: async (_children, signal) => {
          // The default sink is there when the server answers, and with PipeWire when streams are linked to it as well.
          const sinkAnswers = async (): Promise<boolean> => {
            const name = await outputOf('pactl', ['get-default-sink'], { ...own, PULSE_SERVER: server })
            return name?.trim() === SINK
          }
          const within = { deadlineMs: READY_MS, signal }
          // Each pactl takes CPU time from the server that it waits for.
          await waitFor(() => existsSync(socket), { ...within, what: "the sound server's socket", everyMs: 10 })
          await waitFor(sinkAnswers, { ...within, what: "the sound server's sink", everyMs: 40 })
          return offers
        },
      })
    },
  }
}

type Program = Required<Pick<ChildOptions, 'command' | 'args'>>

function pulseAudio({ folder, channels, microphone }: AudioOptions): Program[] {
  if (channels === SURROUND_OPUS.channels) writeFiles(folder, { '.config/pulse/daemon.conf': PULSEAUDIO_SURROUND })
  const args = pulseAudioArgs(join(folder, 'pulse.socket'), channels)
  return [{ command: 'pulseaudio', args: microphone ? [...args, ...MICROPHONE_MODULES] : args }]
}

/**
 * The sink, and programs such as Chromium, take their layout from the server's default. `default-sample-channels` must
 * stay unset, or PulseAudio replaces the map with one that has no LFE channel.
 * Stereo stays on the front speakers: copied to the centre, it would reach both sides of the downmix.
 */
const PULSEAUDIO_SURROUND = `default-channel-map = front-left,front-right,front-center,lfe,rear-left,rear-right
remixing-use-all-sink-channels = no
`

/** Writes configuration files, given by their paths below `folder`. */
function writeFiles(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true, mode: 0o700 })
    writeFileSync(join(folder, path), text)
  }
}

/** Arguments of PulseAudio: nothing of the machine's configuration, no hardware, no session. Pure. */
function pulseAudioArgs(socket: string, channels: number): string[] {
  const flags = ['--daemonize=no', '--use-pid-file=no', '--exit-idle-time=-1', '--disallow-exit', '--realtime=no']
  const quiet = ['--high-priority=no', '--log-target=stderr', '--log-level=error', '--disable-shm=no']
  const format = `rate=${RATE_HZ} channels=${channels} format=s16le`
  return [
    '-n',
    ...flags,
    ...quiet,
    // The socket lies in a folder that other users cannot enter.
    ...['-L', `module-native-protocol-unix auth-anonymous=1 socket=${socket}`],
    // With rewinds, the monitor holds sound back, and an unused sink sleeps for 2 s before it serves a new stream.
    ...['-L', `module-null-sink sink_name=${SINK} ${format} norewinds=1 sink_properties=device.description=${SINK}`],
    // The sink renders a little too much whenever a game's write ends inside a cycle. Its cycles then drift against the
    // Opus frames, which adds 5 ms of jitter. This unused sink feeds it silence in whole cycles, and so keeps them exact.
    ...['-L', `module-remap-sink master=${SINK} sink_name=${SINK}-pace`],
  ]
}

/** What is played into the sink comes out of the source. */
const MICROPHONE_MODULES: readonly string[] = [
  ...['-L', `module-null-sink sink_name=${MICROPHONE_SINK} rate=${RATE_HZ} channels=1 format=s16le`],
  ...['-L', `module-remap-source master=${MICROPHONE_SINK}.monitor source_name=microphone`],
]

function pipeWire({ folder, channels, microphone }: AudioOptions): Program[] {
  const configuration = pipeWireConfiguration(channels) + (microphone ? PIPEWIRE_MICROPHONE : '')
  writeFiles(folder, {
    'pipewire/pipewire.conf.d/nestri.conf': configuration,
    'pipewire/pipewire-pulse.conf.d/nestri.conf': PIPEWIRE_PULSE,
    ...NO_HARDWARE,
  })
  // The server, what connects streams to the sink, and what speaks PulseAudio's protocol.
  const [server = '', ...others] = SOUND_PROGRAMS.pipewire.filter((program) => program !== 'pactl')
  const socket = join(folder, 'pipewire-0')
  // The others end where they find no server.
  const wait = ['-c', 'until [ -S "$1" ]; do sleep 0.02; done; exec "$2"', 'sh', socket]
  return [{ command: server, args: [] }, ...others.map((program) => ({ command: 'sh', args: [...wait, program] }))]
}

/** A game's buffer is at least one cycle plus two requests. Small requests keep it at 15 ms. */
const PIPEWIRE_PULSE = `pulse.properties = {
  pulse.min.req = ${QUANTUM / 4}/${RATE_HZ}
  pulse.default.req = ${QUANTUM / 4}/${RATE_HZ}
  pulse.min.frag = ${QUANTUM / 2}/${RATE_HZ}
}
`

/** WirePlumber links streams and sink here and nothing else: it looks for no device and needs no D-Bus. 0.4 reads the first two. */
const NO_HARDWARE: Readonly<Record<string, string>> = {
  'wireplumber/main.lua.d/80-nestri.lua': `${disabled('alsa_monitor', 'v4l2_monitor', 'libcamera_monitor', 'stream_defaults')}
default_access.properties["enable-flatpak-portal"] = false
device_defaults.properties["use-persistent-storage"] = false
`,
  'wireplumber/bluetooth.lua.d/80-nestri.lua': disabled('bluez_monitor', 'bluez_midi_monitor'),
  'wireplumber/wireplumber.conf.d/nestri.conf': `wireplumber.profiles = {
  main = {
    hardware.audio = disabled
    hardware.bluetooth = disabled
    hardware.video-capture = disabled
    support.dbus = disabled
    support.logind = disabled
    support.portal-permissionstore = disabled
    support.reserve-device = disabled
  }
}
`,
}

/** Lua for versions that have only some of these. */
function disabled(...tables: string[]): string {
  return tables.map((table) => `if ${table} then ${table}.enabled = false end\n`).join('')
}

/** The same for PipeWire. */
const PIPEWIRE_MICROPHONE = `context.modules = [
  { name = libpipewire-module-loopback
    args = {
      capture.props = {
        node.name = ${MICROPHONE_SINK}
        media.class = Audio/Sink
        audio.position = [ MONO ]
      }
      playback.props = {
        node.name = microphone
        media.class = Audio/Source
        audio.position = [ MONO ]
        # Above the monitor of the room's sink, so that it is the default one.
        priority.session = 3000
      }
    }
  }
]
`

/** A fragment for PipeWire's configuration: the sink, and a fixed cycle, which it would otherwise round down to 256. Pure. */
function pipeWireConfiguration(channels: number): string {
  const positions = channels === 1 ? 'MONO' : ['FL', 'FR', 'FC', 'LFE', 'RL', 'RR'].slice(0, channels).join(' ')
  return `context.properties = {
  support.dbus = false
  default.clock.rate = ${RATE_HZ}
  clock.power-of-two-quantum = false
  default.clock.quantum = ${QUANTUM}
  default.clock.min-quantum = ${QUANTUM}
  default.clock.max-quantum = ${QUANTUM}
}
context.objects = [
  { factory = adapter
    args = {
      factory.name = support.null-audio-sink
      node.name = ${SINK}
      media.class = Audio/Sink
      audio.position = [ ${positions} ]
      monitor.channel-volumes = true
      priority.session = 2000
    }
  }
]
`
}
