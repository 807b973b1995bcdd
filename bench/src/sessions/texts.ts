// SPDX-License-Identifier: Apache-2.0
// What bench/README.md says about `bench:sessions`.

import type { BenchText } from '../markdown.ts'
import { SOUND_TEXTS } from './sound.ts'

export const SESSIONS_TEXT: BenchText = {
  bench: 'sessions',
  title: 'Real games',
  command: 'npm run bench:sessions',
  about: `Unmodified games run with the defaults of \`npm start\`, and Chromium plays them in a small window. \`doom\` is the
default room, with the view turning. \`rom\` is a scrolling Game Boy ROM that a library has found. The games of
\`examples/games\` are measured once, on their first screen. \`--starts 1\` makes one run, and \`--only doom\` measures one
case. The targets are for a machine without a GPU.`,
  rows: {
    cpu: 'Runner, game, desktop and sound server, without the relay.',
    frames: 'Frames that the player decodes.',
    memory: 'The same processes, with shared pages divided among their users (PSS).',
    video: 'Video that the player receives.',
    'frame-cpu': 'CPU time of the session for each decoded frame.',
    'unwatched-cpu': 'Runner and sound server, before anybody has connected. Pausing is off, so the game runs.',
    'left-cpu': 'The whole session, after its player has closed the page.',
    vsync: 'What `glxgears` draws in a room of 30 frames a second, whose desktop has 60 Hz.',
    ...SOUND_TEXTS,
    'roms-per-core': 'Played sessions on one core that all keep their full speed. Measured once.',
  },
}

export const WINDOWS_TEXT: BenchText = {
  bench: 'windows',
  title: 'Windows games',
  command: 'npm run bench:windows',
  about: `A new person plays a Direct3D 11 test game twice, and then the same game with 20 GiB in 50,000 sparse files. DXVK
draws it on the CPU, in a stream of 640x360. \`machine\` is an ordinary user's sandbox on Debian 13, whose template of
Wine is already built. \`cluster\` is a restricted pod of \`runner-windows\`, with the image on the node and a local
volume. It needs root.`,
  rows: {
    play: "From the command Play to the game's first decoded frame.",
    ratio: 'Of two starts by the same person.',
    home: "The person's home and layers after that game's session. On a cluster, that includes the copies of saves.",
  },
}
