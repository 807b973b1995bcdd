// SPDX-License-Identifier: Apache-2.0
// `npm run bench`: prepares the machine, runs every bench, writes bench/results/ and renders docs/benchmarks.md.
// `npm run bench:latency` and so on: one bench with options of its own. Runs on Node 18 or newer.

import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setupOrExit } from './setup.mjs'
import { compileCache, pinnedNode, root } from './setup/paths.mjs'
import { MEDIA, stepsFor } from './test/phases.mjs'

/** Each with the steps of the set-up whose results it uses, beside packages. */
const BUILDS = {
  latency: [...MEDIA, 'window'],
  sessions: MEDIA,
  starts: MEDIA,
  roms: MEDIA,
  codecs: MEDIA,
  encoders: ['addon'],
  renditions: MEDIA,
  desktops: MEDIA,
  card: MEDIA,
  sandbox: MEDIA,
  fanout: MEDIA,
  hop: MEDIA,
  lines: MEDIA,
  socket: MEDIA,
  moonlight: [...MEDIA, 'window', 'gateway'],
  portal: MEDIA,
  phones: MEDIA,
  windows: MEDIA,
  saves: [],
  backup: [],
  checkpoints: ['addon'],
  scan: MEDIA,
  collection: ['go-modules', 'api-server'],
  waits: [...MEDIA, 'go-modules', 'api-server'],
  reconcile: ['go-modules', 'api-server'],
  directory: MEDIA,
}
const BENCHES = Object.keys(BUILDS)
/** The reports that README.md quotes, each with its bench and options. They must come from one commit on one machine. */
const README_REPORTS = {
  roms: ['roms'],
  rooms: ['latency', '--peer', 'selkies'],
  peers: ['fanout', '--peer', 'janus', '--peer', 'livekit'],
  latency: ['latency', '--seconds', '6', '--warmup', '6'],
  sessions: ['sessions'],
  reconcile: ['reconcile'],
}
const USAGE = `usage: npm run bench            run ${BENCHES.join(', ')}, write bench/results/*.json, render docs/benchmarks.md
       npm run bench -- --quick  check in about 15 minutes that all of them run; writes nothing
       npm run bench -- --readme record only the figures of README.md, with Selkies, Janus and LiveKit beside them
       npm run bench:NAME -- [--json FILE] [--help] ...
`

/** Runs NAME.ts or NAME/main.ts of bench/src to its end; resolves with its exit code. */
function runProgram(name, args) {
  const path = join(root, 'bench', 'src', name)
  const env = { NODE_COMPILE_CACHE: compileCache, ...process.env }
  const command = ['--conditions=source', existsSync(`${path}.ts`) ? `${path}.ts` : join(path, 'main.ts'), ...args]
  const child = spawn(pinnedNode, command, { stdio: 'inherit', env })
  // The terminal's Ctrl-C reaches the bench too, which ends its programs; we only wait for it.
  process.on('SIGINT', () => undefined)
  process.on('SIGTERM', () => child.kill('SIGTERM'))
  return new Promise((resolve) => child.on('close', (code, signal) => resolve(signal === null ? code : 1)))
}

async function runOrExit(name, args) {
  const code = await runProgram(name, args)
  if (code !== 0) process.exit(code)
}

async function main([name, ...args]) {
  const all = name === undefined || name.startsWith('-')
  const options = all ? process.argv.slice(2) : args
  if ((all && options.includes('--help')) || !(all || BENCHES.includes(name))) {
    process.stdout.write(USAGE)
    process.exit(options.includes('--help') ? 0 : 64)
  }
  // Whoever only asks needs nothing built.
  if (options.includes('--help')) await setupOrExit('node')
  else await setupOrExit('test', { only: stepsFor((all ? BENCHES : [name]).map((one) => ({ builds: BUILDS[one] }))) })
  await (all ? runAll(options) : runOrExit(name, options))
}

async function runAll(options) {
  const quick = options.includes('--quick')
  const shared = options.filter((option) => option !== '--readme')
  const reports = options.includes('--readme') ? Object.entries(README_REPORTS) : BENCHES.map((one) => [one, [one]])
  for (const [report, [bench, ...own]] of reports) {
    const json = join(root, 'bench', 'results', `${report}.json`)
    await runOrExit(bench, [...own, ...shared, ...(quick ? [] : ['--json', json])])
  }
  if (!quick) await runOrExit('render', [])
}

await main(process.argv.slice(2))
