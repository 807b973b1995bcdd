// SPDX-License-Identifier: Apache-2.0
// The part of the error catalogue (errors.ts) that says why a room keeps a video format that a viewer cannot decode.

export const formatErrors = {
  ERR_FORMAT_IN_USE: {
    message: 'this device cannot decode {format}, and somebody in the room could not follow a change of format',
    hint: 'The video starts by itself when they have left. Or use another browser or device.',
    status: 406,
    retry: true,
  },
  ERR_FORMAT_ENCODER: {
    message: "this device cannot decode {format}, and the room's encoder makes no format that it can",
    hint: 'Use another browser or device, or ask the host to allow a software encoder for the room.',
    status: 406,
    retry: false,
  },
  ERR_FORMAT_SPECTATOR: {
    message: 'this device cannot decode {format}, and the room changes to another format only for players',
    hint: "Use another browser or device, or ask for a player's link.",
    status: 406,
    retry: false,
  },
  ERR_FORMAT_CHANGE: {
    message: 'this device cannot decode {format}, and the room failed to change to a format that it can',
    hint: "Try again in a minute, or use another browser or device. The host finds the cause in the room's log.",
    status: 406,
    retry: true,
  },
} as const
