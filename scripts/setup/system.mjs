// SPDX-License-Identifier: Apache-2.0
// Which Linux this is. Its name only labels caches and chooses the words of an install command; needs.mjs says what it can do.

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { plainEnvironment } from './command.mjs'

/** Releases whose archives have the source of libsrtp, and from which images are made. */
const DEBIAN_RELEASES = ['bookworm', 'trixie']
/** By a word of ID or ID_LIKE. */
const MANAGERS = { fedora: 'dnf', rhel: 'dnf', arch: 'pacman', suse: 'zypper', opensuse: 'zypper' }

/** Ends the process on other systems, which would otherwise fail at the first Linux tool with misleading advice. */
export function requireLinux() {
  if (process.platform === 'linux') return
  process.stderr.write(`Nestri builds and runs only on Linux, not on ${process.platform}: use a Linux machine or VM.\n`)
  process.exit(1)
}

/** Whether this system is Debian or one of its kin. */
export function hasApt() {
  return existsSync('/etc/debian_version')
}

/** The memory that programs can get without swapping. */
export function availableMib() {
  return Number(/^MemAvailable:\s+(\d+) kB/m.exec(readFileSync('/proc/meminfo', 'utf8'))?.[1] ?? 0) / 1024
}

export function hasProgram(name) {
  return [...plainEnvironment().PATH.split(':'), '/usr/games'].some((folder) => existsSync(join(folder, name)))
}

/**
 * @returns {{name: string, release: string, codename: string, version: string, isDebian: boolean,
 *   manager: 'apt' | 'dnf' | 'pacman' | 'zypper' | undefined}} `release` can stand in a file name. Without a `manager`,
 *   packages cannot be installed, or we do not know how
 */
export function thisSystem() {
  const file = ['/etc/os-release', '/usr/lib/os-release'].find((path) => existsSync(path))
  const text = file === undefined ? '' : readFileSync(file, 'utf8')
  const field = (name) => new RegExp(`^${name}=["']?([^"'\\n]*)`, 'm').exec(text)?.[1] ?? ''
  const [id, codename, version] = ['ID', 'VERSION_CODENAME', 'VERSION_ID'].map(field)
  const isDebian = id === 'debian' && DEBIAN_RELEASES.includes(codename) && hasApt()
  const family = `${id} ${field('ID_LIKE')}`.split(/[ -]/).find((word) => Object.hasOwn(MANAGERS, word))
  const isImmutable = id === 'steamos' || existsSync('/run/ostree-booted')
  const other = MANAGERS[family] ?? Object.values(MANAGERS).find(hasProgram)
  return {
    name: field('PRETTY_NAME') || 'this system',
    release: isDebian ? codename : `${id}-${version || codename}`.replaceAll(/[^\w.-]/g, '_'),
    codename,
    version,
    isDebian,
    manager: hasApt() ? 'apt' : isImmutable ? undefined : other,
  }
}
