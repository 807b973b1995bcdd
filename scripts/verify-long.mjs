// SPDX-License-Identifier: Apache-2.0
// `npm run verify:long`: what takes too long for each change. `npm test` and `npm run e2e` run everything else.

import { join } from 'node:path'
import { setupOrExit } from './setup.mjs'
import { node24, ownProgram, root } from './setup/paths.mjs'
import { runInOrder } from './test/run-in-order.mjs'

const MINUTE_MS = 60_000
const TOOLS = ['helm3', 'kubeconform', 'kube-linter', 'kube-score', 'kube-router']
const program = (name, ...args) => [process.execPath, join(root, 'scripts', name), ...args]

/** @type {import('./test/phases.mjs').Phase[]} */
const parts = [
  // The first two measure, and need the machine for themselves.
  {
    name: 'operator',
    what: 'an operator with 10,000 rooms',
    deadlineMs: 40 * MINUTE_MS,
    commands: [program('bench.mjs', 'reconcile', '--json', join(root, 'build', 'reconcile.json'))],
  },
  {
    name: 'systems',
    what: 'the README in a new Debian 12, as an ordinary user, and in a new Debian 13, as root',
    deadlineMs: 150 * MINUTE_MS,
    commands: [program('fresh-debian.mjs', 'bookworm', 'user'), program('fresh-debian.mjs', 'trixie', 'root')],
  },
  {
    name: 'desktops',
    what: "apt's simulation of the set-up on GNOME, KDE and others, on Debian 12 and 13",
    deadlineMs: 45 * MINUTE_MS,
    tests: { files: ['scripts/setup/desktops.test.mjs'], timeoutMs: 30 * MINUTE_MS, fileDeadlineMs: 45 * MINUTE_MS },
  },
  {
    name: 'saves',
    what: 'Godot, Wine and LÖVE save at Ctrl-C, and Wine runs inside and outside a room',
    deadlineMs: 40 * MINUTE_MS,
    tests: { files: ['e2e/local/real-saves.test.ts'], timeoutMs: 25 * MINUTE_MS, fileDeadlineMs: 35 * MINUTE_MS },
  },
  {
    name: 'pod-saves',
    what: 'Godot, Wine and LÖVE save when their room on a cluster is suspended',
    deadlineMs: 60 * MINUTE_MS,
    commands: [program('e2e.mjs', '--long', '--name', 'long', '--only', 'real-saves')],
  },
  {
    name: 'models',
    what: 'many more random sequences against access control and the decision about a room',
    deadlineMs: 20 * MINUTE_MS,
    tests: {
      files: ['relay/src/auth/access-model.test.ts', 'operator/src/room/model.test.ts'],
      timeoutMs: 15 * MINUTE_MS,
      fileDeadlineMs: 20 * MINUTE_MS,
      atOnce: 2,
    },
  },
  {
    name: 'relays',
    what: '5,000 simulated meshes, relays behind NATs, 20,000 wrong messages of each kind, and libsrtp',
    deadlineMs: 60 * MINUTE_MS,
    tests: {
      files: [
        'relay/src/mesh/directory/simulation.test.ts',
        'relay/test/{fuzz,mesh-hosts}.test.ts',
        'scripts/setup/worker-recipe.test.mjs',
      ],
      timeoutMs: 30 * MINUTE_MS,
      fileDeadlineMs: 45 * MINUTE_MS,
      atOnce: 2,
    },
  },
  {
    name: 'rooms',
    what: "10,000 clicks and taps, a phone in the demo, other sizes and codecs, long lines, upstream's media worker, and nestri from git",
    deadlineMs: 90 * MINUTE_MS,
    tests: {
      files: ['e2e/local/{far,phone,pointer,sizes,upstream-worker}.test.ts', 'local/test/installed.test.ts'],
      timeoutMs: 30 * MINUTE_MS,
      fileDeadlineMs: 45 * MINUTE_MS,
    },
  },
  {
    name: 'clients',
    what: 'aiortc, pion, ffmpeg and GStreamer play and publish rooms; Caddy and Traefik (with cargo and micromamba)',
    deadlineMs: 60 * MINUTE_MS,
    tests: {
      files: ['e2e/local/{clients,proxies}.test.ts'],
      timeoutMs: 25 * MINUTE_MS,
      fileDeadlineMs: 45 * MINUTE_MS,
    },
  },
  {
    name: 'view',
    what: 'nestri view with certificates, other codecs, a mesh, bad lines and bad decoders, and on the machine with a GPU',
    deadlineMs: 60 * MINUTE_MS,
    tests: {
      files: ['e2e/local/view-troubles.test.ts', 'e2e/gpu-machine/view.test.ts'],
      timeoutMs: 30 * MINUTE_MS,
      fileDeadlineMs: 45 * MINUTE_MS,
    },
  },
  {
    name: 'tools',
    what: 'an older Helm, checkers of manifests, and what enforces network policies',
    deadlineMs: 20 * MINUTE_MS,
    commands: [
      [node24, '--disable-warning=ExperimentalWarning', ...ownProgram('tools/cluster/src/tools/main'), ...TOOLS],
    ],
  },
  {
    name: 'chart',
    what: 'the chart with both Helms, and before the checkers',
    deadlineMs: 20 * MINUTE_MS,
    tests: { files: ['e2e/chart/*.test.ts'], timeoutMs: 8 * MINUTE_MS, fileDeadlineMs: 15 * MINUTE_MS, atOnce: 2 },
  },
  {
    name: 'cluster',
    what: 'an upgrade from the images of 0.1.0 and back, and network policies that are enforced',
    deadlineMs: 60 * MINUTE_MS,
    commands: [
      program('released-images.mjs'),
      program('e2e.mjs', '--long', '--name', 'long', '--only', 'from-release,network'),
    ],
  },
]

const USAGE = `Usage: npm run verify:long -- [--only PART[,PART]]

Runs the tests that take too long for each change, as root; three to four hours on two cores, with nothing beside them.

${parts.map(({ name, what }) => `  ${name.padEnd(10)}${what}`).join('\n')}
`

function readParts(args) {
  if (args.includes('--help')) {
    process.stdout.write(USAGE)
    process.exit(0)
  }
  const known = new Map(parts.map((part) => [part.name, part]))
  const [flag, list = '', ...rest] = args
  const names = list.split(',')
  const unknown = names.find((name) => !known.has(name))
  if (args.length === 0) return parts
  if (flag === '--only' && rest.length === 0 && unknown === undefined) return names.map((name) => known.get(name))
  process.stderr.write(
    `${flag === '--only' ? `"${unknown ?? rest[0]}" is not a part` : `${flag} is not an option`}\n\n${USAGE}`,
  )
  return process.exit(64)
}

const chosen = readParts(process.argv.slice(2))
const startedMs = Date.now()
await setupOrExit('test')
const again = (name) => `npm run verify:long -- --only ${name}`
process.exit(await runInOrder(chosen, { long: true, files: [] }, { startedMs, again }))
