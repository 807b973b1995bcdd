// SPDX-License-Identifier: Apache-2.0
// Makes the smallest Debian in a folder, from the mirror and by the settings that this machine's own apt has.

import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { run, withRetries } from './command.mjs'

const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg'
const DEFAULT_MIRROR = 'http://deb.debian.org/debian'
const DEFAULT_SECURITY_MIRROR = 'http://deb.debian.org/debian-security'
const BOOTSTRAP_WITHIN_MS = 15 * 60_000

/**
 * Makes the system.
 * @param {string} release such as `trixie`
 * @param {string} tree the folder; is emptied
 * @param {object} options
 * @param {import('./progress.mjs').Progress} options.progress
 * @param {string} options.log name of the log file without its ending
 * @param {string[]} [options.settings] lines for apt in it, beside those of this machine
 * @param {string} [options.archives] a folder that keeps what is downloaded
 */
export async function makeDebian(release, tree, { progress, log, settings = [], archives }) {
  const { main } = await mirrors()
  const onLine = (line) => progress.update(line.replace(/^I: /, ''))
  const args = ['--variant=minbase', '--include=ca-certificates', `--keyring=${KEYRING}`]
  if (archives !== undefined) {
    await mkdir(archives, { recursive: true })
    args.push(`--cache-dir=${archives}`)
  }
  const attempt = async () => {
    await rm(tree, { recursive: true, force: true })
    const title = `debootstrap ${release}`
    await run('debootstrap', [...args, release, tree, main], {
      log,
      onLine,
      timeoutMs: BOOTSTRAP_WITHIN_MS,
      nice: true,
      title,
    })
  }
  await withRetries(attempt, (error, pauseMs) => progress.note(`${error.message}; again in ${pauseMs / 1000} s`))
  const lines = ['Acquire::Retries "3";', 'Acquire::Languages "none";', ...settings, ...(await aptSettings()), '']
  await writeFile(join(tree, 'etc', 'apt', 'apt.conf.d', 'lean'), lines.join('\n'))
  await writeFile(join(tree, 'etc', 'apt', 'sources.list'), await sourcesFor(release))
}

/**
 * A sources.list for a release, with the archives that this machine installs from.
 * @param {string} release such as `trixie`
 */
export async function sourcesFor(release) {
  const { main, security } = await mirrors()
  const lines = [`deb ${main} ${release} main`, `deb ${main} ${release}-updates main`]
  return `${[...lines, `deb ${security} ${release}-security main`].join('\n')}\n`
}

/** The archives that this machine installs from, where it is a Debian; what is made here can then be built at all. */
async function mirrors() {
  const format = '$(ORIGIN)|$(REPO_URI)|$(CODENAME)|$(COMPONENT)'
  const targets = await run('apt-get', ['indextargets', '--format', format, 'Created-By: Packages']).catch(() => '')
  const debian = targets
    .split('\n')
    .map((line) => line.split('|'))
    .filter(([origin, , , component]) => origin === 'Debian' && component === 'main')
    .map(([, uri, codename]) => ({ uri: uri.replace(/\/$/, ''), isSecurity: codename.endsWith('-security') }))
  return {
    main: debian.find(({ isSecurity }) => !isSecurity)?.uri ?? DEFAULT_MIRROR,
    security: debian.find(({ isSecurity }) => isSecurity)?.uri ?? DEFAULT_SECURITY_MIRROR,
  }
}

/** A machine with a mirror of an old state, or with a wrong clock, says so here, and one behind a proxy names it. */
async function aptSettings() {
  const dump = await run('apt-config', ['dump']).catch(() => '')
  return dump
    .split('\n')
    .filter((line) => /^Acquire::(Check-Valid-Until|Check-Date|http::Proxy|https::Proxy) "/.test(line))
}
