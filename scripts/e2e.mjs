// SPDX-License-Identifier: Apache-2.0
// `npm run e2e`: tests what a cluster is made of (the node, the operator on simulated nodes, the chart), then brings up a real
// Kubernetes with everything on it, runs the journeys of e2e/cluster one after the other, and takes everything away. With
// KUBECONFIG set only the journeys run, against that cluster.

import { mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { setupOrExit } from './setup.mjs'
import { node24, root } from './setup/paths.mjs'
import { affectedBy, changedOrExit } from './test/changed.mjs'
import { runInOrder } from './test/run-in-order.mjs'
import { narrow } from './test/select.mjs'
import { runsInCi } from './test/slow.mjs'

const MINUTE_MS = 60_000
/** All programs of a Kubernetes are compiled in it, where none is in the cache. CI does that at idle priority. */
const TOOLS_WITHIN_MS = 60 * MINUTE_MS
const PARTS_WITHIN_MS = 20 * MINUTE_MS
const PREPARE_WITHIN_MS = 25 * MINUTE_MS
/** What the tests of this tier run; helm3 only in the long run. */
const TOOLS = ['etcd', 'kube-apiserver', 'kube', 'containerd', 'cni', 'runc', 'coredns', 'kwok', 'helm4', 'oras']
const JOURNEYS_WITHIN_MS = 25 * MINUTE_MS
const CLEAN_WITHIN_MS = 5 * MINUTE_MS

/** Journeys in the order in which they are run: first what everything else needs. */
const FOLDER = 'e2e/cluster'
const SUFFIX = '.test.ts'
const found = readdirSync(join(root, FOLDER))
  .filter((file) => file.endsWith(SUFFIX))
  .map((file) => file.slice(0, -SUFFIX.length))
  .sort()
const FIRST = ['play']
/** End or change the operator that the others use. */
const ALONE = ['failures', 'gpu', 'library', 'uninstall', 'upgrade']
/** Looks back at all others. */
const LAST = ['rights']
/** Build much, and leave the cluster changed: they run only by name, as `npm run verify:long` does it. */
const BY_NAME = [
  'from-release',
  'launchers',
  'library-journeys',
  'moonlight',
  'network',
  'nvenc',
  'real-saves',
  'saved-games',
]
/** Show no picture, and wait for the kubelet most of the time: run beside those that share the operator. */
const QUIET = ['wrong-input', 'saves']
const sharing = found.filter((name) => ![...FIRST, ...ALONE, ...LAST, ...BY_NAME].includes(name))
const usual = [...FIRST, ...sharing, ...ALONE, ...LAST]
const journeys = [...usual, ...BY_NAME]
const fileOf = (journey) => `${FOLDER}/${journey}${SUFFIX}`
/** Needs no cluster. */
const MACHINE = 'gpu-machine'

const USAGE = `Usage: npm run e2e -- [--only JOURNEY[,JOURNEY] | --changed [REV] | --ci] [--name NAME] [--keep] [--long] | --build

Starts a Kubernetes on this machine, as root, and runs the journeys of e2e/cluster on it. Without --only, it first tests
the node, the images, the chart and the operator. With KUBECONFIG set, it runs the journeys on that cluster and nothing
else. That cluster must accept images from files (npm run cluster, kind, k3d).

--only JOURNEY  run only these journeys: ${[...journeys, MACHINE].join(', ')}
--changed [REV] run only the tests that changes since REV can affect (default: origin/main)
--ci            leave out the slow tests, as CI does
--name NAME     the cluster's name (default e2e)
--keep          keep the cluster at the end, for the next run
--long          longer deadlines
--build         only build what a run needs: Kubernetes programs and images
--help          this text
`

function wrong(problem) {
  process.stderr.write(`${problem}\n\n${USAGE}`)
  process.exit(64)
}

function parseArguments(args) {
  const options = { long: false, keep: false, build: false, machine: false, name: 'e2e', files: [] }
  const add = (text = '') => {
    for (const one of text.split(',')) {
      const journey = one.replace(`${FOLDER}/`, '').replace(SUFFIX, '')
      if (journey === MACHINE) {
        options.machine = true
        continue
      }
      if (!journeys.includes(journey)) wrong(`"${one}" is not a journey`)
      options.files.push(fileOf(journey))
    }
  }
  for (let index = 0; index < args.length; index += 1) {
    const arg = args[index]
    if (arg === '--help') {
      process.stdout.write(USAGE)
      process.exit(0)
    } else if (['--long', '--keep', '--build'].includes(arg)) options[arg.slice(2)] = true
    else if (arg === '--ci') Object.assign(options, { ci: true, selects: runsInCi })
    else if (arg === '--changed')
      options.selects = affectedBy(changedOrExit(args[index + 1]?.startsWith('-') ? undefined : args[++index], wrong))
    else if (arg === '--only') add(args[++index])
    else if (arg === '--name') options.name = args[++index] ?? wrong('--name wants a name')
    else if (arg.startsWith('-')) wrong(`${arg} is not an option`)
    else add(arg)
  }
  return options
}

function phasesFor({ name, keep, long, files }) {
  const suite = process.env.NESTRI_E2E_SUITE
  const chosen = files.length === 0 ? usual.map(fileOf) : files
  const run = (name, what, group, fileDeadlineMs = 6 * MINUTE_MS) => ({
    name,
    what,
    deadlineMs: Math.max(JOURNEYS_WITHIN_MS, fileDeadlineMs),
    tests: {
      files: group.map(fileOf).filter((file) => chosen.includes(file)),
      beside: QUIET.map(fileOf),
      timeoutMs: 4 * MINUTE_MS,
      fileDeadlineMs,
    },
  })
  const prepare = (command) => [
    node24,
    '--conditions=source',
    '--disable-warning=ExperimentalWarning',
    join(root, 'e2e', 'support', 'cluster', 'prepare-main.ts'),
    command,
    name,
    suite,
  ]
  const clean = { name: 'clean up', what: 'take everything away', deadlineMs: CLEAN_WITHIN_MS }
  return {
    parts: partsOf({ long }),
    prepare: {
      name: 'prepare',
      what: 'cluster, images, chart',
      deadlineMs: PREPARE_WITHIN_MS,
      commands: [prepare('up')],
      isRequired: true,
    },
    journeys: [
      run('play', 'a room is played', FIRST),
      run('journeys', 'journeys that share an operator', sharing),
      run('changes', 'journeys that end or replace it', ALONE),
      run('rights', 'what all of them asked for', LAST),
      run('long', 'journeys that leave the cluster changed', BY_NAME, 45 * MINUTE_MS),
    ].filter(({ tests }) => tests.files.length > 0),
    clean: keep ? undefined : { ...clean, commands: [prepare('down')] },
  }
}

/** Takes longest, and so begins first. */
const RIGHTS = 'e2e/chart/rights.test.ts'
/** Waits for what a node starts and ends. */
const NODE = 'tools/cluster/test/node/node.test.ts'

function toolsOf({ long }) {
  const tools = [node24, '--conditions=source', join(root, 'tools', 'cluster', 'src', 'tools', 'main.ts'), ...TOOLS]
  return {
    name: 'tools',
    what: 'the programs of a Kubernetes are there',
    deadlineMs: TOOLS_WITHIN_MS,
    commands: [[...tools, ...(long ? ['helm3'] : [])]],
  }
}

function imagesOf(what, flags) {
  const images = ['operator', 'relay', 'runner-base', 'runner-demo']
  const commands = [[node24, join(root, 'scripts', 'images.mjs'), ...flags, ...images]]
  return { name: 'images', what, deadlineMs: PREPARE_WITHIN_MS, commands, covers: ['images'] }
}

/** What needs no cluster that others share. */
function partsOf(options) {
  return [
    toolsOf(options),
    {
      name: 'simulated',
      what: 'the operator on simulated nodes, the chart, and the node of this machine',
      deadlineMs: PARTS_WITHIN_MS,
      tests: {
        files: [RIGHTS, 'e2e/simulated/*.test.ts', 'e2e/chart/*.test.ts', NODE],
        timeoutMs: 4 * MINUTE_MS,
        fileDeadlineMs: 15 * MINUTE_MS,
        atOnce: 2,
        beside: [NODE],
      },
    },
    imagesOf('each image does what it is for', ['--test']),
    release,
    machine,
    nodes,
  ]
}

/** Starts a cluster of its own. The other files of its folder are parts of `npm run verify:long`. */
const nodes = {
  name: 'nodes',
  what: "three nodes, of which the relay's dies",
  deadlineMs: PARTS_WITHIN_MS,
  tests: { files: ['e2e/nodes/relay.test.ts'], timeoutMs: 8 * MINUTE_MS, fileDeadlineMs: 11 * MINUTE_MS },
}

/** Its images have a few files, so that it takes seconds. */
const release = {
  name: 'release',
  what: 'a release is published, and installed from there',
  deadlineMs: PARTS_WITHIN_MS,
  tests: { files: ['scripts/release/journey.mjs'], timeoutMs: 5 * MINUTE_MS, fileDeadlineMs: 8 * MINUTE_MS },
}

/** The runner's image on a virtual GPU. Emulated, so that everything in it takes ten times as long. */
const machine = {
  name: MACHINE,
  what: 'a room in a machine with a GPU, played from outside',
  deadlineMs: PREPARE_WITHIN_MS,
  tests: { files: [`e2e/${MACHINE}/*.test.ts`], timeoutMs: 8 * MINUTE_MS, fileDeadlineMs: 10 * MINUTE_MS },
}

/** What the machine is made of. */
const machineFiles = {
  name: MACHINE,
  what: 'its disk is made',
  deadlineMs: PREPARE_WITHIN_MS,
  commands: [[node24, join(root, 'scripts', 'machine.mjs')]],
}

async function main(options) {
  const startedMs = Date.now()
  await setupOrExit('node')
  mkdirSync(join(root, 'build'), { recursive: true })
  process.env.NESTRI_E2E_SUITE = join(root, 'build', `e2e-${options.name}.json`)
  // What was used can be compared with what was granted only where everything was run.
  if (options.files.length === 0 && options.selects === undefined) process.env.NESTRI_E2E_ALL = '1'
  const phases = phasesFor(options)
  const select = (list) => narrow(list, options.selects ?? (() => true))
  const [parts, onCluster] = [select(before(phases.parts, options)), select(phases.journeys)]
  const needsCluster = onCluster.length > 0 && !options.build && !(options.machine && options.files.length === 0)
  if (!needsCluster && parts.every(({ name }) => name === 'tools')) {
    process.stdout.write('the change affects no test of npm run e2e\n')
    return
  }
  await setupOrExit('test')
  await setupOrExit('cluster')
  const chosen = needsCluster ? [...parts, phases.prepare, ...onCluster] : parts
  const cleanUp = needsCluster ? phases.clean : undefined
  const again = (name) => {
    const only = name === MACHINE ? [MACHINE] : onCluster.find((phase) => phase.name === name)?.tests.files
    return only === undefined ? 'npm run e2e' : `npm run e2e -- --only ${only.join()}`
  }
  // Each phase has its own files.
  process.exit(await runInOrder(chosen, { ...options, files: [] }, { startedMs, again, cleanUp }))
}

/** What is run without a cluster. */
function before(parts, options) {
  if (options.build) return [toolsOf(options), imagesOf('they are built', []), machineFiles]
  if (options.machine) return [machine]
  return options.files.length === 0 && (process.env.KUBECONFIG ?? '') === '' ? parts : []
}

await main(parseArguments(process.argv.slice(2)))
