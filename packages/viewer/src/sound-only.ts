// SPDX-License-Identifier: Apache-2.0
// What page and window tell a spectator whose rendition is `none`.

export const SOUND_ONLY = {
  // On a WebSocket, the relay cannot tell a busy page from a slow connection.
  title: 'Your connection or device is too slow for the video',
  text: 'The sound goes on. The video returns by itself as soon as it can.',
} as const
