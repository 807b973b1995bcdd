// SPDX-License-Identifier: Apache-2.0
// The runner's variables about sound. They are part of `streamerEnv`.

import { NESTRI_ROOM_DEFAULT_SPEC } from '../room/nestri-room.gen.ts'
import { choiceVariable, enumVariable, integerVariable } from './env.ts'

const { audio } = NESTRI_ROOM_DEFAULT_SPEC

export const audioVariables = {
  audioCaptureMethod: enumVariable({
    name: 'AUDIO_CAPTURE_METHOD',
    description: "The room's own sound server. alsa is pulseaudio for games that use ALSA; none streams no sound.",
    values: ['pipewire', 'pulseaudio', 'alsa', 'none'],
    default: audio.captureMethod,
  }),
  audioCodec: enumVariable({
    name: 'AUDIO_CODEC',
    description: 'Audio codec.',
    values: ['opus'],
    default: audio.codec,
  }),
  audioRateControl: enumVariable({
    name: 'AUDIO_RATE_CONTROL',
    description: 'Constant or variable audio bitrate.',
    values: ['cbr', 'vbr'],
    default: audio.rateControl,
  }),
  audioBitrateKbps: integerVariable({
    name: 'AUDIO_BITRATE',
    description: 'Audio bitrate.',
    unit: 'kbit/s',
    default: audio.bitrateKbps,
    min: 6,
    max: 510,
  }),
  audioMaxBitrateKbps: integerVariable({
    name: 'AUDIO_BITRATE_MAX',
    description: 'Peak bitrate with AUDIO_RATE_CONTROL=vbr. Not set: the default, but at least AUDIO_BITRATE.',
    unit: 'kbit/s',
    default: audio.maxBitrateKbps,
    min: 6,
    max: 510,
  }),
  audioChannels: choiceVariable({
    name: 'NESTRI_AUDIO_CHANNELS',
    description: 'Audio channels; 6 is 5.1 sound.',
    values: [1, 2, 6],
    default: audio.channels,
  }),
  // Without the prefix NESTRI_, older runner images ignore it, and still play in the browsers of a library with a gateway.
  audioFrameMs: choiceVariable({
    name: 'AUDIO_FRAME_MS',
    description: 'Length of an Opus frame. Moonlight apps need 5.',
    values: [5, 10],
    default: audio.frameMs,
    since: '0.2.0',
  }),
}
