// SPDX-License-Identifier: Apache-2.0
// Builds the images of a release from its commit (the argument; by default the first release), with its own scripts, and
// prints them as `npm run images -- --json` does. They are kept in the cache; all that it took to build them is not.

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { runInCommit } from './release/build-of-commit.mjs'
import { cacheRoot } from './setup/paths.mjs'

// Further arguments name images beside the usual ones.
const [COMMIT = '7869ea6', ...more] = process.argv.slice(2).filter((arg) => !arg.startsWith('-'))
const folder = join(cacheRoot(), ['images-of', COMMIT, ...more].join('-'))
const list = join(folder, 'images.json')

function build() {
  const work = join(folder, 'work')
  const args = ['scripts/images.mjs', 'operator', 'relay', 'runner-demo', ...more, '--archive', folder, '--json']
  const made = runInCommit(COMMIT, work, args)
  const images = JSON.parse(made).map((image) => ({ ...image, archive: join(folder, basename(image.archive)) }))
  writeFileSync(list, JSON.stringify(images))
  rmSync(work, { recursive: true, force: true })
}

if (!existsSync(list)) build()
process.stdout.write(`${readFileSync(list, 'utf8')}\n`)
