// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Asks apt whether each image's packages exist and fit together on amd64 and arm64. It installs nothing, and needs Debian
// with its mirror. The Containerfiles' own shell code runs, so their conditions on the CPU count.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { hostRelease } from '../images/base.mjs'
import { images } from '../images/catalog.mjs'
import { CPUS } from '../release/images.mjs'
import { sourcesFor } from '../setup/debootstrap.mjs'
import { root } from '../setup/paths.mjs'
import { usePrivateApt } from '../test/private-apt.mjs'

const FOR_PCS_ONLY = ['runner-steam', 'gpu-machine']
/**
 * Without a PATH, only these commands do anything. The folder $SYSTEM stands for the image: it has apt's sources, the
 * architectures, and all packages that were asked for so far.
 */
const COMMANDS = String.raw`
command_not_found_handle() { :; }
sed() { /bin/sed "$@"; }
head() { /usr/bin/head "$@"; }
dpkg() {
  case $1 in
    --print-architecture) echo "$CPU" ;;
    --add-architecture) printf ',%s' "$2" >>"$SYSTEM/architectures" ;;
  esac
}
apt-get() {
  # Reading the lists takes most of the time, so images with the same sources share apt's cache.
  local cache=$SYSTEM/../cache/$(/bin/cat "$SYSTEM"/{architectures,sources.list,sources.list.d/*} 2>/dev/null | /usr/bin/cksum)
  case $1 in
    update) [ -e "$cache" ] || { /bin/mkdir "$cache" && real_apt update; } ;;
    install)
      for word; do [[ $word = install || $word = -* ]] || echo "$word"; done >>"$SYSTEM/packages"
      real_apt install --simulate --no-install-recommends $(<"$SYSTEM/packages") >/dev/null ;;
    *) real_apt "$@" ;;
  esac
}
real_apt() {
  PATH=/usr/bin:/bin /usr/bin/apt-get -qq -o "APT::Architecture=$CPU" -o "APT::Architectures=$(<"$SYSTEM/architectures")" \
    -o "Dir::Etc::sourcelist=$SYSTEM/sources.list" -o "Dir::Etc::sourceparts=$SYSTEM/sources.list.d" \
    -o "Dir::Cache=$cache" -o APT::Get::List-Cleanup=false "$@"
}
`

/**
 * Runs the instructions of a Containerfile that use apt.
 * @param {string} file
 * @param {string} system
 * @param {string} cpu
 */
function resolve(file, system, cpu) {
  const text = readFileSync(file, 'utf8').replaceAll('\\\n', '')
  const args = [...text.matchAll(/^ARG (\w+=.*)$/gm)].map(([, assignment]) => assignment)
  const scripts = [...text.matchAll(/^RUN (.*apt-get install.*)$/gm)].map(([, script = '']) => script)
  for (const script of scripts) {
    const lines = [COMMANDS, ...args, 'PATH=/nonexistent', script.replaceAll('/etc/apt', '$SYSTEM')]
    const env = { APT_CONFIG: process.env['APT_CONFIG'], SYSTEM: system, CPU: cpu }
    const { status, stderr } = spawnSync('/bin/bash', ['-c', lines.join('\n')], { env, encoding: 'utf8' })
    assert.equal(status, 0, `${file}: ${stderr}`)
  }
  assert.ok(scripts.length > 0 || !text.includes('apt-get'), `${file} installs packages in an unknown way`)
}

const releases = new Set(images.flatMap(({ release }) => release ?? []))
/** @type {Map<string, string>} */
const sources = new Map()
for (const release of releases) sources.set(release, await sourcesFor(release === 'host' ? hostRelease() : release))

for (const cpu of CPUS)
  test(`the packages of every image resolve for ${cpu}`, async (t) => {
    const folder = usePrivateApt(t, () => '')
    for (const { name, parent, release = '' } of images)
      await t.test(name, { skip: cpu !== 'amd64' && FOR_PCS_ONLY.includes(name) && 'for PCs only' }, () => {
        for (const [file, system] of [
          [join(root, 'images', name, 'Containerfile'), join(folder, name)],
          [join(root, 'images', name, 'native.Containerfile'), join(folder, `${name}-native`)],
        ]) {
          if (file === undefined || system === undefined || !existsSync(file)) continue
          mkdirSync(join(system, 'sources.list.d'), { recursive: true })
          writeFileSync(join(system, 'sources.list'), sources.get(release) ?? '')
          writeFileSync(join(system, 'architectures'), cpu)
          if (parent !== undefined) cpSync(join(folder, parent), system, { recursive: true })
          resolve(file, system, cpu)
        }
        assert.match(readFileSync(join(folder, name, 'packages'), 'utf8'), /^tini$/m)
      })
  })
