// SPDX-License-Identifier: Apache-2.0
// Installing packages with the real apt and dpkg, in a folder that has its own archive and package database.

import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { soundPackagesFor } from '../packages.mjs'
import { projectFiles } from '../project-files.mjs'
import { usePrivateApt } from '../test/private-apt.mjs'
import { installCommand, missingPackages, refuseRemovals } from './apt.mjs'
import { hasApt } from './system.mjs'
import { plainEnvironment } from './command.mjs'
import { installScript } from './install-script.mjs'
import { root } from './paths.mjs'

const skip = hasApt() ? false : 'needs apt'
/** Where the packages of the private apt find systemd's presets. */
const PRESETS = 'root/run/systemd'

/**
 * Makes a private apt whose archive has these packages.
 * @param {import('node:test').TestContext} t
 * @param {Record<string, {control?: string, postinst?: string}>} packages
 */
function archiveOf(t, packages) {
  const folder = usePrivateApt(t, (at) => `deb [trusted=yes] file:${at}/archive ./\n`)
  mkdirSync(join(folder, 'archive'))
  const stanzas = Object.entries(packages).map(([name, { control = '', postinst = '' }]) => {
    const [files, deb] = [join(folder, name, 'DEBIAN'), join(folder, 'archive', `${name}.deb`)]
    const fields = `Package: ${name}\nVersion: 1\nArchitecture: all\nMaintainer: tests\nDescription: test\n${control}`
    mkdirSync(files, { recursive: true, mode: 0o755 })
    writeFileSync(join(files, 'control'), fields)
    writeFileSync(join(files, 'postinst'), `#!/bin/sh\ncd ${folder}\n${postinst}\n`, { mode: 0o755 })
    execFileSync('dpkg-deb', ['--root-owner-group', '-Znone', '--build', join(folder, name), deb])
    const bytes = readFileSync(deb)
    const sum = createHash('sha256').update(bytes).digest('hex')
    return `${fields}Filename: ./${name}.deb\nSize: ${bytes.length}\nSHA256: ${sum}\n`
  })
  writeFileSync(join(folder, 'archive', 'Packages'), stanzas.join('\n'))
  execFileSync('apt-get', ['update', '-qq'])
  mkdirSync(join(folder, 'tmp'))
  const env = plainEnvironment({ TMPDIR: join(folder, 'tmp') })
  const script = (name) => installScript([name], { systemd: join(folder, PRESETS) })
  return {
    folder,
    install: (name) => spawnSync('sh', ['-c', script(name)], { env, encoding: 'utf8' }),
    begin: (name) => spawn('sh', ['-c', script(name)], { env, detached: true, stdio: ['ignore', 'pipe', 'ignore'] }),
    leftOver: () =>
      ['tmp', `${PRESETS}/system-preset`, `${PRESETS}/user-preset`].flatMap((one) => readdirSync(join(folder, one))),
  }
}

test('a package that conflicts with the desktop does not remove it, and the error names it', { skip }, async (t) => {
  const { install, leftOver } = archiveOf(t, {
    sound: {},
    desktop: { control: 'Depends: sound\n' },
    rival: { control: 'Conflicts: sound\n' },
    game: {},
  })
  assert.equal(install('desktop').status, 0)
  assert.match(install('rival').stderr, /remove is disabled/)
  assert.deepEqual(missingPackages(['desktop', 'sound', 'rival']), ['rival'])
  assert.deepEqual(leftOver(), [])
  await assert.rejects(refuseRemovals(['rival', 'game']), /apt would remove desktop, sound$/)
  await refuseRemovals(['game'])
})

test("a package's daemon is not started, and no policy file stays", { skip }, (t) => {
  const postinst = 'for p in invoke-rc.d deb-systemd-invoke update-rc.d; do readlink "$(command -v $p)"; done > seen'
  const { folder, install, leftOver } = archiveOf(t, { server: { postinst } })
  const { status, stderr } = install('server')
  assert.equal(status, 0, stderr)
  assert.equal(readFileSync(join(folder, 'seen'), 'utf8'), '/bin/true\n'.repeat(3))
  assert.deepEqual(leftOver(), [])
})

const withoutSystemd = skip || (existsSync('/bin/systemctl') ? false : 'needs systemctl')

test("a package's units are enabled neither for the system nor for users", { skip: withoutSystemd }, (t) => {
  const enabling = (name) => ({
    postinst: `set -e; mkdir -p root/bin; ln -sf /bin/systemctl root/bin; for kind in system user; do
      mkdir -p root/usr/lib/systemd/$kind
      printf '[Service]\\nExecStart=/bin/true\\n[Install]\\nWantedBy=default.target\\n' > root/usr/lib/systemd/$kind/${name}.service
      deb-systemd-helper $([ $kind = system ] || echo --user) enable ${name}.service
    done`,
  })
  const { folder, install } = archiveOf(t, { ours: enabling('ours'), later: enabling('later') })
  const { status, stderr } = install('ours')
  assert.equal(status, 0, stderr)
  // What the host installs afterwards is enabled as usual.
  execFileSync('apt-get', ['install', '-qq', 'later'], { env: plainEnvironment(), stdio: 'pipe' })
  for (const kind of ['system', 'user']) {
    assert.deepEqual(readdirSync(join(folder, 'root/etc/systemd', kind, 'default.target.wants')), ['later.service'])
  }
})

test('an interrupted installation leaves no policy file', { skip }, async (t) => {
  const { folder, begin, leftOver } = archiveOf(t, { slow: { postinst: 'echo running; exec sleep 30' } })
  const shell = begin('slow')
  const closed = once(shell, 'exit')
  let output = ''
  for await (const data of shell.stdout.iterator({ destroyOnReturn: false })) {
    output += data
    if (output.includes('running')) break
  }
  assert.ok(existsSync(join(folder, PRESETS, 'user-preset/00-nestri.preset')))
  process.kill(-Number(shell.pid), 'SIGINT')
  await closed
  assert.deepEqual(leftOver(), [])
})

test('the line for root removes nothing, starts nothing and masks the servers that tests use', () => {
  const line = installCommand(['xvfb'])
  assert.ok(line.includes(installScript(['xvfb'])))
  assert.match(line, /apt-get install -o DPkg::Path=\S+ -y --no-remove /)
  const script = installScript(['xvfb', 'nginx'], { systemd: '/run/systemd' })
  assert.match(script, /systemctl mask nginx.service && apt-get install/)
  assert.ok(!script.includes("'"), 'sudo and su get it in single quotes')
})

test('the sound server that is installed is kept, and pulseaudio never joins pipewire-alsa', () => {
  const pipewire = ['pipewire', 'pipewire-pulse', 'wireplumber']
  for (const [installed, wanted] of [
    [[], ['pulseaudio']],
    [['pulseaudio'], ['pulseaudio']],
    [['pulseaudio', 'pipewire', 'wireplumber'], ['pulseaudio']],
    [[...pipewire, 'pipewire-alsa'], pipewire],
    [['pipewire', 'wireplumber'], pipewire],
    [['pipewire'], pipewire],
    [['pipewire', 'pipewire-media-session'], ['pulseaudio']],
    [['pipewire', 'pipewire-media-session', 'pipewire-alsa'], []],
  ]) {
    assert.deepEqual(
      soundPackagesFor((name) => installed.includes(name)),
      wanted,
      installed.join(),
    )
  }
})

test('no script, image or workflow lets apt remove packages unasked', () => {
  const files = projectFiles(/^(\.ci|\.github|images|scripts)\//).filter((file) => !file.includes('.test.'))
  const lines = files.flatMap((file) =>
    readFileSync(join(root, file), 'utf8')
      .split('\n')
      .map((line) => `${file}: ${line}`),
  )
  const installs = lines.filter((line) => /apt(-get)? .*\binstall\b/.test(line) && / (-y|-qq|--yes)\b/.test(line))
  assert.ok(installs.length > 10)
  assert.deepEqual(
    installs.filter((line) => !line.includes('--no-remove')),
    [],
  )
})
