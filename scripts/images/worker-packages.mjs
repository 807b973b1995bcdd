// SPDX-License-Identifier: Apache-2.0
// The Debian packages of the libraries that the mediasoup worker is linked with.

import { realpath } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { run } from '../setup/command.mjs'
import { SetupError } from '../setup/errors.mjs'
import { hasApt } from '../setup/system.mjs'

/** In every Debian system. */
const ALWAYS_THERE = /^(libc6|libgcc-s1|libstdc\+\+6)$/

/**
 * Their names, separated by spaces; empty for a worker that is linked with Debian's smallest system alone.
 * @param {string} context folder of the relay's build context
 */
export async function workerPackages(context) {
  const worker = join(context, 'worker', 'bin', 'mediasoup-worker')
  // A worker that the user brings to a system without dpkg.
  if (!hasApt()) return 'libssl3'
  const listed = await run('ldd', [worker])
  const missing = /^\s*(\S+) => not found/m.exec(listed)?.[1]
  if (missing !== undefined) throw new SetupError(`the mediasoup worker needs ${missing}, which this machine lacks`)
  const files = [...listed.matchAll(/=> (\/\S+)/g)].map(([, file]) => file)
  const names = []
  for (const file of files) {
    const name = await owner(file)
    if (!ALWAYS_THERE.test(name) && !names.includes(name)) names.push(name)
  }
  return names.join(' ')
}

/** dpkg knows files by the name under which a package brought them, before /lib became a link. */
async function owner(file) {
  for (const pattern of [file, await realpath(file), `*/${basename(file)}`]) {
    const found = await run('dpkg-query', ['--search', pattern]).catch(() => '')
    const name = /^([^:\s]+)(:\S+)?: /m.exec(found)?.[1]
    if (name !== undefined) return name
  }
  throw new SetupError(`no Debian package owns ${file}, which the mediasoup worker needs`)
}
