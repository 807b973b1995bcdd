// SPDX-License-Identifier: Apache-2.0
// The shell commands that install Debian packages without removing one and without starting or enabling a daemon. The
// set-up runs them as root, and prints the same ones for an ordinary user.

import { existsSync } from 'node:fs'
import { idleServices } from '../packages.mjs'

/** With `-y` alone, apt removes whatever conflicts with a new package, even the desktop. */
export const INSTALL_FLAGS = ['-y', '--no-remove', '--no-install-recommends']

/**
 * What packages start daemons with and add them to the boot sequence. dpkg finds `true` under these names. Unlike
 * policy-rc.d, this affects no other installation and cannot be left behind.
 */
const STARTERS = ['invoke-rc.d', 'deb-systemd-invoke', 'update-rc.d']

/** Where systemd's volatile configuration is; undefined = this machine has no systemd. */
function systemdFolder() {
  return existsSync('/bin/systemctl') ? '/run/systemd' : undefined
}

/**
 * One line for `sh -c`, without single quotes. Its temporary files are removed however apt ends.
 * @param {string[]} names of packages
 * @param {{flags?: string[], systemd?: string}} [options] more flags for apt-get; systemd's folder under /run
 * @returns {string}
 */
export function installScript(names, { flags = [], systemd = systemdFolder() } = {}) {
  // Packages enable their new units as the presets say: for the system, and for the session of every user.
  const folders = systemd === undefined ? [] : [`${systemd}/system-preset`, `${systemd}/user-preset`]
  const presets = folders.map((folder) => `${folder}/00-nestri.preset`).join(' ')
  // A later upgrade would start a server that is merely disabled, by its init script.
  const servers = systemd === undefined ? [] : names.flatMap((name) => idleServices[name] ?? [])
  const path = 'DPkg::Path=$d:/usr/sbin:/usr/bin:/sbin:/bin'
  return [
    'd=$(mktemp -d)',
    `trap "${`rm -rf $d ${presets}`.trim()}" EXIT`,
    'trap "exit 130" HUP INT TERM',
    `for p in ${STARTERS.join(' ')}; do ln -s /bin/true $d/$p; done`,
    ...(folders.length > 0 ? [`mkdir -p ${folders.join(' ')}`, `echo "disable *" | tee ${presets} >/dev/null`] : []),
    ...(servers.length > 0 ? [`systemctl mask ${servers.join(' ')}`] : []),
    ['apt-get install', '-o', path, ...flags, ...INSTALL_FLAGS, ...names].join(' '),
  ].join(' && ')
}
