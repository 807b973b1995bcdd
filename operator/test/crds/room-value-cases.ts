// SPDX-License-Identifier: Apache-2.0
// What the API server says about single values of a NestriRoom.

import type { Case } from './support.ts'

export const VALUE_CASES: readonly Case[] = [
  {
    title: 'an unknown value is refused with the known ones',
    spec: { video: { codec: 'h246' } },
    refused: ['spec.video.codec: Unsupported value: "h246": supported values: "h264", "h265", "av1", "vp8"'],
  },
  {
    title: 'an unknown field is refused with its path',
    spec: { display: { width: 1280 } },
    refused: [
      'NestriRoom in version "v1alpha1" cannot be handled as a NestriRoom: strict decoding error: unknown field "spec.display.width"',
    ],
  },
  {
    title: 'an odd width is refused',
    spec: { display: { widthPixels: 1281 } },
    refused: [
      'spec.display.widthPixels: Invalid value: 1281: spec.display.widthPixels in body should be a multiple of 2',
    ],
  },
  { title: '240 frames a second are possible', spec: { display: { framerate: 240 } }, refused: [] },
  {
    title: '241 frames a second are refused',
    spec: { display: { framerate: 241 } },
    refused: [
      'spec.display.framerate: Invalid value: 241: spec.display.framerate in body should be less than or equal to 240',
    ],
  },
  {
    title: 'a wrong type is refused',
    spec: { display: { framerate: 'fast' } },
    refused: [
      'spec.display.framerate: Invalid value: "string": spec.display.framerate in body must be of type integer: "string"',
    ],
  },
  {
    title: 'a room names its folder, gamepads, refresh rate and 5.1 sound',
    spec: {
      flavor: 'retroarch',
      runner: { workingDirectory: '~/Spiele und ROMs/größer', onExit: 'end' },
      display: { refreshRateHz: 60, followPlayer: true, pixelArt: true, aspectRatio: '4:3' },
      audio: { channels: 6, frameMs: 5 },
      input: { gamepads: 0 },
    },
    refused: [],
  },
  {
    title: 'a room has at most 16 gamepads',
    spec: { input: { gamepads: 17 } },
    refused: ['spec.input.gamepads: Invalid value: 17: spec.input.gamepads in body should be less than or equal to 16'],
  },
  {
    title: 'a gamepad mapping names a known preset',
    spec: { input: { gamepadMapping: [{ bindings: [{ control: 'south', to: ['KeyY'] }] }, { preset: 'arows' }] } },
    refused: [
      'spec.input.gamepadMapping[1].preset: Unsupported value: "arows": supported values: "none", "arrows", "wasd", "mouse", "two-players"',
    ],
  },
  {
    title: 'a room is one runner',
    spec: { replicas: 2 },
    refused: ['spec.replicas: Unsupported value: 2: supported values: "1"'],
  },
]
