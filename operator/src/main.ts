// SPDX-License-Identifier: Apache-2.0
// The operator's entry point. Without a command it runs operator.ts, which turns NestriRoom and NestriRelay resources
// into running rooms and relays. The same image also runs the commands in USAGE.

import { setFlagsFromString } from 'node:v8'
import { ExitError, isInDist, ownProgram, runApp, systemClock } from '@nestri/runtime'
import type { App } from '@nestri/runtime'
import { HOME_JOB_PORT } from './api/home-jobs.ts'
import { commandLine, readConfig } from './config.ts'
import type { OperatorConfig } from './config.ts'
import { findCluster } from './kube/kube-config.ts'
import { createKube } from './kube/kube.ts'
import { PolicyProbe } from './policy-probe.ts'
import { printAnswer, printHostLink } from './portal/control.ts'
import { readSelfTestArguments, selfTest } from './self-test.ts'

/** Exit status for a wrong command line: EX_USAGE of sysexits.h. */
const EXIT_USAGE = 64

const USAGE = `Usage: operator [self-test [--namespace NAME] [--relay NAME] [--timeout-seconds N] [--pod-ip ADDRESS]]
       operator policy-probe ADDRESS
       operator portal RELAY
       operator host-link
       operator maintenance REQUEST
       operator invite REQUEST
       operator home-job FOLDER TOKEN_HASH
       operator result-files FOLDER TOKEN_HASH
       operator copy-saves FOLDER COVER ROOM
       operator collect-files JOB
       operator scan FOLDER TOKEN_HASH [ADDRESS]
       operator backup FOLDER CRONJOB KEEP

Runs the NestriRoom and NestriRelay resources of a cluster. It finds the cluster by KUBECONFIG, the pod's service account
or ~/.kube/config, and takes its settings from environment variables (docs/configuration.md).

  self-test   start a room with a test pattern, wait until it streams, and delete it. With --pod-ip, the address of
              the pod in which this runs, also check that the room's network policy blocks its game from that pod
  policy-probe in a pod that the operator starts: find out whether a network policy keeps another pod from ADDRESS
  portal      serve the game library of the NestriRelay RELAY in NESTRI_NAMESPACE
  host-link   in the portal's container: print a link that signs the host in, once
  maintenance in the portal's container: pass on the JSON of nestri close or nestri open
  invite      in the portal's container: pass on the JSON of nestri invite
  home-job    in a pod that the operator starts: let the portal work on the saved games in FOLDER
  result-files in a pod that the operator starts: keep testers' files in FOLDER for the portal
  collect-files in a tester's pod: when it is stopped, send the files that the JSON names to the portal
  copy-saves  in a runner's pod: copy the saved games in FOLDER, and fill COVER, which then hides the copies
  scan        in a pod that the operator starts: list the ROMs in FOLDER for a NestriCollection
  backup      in a pod of the chart's CRONJOB: back up NESTRI_NAMESPACE into FOLDER, and keep the newest KEEP files
`

async function runHomeJob([home, tokenHash]: readonly string[], { signal, log }: App): Promise<void> {
  if (!home || !tokenHash) throw new ExitError(EXIT_USAGE, `home-job needs a folder and a token's hash\n\n${USAGE}`)
  const { serveHome } = await import('./portal/home-job-http.ts')
  await serveHome({ home, tokenHash, listen: { port: HOME_JOB_PORT }, signal, log })
}

async function runResultFiles([folder, tokenHash]: readonly string[], { signal, log }: App): Promise<void> {
  if (!folder || !tokenHash)
    throw new ExitError(EXIT_USAGE, `result-files needs a folder and a token's hash\n\n${USAGE}`)
  const { serveResults } = await import('./result-files/http.ts')
  await serveResults(folder, { tokenHash, listen: { port: HOME_JOB_PORT }, signal, log })
}

async function runCollectFiles([job]: readonly string[], app: App): Promise<void> {
  if (!job) throw new ExitError(EXIT_USAGE, `collect-files needs a job\n\n${USAGE}`)
  const { runCollector } = await import('./collect-files.ts')
  await runCollector(job, app)
}

async function runPolicyProbe([address]: readonly string[], { signal }: App): Promise<void> {
  if (!address) throw new ExitError(EXIT_USAGE, `policy-probe needs the pod's address\n\n${USAGE}`)
  await using probe = await PolicyProbe.listen(address)
  await probe.verify(signal)
}

async function runCopySaves([home, cover, room]: readonly string[], { signal, log }: App): Promise<void> {
  if (!home || !cover || !room) throw new ExitError(EXIT_USAGE, `copy-saves needs two folders and a room\n\n${USAGE}`)
  const [{ sessionIn }, { copySaves }] = await Promise.all([import('@nestri/homes'), import('./copy-saves.ts')])
  // oxlint-disable-next-line node/no-process-env -- the pod's runner gets its session in the same variable
  await copySaves({ home, cover, room, session: sessionIn(process.env), signal, log })
}

async function passOn(command: 'maintenance' | 'invite', [request]: readonly string[]): Promise<void> {
  if (request === undefined) throw new ExitError(EXIT_USAGE, `${command} needs a request\n\n${USAGE}`)
  await printAnswer(command, request)
}

/** Backups belong to cli/, which imports the operator and is in its image. */
function becomeBackup(args: readonly string[]): void {
  const program = isInDist(import.meta.url)
    ? '../../../cli/dist/src/cluster/scheduled-main'
    : '../../cli/src/cluster/scheduled-main'
  process.execve?.(process.execPath, [
    process.execPath,
    ...process.execArgv,
    ownProgram(program, import.meta.url),
    ...args,
  ])
}

/** What the operator's own pods and init containers run. */
const HELPERS = new Map<string | undefined, (args: readonly string[], app: App) => Promise<void>>([
  ['home-job', runHomeJob],
  ['policy-probe', runPolicyProbe],
  ['copy-saves', runCopySaves],
  ['collect-files', runCollectFiles],
  ['result-files', runResultFiles],
])

/** Runs the command that the command line names, or the operator if it names none. */
async function main(app: App, config: OperatorConfig): Promise<void> {
  const { signal, log } = app
  const [command, ...args] = commandLine()
  if (command === '--help' || command === 'help') {
    process.stdout.write(USAGE)
    return
  }
  if (command === 'host-link') return await printHostLink()
  if (command === 'maintenance' || command === 'invite') return await passOn(command, args)
  const helper = HELPERS.get(command)
  if (helper !== undefined) return await helper(args, app)
  if (command === 'scan') {
    const [volume, tokenHash, address] = args
    if (!volume || !tokenHash) throw new ExitError(EXIT_USAGE, `scan needs a folder and a token's hash\n\n${USAGE}`)
    const { serveScanner } = await import('./collection/scanner-server.ts')
    return await serveScanner({ volume, tokenHash, address, signal, log })
  }
  if (command === 'portal') {
    if (args[0] === undefined) throw new ExitError(EXIT_USAGE, `portal needs the name of a NestriRelay\n\n${USAGE}`)
    const { runPortal } = await import('./portal/run.ts')
    return await runPortal(args[0], config, await findCluster(config.access), app)
  }
  if (command === 'backup') return becomeBackup(args)
  if (command === 'self-test') {
    const access = await findCluster(config.access)
    const options = readSelfTestArguments(args)
    await using kube = createKube({ access, userAgent: 'nestri-self-test', log })
    return await selfTest(kube.client, options, { log, signal })
  }
  if (command !== undefined) throw new ExitError(EXIT_USAGE, `"${command}" is not a command\n\n${USAGE}`)
  const access = await findCluster(config.access)
  // Loaded on demand, because a game's start waits for copy-saves.
  const { runOperator } = await import('./operator.ts')
  await runOperator(
    {
      config,
      access,
      log,
      clock: systemClock,
      onListening: (ports) => log.info({ ...ports, identity: config.identity }, 'operator started'),
    },
    signal,
  )
}

// Each update of a cached object turns its previous version into garbage. By default, V8 would let the heap grow to
// several times the size of the caches before it collects that garbage.
setFlagsFromString('--heap-growing-percent=30')

// runApp needs the log level from the configuration. An error in the configuration is thrown later, inside runApp,
// which reports it and sets the exit status.
let config: OperatorConfig | undefined
let configError: unknown
try {
  config = readConfig()
} catch (error) {
  configError = error
}
await runApp(
  {
    name: commandLine()[0] === 'portal' ? 'portal' : 'operator',
    logLevel: config?.settings.verbose === true ? 'debug' : 'info',
  },
  async (app) => {
    if (config === undefined) throw configError
    await main(app, config)
  },
)
