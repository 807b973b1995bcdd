// SPDX-License-Identifier: Apache-2.0
// What bench/README.md says about `bench:moonlight`.

import type { BenchText } from '../markdown.ts'

export const MOONLIGHT_TEXT: BenchText = {
  bench: 'moonlight',
  title: 'Moonlight',
  command: 'npm run bench:moonlight',
  about: `Moonlight's protocol core plays a library's game at 720p60, with stereo sound and a setting of 10 Mbit/s. It has no screen,
so a frame counts when it is whole. First it plays over loopback without decoding, alone and then while \`nestri view\`
watches the same session. Then it decodes behind the proxy of \`bench:lines\`, which has one fault for 20 s.

- \`loss-3%\`: the connection loses packets at random, in both directions.
- \`drop-3M\`, \`shallow-3M\`: it falls to 3 Mbit/s, behind a queue of 200 ms or of 30 ms.
- \`drop-1.5M\`: it falls to 1.5 Mbit/s, behind a queue of 800 ms.`,
  rows: {
    'later-than-view':
      'From a frame’s last packet reaching `nestri view` until the app has that frame. An upper bound, because `nestri view` has yet to decrypt and assemble it.',
    'relay-to-app': 'From the last packet reaching the gateway until the app has the frame, with the app alone.',
    'gateway-cpu': 'Both processes of the gateway, with one stream.',
    frames: 'Frames that the app can show.',
    video: 'Their bitrate, with padding and without FEC.',
    decoded: 'Frames that FFmpeg decodes without an error, of those that the gateway sent.',
    stale: 'Time in which the newest such frame is over 100 ms later than on the clean connection.',
  },
}
