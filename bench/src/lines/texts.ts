// SPDX-License-Identifier: Apache-2.0
// What bench/README.md says about the benches of bad connections.

import type { BenchText } from '../markdown.ts'

export const LINES_TEXTS: readonly BenchText[] = [
  {
    bench: 'lines',
    title: 'Bad connections',
    command: 'npm run bench:lines',
    about: `Chromium plays the test pattern at 960x540, 60 frames a second and up to 8 Mbit/s. A proxy in its own process is the
player's connection: 30 Mbit/s, a 200 ms queue and a 30 ms round trip. For 20 s, the connection then has one fault.

- \`drop-1.5M\`: it falls to 1.5 Mbit/s, behind a queue of 800 ms.
- \`jumps\`: a game alternates between 30 and 60 frames a second, every 4 s, on 8 Mbit/s or with that fall.
- \`outage-200ms\`, \`stall-150ms\`: every 4 s it loses everything, or holds everything back as Wi-Fi does.
- \`loss\`: it loses packets at random. \`far\` has a round trip of 80 ms, and \`sound\` plays a tone.
- \`upload-85%\`: for 45 s, the runner's upload carries 85 % of a 1 Mbit/s stream, behind a queue of 1 s.
- \`second-3M\`, \`watch-3M\`: the connection of a second player or a spectator falls to 3 Mbit/s.
- \`shared-10M\`: three players share a connection that falls to 10 Mbit/s. The one who fares worst counts.
- \`join-1.5M\`: a second player opens the link on a connection of 1.5 Mbit/s, behind a queue of 800 ms.
- \`calm\`: a 720p terminal scrolls while the connection has 800 kbit/s for 8 s, and then changes one line twice a second.

With several viewers, the room has 30 frames a second. The first seat then has a clean connection and does not decode.`,
    rows: {
      stale: 'Time in which the frame on the screen is over 100 ms later than on the clean connection.',
      oldest: 'The most that it was later.',
      used: 'Video that arrives in the last 10 s.',
      'back-after': 'From the end of the fault until the target bitrate is at 80 % of what it was.',
      'lowest-bitrate': 'The lowest target bitrate of the first seat’s video, without FEC.',
      'key-frames': 'Key frames during the fault.',
      'first-seat-key-frames': 'Key frames that the first seat got meanwhile.',
      'shown-at-end': 'As `shown`, in the last 10 s.',
      shown: 'Frames that the page presents in a second, compared with the 3 s before the fault.',
      concealed: 'Samples that the browser had to make up.',
      'video-after': 'Until the last gap of over 250 ms between frames has ended.',
      'full-size-after': 'From the end of the fault until the video has its full size.',
    },
  },
  {
    bench: 'lines-selkies',
    title: 'Bad connections, compared with Selkies',
    command: 'npm run bench:lines -- --peer selkies',
    about: `The kernel limits the rate and drops packets, and adds no delay. All stream the same program at 720p60 and 6 Mbit/s, with
their default settings. Frames are read from the browser's screen.`,
    rows: {
      stale: 'Time in which the frame on the screen is over 100 ms later than on the clean connection.',
      oldest: 'The most that it was later.',
    },
  },
  {
    bench: 'socket',
    title: 'Video over the WebSocket',
    command: 'npm run bench:socket -- --peer selkies',
    about: `The same room over WebRTC, over the page's WebSocket, and in Selkies' WebSocket mode, in turns. For keys, the room has
800x600, 60 frames a second and 3 Mbit/s, and proxies add a round trip of 30 ms. Chromium gets H.264. Firefox gets VP8,
at 800x240 and 1.5 Mbit/s, because more overloads two cores.
For \`drop-1.5M\`, Chromium plays 720p60 at 6 Mbit/s, and the kernel then limits the connection to 1.5 Mbit/s for 8 s,
behind a queue of 800 ms.`,
    rows: {
      'input-to-photon': 'From a key press in the page to the first frame that shows it.',
      'first-frame': 'From opening the link to the first frame. Our page waits 2 s for WebRTC before it falls back.',
      'added-delay': 'The median of `input-to-photon` over our WebSocket, less that over WebRTC in the same start.',
      'fresh-after': 'Until the frame on the screen stays less than 300 ms late. 8 s means that it never did.',
      oldest: 'The most that it was late.',
      'crowd-cpu': 'The relay and its media workers, with twenty spectators on WebSockets.',
      'crowd-bitrate': 'The video that each of them receives.',
      'stalled-memory': 'How much the relay grows while one of them reads nothing for 10 s.',
    },
  },
]
