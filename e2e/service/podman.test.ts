// SPDX-License-Identifier: Apache-2.0
// The examples for containers, with the rootless Podman and the Compose of a fresh Debian 13.

import assert from 'node:assert/strict'
import { chownSync, globSync, mkdtempDisposableSync } from 'node:fs'
import { after, test } from 'node:test'
import { ROOT } from '../support/config.ts'
import { until } from '../support/library/pages.ts'
import { assertSaved, GAME, inviteFriend, openHome, pairedApp, play, playInApp, prepare } from './support/home.ts'
import { System } from './support/system.ts'

const image = await prepare(import.meta.url, 'podman', 'trixie')
const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const { host, browser } = await openHome(stack)
// Podman's overlays cannot lie on the system's own, and /tmp may be in memory.
const { path: storage } = stack.use(mkdtempDisposableSync('/var/tmp/nestri-podman-'))
chownSync(storage, 1000, 1000)
const options = [`--bind=${storage}:/storage`, `--bind-ro=${image}:/mnt/image.tar`, `--bind-ro=${ROOT}:/srv/clone`]
const system = stack.use(await System.open({ kind: 'podman', release: 'trixie', host, options }))
system.write('/home/ada/games/saver.json', GAME)
system.write('/home/ada/.config/containers/storage.conf', '[storage]\ndriver="overlay"\ngraphroot="/storage"\n')
// systemd-nspawn offers no keyrings, and its cgroups may have no controllers.
system.write('/home/ada/.config/containers/containers.conf', '[containers]\nkeyring=false\npids_limit=0\n')
await system.run('chown -R ada: ~ada; loginctl enable-linger ada; systemctl start user@1000')
await system.runAsUser('podman load --input /mnt/image.tar')

const dataIn = (volume: string): string => `/storage/volumes/${volume}/_data/.local/share/nestri`

async function hostLinkOf(container: string): Promise<string> {
  const ask = `podman exec ${container} nestri host-link`
  await until('the library', async () => await system.runAsUser(ask).catch(() => false)).catch(() => undefined)
  // After a timeout, this fails with the reason.
  return await system.runAsUser(ask)
}

test('Compose accepts every Compose file', async () => {
  const files = globSync('{examples,e2e/released}/**/compose*.yaml', { cwd: ROOT })
  assert.ok(files.includes('examples/compose-launcher.yaml'))
  for (const file of files) assert.equal(await system.runAsUser(`docker-compose -f /srv/clone/${file} config -q`), '')
})

test('the Quadlet runs a library with its sandbox, whose game saves at a reboot and a stop', async () => {
  await system.runAsUser(`install -D -t .config/containers/systemd /srv/clone/examples/nestri.container
    systemctl --user daemon-reload; systemctl --user start nestri`)
  await using friend = await inviteFriend(browser, await hostLinkOf('nestri'))
  await play(friend)
  await system.run('pgrep -x bwrap')
  await system.reboot()
  await assertSaved(system, dataIn('nestri'), 1)
  await hostLinkOf('nestri')
  await play(friend)
  await system.runAsUser('systemctl --user stop nestri')
  await assertSaved(system, dataIn('nestri'), 2)
})

type ComposeService = Record<'image' | 'network_mode' | 'shm_size' | 'stop_grace_period', string> &
  Record<'command' | 'tmpfs' | 'cap_drop' | 'security_opt', string[]> & {
    read_only: boolean
    volumes: { source: string; target: string; read_only?: boolean }[]
    healthcheck: { test: string[] }
  }

test('the settings of compose-library.yaml run a healthy library in podman run, also for Moonlight', async () => {
  const config = 'NESTRI_GAMES=~/games docker-compose -f /srv/clone/examples/compose-library.yaml config --format json'
  const { library } = (JSON.parse(await system.runAsUser(config)) as { services: { library: ComposeService } }).services
  const words = [
    `--network=${library.network_mode} --shm-size=${library.shm_size} --read-only=${library.read_only}`,
    `--read-only-tmpfs=false --stop-timeout=${parseInt(library.stop_grace_period)}`,
    ...library.tmpfs.map((one) => `--tmpfs=${one}`),
    ...library.cap_drop.map((one) => `--cap-drop=${one}`),
    ...library.security_opt.map((one) => `--security-opt=${one.replace('systempaths=unconfined', 'unmask=ALL')}`),
    ...library.volumes.map((one) => `--volume=${one.source}:${one.target}:${one.read_only ? 'ro' : 'rw'}`),
    library.image,
    ...library.command,
    '--moonlight',
  ]
  await system.runAsUser(`cd /srv/clone/examples; podman run --detach --name library ${words.join(' ')}`)
  await using friend = await inviteFriend(browser, await hostLinkOf('library'))
  const app = await pairedApp(stack, friend)
  await play(friend)
  await playInApp(app)
  await system.runAsUser(`podman exec library ${library.healthcheck.test.slice(1).join(' ')}; podman stop library`)
  await assertSaved(system, dataIn('data'), 1)
})
