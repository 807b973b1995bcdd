// SPDX-License-Identifier: Apache-2.0
// Builds the image of the games in the folder that is its first argument, on top of runner-common, and prints it as
// `npm run images -- --json` does. The archive is put beside that folder. Two more arguments give another name and base.

// oxlint-disable typescript/no-unsafe-assignment, typescript/no-unsafe-call, typescript/no-unsafe-member-access -- engine.mjs has no types

import { randomBytes } from 'node:crypto'
import { buildImage, hasImage, loadImage, openEngine, saveImage } from '../../../scripts/images/engine.mjs'
import { ensureImages } from '../../../scripts/images/ensure.mjs'

const [NAME = 'runner-games', BASE = 'runner-common'] = process.argv.slice(3).filter((word) => word !== '--json')
const log = `image-${NAME}`
const context = process.argv[2]
const image = {
  name: NAME,
  ref: `localhost/nestri/${NAME}:test`,
  archive: `${context}.tar`,
  // A kept cluster must not take the image of an earlier run for this one.
  hash: randomBytes(6).toString('hex'),
  isCached: false,
}

const [base] = await ensureImages([BASE])
const engine = await openEngine()
// The name with the version may be that of another clone's build.
const exact = base.ref.replace(/[^:]*$/, base.hash)
const isThere = await hasImage(engine, exact)
if (!isThere) await loadImage(engine, base.archive, log)
const args = { BASE: isThere ? exact : base.ref }
await buildImage(engine, { context, tags: [image.ref], args, log, onLine: () => undefined, fresh: false })
await saveImage(engine, image.ref, image.archive, log)
process.stdout.write(`${JSON.stringify([image])}\n`)
