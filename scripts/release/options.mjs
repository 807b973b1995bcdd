// SPDX-License-Identifier: Apache-2.0
// The command line of `npm run release`.

import { parseArgs } from 'node:util'
import { images, usualNames } from '../images/catalog.mjs'

/** What a release consists of. */
const PARTS = {
  images: 'container images',
  worker: "npm package with this processor's media worker",
  deb: 'packages for Debian 12 and 13',
  files: 'chart, npm package of the command nestri, packages of media workers, checksums',
}
/** Images of a release. Steam's is experimental and Heroic's needs a package from elsewhere, so both are built by name. */
const RELEASED = [
  ...usualNames,
  'runner-roms',
  'runner-common',
  'gateway',
  'nestri',
  'runner-retroarch',
  'runner-launcher',
  'runner-lutris',
  'runner-windows',
]

export const USAGE = `usage: npm run release -- [--registry HOST[/PATH]] [OPTION ...]

Makes a release of the version that package.json names, in build/release/VERSION, and publishes it in a registry where one is
named. What that has of this version stays as it is: an interrupted release goes on, and a machine with another processor
adds its images.

  --registry HOST[/PATH]  such as ghcr.io/you/nestri; takes images, chart, packages, SBOMs and checksums
  --npm-registry URL      publishes the npm packages there as well
  --only PART[,PART]      ${Object.entries(PARTS)
    .map(([name, what]) => `${name.padEnd(9)}${what}`)
    .join(`\n${' '.repeat(26)}`)}
                          or images by their names: ${images.map(({ name }) => name).join(', ')}.
                          What is named here has to succeed; else what cannot be made on this machine is left out
  --dry-run               says what would be made and published, and does neither
  --plain-http            the registry speaks HTTP
  --help                  this text
`

const OPTIONS = {
  registry: { type: 'string' },
  'npm-registry': { type: 'string' },
  only: { type: 'string', multiple: true, default: [] },
  'dry-run': { type: 'boolean', default: false },
  'plain-http': { type: 'boolean', default: false },
  help: { type: 'boolean', default: false },
}
const ADDRESS = /^[a-zA-Z0-9.-]+(:\d+)?(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*$/

/**
 * @typedef {object} Wishes
 * @property {string} [registry]
 * @property {string} [npmRegistry]
 * @property {string[]} named what has to succeed, in the words of `--only`
 * @property {string[]} images their names
 * @property {boolean} worker
 * @property {boolean} deb
 * @property {boolean} files
 * @property {boolean} dryRun
 * @property {boolean} plainHttp
 * @property {boolean} help
 */

/**
 * What the command line asks for.
 * @param {string[]} args
 * @returns {Wishes}
 * @throws {Error} in words for the person who typed it
 */
export function readArguments(args) {
  const { values } = parseArgs({ args, options: OPTIONS })
  const { registry, 'npm-registry': npmRegistry, help } = values
  if (registry !== undefined && !ADDRESS.test(registry)) {
    throw new RangeError(`--registry ${registry} is not HOST[/PATH], without https:// and in small letters`)
  }
  if (npmRegistry !== undefined && !/^https?:\/\//.test(npmRegistry)) {
    throw new RangeError(`--npm-registry ${npmRegistry} is not a URL`)
  }
  if (npmRegistry !== undefined && registry === undefined) {
    throw new RangeError('--npm-registry wants --registry too: without it nothing is published')
  }
  const only = values.only.flatMap((text) => text.split(','))
  const wants = (part) => only.length === 0 || only.includes(part)
  const ofImages = only.filter((name) => !Object.hasOwn(PARTS, name))
  for (const name of ofImages) {
    if (!images.some((image) => image.name === name)) {
      throw new RangeError(
        `--only ${name} is none of ${[...Object.keys(PARTS), ...images.map((one) => one.name)].join(', ')}`,
      )
    }
  }
  const files = wants('files')
  if (npmRegistry !== undefined && !files) throw new RangeError('--npm-registry wants the part files')
  const usual = wants('images') ? RELEASED : []
  return {
    registry,
    npmRegistry,
    named: only,
    worker: wants('worker'),
    deb: wants('deb'),
    files,
    images: [...new Set([...usual, ...ofImages])],
    dryRun: values['dry-run'],
    plainHttp: values['plain-http'],
    help,
  }
}
