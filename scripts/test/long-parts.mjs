// SPDX-License-Identifier: Apache-2.0
// The parts of `npm run verify:long`. Each takes at most 40 minutes on two slow cores; split a part that outgrows that.
// table.txt says which integration tests each part runs, and at which level. What has no row there is extended.

import { join } from 'node:path'
import { root } from '../setup/paths.mjs'
import { MINUTE_MS, program, slowOf, tests, tools, withRows } from './part.mjs'
import { filesOfTier } from './table.mjs'

const TOOLS = ['helm3', 'kubeconform', 'kube-linter', 'kube-score', 'kube-router', 'gitops']
const LAUNCHER_IMAGES = ['launcher', 'steam', 'heroic', 'lutris', 'retroarch'].map((name) => `runner-${name}`)
/** The modes that `npm run bench` leaves out. */
const COMPARISONS = [
  ['latency', '--peer', 'selkies'],
  ['latency', '--peer', 'eb24aa4d'],
  ['latency', '--viewer', 'native'],
  ['lines', '--peer', 'selkies'],
  ['fanout', '--peer', 'janus', '--peer', 'livekit'],
]
const onNodes = (name, what) => ({ name: `nodes-${name}`, group: 'nodes', what: `on three nodes: ${what}` })
const withRoms = (name, what) => ({ name, group: 'library', what, commands: [program('images.mjs', 'runner-roms')] })
const asService = (name, what) => ({ name: `service-${name}`, group: 'service', what: `with a real systemd: ${what}` })

/** @type {import('./part.mjs').Part[]} */
export const parts = [
  ...['api-server', 'sockets'].map(slowOf),
  // Some tests run in Debian 13's system. On a new machine, its build would use up their deadlines.
  { ...slowOf('process'), commands: [program('machine.mjs')] },
  {
    name: 'slow-e2e',
    group: 'slow',
    what: 'the tests of npm run e2e that CI leaves out, and the journeys that share their cluster',
    options: { long: false },
    commands: [program('e2e.mjs', '--beyond-ci')],
    covers: ['simulated', 'gpu-machine', 'cluster'].flatMap(filesOfTier),
  },
  {
    name: 'models',
    what: 'many more random sequences against access control, the decision about a room, the portal, and saves',
    tests: tests(
      [
        'relay/src/auth/access-model.test.ts',
        'operator/src/room/model.test.ts',
        ...['model', 'access-model', 'group-model'].map((name) => `portal/src/state/${name}.test.ts`),
      ],
      2,
    ),
  },
  {
    name: 'restrictions',
    what: 'many more random changes to the ROMs of restricted collections, on a cluster and on one machine',
    tests: tests(['operator/src/collection/model.test.ts', 'local/src/library/catalog/restrictions.test.ts'], 2),
  },
  {
    name: 'relays',
    what: '5,000 simulated meshes, relays behind NATs, 20,000 invalid messages of each kind, and libsrtp',
    tests: tests(['relay/src/mesh/directory/simulation.test.ts', 'scripts/setup/worker-recipe.test.mjs'], 2),
  },
  {
    name: 'parsers',
    what: 'libFuzzer runs ten minutes on each native parser',
  },
  {
    name: 'backups',
    what: 'ten minutes of fuzzing the reader of backups, and many more random homes through both backups',
    tests: tests([], 2),
  },
  {
    name: 'input',
    group: 'rooms',
    what: '10,000 clicks and taps, and a phone in the demo',
  },
  {
    name: 'video',
    group: 'rooms',
    what: 'other frame sizes and codecs, long lines, and a minute at 80 Mbit/s',
  },
  {
    name: 'install',
    group: 'rooms',
    what: "upstream's media worker, and nestri from a git URL",
  },
  {
    name: 'friends',
    what: 'friends play through routers and a public relay, in network namespaces',
  },
  {
    name: 'library-machine',
    group: 'library',
    what: "the library's journeys on one machine, with screenshots in build/screenshots",
  },
  {
    name: 'game-night',
    group: 'library',
    what: 'each pair of devices plays together, every screen fits a phone, and downloaded games are added',
  },
  {
    name: 'game-night-cluster',
    group: 'library',
    what: 'a TV and two phones play two games on a cluster',
    commands: [program('images.mjs', 'runner-retroarch')],
  },
  {
    name: 'library-cluster',
    group: 'library',
    what: "the library's journeys on a cluster",
  },
  {
    name: 'collection',
    group: 'library',
    what: 'a volume with 500 ROMs is listed and played on a cluster',
    commands: [program('images.mjs', 'runner-retroarch')],
  },
  {
    name: 'cluster-backup',
    group: 'library',
    what: 'a library moves from a machine to a cluster, and is restored after its namespace is deleted',
    commands: [program('images.mjs', 'runner-retroarch')],
  },
  {
    name: 'power-cut',
    group: 'library',
    what: 'a ROM continues after every process of its library is killed, and RetroArch is killed 60 times',
  },
  {
    name: 'power-cut-cluster',
    group: 'library',
    what: 'a ROM continues after its pod is killed, and from a backup of its pause',
    commands: [program('images.mjs', 'runner-retroarch')],
  },
  { name: 'sofa', group: 'library', what: "a TV's remote, four phones, and the emulator's controls on one machine" },
  { name: 'multitap', group: 'library', what: 'four players move their figures on four consoles, also on Debian 13' },
  {
    name: 'emulator-cluster',
    group: 'library',
    what: "a multitap and the emulator's controls on a cluster, and the image of 0.2.0 without them",
    commands: [
      program('images.mjs', 'runner-retroarch'),
      program('released-images.mjs', '8462e14', 'runner-retroarch'),
    ],
  },
  withRoms('nas', 'the recipe of docs/nas.md, and what people read when a game cannot start'),
  withRoms('squashed-share', 'a share that squashes root is named before Play'),
  { name: 'old-cpu', group: 'library', what: 'collections are listed on an emulated CPU without x86-64-v2' },
  withRoms('scheduled-backup', 'a CronJob backs up a cordoned node, and alerts'),
  {
    name: 'library-pause',
    group: 'library',
    what: "a game pauses on a cluster, and starts with the last release's runner image",
  },
  {
    name: 'moonlight-machine',
    group: 'moonlight',
    what: "Moonlight's protocol core pairs and plays on one machine",
  },
  {
    name: 'moonlight-cluster',
    group: 'moonlight',
    what: 'the same on a cluster',
    commands: [program('images.mjs', '--test', 'gateway')],
  },
  {
    name: 'gpu-rooms',
    group: 'gpu',
    what: 'browsers and Moonlight play on the test drivers of NVENC and VA-API, which also hang and crash',
  },
  {
    name: 'codecs',
    group: 'gpu',
    what: "rooms change their format for nestri view, Chromium, Firefox and released pages, and follow a player's screen",
  },
  {
    name: 'zero-copy',
    group: 'gpu',
    what: "labwc's frames reach NVENC and VA-API without a copy on the virtual GPU",
  },
  {
    name: 'gpu-trial',
    group: 'gpu',
    what: "a card's trial catches drivers that fail on zero copy, on the virtual GPU",
  },
  {
    name: 'gpu-pod',
    group: 'gpu',
    what: "a room with nvidia.com/gpu plays through NVENC's test driver, and the doctor tests it in the pod",
  },
  {
    name: 'gpu-access',
    group: 'gpu',
    what: "a pod gets the group of its render node, and the doctor reports from a room's pod",
  },
  {
    name: 'other-systems',
    group: 'systems',
    what: "the set-up with the os-release of Ubuntu, Fedora and Arch, and conda-forge's newest GCC (with micromamba)",
  },
  {
    name: 'one-image',
    group: 'systems',
    what: 'builds the image nestri, and plays it',
    commands: [program('images.mjs', '--test', 'nestri')],
  },
  {
    name: 'docker',
    group: 'systems',
    what: "the commands of docs/docker.md with Debian 13's Docker: builds, a push, docker run and compose up",
  },
  asService('debian12', 'the package on Debian 12, also with the data of 80b9206'),
  asService('debian13', 'the package on Debian 13'),
  asService('upgrade', "apt upgrades the latest release's package"),
  asService('units', 'nestri service install, user units and the watchdog'),
  asService('podman', 'the Quadlet and the Compose files, with rootless Podman'),
  {
    name: 'soak',
    what: "half an hour of sessions, while one of the launcher's children is killed each minute",
    tests: { ...tests([]), timeoutMs: 38 * MINUTE_MS },
  },
  {
    name: 'many-sessions',
    what: "the launcher's memory stays level over 200 sessions",
    tests: { ...tests([]), timeoutMs: 38 * MINUTE_MS },
  },
  {
    name: 'unattended',
    what: 'late networks, 400 days, reverse proxies and an idle library; it needs micromamba and an idle machine',
  },
  {
    name: 'saves',
    what: 'Godot, Wine and LÖVE save at Ctrl-C, and Wine runs inside and outside a room',
  },
  {
    name: 'sandbox',
    what: 'what sandboxed games reach and save, their limits, and a labwc room',
  },
  {
    name: 'windows',
    what: 'PC games are found, installed, patched and played on Debian 12 and 13, with 32 and 64 bits',
  },
  {
    name: 'builds',
    what: 'nestri push uploads 2 GiB, and pushed games for Linux and Windows reach testers on a cluster',
    commands: [program('images.mjs', 'runner-common', 'runner-windows')],
  },
  {
    name: 'windows-pods',
    what: 'an installed Windows game and its saves move to a cluster, and play in restricted pods',
    commands: [program('images.mjs', '--test', 'runner-windows')],
  },
  {
    name: 'games',
    what: 'fifteen emulators and games are played through the page',
  },
  {
    name: 'screen',
    group: 'rooms',
    what: 'SuperTux and a large LÖVE window fill the video, and more encoders follow the size of the page',
  },
  {
    name: 'clients',
    what: 'aiortc, pion, ffmpeg and GStreamer play and publish rooms; Caddy and Traefik (with cargo and micromamba)',
  },
  {
    name: 'view',
    what: 'nestri view with certificates, other codecs, a mesh, bad lines and bad decoders, and on the GPU machine',
  },
  {
    name: 'tools',
    what: 'builds an older Helm, manifest checkers, and a network policy controller',
    commands: [tools(...TOOLS)],
  },
  {
    name: 'chart',
    what: 'the chart with both Helms and the manifest checkers',
    tests: tests([], 2),
  },
  {
    name: 'operations',
    what: "the README's monitoring beside the real Prometheus operator, and a script that closes and drains one node",
    commands: [tools('prometheus-operator', 'prometheus')],
  },
  {
    name: 'room-status',
    what: 'status and alerts of crashing games, injected containers, tainted devices, wrong images and storage classes',
  },
  {
    name: 'pod-saves',
    what: 'Godot, Wine and LÖVE save when their room on a cluster is suspended, and Doom saves beside its files',
  },
  {
    name: 'launcher-rooms',
    group: 'launchers',
    what: 'RetroArch plays a ROM on one machine',
  },
  {
    name: 'launcher-images',
    group: 'launchers',
    what: 'builds the images of Steam, Heroic, Lutris and RetroArch, and runs their smoke tests',
    commands: [program('images.mjs', '--test', ...LAUNCHER_IMAGES)],
  },
  {
    name: 'launcher-pods',
    group: 'launchers',
    what: 'Steam, Lutris and RetroArch start in pods, and a gamepad works in a sandbox under the seccomp profile',
  },
  {
    name: 'released-programs',
    what: "the runners, pages and relays of two releases play with today's; it needs the git history",
  },
  {
    name: 'released-images',
    group: 'cluster',
    what: 'builds the images of the first release',
    commands: [program('released-images.mjs')],
  },
  {
    name: 'image-packages',
    what: "apt resolves every image's packages for amd64 and arm64",
    commands: [program('checks/image-packages.mjs')],
  },
  {
    name: 'image-layers',
    what: 'a change to our code replaces only the top layer, and runner-roms plays each core',
    commands: [program('checks/image-layers.mjs'), program('images.mjs', '--test', 'runner-roms')],
  },
  {
    name: 'upgrade-page',
    group: 'cluster',
    what: 'docs/upgrading.md upgrades the latest release during play',
    commands: [program('images.mjs', 'runner-common')],
  },
  {
    name: 'upgrade-reuse',
    group: 'cluster',
    what: 'the same with --reuse-values',
    commands: [program('images.mjs', 'runner-common')],
  },
  {
    name: 'upgrade',
    group: 'cluster',
    what: 'an upgrade from the first release and back, and enforced network policies',
    // Compiling kube-router inside the journey would use up that test's deadline.
    commands: [tools('kube-router')],
  },
  onNodes('faults', 'nodes die, are drained and are cut off during play'),
  onNodes('runner', "the runner's node dies, and is cut off while it locks the home"),
  onNodes('changes', 'zones, and a restored backup'),
  onNodes('moonlight', 'an app plays through the load balancer, and a full home is refused'),
  onNodes('upgrade', 'an upgrade from the images of 80b9206 during play'),
  onNodes('random', '30 random faults'),
  {
    name: 'desktops',
    what: "apt's simulation of the set-up on GNOME, KDE and others, on Debian 12 and 13",
    tests: tests(['scripts/setup/desktops.test.mjs']),
  },
  {
    name: 'debian12',
    group: 'systems',
    what: 'the README in a new Debian 12, as an ordinary user',
    commands: [program('fresh-debian.mjs', 'bookworm', 'user')],
  },
  {
    name: 'debian13',
    group: 'systems',
    what: 'the README in a new Debian 13, as root',
    commands: [program('fresh-debian.mjs', 'trixie', 'root')],
    timedAs: 'scripts/fresh-debian.mjs',
  },
  {
    name: 'benches',
    what: 'every benchmark runs briefly and exits, also the comparisons with other programs',
    commands: [[], ...COMPARISONS].map((args) => program('bench.mjs', ...args, '--quick')),
  },
  {
    name: 'operator',
    what: 'an operator with 10,000 rooms; it measures, so the machine must be idle',
    commands: [program('bench.mjs', 'reconcile', '--json', join(root, 'build', 'reconcile.json'))],
  },
].map(withRows)
