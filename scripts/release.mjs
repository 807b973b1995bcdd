// SPDX-License-Identifier: Apache-2.0
// `npm run release`: makes a release and publishes it where a registry is named. Runs on Node 18 or newer.

import { relative } from 'node:path'
import { readManifest } from './package/pack.mjs'
import { describePlan, openRegistry } from './release/plan.mjs'
import { readArguments, USAGE } from './release/options.mjs'
import { makeRelease } from './release/release.mjs'
import { orExplain, setupOrExit } from './setup.mjs'
import { Progress } from './setup/progress.mjs'

function printSummary({ wishes, manifest, registry, leftOut }, folder) {
  const lines = [`${manifest.version} is in ${relative(process.env.INIT_CWD ?? process.cwd(), folder)}`]
  if (registry === undefined) lines.push('Nothing was published: no --registry was given.')
  else lines.push(`and published in ${registry.address}`)
  if (registry !== undefined && wishes.files) {
    lines.push(`  helm install nestri oci://${registry.address}/charts/nestri --version ${manifest.version}`)
  }
  if (leftOut.length > 0) lines.push('', 'Left out:', ...leftOut.map((one) => `  ${one}`))
  process.stdout.write(`\n${lines.join('\n')}\n`)
}

async function work(wishes) {
  const progress = new Progress()
  const release = { wishes, manifest: await readManifest(), progress, leftOut: [] }
  release.registry = await openRegistry(release)
  if (wishes.dryRun) {
    process.stdout.write(await describePlan(release))
    return
  }
  printSummary(release, await makeRelease(release))
}

async function main(args) {
  let wishes
  try {
    wishes = readArguments(args)
  } catch (error) {
    process.stderr.write(`${error.message}\n\n${USAGE}`)
    process.exit(64)
  }
  if (wishes.help) {
    process.stdout.write(USAGE)
    return
  }
  await setupOrExit('node')
  await orExplain(() => work(wishes), 'release')
}

await main(process.argv.slice(2))
