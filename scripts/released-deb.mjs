// SPDX-License-Identifier: Apache-2.0
// @ts-check
// `released-deb.mjs COMMIT DEBIAN_RELEASE` builds the Debian package of an earlier release into the cache, unless it is
// there, and prints its path.

import assert from 'node:assert/strict'
import { existsSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { runInCommit } from './release/build-of-commit.mjs'
import { cacheRoot } from './setup/paths.mjs'

const [commit, release] = process.argv.slice(2)
assert.ok(commit && release, 'usage: released-deb.mjs COMMIT DEBIAN_RELEASE')
const folder = join(cacheRoot(), `deb-of-${commit}`)
const file = join(folder, `${release}.deb`)

if (!existsSync(file)) {
  const work = join(folder, 'work')
  renameSync(runInCommit(commit, work, ['scripts/deb.mjs', release, '--engine', 'buildah']).trim(), file)
  rmSync(work, { recursive: true, force: true })
}
process.stdout.write(`${file}\n`)
