// SPDX-License-Identifier: Apache-2.0
// The one-line description of a room that is printed at the start. Pure.

import { formatSize, streamSettings } from '@nestri/protocol'
import type { NestriRoom, VideoSize } from '@nestri/protocol'

/** `room demo: chocolate-doom, 1280x720 at 60 frames/s, h264 at 6000 kbit/s, sound from pulseaudio`. */
export function summary({ metadata, spec }: NestriRoom, display: string | undefined): string {
  const { codec, bitrateKbps, hardwareMode } = spec.video
  return [
    `room ${metadata.name}: ${programOf(spec, display)}`,
    modeOf(spec.display) + (hardwareMode ? ` (${modeOf(hardwareMode)} with a hardware encoder)` : ''),
    `${codec} at ${bitrateKbps} kbit/s`,
    soundOf(spec, display),
  ].join(', ')
}

function modeOf({ framerate, ...size }: VideoSize & { framerate: number }): string {
  return `${formatSize(size)} at ${framerate} frames/s`
}

function soundOf(spec: NestriRoom['spec'], display: string | undefined): string {
  const { captureMethod } = spec.audio
  if (captureMethod === 'none') return 'no sound'
  // The room's sound server hears what the room itself starts.
  const isHeard = display === undefined || launchCommand(spec, display).length > 0
  return isHeard ? `sound from ${captureMethod}` : 'without the sound of that display'
}

function programOf(spec: NestriRoom['spec'], display: string | undefined): string {
  if (spec.capture === 'test') return 'test pattern'
  const [program = ''] = launchCommand(spec, display)
  const name = program.split('/').at(-1) ?? program
  if (display === undefined) return name
  return name === '' ? `display ${display}` : `${name} on display ${display}`
}

/** What the runner will start; empty = nothing. */
export function launchCommand(spec: NestriRoom['spec'], display: string | undefined): readonly string[] {
  return streamSettings(display === undefined ? spec : { ...spec, capture: 'x11' }, { display }).launchCommand
}
