// SPDX-License-Identifier: Apache-2.0
// Prepares journeys, or takes away what was prepared: `up NAME FILE` brings up a cluster (or takes the one of KUBECONFIG),
// builds and loads the images, installs the chart and describes it all in FILE; `down NAME FILE` undoes it.

import { readFile, rm, writeFile } from 'node:fs/promises'
import { clusterTarget, downCluster } from '@nestri/cluster'
import { buildImages, clientsFor, IMAGES, loadBuilt } from '@nestri/deploy'
import { runApp } from '@nestri/runtime'
import { ROOT } from '../config.ts'
import { install, isInstalled, openSuite, OPERATOR_NAMESPACE } from './suite.ts'
import type { SuiteFile } from './suite.ts'

const [command = '', name = '', file = ''] = process.argv.slice(2)
const startedMs = performance.now()

function log(line: string): void {
  console.log(`${((performance.now() - startedMs) / 1000).toFixed(1).padStart(6)} s  ${line}`)
}

async function up(signal: AbortSignal): Promise<void> {
  // The programs of the cluster are compiled while packages for images are downloaded, and the other way round.
  const [target, built] = await Promise.all([
    clusterTarget({ name, log, signal, devicePlugin: true, dra: true, audit: true }),
    buildImages(`${ROOT}scripts/images.mjs`, IMAGES, log, signal),
  ])
  log(target.own ? `the cluster ${name} is up` : `using the cluster of ${target.kubeconfig}`)
  // One that is up already may have been made without them.
  await target.cluster?.startDevicePlugin()
  await target.cluster?.startDraDriver()
  const [{ programs }, images] = await Promise.all([clientsFor(target, log, signal), loadBuilt(target, built, signal)])
  log('the images are loaded')
  const suite: SuiteFile = {
    kubeconfig: target.kubeconfig,
    cluster: target.cluster?.name ?? '',
    own: target.own,
    nodeAddress: target.nodeAddress,
    programs,
    images,
  }
  await writeFile(file, JSON.stringify(suite))
  await install(await openSuite(file))
  log('the chart is installed')
}

async function down(): Promise<void> {
  const text = await readFile(file, 'utf8').catch(() => '')
  const suite = text === '' ? undefined : (JSON.parse(text) as SuiteFile)
  if (suite?.own === false) {
    const { helm, kubectl, ...rest } = await openSuite(file)
    const all = { helm, kubectl, ...rest }
    if (await isInstalled(all)) await helm.run(['uninstall', 'nestri', '--namespace', OPERATOR_NAMESPACE, '--wait'])
    await kubectl.run(['delete', 'namespace', OPERATOR_NAMESPACE, '--ignore-not-found'])
    log('the chart is uninstalled; the definitions of rooms and relays stay')
  } else if ((process.env['KUBECONFIG'] ?? '') === '' && (await downCluster(name))) log(`the cluster ${name} is gone`)
  await rm(file, { force: true })
}

await runApp({ name: 'e2e', logLevel: 'warn' }, async ({ signal }) => {
  await (command === 'up' ? up(signal) : down())
})
