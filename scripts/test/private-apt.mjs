// SPDX-License-Identifier: Apache-2.0
// For tests: apt and dpkg with sources, lists and a package database in a temporary folder. The machine's stay as they are.

import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/**
 * Points apt and dpkg of this process at a new folder, in which nothing is installed, until the test ends.
 * @param {{after: (remove: () => void) => unknown}} t
 * @param {(folder: string) => string} sources makes the text of sources.list
 * @returns {string} the folder; `dpkg/status` in it lists what is installed
 */
export function usePrivateApt(t, sources) {
  const folder = mkdtempSync(join(tmpdir(), 'nestri-apt-'))
  const at = (name) => join(folder, name)
  for (const name of ['dpkg', 'lists/partial', 'cache/archives/partial', 'log', 'empty', 'root']) {
    mkdirSync(at(name), { recursive: true })
  }
  const network = execFileSync('apt-config', ['dump'], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => /^Acquire::(Check-|https?::)/.test(line))
  const settings = {
    'Dir::Etc::parts': at('empty'),
    'Dir::Etc::main': '/dev/null',
    'Dir::Etc::sourcelist': at('sources.list'),
    'Dir::Etc::sourceparts': at('empty'),
    'Dir::Etc::preferences': at('empty/none'),
    'Dir::Etc::preferencesparts': at('empty'),
    'Dir::State': folder,
    'Dir::State::status': at('dpkg/status'),
    'Dir::Cache': at('cache'),
    'Dir::Log': at('log'),
    'Acquire::Languages': 'none',
    'Acquire::Retries': '3',
    'APT::Sandbox::User': 'root',
    'APT::Update::Error-Mode': 'any',
    'Dpkg::Use-Pty': '0',
  }
  const dpkg = [
    `--instdir=${at('root')}`,
    `--admindir=${at('dpkg')}`,
    `--log=${at('log/dpkg')}`,
    '--force-script-chrootless',
    '--force-not-root',
  ]
  const lines = [...Object.entries(settings), ...dpkg.map((option) => ['DPkg::Options::', option])]
  writeFileSync(at('apt.conf'), [...lines.map(([name, value]) => `${name} "${value}";`), ...network, ''].join('\n'))
  writeFileSync(at('sources.list'), sources(folder))
  writeFileSync(at('dpkg/status'), '')
  Object.assign(process.env, { APT_CONFIG: at('apt.conf'), DPKG_ADMINDIR: at('dpkg') })
  t.after(() => {
    delete process.env.APT_CONFIG
    delete process.env.DPKG_ADMINDIR
    rmSync(folder, { recursive: true, force: true })
  })
  return folder
}
