// SPDX-License-Identifier: Apache-2.0
// `npm run images`: builds the container images, writes their archives, tests and publishes them. Runs on Node 18 or newer.

import { copyFile, mkdir } from 'node:fs/promises'
import { basename, join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { orExplain, setupOrExit } from './setup.mjs'
import { cacheRoot } from './setup/paths.mjs'
import { duration, Progress } from './setup/progress.mjs'
import { imageNamed, images, usualNames } from './images/catalog.mjs'
import { engineNames, pushImage } from './images/engine.mjs'
import { ensureImage, ensureImages, openWorkshop } from './images/ensure.mjs'

const USAGE = `usage: npm run images -- [NAME ...] [OPTION ...]

Builds container images as localhost/nestri/NAME:VERSION, with their archives in ${join(cacheRoot(), 'images')}.
Without names: ${usualNames.join(', ')}.

${images.map(({ name, what }) => `  ${name.padEnd(18)}${what}`).join('\n')}

  --engine NAME        ${engineNames.join(', ')}; else the first of them that works
  --base FROM          registry: Debian's images; local: made by debootstrap (what buildah does by default)
  --build-arg NAME=V   a build argument, may be repeated
  --fresh              builds again, with the newest Debian packages
  --archive FOLDER     copies the archives there as well
  --test               starts each image that has a smoke test, and looks at what it does
  --push REGISTRY      sends the images to REGISTRY/NAME:VERSION, e.g. registry.example.org/games
  --plain-http         the registry speaks HTTP (podman, buildah)
  --json               prints what was made as JSON on standard output
`

const OPTIONS = {
  engine: { type: 'string' },
  base: { type: 'string' },
  'build-arg': { type: 'string', multiple: true, default: [] },
  fresh: { type: 'boolean', default: false },
  archive: { type: 'string' },
  test: { type: 'boolean', default: false },
  push: { type: 'string' },
  'plain-http': { type: 'boolean', default: false },
  json: { type: 'boolean', default: false },
  help: { type: 'boolean', default: false },
}

/** What the command line asks for. */
function readArguments(args) {
  const { values, positionals } = parseArgs({ args, options: OPTIONS, allowPositionals: true })
  if (values.engine !== undefined && !engineNames.includes(values.engine)) {
    throw new RangeError(`--engine ${values.engine} is not one of ${engineNames.join(', ')}`)
  }
  if (values.base !== undefined && !['registry', 'local'].includes(values.base)) {
    throw new RangeError(`--base ${values.base} is not one of registry, local`)
  }
  const buildArgs = values['build-arg'].map((text) => {
    const [, name, value] = /^([A-Za-z_]\w*)=(.*)$/s.exec(text) ?? []
    if (name === undefined) throw new RangeError(`--build-arg ${text} is not NAME=VALUE`)
    return [name, value]
  })
  const names = positionals.length > 0 ? [...new Set(positionals)] : usualNames
  for (const name of names) imageNamed(name)
  return { ...values, names, args: Object.fromEntries(buildArgs) }
}

function table(made) {
  const rows = made.map(({ name, ref, sizeBytes, tookMs, isCached }) => [
    name,
    ref,
    `${Math.round(sizeBytes / 1e6)} MB`,
    isCached ? 'cached' : duration(tookMs),
  ])
  const widths = ['image', 'reference', 'size', 'time'].map((title, at) =>
    Math.max(title.length, ...rows.map((row) => row[at].length)),
  )
  const line = (cells) =>
    cells
      .map((cell, at) => cell.padEnd(widths[at]))
      .join('  ')
      .trimEnd()
  return `${[['image', 'reference', 'size', 'time'], ...rows].map(line).join('\n')}\n`
}

async function copyArchives(made, folder) {
  await mkdir(folder, { recursive: true })
  for (const { archive } of made) await copyFile(archive, join(folder, basename(archive)))
}

async function push(options, progress) {
  const workshop = await openWorkshop(options.names, { ...options, fresh: false, progress })
  try {
    for (const name of options.names) {
      const { ref } = await ensureImage(workshop, imageNamed(name))
      const destination = `${options.push.replace(/\/$/, '')}/${name}:${workshop.version}`
      progress.start(`push ${destination}`)
      const onLine = (line) => progress.update(line.slice(0, 60))
      const log = `image-${name}`
      await pushImage(workshop.engine, ref, destination, { plainHttp: options['plain-http'], log, onLine })
      progress.end('sent')
    }
  } finally {
    await workshop.close()
  }
}

async function work(options) {
  const progress = new Progress()
  const startedMs = Date.now()
  const made = await ensureImages(options.names, { ...options, progress })
  if (options.archive !== undefined) await copyArchives(made, resolve(options.archive))
  process.stderr.write(`\n${table(made)}\nall in ${duration(Date.now() - startedMs)}\n`)
  if (options.json) process.stdout.write(`${JSON.stringify(made, null, 2)}\n`)
  if (options.test) {
    const { testImages } = await import('./images/smoke.mjs')
    await testImages(made, options, progress)
  }
  if (options.push !== undefined) await push(options, progress)
}

async function main(args) {
  let options
  try {
    options = readArguments(args)
  } catch (error) {
    process.stderr.write(`${error.message}\n\n${USAGE}`)
    process.exit(64)
  }
  if (options.help) {
    process.stdout.write(USAGE)
    return
  }
  await setupOrExit('images')
  await orExplain(() => work(options))
}

await main(process.argv.slice(2))
