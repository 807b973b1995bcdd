// SPDX-License-Identifier: Apache-2.0
// The set-up removes nothing from a desktop. apt simulates it against the package state of Debian's desktops, with the
// real package lists.

import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { imagePackages, machinePackages } from '../packages.mjs'
import { usePrivateApt } from '../test/private-apt.mjs'
import { missingPackages, refuseRemovals } from './apt.mjs'
import { run } from './command.mjs'
import { sourcesFor } from './debootstrap.mjs'
import { INSTALL_FLAGS } from './install-script.mjs'
import { packagesFor } from './package-steps.mjs'

const skip = process.env.NESTRI_TEST_LONG === '1' ? false : 'runs with npm run verify:long'
/** What Debian's installer always installs. */
const BASE = ['?priority(required)', '?priority(important)', '?priority(standard)']
/** Arguments of apt-get that make each system. A trailing hyphen keeps a package out. */
const SYSTEMS = {
  GNOME: ['task-gnome-desktop'],
  KDE: ['task-kde-desktop'],
  Xfce: ['task-xfce-desktop'],
  'a server without sound': [],
  'PipeWire alone': ['--no-install-recommends', 'pipewire'],
  'PipeWire for ALSA': ['--no-install-recommends', 'pipewire-alsa', 'wireplumber'],
}
const OLD_SESSION_MANAGER = {
  'pipewire-media-session': ['--no-install-recommends', 'pipewire-media-session', 'pipewire-pulse'],
  'pipewire-media-session for ALSA': ['--no-install-recommends', 'pipewire-media-session', 'pipewire-alsa'],
}

/**
 * Writes the dpkg status of a new system with these packages.
 * @param {string} file
 * @param {string[]} wanted
 */
async function writeStatus(file, wanted) {
  writeFileSync(file, '')
  const plan = await run('apt-get', ['--simulate', 'install', ...BASE, ...wanted])
  const versions = [...plan.matchAll(/^Inst (\S+) \((\S+)/gm)].map(([, name, version]) => `${name}=${version}`)
  const stanzas = (await run('apt-cache', ['show', ...versions])).trim().split('\n\n')
  // One version can be in several suites.
  const byName = new Map(stanzas.map((stanza) => [stanza.split('\n')[0], stanza]))
  const installed = [...byName.values()].map(
    (stanza) => `${stanza.replace(/\n(Filename|Size|MD5sum|SHA\d+): .*/g, '')}\nStatus: install ok installed\n`,
  )
  writeFileSync(file, installed.join('\n'))
}

/** Simulates each goal of the set-up, on a machine with a GPU. */
async function assertRemovesNothing(codename) {
  const of = async (goal) => await packagesFor(goal, { codename, withGpu: true })
  const tools = Object.keys({ ...imagePackages, ...machinePackages })
  const goals = {
    start: await of('start'),
    view: await of('view'),
    test: await of('test'),
    e2e: [...(await of('test')), ...(await of('cluster')), ...tools],
  }
  for (const [goal, names] of Object.entries(goals)) {
    const missing = missingPackages([...new Set(names)])
    const plan = await run('apt-get', ['--simulate', 'install', ...INSTALL_FLAGS, ...missing], { title: goal })
    assert.match(plan, /^Inst /m, goal)
    assert.doesNotMatch(plan, /^Remv /m, goal)
  }
}

for (const codename of ['bookworm', 'trixie']) {
  test(`the set-up removes no package from ${codename}`, { skip }, async (t) => {
    const sources = (await sourcesFor(codename)).replaceAll(
      'deb ',
      'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ',
    )
    const status = join(
      usePrivateApt(t, () => sources),
      'dpkg',
      'status',
    )
    await run('apt-get', ['update', '-q'])
    // Debian 13 no longer has it.
    const systems = { ...SYSTEMS, ...(codename === 'bookworm' ? OLD_SESSION_MANAGER : {}) }
    for (const [name, wanted] of Object.entries(systems)) {
      await t.test(name, async () => {
        await writeStatus(status, wanted)
        await assertRemovesNothing(codename)
        // The simulation is able to show the damage.
        if (name === 'GNOME') await assert.rejects(refuseRemovals(['pulseaudio']), /would remove .*gnome-core/)
      })
    }
  })
}
