// SPDX-License-Identifier: Apache-2.0
// @ts-check
// The parts of `npm run verify:long`. A test file belongs to the part that has its folder.

import { join } from 'node:path'
import { ownProgram, pinnedNode, root } from '../setup/paths.mjs'
import { FROM_REGISTRY } from './slow.mjs'
import { filesOfTier } from './table.mjs'

/**
 * @typedef {object} Part
 * @property {string} name for `--only`
 * @property {string} what
 * @property {string[]} folders
 * @property {string[][]} [builds] what its tests would otherwise build within their deadlines
 * @property {string[][]} [checks] commands that have no row in table.txt. They belong to the level extended
 */

/** @type {(name: string, ...args: string[]) => string[]} */
export const program = (name, ...args) => [process.execPath, join(root, 'scripts', name), ...args]

/** @type {(...names: string[]) => string[]} */
export const tools = (...names) => [
  pinnedNode,
  '--disable-warning=ExperimentalWarning',
  ...ownProgram('tools/cluster/src/tools/main'),
  ...names,
]

/** Kubernetes, the usual images and the virtual machine. */
export const BUILD_E2E = program('e2e.mjs', '--build')
/** The system of the runner's image, in which some tests run. */
const BUILD_SYSTEM = program('machine.mjs')

const SHARING_A_CLUSTER = filesOfTier('cluster').filter(
  (file) => !FROM_REGISTRY.some((name) => file === `e2e/cluster/${name}.test.ts`),
)
const RUNNER_IMAGES = ['roms', 'windows', 'launcher', 'steam', 'heroic', 'lutris', 'retroarch'].map(
  (name) => `runner-${name}`,
)
/** The modes that `npm run bench` leaves out. */
const COMPARISONS = [
  ['latency', '--peer', 'selkies'],
  ['latency', '--viewer', 'native'],
  ['lines', '--peer', 'selkies'],
  ['fanout', '--peer', 'janus', '--peer', 'livekit'],
]

/** @type {Part[]} */
export const parts = [
  {
    name: 'relays',
    what: 'relays and their mesh, runners, and saved games',
    folders: ['relay', 'streamer', 'gateway', 'view', 'packages'],
    builds: [BUILD_SYSTEM],
  },
  {
    name: 'operator',
    what: 'the operator, the portal and the command nestri, on an API server and on simulated nodes',
    folders: ['operator', 'portal', 'cli', 'tools', 'e2e/simulated'],
    builds: [BUILD_E2E],
  },
  {
    name: 'chart',
    what: 'the chart with Helm 3 and 4, and with checkers of manifests',
    folders: ['e2e/chart'],
    builds: [tools('helm3', 'kubeconform', 'kube-linter', 'kube-score', 'gitops')],
  },
  {
    name: 'rooms',
    what: 'rooms on one machine: clients, real games, the sandbox, routers and proxies, and fuzzing',
    folders: ['local', 'e2e/local', 'e2e/sandbox', 'e2e/friends'],
    builds: [BUILD_SYSTEM],
  },
  {
    name: 'library',
    what: 'the library on one machine, in browsers and with Moonlight; screenshots go to build/screenshots',
    folders: ['e2e/library', 'e2e/moonlight'],
    builds: [BUILD_SYSTEM],
  },
  {
    name: 'gpu',
    what: 'rooms on the test drivers of NVENC and VA-API, and on the virtual GPU',
    folders: ['e2e/gpu', 'e2e/gpu-machine'],
    builds: [BUILD_SYSTEM],
  },
  {
    name: 'cluster',
    what: 'journeys on a real kubelet, and that the operator uses every right that it has',
    folders: ['e2e/cluster'],
    builds: [BUILD_E2E, program('images.mjs', 'gateway', ...RUNNER_IMAGES), tools('prometheus-operator', 'prometheus')],
    // An unused right shows only after all of these have run on one cluster.
    checks: [['env', 'NESTRI_E2E_ALL=1', ...program('e2e.mjs', '--only', SHARING_A_CLUSTER.join())]],
  },
  {
    name: 'nodes',
    what: 'three nodes that die, are drained and are cut off during play',
    folders: ['e2e/nodes'],
    builds: [BUILD_E2E],
  },
  {
    name: 'service',
    what: 'the Debian package under a real systemd, Docker, Podman, and half an hour of killed processes',
    folders: ['e2e/service'],
  },
  {
    name: 'systems',
    what: "the README in a new Debian 12 and 13, and apt's simulation of the set-up on desktops",
    folders: ['scripts'],
    checks: [program('fresh-debian.mjs', 'bookworm', 'user')],
  },
  {
    name: 'images',
    what: "the other images' smoke tests, their layers, and their packages for amd64 and arm64",
    folders: [],
    checks: [
      program('images.mjs', '--test', 'nestri', 'gateway', ...RUNNER_IMAGES),
      program('checks/image-layers.mjs'),
      program('checks/image-packages.mjs'),
    ],
  },
  {
    name: 'benches',
    what: 'every benchmark briefly, and an operator with 10,000 rooms; the machine must be idle',
    folders: [],
    checks: [
      ...[[], ...COMPARISONS].map((args) => program('bench.mjs', ...args, '--quick')),
      program('bench.mjs', 'reconcile', '--json', join(root, 'build', 'reconcile.json')),
    ],
  },
]

/**
 * The part that has a file's folder.
 * @param {string} file
 * @returns {Part | undefined}
 */
export function partOf(file) {
  return parts.find(({ folders }) => folders.some((folder) => file.startsWith(`${folder}/`)))
}
