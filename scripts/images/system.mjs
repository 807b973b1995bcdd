// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Root file systems of a Debian that boots, for the tests of e2e/service. They are images in buildah's cache, so a fresh
// copy costs nothing. As root.

import { join } from 'node:path'
import { dependencyPackages, servicePackages } from '../packages.mjs'
import { installPackages, missingPackages } from '../setup/apt.mjs'
import { root } from '../setup/paths.mjs'
import { Progress } from '../setup/progress.mjs'
import { buildImage, openEngine } from './engine.mjs'
import { debianBase, openWorkshop } from './ensure.mjs'

/** What is installed ahead, because the systems have no way out. */
const KINDS = {
  package: {
    PACKAGES: [...dependencyPackages, 'openssl', 'polkitd', 'pulseaudio'].sort().join(' '),
    EXTRAS: 'dbus-user-session lbreakouthd libenet7 libisal2 libretro-gambatte retroarch sudo',
  },
  podman: { PACKAGES: 'catatonit dbus-user-session docker-compose podman uidmap', EXTRAS: '' },
}

/**
 * Builds a system unless it is cached, and installs what boots it. It needs the network.
 * @param {keyof typeof KINDS} kind
 * @param {string} release
 */
export async function ensureSystem(kind, release) {
  const progress = new Progress()
  const missing = missingPackages(Object.keys(servicePackages))
  if (missing.length > 0) await installPackages(missing, progress)
  const workshop = await openWorkshop([], { engine: 'buildah', progress })
  try {
    await buildImage(workshop.engine, {
      context: join(root, 'e2e/service/system'),
      tags: [`localhost/nestri/system-${kind}:${release}`],
      args: { BASE: await debianBase(workshop, release), ...KINDS[kind] },
      log: 'image-system',
      onLine: () => undefined,
      fresh: false,
    })
  } finally {
    await workshop.close()
  }
}

/**
 * Mounts a writable copy of a system that `ensureSystem` has built.
 * @param {keyof typeof KINDS} kind
 * @param {string} release
 */
export async function mountSystem(kind, release) {
  const engine = await openEngine('buildah')
  const image = `localhost/nestri/system-${kind}:${release}`
  const container = (await engine.call(['from', '--quiet', '--pull-never', image])).trim()
  const tree = (await engine.call(['mount', container])).trim()
  return { tree, remove: async () => void (await engine.call(['rm', container])) }
}
