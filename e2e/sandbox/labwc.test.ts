// SPDX-License-Identifier: Apache-2.0
// A Wayland room in the sandbox. Debian 12 has no labwc, so it and Xwayland come from the system of the runner's image.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { test } from 'node:test'
import { ensureMachineDisk } from '../../scripts/images/machine.mjs'
import { frameAgeMs, openBrowser, openPage } from '../support/index.ts'
import {
  CLOCK,
  enterTestMachine,
  gameScript,
  HostUser,
  manifest,
  roomSpec,
  says,
  whileRunning,
} from './support/machine.ts'

// Building the disk needs the network that the test leaves behind.
const disk = process.getuid?.() === 0 ? await ensureMachineDisk() : ''
const skip = enterTestMachine(import.meta.url)

test("a labwc room plays in the sandbox, and its Xwayland is not on the host's network", { skip }, async () => {
  for (const folder of ['/opt/debian13', '/opt/bin']) mkdirSync(folder)
  execFileSync('mount', ['-o', 'loop,ro', disk, '/opt/debian13'])
  const lib = '/opt/debian13/usr/lib/x86_64-linux-gnu'
  for (const name of ['labwc', 'Xwayland']) {
    const command = `${lib}/ld-linux-x86-64.so.2 --library-path ${lib} /opt/debian13/usr/bin/${name}`
    writeFileSync(`/opt/bin/${name}`, `#!/bin/sh\nWLR_XWAYLAND=/opt/bin/Xwayland exec ${command} "$@"\n`, {
      mode: 0o755,
    })
  }
  execFileSync('sh', [
    '-ec',
    'ip link add lan type veth; ip address add 192.168.77.10/24 dev lan; ip link set lan up; ip link set veth0 up; ip route add default dev lan',
  ])
  await using user = new HostUser()
  await using browser = await openBrowser()
  const display = { widthPixels: 1280, heightPixels: 720, framerate: 5 }
  const runner = { launchCommand: ['sh', '-c', gameScript('xdpyinfo | grep -o XWAYLAND', CLOCK)] }
  const spec = roomSpec('', { capture: 'wayland', display, runner })
  const file = user.put('room.json', manifest('NestriRoom', 'a', spec))
  for (const network of ['none', 'host']) {
    await using launcher = user.launch([file, '--sandbox', '--network', network], { hasLandlock: false })
    assert.equal(await user.takeResult(launcher, 'room.a'), 'XWAYLAND')
    await using page = await openPage(browser, await says(launcher, /http\S+#token=\S+/))
    await whileRunning(launcher, "the game's frames", async () => (await frameAgeMs(page)) !== undefined)
    assert.doesNotMatch(execFileSync('cat', ['/proc/net/unix'], { encoding: 'utf8' }), /@.*X11-unix/)
  }
})
