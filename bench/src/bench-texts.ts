// SPDX-License-Identifier: Apache-2.0
// The fixed text of the benchmark pages: the headline rows, what each bench and row measures, and what each plot shows.

import { LINES_TEXTS } from './lines/texts.ts'
import type { BenchText, Headline } from './markdown.ts'
import { MOONLIGHT_TEXT } from './moonlight/texts.ts'
import { ROMS_HEADLINES, ROMS_TEXT } from './roms/texts.ts'
import { STARTS_HEADLINES, STARTS_TEXTS } from './starts/texts.ts'
import { ROOM_TEXTS } from './support/room-texts.ts'
import { SESSIONS_TEXT, WINDOWS_TEXT } from './sessions/texts.ts'
import { WAITS_TEXT } from './waits/texts.ts'

export const HEADLINES: readonly Headline[] = [
  { bench: 'latency', row: 'glass-to-glass 720p60', label: 'A drawn frame appears in the player’s page' },
  { bench: 'latency', row: 'glass-to-glass 30ms-rtt 1%-loss', label: 'The same with a 30 ms round trip and 1 % loss' },
  { bench: 'latency', row: 'input-to-photon 720p60', label: 'A key press shows on the screen' },
  { bench: 'latency', row: 'join', label: 'A viewer joins a running room' },
  { bench: 'latency', row: 'stream-bitrate 720p60', label: 'Video bandwidth for each viewer' },
  { bench: 'latency', row: 'runner-cpu 720p60', label: 'CPU of a room, without game and desktop' },
  { bench: 'latency', row: 'runner-pss', label: 'Memory of a room, without game and desktop' },
  { bench: 'sessions', row: 'roms-per-core', label: 'ROMs that one core carries at full speed' },
  { bench: 'sessions', row: 'left-cpu rom', label: 'CPU of a ROM whose player has gone' },
  { bench: 'sessions', row: 'sound-behind clean', label: 'Sound is behind the video' },
  { bench: 'sessions', row: 'sound-behind stalls-150ms', label: 'The same with a 150 ms stall every 4 s' },
  { bench: 'lines', row: 'stale loss-2%', label: 'Late video at 2 % loss' },
  { bench: 'lines', row: 'stale stall-150ms', label: 'Late video with a 150 ms stall every 4 s, as on Wi-Fi' },
  { bench: 'lines', row: 'stale drop-1.5M', label: 'Late video when the connection falls to 1.5 Mbit/s' },
  { bench: 'lines', row: 'back-after drop-1.5M', label: 'The bitrate is back at 80 % after that' },
  { bench: 'socket', row: 'added-delay chromium', label: 'A key press shows later than over WebRTC, in Chromium' },
  { bench: 'socket', row: 'added-delay firefox', label: 'The same in Firefox' },
  {
    bench: 'socket',
    row: 'fresh-after drop-1.5M websocket',
    label: 'Late video when the connection falls to 1.5 Mbit/s',
  },
  { bench: 'socket', row: 'fresh-after drop-1.5M selkies', label: 'The same with Selkies, in a window of 8 s' },
  { bench: 'socket', row: 'crowd-cpu', label: 'Relay CPU for twenty such viewers at 6 Mbit/s' },
  { bench: 'rooms', row: 'ratio glass-to-glass p50 ours/selkies', label: 'Delay of a frame' },
  { bench: 'rooms', row: 'ratio input-to-photon p50 ours/selkies', label: 'Delay of a key press' },
  { bench: 'rooms', row: 'ratio cpu ours/selkies', label: 'CPU time' },
  { bench: 'rooms', row: 'ratio input-to-photon doom p50 ours/selkies', label: 'Delay of a key press in Doom' },
  { bench: 'rooms', row: 'ratio cpu doom ours/selkies', label: 'CPU time for Doom' },
  { bench: 'rooms', row: 'ratio memory ours/selkies', label: 'Memory' },
  { bench: 'fanout', row: 'relay-cpu-per-packet', label: 'Relay CPU for each packet to each viewer' },
  { bench: 'fanout', row: 'player-forward-latency 50 spectators', label: 'A frame passes the relay to the player' },
  { bench: 'peers', row: 'ratio ours/janus', label: 'Our CPU time for a packet, divided by that of Janus' },
  { bench: 'peers', row: 'ratio ours/livekit', label: 'The same for LiveKit' },
  { bench: 'hop', row: 'hop-added-latency', label: 'Delay that a second relay adds' },
  { bench: 'hop', row: 'drain-black player', label: 'The video pauses when the player’s relay drains' },
  { bench: 'hop', row: 'relay-kill-black', label: 'The video pauses when the room’s relay is killed' },
  ...ROMS_HEADLINES,
  ...STARTS_HEADLINES,
  { bench: 'reconcile', row: 'apply-to-pod 10k', label: 'A new room gets its pod, among 10,000 rooms' },
  { bench: 'reconcile', row: 'operator-rss 10k', label: 'Memory of the operator' },
  { bench: 'reconcile', row: 'restart-in-sync 10k', label: 'A restarted operator has checked every room' },
]

export const BENCH_TEXTS: readonly BenchText[] = [
  {
    bench: 'latency',
    title: 'Latency of one room',
    command: 'npm run bench:latency',
    about: `A real relay and a real streamer carry the video of an X11 program into a real Chromium on the same machine. The
program moves like a game and draws a clock into each frame, which the page reads from every frame that it shows. Keys that
are pressed in the page come back as cells in the frame.`,
    rows: {
      'glass-to-glass 720p60': 'From drawing a frame in the program to showing it in the player’s page.',
      'glass-to-glass 720p30': 'The same at 30 frames a second.',
      'glass-to-glass 30ms':
        'As `glass-to-glass 720p60`, with a slower link between relay and page, which a proxy simulates.',
      'input-to-photon': 'From a key press in the page to the first frame that shows it.',
      'capture-to-rtp': 'From capturing a frame to sending its last RTP packet.',
      'gap of a game':
        'Between two frames that differ, on a screen with 60 refreshes a second. An uneven game takes 70 to 130 % of the time for a frame.',
      encode: 'From giving the encoder a raw frame to getting it encoded.',
      join: 'From opening the connection of a loaded page to showing the first frame of a running room.',
      'pad-to-game':
        'From pressing a gamepad’s button to a program in the room reading it. Up to 4 ms pass before the page looks.',
      'pli-to-idr': 'From a viewer reporting a lost frame (PLI) to the first packet of a key frame.',
      'runner-cpu':
        'All processes of the runner except desktop and game: its main process, the encoder process and the sound server.',
      'x-server-cpu': 'Xvfb and its window manager.',
      'game-cpu': 'The program that draws the frames.',
      'runner-pss': 'Memory of the processes in `runner-cpu`, with shared memory counted once.',
      'relay-cpu': 'All processes of the relay, with one viewer.',
      'browser-cpu': 'All processes of Chromium, which decodes in software.',
      'others-cpu': 'Everything else on the machine, including the bench.',
      'stream-bitrate': 'RTP payload of the video. The scene moves as much as a game’s.',
      'frames-decoded': 'Frames that Chromium decoded, of those that the runner sent.',
      'stage drawn to captured': 'Part of glass-to-glass: until the streamer has the frame.',
      'stage captured to sent': 'Part of glass-to-glass: until its last packet leaves for the relay.',
      'stage relay': 'Part of glass-to-glass: inside the relay.',
      'stage received to decoded': 'Part of glass-to-glass: until the browser has decoded it.',
      'stage decoded to presented': 'Part of glass-to-glass: until the page shows it.',
    },
    plots: [
      {
        file: 'bench-glass-to-glass',
        title: 'Drawn pixel to presented frame, and key to presented frame',
        kind: 'distribution',
        rows: ['glass-to-glass 720p60', 'glass-to-glass 720p30', 'input-to-photon 720p60'],
      },
      {
        file: 'bench-stages',
        title: 'Where the glass-to-glass time of a 720p60 frame goes (medians of the stages)',
        kind: 'stages',
        rows: [
          'stage drawn to captured',
          'stage captured to sent',
          'stage relay',
          'stage received to decoded',
          'stage decoded to presented',
        ],
      },
      {
        file: 'bench-sender',
        title: 'Inside the runner: captured frame to its last RTP packet',
        kind: 'distribution',
        rows: ['capture-to-rtp 720p60'],
      },
      {
        file: 'bench-join',
        title: 'Joining a running room, and a key frame on request',
        kind: 'distribution',
        rows: ['join', 'pli-to-idr'],
      },
    ],
  },
  ...LINES_TEXTS,
  MOONLIGHT_TEXT,
  SESSIONS_TEXT,
  ROMS_TEXT,
  WINDOWS_TEXT,
  ...STARTS_TEXTS,
  {
    bench: 'codecs',
    title: 'A change of codec',
    command: 'npm run bench:codecs',
    about: `Chromium plays 720p30 from software encoders. A player who decodes only VP8 joins and leaves.`,
    showsSpread: true,
    rows: {
      'pause at change': 'The longest time without a new frame.',
    },
  },
  ...ROOM_TEXTS,
  {
    bench: 'fanout',
    title: 'Fan-out of one relay',
    command: 'npm run bench:fanout',
    about: `A real relay gets one stream of 60 frames a second, as a 10 Mbit/s encoder sends it: 17 packets of 1200 bytes each. It
forwards the stream to independent receivers, which decrypt every packet and send the reports of a browser. The relay runs on
one CPU, publisher and receivers on the other.`,
    rows: {
      'relay-cpu-per-packet': 'CPU time of the whole relay for each packet that one of 50 viewers received.',
      'sendto-gcm-limit':
        'The same for a loop that only encrypts the packets with OpenSSL and calls `sendto` for each.',
      'segmented-gcm-limit': 'The same with one `sendmsg` for all packets of a frame to one viewer (UDP_SEGMENT).',
      'relay-cpu-over-release':
        "`relay-cpu-per-packet` divided by that of the previous release's relay, measured in turns. Only with the part `release`.",
      'relay-cpu-over-segmented-limit': '`relay-cpu-per-packet` divided by `segmented-gcm-limit`.',
      delivered: 'Packets that arrived.',
      'player-forward-latency':
        'From the publisher sending a frame’s last packet to the player receiving it. The relay may use both CPUs.',
      'player-forward-ratio': 'How much longer that takes with 50 spectators than with none.',
    },
    plots: [
      {
        file: 'bench-fanout-latency',
        title: 'Time of a frame inside the relay, towards the player',
        kind: 'distribution',
        rows: [
          'player-forward-latency 0 spectators',
          'player-forward-latency 10 spectators',
          'player-forward-latency 50 spectators',
        ],
      },
    ],
  },
  {
    bench: 'peers',
    title: 'Compared with other media servers',
    command: 'npm run bench:fanout -- --peer janus --peer livekit',
    about: `The same stream goes to 30 viewers through our relay, Debian’s Janus (streaming plugin) and LiveKit, in turns. Each
server runs on one CPU, publisher and receivers on the other.`,
    rows: {
      'relay-cpu-per-packet': 'CPU time of the whole server for each packet that a viewer received.',
      'relay-cpu-per-packet janus': 'The same. Janus gets the stream as plain RTP.',
      'relay-cpu-per-packet livekit': 'The same. Publisher and viewers join LiveKit by WHIP.',
      ratio: 'Ours divided by theirs, in each turn.',
      delivered: 'Packets that arrived.',
    },
  },
  {
    bench: 'hop',
    title: 'Between relays',
    command: 'npm run bench:hop',
    about: `Two or three real relays form a mesh on one machine. One stream goes to a viewer on the room’s own relay and to one on
another relay. Then relays freeze, drain or are killed. Black time is read from the pixels of a screen on which Chromium
plays; a frame under a notice does not count.`,
    rows: {
      'hop-added-latency': 'How much longer the same frames take over a second relay.',
      'forward-latency own relay': 'From the publisher to a viewer on the room’s own relay.',
      'forward-latency other relay': 'From the publisher to a viewer on another relay.',
      'hop-keyframes': 'Additional key frames if 5 viewers join on another relay instead of the room’s own.',
      'directory-heal': 'From the end of a relay’s 8 s freeze until another relay lists its room again.',
      'relay-kill-black': 'Longest time without a new frame on another relay, after `kill -9` of the room’s own.',
      'drain-black': 'Longest time without a new frame when the player’s relay drains.',
    },
    plots: [
      {
        file: 'bench-hop-latency',
        title: 'Time of a frame from the publisher to a viewer',
        kind: 'distribution',
        rows: ['forward-latency own relay', 'forward-latency other relay'],
      },
    ],
  },
  {
    bench: 'portal',
    title: 'The library',
    command: 'sudo npm run bench:portal',
    about: `Chromium plays the demo from a library, on one machine and on the cluster of \`npm run up\`. Joins are measured
in alternating pairs, with and without the library. Then the library grows to 200 games and 50 people, and to 2,000 and 500.
Everybody is signed in and has a stream of events open.`,
    rows: {
      'continue-extra': 'The median of `continue` minus that of `plain-join`.',
      continue: 'From Continue to the first frame of the running game.',
      'plain-join': 'From opening a link into the same room to its first frame, with the loading of the page.',
      'first-covers': 'From opening the library with an empty cache, at 1080p, until a loaded cover has the focus.',
      'memory-extra': 'The portal’s peak memory, above that with four games.',
      memory: 'The portal’s peak resident memory.',
    },
  },
  WAITS_TEXT,
  {
    bench: 'reconcile',
    title: 'The operator',
    command: 'npm run bench:reconcile',
    about: `A real control plane runs with 200 nodes of 60 GPUs each, whose kubelets kwok plays. 16 clients create 1,000 or 10,000 rooms at
once, then 100 more at 5 a second. After 10 quiet seconds, the operator is killed and started again. Everything shares one
machine.`,
    rows: {
      'apply-to-pod': 'From creating one more room to creating its pod, at 5 rooms a second.',
      'rooms-per-second': 'Rooms created at once, until the last one has its pod.',
      'share-of-bare-pod-ceiling': '`rooms-per-second`, compared with how fast the same clients create bare pods.',
      'oldest-first': 'How well the order of the pods follows that of the rooms; 1 is perfect.',
      'api-writes-per-room': 'Writes until the pod runs, without Leases and the one policy of the namespace.',
      'operator-rss': 'Resident memory of the operator with all rooms and their pods.',
      'restart-in-sync': 'From starting the operator until it has checked every room.',
      'restart-floor': 'What the API server needs to send all rooms and pods to a client that throws them away.',
      'writes-on-restart': 'Writes of a restarted operator.',
      'writes-when-settled': 'Writes in 10 quiet seconds.',
    },
    plots: [
      {
        file: 'bench-apply-to-pod',
        title: 'Room created to pod seen, while other rooms are there',
        kind: 'distribution',
        rows: ['apply-to-pod 1k', 'apply-to-pod 10k'],
      },
    ],
  },
  {
    bench: 'directory',
    title: 'The directory of the mesh',
    command: 'npm run bench:directory',
    about: `Up to 50 relays run their real directories in one process, on a simulated network where a message takes 1 to 10 ms. Time is
virtual, CPU time is real. The viewers of each room change every 30 s. Three times, the mesh is split in two for 10 s, and every
tenth room gets a runner on the other side.`,
    rows: {
      heal: 'From the end of a split until every relay has the same table; the slowest of three.',
      played: 'What a relay receives while viewers come and go.',
      quiet: 'What a relay receives while nothing changes.',
      'quiet-cpu': 'CPU time of a relay while nothing changes.',
    },
  },
]
