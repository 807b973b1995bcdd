// SPDX-License-Identifier: Apache-2.0
// Base images where no registry can be reached: Debian's smallest system, made by debootstrap from the mirror that this
// machine uses, without documentation and translations.

import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { installCommand, installPackages, missingPackages } from '../setup/apt.mjs'
import { run } from '../setup/command.mjs'
import { makeDebian } from '../setup/debootstrap.mjs'
import { SetupError } from '../setup/errors.mjs'
import { cacheRoot } from '../setup/paths.mjs'
import { hasApt, thisSystem } from '../setup/system.mjs'
import { imagePackages } from '../packages.mjs'
import { hasImage, importTree } from './engine.mjs'

/** Raised when what is done here changes. */
const RECIPE = 1

/** What dpkg leaves out in the base and in everything that is built on it. */
const LEAN = `path-exclude=/usr/share/doc/*
path-include=/usr/share/doc/*/copyright
path-exclude=/usr/share/man/*
path-exclude=/usr/share/info/*
path-exclude=/usr/share/locale/*
path-exclude=/usr/share/lintian/*
force-unsafe-io
`

/** What a registry calls the base. */
export function registryBase(release) {
  return `docker.io/library/debian:${release}-slim`
}

/** Installs what building without docker needs. */
export async function provideImagePackages(progress) {
  if (process.env.NESTRI_SKIP_PACKAGES || !hasApt()) return
  const missing = missingPackages(Object.keys(imagePackages))
  if (missing.length === 0) return
  if (process.getuid() !== 0) {
    throw new SetupError(`${missing.join(' and ')} are missing, and installing them needs root`, {
      whatToDo: `Run this, then the same command again:\n\n  ${installCommand(missing)}\n`,
    })
  }
  progress.start('Debian packages for images')
  await installPackages(missing, progress)
  progress.end('installed')
}

/**
 * The local base image of a Debian release, made where it is not there yet.
 * @param {import('./engine.mjs').Engine} engine
 * @param {string} release
 * @param {import('../setup/progress.mjs').Progress} progress
 * @returns {Promise<string>} its reference
 */
export async function localBase(engine, release, progress) {
  const ref = `localhost/nestri/debian:${release}-${RECIPE}`
  if (await hasImage(engine, ref)) return ref
  progress.start(`base image debian:${release}`)
  try {
    await makeBase(engine, release, ref, progress)
  } catch (error) {
    progress.end('failed')
    throw error
  }
  progress.end('done')
  return ref
}

async function makeBase(engine, release, ref, progress) {
  const parent = join(cacheRoot(), 'images')
  await mkdir(parent, { recursive: true })
  const folder = await mkdtemp(join(parent, 'making-'))
  const tree = join(folder, 'tree')
  const log = `image-debian-${release}`
  try {
    await makeDebian(release, tree, { progress, log, settings: ['APT::Install-Recommends "false";'] })
    await writeFile(join(tree, 'etc', 'dpkg', 'dpkg.cfg.d', 'lean'), LEAN)
    await strip(tree)
    progress.update('storing it')
    await importTree(engine, tree, ref, log)
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

/** Removes what LEAN would have left out, and what was downloaded. */
async function strip(tree) {
  const script = `cd "$1" && find usr/share/doc -type f ! -name copyright -delete
rm -rf usr/share/man/* usr/share/info/* usr/share/locale/* usr/share/lintian/* var/cache/apt/* var/lib/apt/lists/* var/log/*.log
rm -f etc/hostname etc/resolv.conf etc/machine-id && : >etc/machine-id`
  await run('sh', ['-ec', script, 'sh', tree])
}

/** The release that the media worker is built on. */
export function hostRelease() {
  const { isDebian, codename } = thisSystem()
  return isDebian ? codename : 'bookworm'
}
