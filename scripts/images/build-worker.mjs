// SPDX-License-Identifier: Apache-2.0
// Runs inside the build of the relay's image, where the machine is not Debian: compiles the media worker into bin/.

import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { workerPackages } from '../packages.mjs'
import { installPackages } from '../setup/apt.mjs'
import { root } from '../setup/paths.mjs'
import { Progress } from '../setup/progress.mjs'
import { checksum } from '../setup/worker-cache.mjs'
import { buildWorker } from '../setup/worker-recipe.mjs'
import { copyLicences, workerLicences } from './licences.mjs'

const progress = new Progress()
progress.start('mediasoup worker')
await installPackages(Object.keys(workerPackages), progress)
const { binary, srtp } = await buildWorker(join(root, 'build', 'worker'), progress)
const { version } = JSON.parse(await readFile(join(root, 'node_modules', 'mediasoup', 'package.json'), 'utf8'))
const about = { origin: 'built', mediasoup: version, srtp, sha256: await checksum(binary) }
const target = join(root, 'bin', 'mediasoup-worker')
await mkdir(join(root, 'bin'))
await copyFile(binary, target)
await writeFile(`${target}.json`, `${JSON.stringify(about, null, 2)}\n`)
await copyLicences(workerLicences(), join(root, 'licences'))
progress.end('done')
