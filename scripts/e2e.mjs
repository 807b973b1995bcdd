// SPDX-License-Identifier: Apache-2.0
// `npm run e2e`: tests what a cluster is made of (the node, the operator on simulated nodes, the chart), then brings up a real
// Kubernetes with everything on it, runs the journeys of e2e/cluster one after the other, and takes everything away. With
// KUBECONFIG set only the journeys run, against that cluster.

import { mkdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { setupOrExit } from './setup.mjs'
import { pinnedNode, root } from './setup/paths.mjs'
import { affectedBy, changedOrExit, omissions } from './test/changed.mjs'
import { runInOrder } from './test/run-in-order.mjs'
import { narrow } from './test/select.mjs'
import { FROM_REGISTRY, runsInCi } from './test/slow.mjs'
import { filesOfTier, filesWith, rowOf } from './test/table.mjs'

const MINUTE_MS = 60_000
/** All programs of a Kubernetes are compiled in it, where none is in the cache. CI does that at idle priority. */
const TOOLS_WITHIN_MS = 60 * MINUTE_MS
const PARTS_WITHIN_MS = 20 * MINUTE_MS
const PREPARE_WITHIN_MS = 25 * MINUTE_MS
/** What the tests of this tier run; helm3 only in the long run. */
const TOOLS = 'etcd kube-apiserver kube test-drivers containerd cni runc coredns kwok helm4 kube-router'.split(' ')
const JOURNEYS_WITHIN_MS = 25 * MINUTE_MS
const CLEAN_WITHIN_MS = 5 * MINUTE_MS

/** Journeys in the order in which they are run: first what everything else needs. */
const FOLDER = 'e2e/cluster'
const SUFFIX = '.test.ts'
const journeysWith = (columns) => filesWith({ tier: 'cluster', ...columns }).map((file) => basename(file, SUFFIX))
const found = journeysWith({})
const FIRST = ['play']
/** End or change the operator that the others use, or measure pauses that another room's start would lengthen. */
const ALONE = ['failures', 'gpu', 'library', 'mesh-failover', 'uninstall', 'upgrade']
/** Looks back at all others. */
const LAST = ['rights']
/** Build much, and leave the cluster changed: they run only by name, as `npm run verify:long` does it. */
const named = journeysWith({ isNamed: true })
const sharing = found.filter((name) => ![...FIRST, ...ALONE, ...LAST, ...named, ...FROM_REGISTRY].includes(name))
const usual = [...FIRST, ...sharing, ...ALONE, ...LAST]
const journeys = [...usual, ...named, ...FROM_REGISTRY]
const fileOf = (journey) => `${FOLDER}/${journey}${SUFFIX}`
/** Needs no cluster. */
const MACHINE = 'gpu-machine'
/** Needs only a control plane. */
const CHART = 'chart'

const USAGE = `Usage: npm run e2e -- [--only JOURNEY[,JOURNEY] | --changed [REV] [--slow] | --ci | --beyond-ci]
                     [--also JOURNEY[,JOURNEY]] [--name NAME] [--keep] [--long] | --build [--ci]

Starts a Kubernetes on this machine, as root, and runs the journeys of e2e/cluster on it. Without --only, it first tests
the node, the images, the chart and the operator. With KUBECONFIG set, it runs the journeys on that cluster and nothing
else. That cluster must accept images from files (npm run cluster, kind, k3d). The journeys install and upgrade-page
change the node, so they need KUBECONFIG unset.

--only JOURNEY  run only these journeys: ${[...journeys, MACHINE, CHART].join(', ')}
--changed [REV] run only the tests that changes since REV can affect (default: origin/main)
--slow          with --changed: also run the slow tests
--ci            leave out the slow tests, as CI does
--beyond-ci     run only the slow tests
--also JOURNEY  add journeys that otherwise run only by name
--name NAME     the cluster's name (default e2e)
--keep          keep the cluster at the end, for the next run
--long          longer deadlines
--build         only build what a run needs: Kubernetes programs and images. With --ci: only what CI needs
--help          this text
`

function wrong(problem) {
  process.stderr.write(`${problem}\n\n${USAGE}`)
  process.exit(64)
}

function parseArguments(args) {
  const options = { long: false, keep: false, build: false, apart: [], name: 'e2e', files: [], also: [], notes: [] }
  const add = (text = '', files = options.files) => {
    for (const one of text.split(',')) {
      const journey = one.replace(`${FOLDER}/`, '').replace(SUFFIX, '')
      if (journey === MACHINE || journey === CHART) {
        options.apart.push(journey)
        continue
      }
      if (!journeys.includes(journey)) wrong(`"${one}" is not a journey`)
      files.push(fileOf(journey))
    }
  }
  for (let index = 0; index < args.length; index += 1) {
    const arg = args[index]
    if (arg === '--help') {
      process.stdout.write(USAGE)
      process.exit(0)
    } else if (['--long', '--keep', '--build', '--slow'].includes(arg)) options[arg.slice(2)] = true
    else if (arg === '--ci') Object.assign(options, { isCi: !process.env.KUBECONFIG, selects: runsInCi })
    else if (arg === '--beyond-ci') options.selects = (file) => !runsInCi(file)
    else if (arg === '--changed')
      options.changed = changedOrExit(args[index + 1]?.startsWith('-') ? undefined : args[++index], wrong)
    else if (arg === '--only') add(args[++index])
    else if (arg === '--also') add(args[++index], options.also)
    else if (arg === '--name') options.name = args[++index] ?? wrong('--name wants a name')
    else if (arg.startsWith('-')) wrong(`${arg} is not an option`)
    else add(arg)
  }
  return options
}

/** Adds what `--changed` selects, and what it has to say about the rest. */
function withChanges(options) {
  const { changed } = options
  if (changed === undefined) return options.slow ? wrong('--slow needs --changed') : options
  const slow = options.slow || options.long
  return { ...options, selects: affectedBy(changed, { slow }), notes: omissions(changed, { slow }) }
}

function phasesFor({ name, keep, long, files, also }) {
  const suite = process.env.NESTRI_E2E_SUITE
  const isDisposable = !keep && !process.env.KUBECONFIG
  const byDefault = [...usual, ...(isDisposable ? FROM_REGISTRY : [])].map(fileOf)
  const chosen = [...(files.length === 0 ? byDefault : files), ...also]
  const run = (name, what, group, fileDeadlineMs = 6 * MINUTE_MS) => ({
    name,
    what,
    deadlineMs: Math.max(JOURNEYS_WITHIN_MS, fileDeadlineMs),
    tests: {
      files: group.map(fileOf).filter((file) => chosen.includes(file)),
      beside: found.map(fileOf).filter((file) => !rowOf(file).needsIdle),
      timeoutMs: 4 * MINUTE_MS,
      fileDeadlineMs,
    },
  })
  const prepare = (command) => [
    pinnedNode,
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
      {
        ...run('long', 'journeys that leave the cluster changed', named, 45 * MINUTE_MS),
        ...(also.length > 0 && { options: { long: true } }),
      },
      run('registry', 'the install and the upgrade of the manual', FROM_REGISTRY, 30 * MINUTE_MS),
    ].filter(({ tests }) => tests.files.length > 0),
    clean: keep ? undefined : { ...clean, commands: [prepare('down')] },
  }
}

/** Waits for what a node starts and ends. */
const NODE = 'tools/cluster/test/node/node.test.ts'

function toolsOf({ long }) {
  const tools = [pinnedNode, '--conditions=source', join(root, 'tools', 'cluster', 'src', 'tools', 'main.ts'), ...TOOLS]
  return {
    name: 'tools',
    what: 'the programs of a Kubernetes are there',
    deadlineMs: TOOLS_WITHIN_MS,
    commands: [[...tools, ...(long ? ['helm3'] : [])]],
  }
}

function imagesOf(what, flags) {
  const images = ['operator', 'relay', 'runner-base', 'runner-demo']
  const commands = [[pinnedNode, join(root, 'scripts', 'images.mjs'), ...flags, ...images]]
  return { name: 'images', what, deadlineMs: PREPARE_WITHIN_MS, commands, covers: ['images'] }
}

/** What needs no cluster that others share. */
function partsOf(options) {
  return [
    toolsOf(options),
    simulated,
    { ...imagesOf('each image does what it is for', ['--test']), timedAs: 'images' },
    release,
    machine,
    nodes,
  ]
}

const simulated = {
  name: 'simulated',
  what: 'the operator on simulated nodes, the chart, and the node of this machine',
  deadlineMs: PARTS_WITHIN_MS,
  tests: {
    files: filesOfTier('simulated'),
    timeoutMs: 4 * MINUTE_MS,
    fileDeadlineMs: 15 * MINUTE_MS,
    atOnce: 2,
    beside: [NODE],
  },
}

const chart = {
  ...simulated,
  name: CHART,
  what: 'the chart, as Helm renders and installs it',
  tests: { ...simulated.tests, files: simulated.tests.files.filter((file) => file.startsWith('e2e/chart/')) },
}

/** Starts a cluster of its own. The other files of its folder are parts of `npm run verify:long`. */
const nodes = {
  name: 'nodes',
  what: "three nodes, of which the relay's dies",
  deadlineMs: PARTS_WITHIN_MS,
  tests: {
    files: filesOfTier('nodes'),
    timeoutMs: 8 * MINUTE_MS,
    fileDeadlineMs: 11 * MINUTE_MS,
  },
}

/** Its images have a few files, so that it takes seconds. */
const release = {
  name: 'release',
  what: 'a release is published, and installed from there',
  deadlineMs: PARTS_WITHIN_MS,
  tests: { files: filesOfTier('release'), timeoutMs: 5 * MINUTE_MS, fileDeadlineMs: 8 * MINUTE_MS },
}

/** The runner's image on a virtual GPU. Emulated, so that everything in it takes ten times as long. */
const machine = {
  name: MACHINE,
  what: 'a room in a machine with a GPU, played from outside',
  deadlineMs: PREPARE_WITHIN_MS,
  tests: { files: filesOfTier(MACHINE), timeoutMs: 8 * MINUTE_MS, fileDeadlineMs: 10 * MINUTE_MS },
}

/** What the machine is made of. */
const machineFiles = {
  name: MACHINE,
  what: 'its disk is made',
  deadlineMs: PREPARE_WITHIN_MS,
  commands: [[pinnedNode, join(root, 'scripts', 'machine.mjs')]],
  covers: filesOfTier(MACHINE),
}

/** What the journeys of FROM_REGISTRY would otherwise build within their deadlines. */
function registryImages({ build, files, keep }) {
  const isChosen = files.length === 0 ? !keep : FROM_REGISTRY.some((name) => files.includes(fileOf(name)))
  if (!build && (!isChosen || process.env.KUBECONFIG)) return []
  const { commit } = JSON.parse(readFileSync(join(root, 'e2e', 'released', 'releases.json'), 'utf8')).at(-1)
  const phase = (name, what, journeys, script, argument) => ({
    name,
    what,
    deadlineMs: PREPARE_WITHIN_MS,
    commands: [[pinnedNode, join(root, 'scripts', script), argument]],
    covers: journeys.map(fileOf),
  })
  return [
    phase('more images', 'for a GPU', FROM_REGISTRY, 'images.mjs', 'runner-common'),
    phase('old images', "the last release's", ['upgrade-page'], 'released-images.mjs', commit),
  ]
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
  const needsCluster =
    onCluster.length > 0 && !options.build && !(options.apart.length > 0 && options.files.length === 0)
  if (!needsCluster && parts.every(({ name }) => name === 'tools')) {
    process.stdout.write(['the change selects no test of npm run e2e', ...options.notes, ''].join('\n'))
    return
  }
  if (parts.length === 0 && process.getuid() !== 0 && !process.env.KUBECONFIG) {
    process.stderr.write('the journeys start a cluster, which needs root; or set KUBECONFIG to use your own\n')
    process.exit(1)
  }
  await setupOrExit('test')
  await setupOrExit('cluster')
  // Otherwise a first run with --only would have to compile Kubernetes within the deadline of `prepare`.
  const first = parts.length === 0 && !process.env.KUBECONFIG ? [toolsOf(options)] : parts
  const chosen = needsCluster ? [...first, ...select(registryImages(options)), phases.prepare, ...onCluster] : parts
  const cleanUp = needsCluster ? phases.clean : undefined
  const again = (name) => {
    const only = [MACHINE, CHART].includes(name) ? [name] : onCluster.find((phase) => phase.name === name)?.tests.files
    return only === undefined ? 'npm run e2e' : `npm run e2e -- --only ${only.join()}`
  }
  // Each phase has its own files.
  process.exit(await runInOrder(chosen, { ...options, files: [] }, { startedMs, again, cleanUp, notes: options.notes }))
}

/** What is run without a cluster. */
function before(parts, options) {
  if (options.build) return [toolsOf(options), imagesOf('they are built', []), machineFiles, ...registryImages(options)]
  if (options.apart.length > 0)
    return options.apart.flatMap((name) => (name === CHART ? [toolsOf(options), chart] : machine))
  if (options.files.length > 0 || (process.env.KUBECONFIG ?? '') !== '') return []
  return parts
}

await main(withChanges(parseArguments(process.argv.slice(2))))
