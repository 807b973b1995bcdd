// SPDX-License-Identifier: Apache-2.0
// The phases of `npm test` in order. Each is one or more commands with a deadline for all of them together.

import { freemem } from 'node:os'
import { join } from 'node:path'
import {
  buildPackages,
  gamePackages,
  gatewayPackages,
  roomPackagesWithoutGames,
  testPackages,
  viewPackages,
} from '../packages.mjs'
import { pinnedNode, root } from '../setup/paths.mjs'
import { filesOfTier, ROWS } from './table.mjs'

const MINUTE_MS = 60_000
const bin = (name) => join(root, 'node_modules', '.bin', name)
/** The type checker and the type-aware linter are Go programs. With fewer garbage collections they take a sixth less time. */
const GO_PROGRAM = ['env', 'GOGC=400', `GOMEMLIMIT=${Math.max(1_500, Math.round(freemem() / 2 ** 21))}MiB`]
const script = (name, ...args) => [pinnedNode, join(root, 'scripts', name), ...args]

/**
 * @typedef {object} Phase
 * @property {string} name for `--only`
 * @property {string} what said in `--help`
 * @property {number} deadlineMs for the whole phase
 * @property {string[]} [builds] names of steps of the set-up whose results it uses, beside packages
 * @property {string[]} [packages] Debian packages that it needs, beside those of its builds
 * @property {string[]} [optionalPackages] without one of these, some of its tests or commands skip themselves
 * @property {boolean} [needsRoot]
 * @property {string} [obstacle] why it cannot run on this machine
 * @property {string[][]} [commands] run one after the other; each counts as one check. With `tests`, they prepare those
 * @property {string[]} [program] a command that counts its tests itself, and gets the file for the counts as argument
 * @property {Tests} [tests]
 * @property {boolean} [isRequired] if it fails, the later phases do not run
 * @property {{long?: boolean}} [options] replace those of the run
 * @property {string} [timedAs] the row of the table that gets the time of `commands`
 * @property {string[]} [covers] for `--changed`: the tests that `program` or `commands` run, as files or folders
 */

/**
 * @typedef {object} Tests node:test files; each test counts
 * @property {string[]} files globs
 * @property {number} timeoutMs for each test
 * @property {number} [fileDeadlineMs] with it the files run one after the other, each within it; without it they run in batches
 * @property {string[]} [nodeFlags]
 * @property {number} [atOnce] so many of them at the same time
 * @property {string[]} [alone] files that run one by one, after the others
 * @property {string[]} [beside] files that mostly wait, and run beside the others
 */

/** Steps of the set-up that every phase wants. */
const BASIC = ['packages', 'npm', 'node']
/** Those whose results a room streams with. */
export const MEDIA = ['worker', 'addon', 'viewer', 'bundles']

/** What a room runs with. `pulseaudio` stands for the machine's sound server. */
const ROOM = [...roomPackagesWithoutGames, 'pulseaudio']
const GAMES = Object.keys(gamePackages)
const GPU_DRIVERS = ['libva-dev', 'libffmpeg-nvenc-dev', 'libx265-dev']
const CPP_ONLY = ['doctest-dev', 'clang-format', 'clang-tidy-22']

/** The real journeys of the short run. */
export const SMOKE = ['e2e/local/input.test.ts', 'relay/test/admission.test.ts']

/** They run on both desktops in the system of the runner's image. */
const DESKTOP_TESTS = ['desktop', 'window-fit', 'gamepads', 'sources', 'sound-servers', 'last-frame'].map(
  (name) => `streamer/test/${name}.test.ts`,
)

/** They run on this machine's GStreamer, and again on that of the images. */
const ENCODER_TESTS = ['streamer/test/hardware-encoders.test.ts', 'relay/test/socket-codecs.test.ts']

/** The phases of a plain `npm test`. They need no Go build and no image. */
export const SHORT_RUN = ['format', 'lint', 'typecheck', 'generate', 'unit', 'smoke']

/** @type {Phase[]} */
export const phases = [
  {
    name: 'format',
    what: 'formatting of every file',
    packages: ['git'],
    optionalPackages: ['clang-format'],
    deadlineMs: MINUTE_MS,
    commands: [
      [bin('biome'), 'format', '.'],
      script('check-native-format.mjs'),
      script('wrap-documents.mjs', '--check'),
    ],
  },
  {
    name: 'lint',
    what: 'linter, licence lines, lock file, unused files and packages',
    packages: ['git'],
    deadlineMs: 3 * MINUTE_MS,
    commands: [
      [...GO_PROGRAM, bin('oxlint'), '--type-aware', '--deny-warnings', '.'],
      script('check-sources.mjs'),
      script('check-lock.mjs'),
      [bin('knip'), '--no-progress'],
    ],
  },
  {
    name: 'typecheck',
    what: 'types of all packages',
    deadlineMs: 3 * MINUTE_MS,
    commands: [[...GO_PROGRAM, bin('tsc'), '--build']],
  },
  {
    name: 'generate',
    what: 'generated files match their sources',
    deadlineMs: MINUTE_MS,
    commands: [[pinnedNode, '--conditions=source', join(root, 'scripts', 'generate.ts'), '--check']],
  },
  {
    name: 'unit',
    what: 'tests that need no build',
    packages: ['git'],
    optionalPackages: [
      ...['attr', 'dbus-bin', 'dbus-daemon', 'fish', 'zsh'],
      ...['ccache', 'dpkg-dev', 'g++', 'meson', 'ninja-build', 'pkg-config'],
    ],
    deadlineMs: 10 * MINUTE_MS,
    tests: {
      files: [
        '{streamer,view,relay,portal,gateway,operator,local,cli,cli/*,bench,packages/*,tools/*}/src/**/*.test.ts',
        'web/src/**/*.test.ts',
        'web/compat/*.test.ts',
        'e2e/{released,support}/**/*.test.ts',
        'scripts/**/*.test.{ts,mjs}',
      ],
      timeoutMs: MINUTE_MS,
      // The property tests make much short-lived garbage.
      nodeFlags: ['--min-semi-space-size=32'],
    },
  },
  {
    name: 'smoke',
    what: 'a room plays in Chromium with input, and the relay admits only who has a token',
    deadlineMs: 10 * MINUTE_MS,
    builds: MEDIA,
    packages: [...ROOM, 'chromium'],
    tests: { files: SMOKE, beside: SMOKE.slice(1), timeoutMs: 3 * MINUTE_MS, fileDeadlineMs: 4 * MINUTE_MS },
  },
  {
    name: 'api-server',
    what: 'tests of the operator with a real etcd and kube-apiserver',
    deadlineMs: 20 * MINUTE_MS,
    // One test starts the real relay.
    builds: ['go-modules', 'worker', 'api-server'],
    tests: {
      files: filesOfTier('api-server'),
      timeoutMs: 3 * MINUTE_MS,
      fileDeadlineMs: 6 * MINUTE_MS,
      // Half of the time they wait for a lease, a back-off or a server that starts.
      atOnce: 2,
    },
  },
  {
    name: 'tidy',
    what: 'clang-tidy on the C++ files that are not exempt',
    deadlineMs: 20 * MINUTE_MS,
    builds: ['addon', 'window', 'gateway'],
    packages: [...GPU_DRIVERS, 'git', 'clang-tidy-22', 'doctest-dev'],
    commands: [script('check-native-tidy.mjs')],
  },
  {
    name: 'native',
    what: "tests of the addon's C++ with address and undefined-behaviour sanitizers",
    deadlineMs: 20 * MINUTE_MS,
    packages: [
      ...Object.keys({ ...buildPackages, ...viewPackages, ...gatewayPackages }),
      ...[...ROOM, 'ccache', 'doctest-dev', 'libxext-dev'],
    ],
    program: script('test/native.mjs'),
    covers: filesOfTier('native'),
  },
  {
    name: 'sockets',
    what: 'tests of the real relay, `npm start` and `npm run up` that do not depend on timing',
    deadlineMs: 20 * MINUTE_MS,
    builds: MEDIA,
    packages: [
      ...[...ROOM, ...GAMES, ...GPU_DRIVERS, 'chromium', 'retroarch', 'libretro-gambatte', 'libretro-nestopia'],
      ...['attr', 'dbus-bin', 'dbus-daemon', 'git', 'iproute2', 'openssl', 'prometheus', 'python3-venv'],
      ...['x11-utils', 'xdotool'],
    ],
    tests: {
      files: filesOfTier('sockets'),
      timeoutMs: 3 * MINUTE_MS,
      fileDeadlineMs: 6 * MINUTE_MS,
      atOnce: 2,
    },
  },
  {
    name: 'process',
    what: 'tests with real GStreamer, mediasoup and Chromium',
    deadlineMs: 55 * MINUTE_MS,
    builds: [...MEDIA, 'window', 'gateway'],
    packages: [
      ...ROOM,
      ...GAMES,
      'gcc-multilib',
      ...Object.keys(testPackages).filter((name) => !CPP_ONLY.includes(name)),
    ],
    tests: {
      files: filesOfTier('process'),
      atOnce: 2,
      // Media at 60 frames a second does not share two cores with another test.
      alone: ROWS.filter(({ needsIdle }) => needsIdle).map(({ file }) => file),
      timeoutMs: 5 * MINUTE_MS,
      fileDeadlineMs: 12 * MINUTE_MS,
    },
  },
  {
    name: 'debian13',
    what: "desktops, gamepads and hardware encoders in the system of the runner's image, with its labwc, SDL 3 and GStreamer",
    deadlineMs: 20 * MINUTE_MS,
    builds: ['addon'],
    packages: [...ROOM, ...GPU_DRIVERS, 'gcc-multilib'],
    needsRoot: true,
    program: script('test/debian13.mjs', ...DESKTOP_TESTS, ...ENCODER_TESTS),
    covers: filesOfTier('debian13'),
  },
]

/**
 * The steps of the set-up that phases need.
 * @param {readonly Pick<Phase, 'builds'>[]} chosen
 */
export function stepsFor(chosen) {
  return [...new Set([...BASIC, ...chosen.flatMap(({ builds = [] }) => builds)])]
}
