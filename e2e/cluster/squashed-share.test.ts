// SPDX-License-Identifier: Apache-2.0
// A share that squashes root, with folders of mode 0750, under a real kubelet. A FUSE file system imitates the NFS export.
// The ROMs run in runner-roms.

import assert from 'node:assert/strict'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after } from 'node:test'
import { startProgram } from '@nestri/testing'
import { withImages } from '../support/cluster/retroarch.ts'
import { putFile } from '../support/cluster/rom-volume.ts'
import { openSuite, runLocal, step } from '../support/cluster/suite.ts'
import { ROOT } from '../support/config.ts'
import { blankTrack, redPcEngineRom, redPlayStationBios, rememberingRom } from '../support/game-roms.ts'
import { LIBRARY_NAMESPACE, openClusterSite } from '../support/library/cluster.ts'
import { command, sees, signIn, until, urlOf } from '../support/library/pages.ts'
import { collectionObjects, play, shows } from '../support/library/rom-play.ts'
import { installPackages } from '../support/real-games.ts'

const HERE = ['-n', LIBRARY_NAMESPACE]
/** On the node: what the server has, and where it is mounted. */
const [EXPORTED, MOUNTED] = ['/var/lib/nestri-volumes/e2e-exported', '/var/lib/nestri-volumes/e2e-squashed']
const READY = '{.status.conditions[?(@.type=="Ready")]'

await installPackages(['python3-fusepy'])
const suite = await openSuite()
const { kubectl } = suite
const cluster = await withImages(suite, ['runner-roms'])
const exported = join(cluster.root, EXPORTED)
const onNode = ['-t', String(await cluster.initPid()), '-m', '-p']
const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
stack.defer(async () => {
  await kubectl.run(['delete', 'pv', 'e2e-squashed', '--ignore-not-found'])
  await runLocal('nsenter', [...onNode, 'sh', '-c', `umount -l ${MOUNTED}; rmdir ${MOUNTED}`])
  for (const path of [exported, `${exported}.mapped`]) await rm(path, { recursive: true, force: true })
})

await putFile(exported, 'ROMs/gb/Cave.gb', rememberingRom())
await putFile(exported, "ROMs/pcengine/Ada's $(cards)/Red.pce", redPcEngineRom())
await onServer('chown -R 1000:1000 . && chmod -R u=rwX,g=rX,o= .')
await mkdir(join(cluster.root, MOUNTED), { recursive: true })
// The node has folders of its own in place of those that a clone may be in.
const script = `${EXPORTED}.py`
await runLocal('cp', [`${ROOT}e2e/support/cluster/squashed-share.py`, join(cluster.root, script)])
stack.defer(async () => await rm(join(cluster.root, script)))
stack.use(
  startProgram({ name: 'share', command: 'nsenter', args: [...onNode, '/usr/bin/python3', script, EXPORTED, MOUNTED] }),
)
await until('the share', async () => (await runLocal('nsenter', [...onNode, 'cat', '/proc/mounts'])).includes(MOUNTED))
const site = stack.use(await openClusterSite(suite, []))
const host = await signIn(site.browser, site.hostLink)

async function onServer(line: string): Promise<void> {
  await runLocal('sh', ['-ec', `cd "$0"; ${line}`, exported])
}

async function ofCollection(jsonPath: string): Promise<string> {
  return await kubectl.run(['get', 'ncol/roms', ...HERE, '-o', `jsonpath=${jsonPath}`])
}

async function reaches(reason: string): Promise<void> {
  const wanted = `--for=jsonpath=${READY}.reason}=${reason}`
  await kubectl.run(['wait', 'ncol/roms', ...HERE, wanted, '--timeout=150s'], { timeoutMs: 160_000 })
}

async function gameOf(system: string): Promise<string> {
  const jsonPath = `{.items[?(@.spec.system=="${system}")].metadata.name}`
  return await kubectl.run(['get', 'ng', ...HERE, '-o', `jsonpath=${jsonPath}`])
}

async function isRefused(system: string): Promise<void> {
  const game = await gameOf(system)
  await host.goto(urlOf(host, `?game=${game}`))
  await sees(host, /permissions keep the cluster from mounting it/)
  assert.notEqual((await command(host, 'play', { game })).code, undefined)
  assert.equal(await site.countRooms(), 0)
}

/** Plays a game, which must see nothing but its own file. */
async function plays(system: string, colour: string, file: string): Promise<void> {
  await play(host, await gameOf(system))
  await shows(host, colour)
  assert.equal(await site.inHome('host', 'find /games -type f'), `/games/${file}`)
  assert.equal(await site.inHome('host', 'ls /usr/bin/wine /usr/lib/*/libLLVM* 2>/dev/null | wc -l'), '0')
  await command(host, 'end', {})
  await until('the end of the room', async () => (await site.countRooms()) === 0)
}

step('the collection names the folders and the command, and nobody is offered Play', async () => {
  await kubectl.applyObjects(LIBRARY_NAMESPACE, ...collectionObjects('e2e-squashed', MOUNTED))
  await reaches('MountDenied')
  assert.match(await ofCollection(`${READY}.message}`), /^2 games cannot start.*its root, ROMs, ROMs\/gb, .*chmod o\+x/)
  await isRefused('Game Boy')
})

step('with root mapped to the user 1000, the same folders are no problem', async () => {
  await writeFile(`${exported}.mapped`, '')
  await reaches('Listed')
  assert.equal(await ofCollection('{.status.problems[*]}'), '')
  await plays('Game Boy', 'light', 'ROMs/gb/Cave.gb')
})

step('a root that others may pass but not read is named too', async () => {
  await rm(`${exported}.mapped`)
  await onServer('find . -type d -exec chmod o+x {} +')
  await reaches('MountDenied')
  assert.match(await ofCollection(`${READY}.message}`), /: chmod o\+rx \.$/)
})

step('one closed folder costs only its games, and the command of the status cures it', async () => {
  await onServer('chmod o+r . && chmod o-x ROMs/pcengine/*')
  await until(
    'the new message',
    async () => (await ofCollection(`${READY}.message}`)).startsWith('1 game cannot'),
    90_000,
  )
  await isRefused('PC Engine')
  await plays('Game Boy', 'light', 'ROMs/gb/Cave.gb')

  await onServer((await ofCollection(`${READY}.message}`)).split('in the shared folder: ')[1] ?? 'false')
  await reaches('Listed')
  await plays('PC Engine', 'red', "ROMs/pcengine/Ada's $(cards)/Red.pce")
  assert.doesNotMatch(await kubectl.run(['get', 'pods', ...HERE]), /mount-check/)
})

step('a closed BIOS folder stops the disc that needs it', async () => {
  await putFile(exported, 'bios/scph5501.bin', redPlayStationBios())
  await onServer('chown -R 1000:1000 bios && chmod 750 bios')
  await putFile(exported, 'ROMs/psx/Saga (USA).bin', blankTrack())
  await putFile(
    exported,
    'ROMs/psx/Saga (USA).cue',
    'FILE "Saga (USA).bin" BINARY\nTRACK 01 MODE2/2352\nINDEX 01 00:00:00\n',
  )
  await reaches('MountDenied')
  assert.match(await ofCollection(`${READY}.message}`), /^1 game cannot start.*: chmod o\+x bios$/)
  await onServer('chmod o+x bios')
  await reaches('Listed')
  await play(host, await gameOf('PlayStation'))
  await shows(host, 'red')
})
