// SPDX-License-Identifier: Apache-2.0
// Builds the encoder process's session request from the runner's settings. Pure.

import { gamepadBindings, NestriError, withDefaultPort } from '@nestri/protocol'
import type { StreamSettings } from '@nestri/protocol'
import type { Machine } from './config.ts'
import type { DrawingGpu } from '../gpu/choose-gpu.ts'
import type { NativeGamepads, NativeInput, NativeSource } from '../addon/options.ts'
import type { SessionRequest } from '../encoder/contract.ts'
import type { AudioSettings, EncoderPreference, Rejection, VideoSettings } from '../pipeline/settings.ts'
import { layoutOf } from './video-layout.ts'

/** Source of the room's own sink, which its supervisor makes; other programs' sound is not streamed. */
export const ROOM_MONITOR = 'nestri.monitor'
/** Sink into which players' microphones are played; programs record its monitor. */
export const MICROPHONE_SINK = 'nestri-microphone'

/**
 * The request of a session.
 * @param change what the settings do not say: the bitrate that the relay asked for, encoders that must not be tried, the GPU, and
 * whether the desktop is the room's own, where its game finds gamepads
 * @throws {NestriError} ERR_CAPTURE where the settings ask for what cannot be
 */
export function sessionRequest(
  settings: StreamSettings,
  machine: Machine,
  change: {
    bitrateKbps?: number
    excluded?: readonly Rejection[]
    gpu?: DrawingGpu
    isOwnDesktop?: boolean
    gamepads?: NativeGamepads
    menuKey?: number | undefined
    directSocket?: string | undefined
  } = {},
): SessionRequest {
  const source = sourceOf(settings)
  return {
    source: withDirectSocket(source, change.directSocket),
    video: videoOf(settings, machine, change.bitrateKbps ?? settings.videoBitrateKbps),
    preference: {
      ...preferenceOf(settings, change.excluded ?? [], change.gpu),
      frameMemory: settings.zeroCopy && source.kind === 'wayland' && change.gpu !== undefined ? 'DMABuf' : 'system',
    },
    audio: audioOf(settings, machine),
    input: inputOf(source, settings, change.isOwnDesktop ?? false),
    gamepads: change.gamepads ?? null,
    gamepadMapping: {
      seats: gamepadBindings(settings.gamepadMapping),
      pointerPxPerSecond: settings.resolution.widthPx,
      ...(change.menuKey !== undefined && { menuKey: change.menuKey }),
    },
    // A desktop that somebody uses keeps its clipboard to itself, unless it is the room's own.
    sharesClipboard: settings.clipboard && (change.isOwnDesktop ?? false),
    microphone: hasMicrophone(settings) ? { server: machine.pulseServer, device: MICROPHONE_SINK } : null,
    offersSecondRendition: settings.videoSecondRendition,
    layout: layoutOf(settings),
    stunServer:
      settings.stunServer === ''
        ? ''
        : `stun://${withDefaultPort(settings.stunServer).replace(/^(stun:)?(\/\/)?/, '')}`,
  }
}

function withDirectSocket(source: NativeSource, directSocket: string | undefined): NativeSource {
  return source.kind === 'x11' && directSocket !== undefined ? { ...source, directSocket } : source
}

/** Input goes where the picture comes from. */
function inputOf(source: NativeSource, { keyboardLayout }: StreamSettings, isOwnDesktop: boolean): NativeInput | null {
  if (source.kind === 'test') return null
  return source.kind === 'x11' ? { ...source, focuses: isOwnDesktop } : { ...source, layout: keyboardLayout }
}

function sourceOf({ capture, display, waylandDisplay }: StreamSettings): NativeSource {
  switch (capture) {
    case 'test':
      return { kind: 'test' }
    case 'auto':
    case 'x11':
      if (display !== undefined) return { kind: 'x11', display }
      throw new NestriError('ERR_CAPTURE', { source: capture, detail: 'DISPLAY is not set' })
    case 'wayland':
    case 'pipewire':
      if (waylandDisplay !== undefined) return { kind: 'wayland', display: waylandDisplay }
      throw new NestriError('ERR_CAPTURE', { source: capture, detail: 'WAYLAND_DISPLAY is not set' })
  }
}

/** The picture and its encoder's settings; also what `--capabilities` probes with. */
export function videoOf(settings: StreamSettings, { cores }: Machine, bitrateKbps: number): VideoSettings {
  return {
    cores,
    ...settings.resolution,
    framerateFps: settings.framerateFps,
    rateControl: settings.videoRateControl,
    bitrateKbps,
    maxBitrateKbps: settings.videoMaxBitrateKbps,
    quantizer: settings.videoCqp,
    latency: settings.videoLatencyControl,
    keyFrameSeconds: settings.keyframeIntervalSeconds,
  }
}

/** Which encoder is wished for. */
export function preferenceOf(
  settings: StreamSettings,
  excluded: readonly Rejection[],
  gpu?: DrawingGpu,
): EncoderPreference {
  return {
    codec: settings.videoCodec,
    element: settings.videoEncoder,
    type: settings.videoEncoderType,
    fallback: settings.encoderFallback,
    bitDepth: settings.videoBitDepth,
    h264Profile: settings.videoH264Profile,
    gpu: {
      mode: settings.gpuMode,
      vendor: gpu === undefined || gpu.vendor === 'other' ? settings.gpuVendor : gpu.vendor,
      index: gpu?.indexOfMaker ?? settings.gpuIndex,
      cardPath: gpu?.renderNode ?? settings.gpuCardPath,
    },
    frameMemory: 'system',
    excluded,
  }
}

/** Whether players may be heard: by the room's own sound server. */
export function hasMicrophone({ microphone, audioCaptureMethod }: StreamSettings): boolean {
  return microphone && audioCaptureMethod !== 'none'
}

function audioOf(settings: StreamSettings, { pulseServer }: Machine): AudioSettings | null {
  const { audioCaptureMethod, audioBitrateKbps, audioMaxBitrateKbps, audioRateControl, audioChannels } = settings
  const rate = {
    bitrateKbps: audioBitrateKbps,
    maxBitrateKbps: audioMaxBitrateKbps,
    rateControl: audioRateControl,
    channels: audioChannels,
    frameMs: settings.audioFrameMs,
  }
  // PipeWire speaks PulseAudio's protocol on the same socket.
  return audioCaptureMethod === 'none' ? null : { ...rate, server: pulseServer, device: ROOM_MONITOR }
}
