// SPDX-License-Identifier: Apache-2.0
// The fixed text of the benches that compare ways to run or play one room.

import type { BenchText } from '../markdown.ts'

const SPREAD = 'The lowest and highest pair are in brackets.'

export const ROOM_TEXTS: readonly BenchText[] = [
  {
    bench: 'renditions',
    title: 'The second rendition',
    command: 'npm run bench:renditions',
    about: `A room streams 720p60 at 6 Mbit/s to a player that does not decode. It runs \`alone\`, then with a second rendition of
\`half\` the width and height at 750 kbit/s, with that \`stopped\`, and with one of the \`full\` size at 3 Mbit/s.`,
    rows: {
      cpu: 'The runner without desktop and game.',
      'capture-to-rtp': 'From capturing a frame to the last packet of the first rendition (median).',
      memory: 'The same processes, with shared memory counted once.',
      ratio: '`half` divided by the mean of `alone` and `stopped`, in each start.',
    },
  },
  {
    bench: 'encoders',
    title: 'Encoders',
    command: 'npm run bench:encoders',
    about: `Every encoder that works on the machine gets the same moving 720p60 scene with a room’s settings, as fast as it takes the
frames. Half way, the bitrate falls from 6 to 2 Mbit/s.`,
    rows: {
      frame: 'Time to encode one frame.',
      cpu: 'CPU time to encode a second of the stream.',
      'after-step': 'Bitrate from half a second after the fall to 2 Mbit/s.',
      'key-frame': 'Size of the first frame, compared with the mean.',
      ssim: 'SSIM of the luma after decoding; 1 is identical.',
    },
  },
  {
    bench: 'viewers',
    title: 'Without a browser',
    command: 'npm run bench:latency -- --viewer native',
    about: `[nestri view](../docs/view.md) and Chromium play the same room in turns, in full screen on the same X server: 720p60 in H.264 at
6 Mbit/s, without sound. Both decode and draw on the CPU. The bench reads the server's pixels every millisecond, and
dates a new frame midway between two readings. That server has no refresh: a frame counts as soon as it is drawn.
Chromium slows down more than the window does, so the ratios are better on a slower or busier machine.`,
    rows: {
      'glass-to-glass': 'From drawing a frame in the program to finding it on the screen.',
      shown: 'Different frames on the screen. The program draws 59 a second.',
      cpu: 'All processes of the viewer, and its X server.',
      memory: 'All processes of the viewer, with shared memory counted once.',
      ratio: 'The window divided by Chromium, in each turn.',
    },
  },
  {
    bench: 'rooms',
    title: 'Compared with Selkies',
    command: 'npm run bench:latency -- --peer selkies',
    about: `Selkies 2.3.3 streams a desktop to one player without a relay. It runs on the X server that it brings, and sends by
WebSocket, which is its default. Both stream the same program to the same Chromium, in turns, at 60 frames a second and
without sound. The test scene and Doom have 800x600 and 3 Mbit/s, by x264. \`1080p\` is an OpenGL game at 6 Mbit/s, which
the machine's card draws and encodes if it can. On fewer than four cores it is left out, unless \`--only\` names it.
${SPREAD}`,
    showsSpread: true,
    rows: {
      'glass-to-glass': 'From drawing a frame in the program to showing it in the page.',
      'input-to-photon': 'From a key press in the page to the first frame that shows it.',
      join: 'Until a second viewer shows a frame.',
      'input-to-photon doom': 'From the Tab key to the first frame with or without the map.',
      'cpu doom': 'The server with X server and relay, while the player turns.',
      shown: 'Different frames that the page shows with 60 refreshes a second. The program draws 59.',
      rest: 'PSNR of the luma, against the original, after the scene has stood still for a second.',
      cpu: 'The server with X server and relay.',
      memory: 'The server without X server and relay.',
      'glass-to-glass 1080p': 'From the start of drawing a frame to handing it to the compositor of the page.',
      'input-to-photon 1080p': 'From a key press in the page to handing over the first frame that shows it.',
      'shown 1080p': 'Frames that the page shows while it reads each one. The program draws at most 59.',
      'cpu 1080p with game': 'The same with the game, in whose process a frame may be copied or converted.',
      'on-card': 'Turns in which the game had a card open. Without one, Mesa draws on the CPU.',
      ratio: 'Ours divided by theirs, in each turn. Below 1, we need less.',
    },
  },
  {
    bench: 'desktops',
    title: 'Desktops without a GPU',
    command: 'npm run bench:desktops',
    about: `The same room on Xvfb and on labwc, in the system of the runner’s image. The CPU draws both. A program draws 720p 59
times a second. The browser joins only after the CPU time was measured.`,
    rows: {
      room: 'CPU time of desktop, runner and game.',
      desktop: 'Of that, the desktop: X server or compositor, and the window manager.',
      game: 'Of that, the program that draws.',
      age: 'Age of the frame that a browser shows, at random moments.',
      memory: 'Memory of the desktop, with shared memory counted once.',
    },
  },
  {
    bench: 'saves',
    title: 'Copies of saved games',
    command: 'npm run bench:saves',
    about: `What the copy before a session adds to Play, for a home of 10,000 files of 4 KiB that are in the page cache. Each copy runs in a new process, and includes loading its code.`,
    rows: {
      first: 'Every file is stored.',
      changed: 'The last session has changed 20 files.',
      unchanged: 'It should stay below 500 ms, which slow CPUs miss.',
      refusal: 'Of an uploaded zip with 60,000 files. It should stay below 1 s.',
    },
  },
  {
    bench: 'backup',
    title: 'Backups',
    command: 'npm run bench:backup',
    about: `A backup of two homes whose data is half random. The \`small\` homes have 20,000 files of 4 KiB, and the \`large\` ones 400 MiB in two files. A \`nightly\` backup also lists the file that it replaces. For a cluster, folders stand for the volumes and a local shell for their pods.`,
    rows: {
      time: 'From the start of the process until the file is read back and in place.',
      memory: "The process's peak resident memory, as a share of its limit of 300 MiB.",
    },
  },
  {
    bench: 'checkpoints',
    title: 'Automatic states',
    command: 'npm run bench:checkpoints',
    about: `RetroArch runs a game in real time without a screen, and writes an automatic state in every second half second. It answers one UDP command in each frame, so the gaps between its answers are those between its frames.`,
    rows: {
      delay: 'The longest gap while a state is written, minus the usual gap.',
      jitter: 'The same in the half seconds without a state.',
      state: 'The size of the file.',
    },
  },
  {
    bench: 'scan',
    title: 'Scanning a collection',
    command: 'npm run bench:scan',
    about: `A library starts on one folder of ROMs. Each has a cover, and a description of 600 characters in one \`gamelist.xml\`. The files are in the kernel's cache.`,
    rows: {
      listed: 'From the start of the launcher until the portal has all games.',
      ready: 'From the start of the launcher until it prints the links.',
      'slowest-answer': 'Of requests to the portal every 50 ms, during the first scan and a second one.',
      'rescan-memory': 'The peak above that with one ROM, when a change has the whole collection read again.',
      cpu: "The launcher's CPU time, above that with one ROM.",
      growth: 'That time for 50,000 ROMs, divided by that for 5,000.',
      memory: "The launcher's peak resident memory, above that with one ROM.",
      'dos-change':
        "The launcher's CPU time for changing one game's groups. All are shared, and each has its own folder.",
      'dos-growth': 'That time for 4,000 DOS games, divided by that for 400.',
      'launcher-memory': "The first scan's whole peak, with Node and the portal.",
      idle: 'CPU of all processes afterwards, as a share of one core.',
    },
  },
  {
    bench: 'collection',
    title: 'A collection on a cluster',
    command: 'npm run bench:collection',
    about: `etcd, the API server, the operator and a scanner share one machine, without a kubelet. Each ROM has a description, and a PNG of 680x960 as its cover.`,
    rows: {
      listed: 'From a ready scanner until every game and cover is stored.',
      growth: 'That time for 5,000 ROMs, divided by that for 500.',
      etcd: "The size of etcd's file afterwards, with all games and covers.",
      memory: "The operator's resident memory afterwards.",
      writes: 'To games and covers, during two further scans of the unchanged volume.',
    },
  },
  {
    bench: 'phones',
    title: 'A phone as a gamepad',
    command: 'npm run bench:phones',
    about: `Two pages in Chromium play one session of a library over loopback: the owner with video, and a phone that joined by the QR
code. They press a gamepad's button in turns.`,
    rows: {
      'press-to-game': 'From pressing the button to a program in the room reading it.',
      'added delay': 'The phone’s median minus the watching player’s.',
      received:
        'What the phone receives over WebRTC, WebSocket and HTTP while its stick moves 60 times a second, with estimated IP headers.',
    },
  },
  {
    bench: 'sandbox',
    title: 'The sandbox',
    command: 'npm run bench:sandbox',
    about: `The same 720p60 room of \`npm start\`, in turns without a sandbox and in one with the network \`internet\`.`,
    rows: {
      start: 'From the start of the launcher until it prints the links.',
      'glass-to-glass': 'The median of a turn, from drawing a frame until Chromium presents it.',
      added: 'The difference within each pair of turns. It should stay below 500 ms for a start, and 1 ms for a frame.',
    },
  },
]
