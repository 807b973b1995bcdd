// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Root file systems of a Debian that boots, for the tests of e2e/service. They are images in buildah's cache, so a fresh
// copy costs nothing. As root.

import { join } from 'node:path'
import { dependencyPackages, servicePackages } from '../packages.mjs'
import { installPackages, missingPackages } from '../setup/apt.mjs'
import { hashOf, root } from '../setup/paths.mjs'
import { Progress } from '../setup/progress.mjs'
import { imageNamed, lineage } from './catalog.mjs'
import { contextHash } from './context.mjs'
import { buildImage, hasImage, openEngine, removeOldBuilds } from './engine.mjs'
import { debianBase, ensureImage, openWorkshop } from './ensure.mjs'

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
  return await mountCopy(await openEngine('buildah'), `localhost/nestri/system-${kind}:${release}`)
}

/**
 * Mounts a copy of one of our images, for tests that need only its packages. A change to our code does not rebuild it.
 * @param {string} name
 * @param {readonly string[]} extras further Debian packages
 */
export async function mountPackagesOf(name, extras) {
  const folders = lineage(name).map((image) => join(root, 'images', image.name))
  const repository = `localhost/nestri/packages-of-${name}`
  const hash = await contextHash([], [await hashOf(folders, ['smoke.mjs']), ...extras])
  const image = `${repository}:${hash}`
  const known = await openEngine('buildah').catch(() => undefined)
  if (known !== undefined && (await hasImage(known, image))) return await mountCopy(known, image)
  const workshop = await openWorkshop([name], { engine: 'buildah' })
  try {
    await buildImage(workshop.engine, {
      context: join(root, 'e2e/support/pc'),
      file: 'system.Containerfile',
      tags: [image],
      args: { BASE: (await ensureImage(workshop, imageNamed(name))).exact, PACKAGES: extras.join(' ') },
      log: 'image-system',
      onLine: () => undefined,
      fresh: false,
    })
    await removeOldBuilds(workshop.engine, repository, hash)
    return await mountCopy(workshop.engine, image)
  } finally {
    await workshop.close()
  }
}

/**
 * @param {import('./engine.mjs').Engine} engine
 * @param {string} image
 */
async function mountCopy(engine, image) {
  const container = (await engine.call(['from', '--quiet', '--pull-never', image])).trim()
  const tree = (await engine.call(['mount', container])).trim()
  return { tree, remove: async () => void (await engine.call(['rm', container])) }
}
