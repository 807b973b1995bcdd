// SPDX-License-Identifier: Apache-2.0
// A studio's playtest on a real kubelet: from a build folder to the records and files of two testers. kube-router
// enforces the network policies.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import type { Page } from 'playwright-core'
import { ends, NESTRI, startCommand } from '../support/cluster/command.ts'
import { enforcePolicies } from '../support/cluster/policies.ts'
import { openRegistry } from '../support/cluster/registry.ts'
import { withImages } from '../support/cluster/retroarch.ts'
import { inRunner } from '../support/cluster/rooms.ts'
import { openSuite, step } from '../support/cluster/suite.ts'
import { LIBRARY_NAMESPACE, openClusterSite } from '../support/library/cluster.ts'
import { click, command, drawsGame, openDevice, sees, signIn, until, urlOf } from '../support/library/pages.ts'
import { assertCrashFiles, buildPingus, COLLECT, LAST_WORDS, resultsIn } from '../support/library/pingus.ts'
import { MARKUP } from '../support/library/site.ts'

const HERE = ['-n', LIBRARY_NAMESPACE]
/** The usual requests and frames of two games exceed a node with two cores. */
const SMALL = {
  resources: { requests: { cpu: '100m', memory: '256Mi' } },
  display: { widthPixels: 640, heightPixels: 480, framerate: 10 },
}
/** A game that ends sooner has not started, as far as its runner can tell. */
const PLAY_MS = 20_000
const FEEDBACK = `=1+1 ${MARKUP}`

const suite = await openSuite()
const { kubectl } = suite
const cluster = await withImages(suite, ['runner-common'])
const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const HOME = stack.use(fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-playtest-'))).path
const [BUILD, OUTPUT] = [join(HOME, 'build'), join(HOME, 'results')]
const registry = stack.use(await openRegistry(cluster))
// It ends after the site, so that its last rules concern no pod.
stack.use(await enforcePolicies(cluster, suite.kubeconfig))
const site = stack.use(await openClusterSite(suite, []))
// The operator has checked the network before kube-router ran.
await kubectl.run(['delete', 'configmap', '-A', '--field-selector=metadata.name=nestri-network-check'])
const host = await signIn(site.browser, site.hostLink)

/** Runs a line of a pipeline, and returns its output. */
async function shell(line: string): Promise<string> {
  const programs = `nestri() { ${NESTRI.join(' ')} "$@"; }; kubectl() { ${suite.programs.kubectl} "$@"; }`
  const env = { ...registry.env, HOME, KUBECONFIG: suite.kubeconfig, PATH: '/usr/bin:/bin' }
  const script = `cd; ${programs}; ${line.replaceAll('-n nestri', HERE.join(' '))}`
  return await ends(startCommand(['bash', '-eo', 'pipefail', '-c', script], env), 0)
}

async function push(tag: string): Promise<void> {
  fs.writeFileSync(join(BUILD, 'version'), tag)
  await shell(`nestri push ./build ${registry.host}/studio/pingus:${tag} | kubectl apply -n nestri -f -`)
  await kubectl.run(['patch', 'ng', 'pingus', ...HERE, '--type=merge', '-p', JSON.stringify({ spec: { room: SMALL } })])
}

async function play(link: string): Promise<Page> {
  const page = await openDevice(site.browser, link)
  await sees(page, /\*\.dmp/)
  await click(page, 'Play')
  await drawsGame(page)
  return page
}

step('a build passes its check, and two testers play two builds: one crashes, and one leaves feedback', async () => {
  await buildPingus(BUILD)
  // The image also becomes the root of a container, where /run usually is a folder.
  fs.renameSync(join(BUILD, 'start.sh'), join(BUILD, 'run'))
  const game = { title: 'Pingus', program: 'run', collect: COLLECT }
  fs.writeFileSync(join(BUILD, 'nestri-game.json'), JSON.stringify(game))
  await push('42')
  await shell('nestri check --game pingus -n nestri --for 10s')
  await shell('nestri invite --game pingus -n nestri --name alpha --json >link.json')
  const { link } = JSON.parse(fs.readFileSync(join(HOME, 'link.json'), 'utf8')) as { link: string }
  const first = await play(link)
  const room = (await kubectl.list(LIBRARY_NAMESPACE, ['nr']))[0]?.metadata.name ?? ''
  await push('43')
  const second = await play(link)
  await setTimeout(PLAY_MS)

  const secret = ['get', 'secret', `${room}-files-runner-token`, ...HERE, '-o', 'jsonpath={.data.token}']
  const token = Buffer.from(await kubectl.run(secret), 'base64').toString()
  const visible = await inRunner(
    suite,
    LIBRARY_NAMESPACE,
    room,
    'cat /proc/*/environ /proc/*/cmdline /run/nestri/* || :',
  )
  assert.deepEqual([token.length, visible.includes('RELAY_URL'), visible.includes(token)], [43, true, false])

  const collectorLog = kubectl.run(['logs', '-f', `${room}-runner`, '-c', 'collect-files', ...HERE])
  await inRunner(suite, LIBRARY_NAMESPACE, room, `kill -ABRT $(grep -lx pingus /proc/*/comm | cut -d/ -f3)`)
  await sees(first, /crashed/)
  assert.match(await collectorLog, /files collected/)
  await second.goBack()
  await click(second, 'Quit', 'End the game', '4')
  await second.getByLabel('Your feedback for the host').fill(FEEDBACK)
  await click(second, 'Send feedback')
  await sees(second, 'The host has your feedback.')
  const hasFiles = async (): Promise<boolean> =>
    (await command(host, 'list-results', {})).results.every(({ files }) => files !== undefined)
  await until('the files of both sessions', hasFiles, 120_000)
  await until('the end of the rooms', async () => (await site.countRooms()) === 0)
  assert.deepEqual(await command(host, 'list-homes', {}), { homes: [] })
})

step('after a restart of the portal, nestri results has both sessions and their files', async () => {
  await kubectl.run(['rollout', 'restart', 'deploy/nestri-portal', ...HERE])
  await kubectl.run(['rollout', 'status', 'deploy/nestri-portal', ...HERE])
  await shell('nestri results --game pingus -n nestri --output ./results')
  const [crashed, rated, ...others] = resultsIn(OUTPUT)
  assert.ok(crashed !== undefined && rated !== undefined && others.length === 0)
  assert.partialDeepStrictEqual(crashed, { linkName: 'alpha', tester: 1, end: 'crashed' })
  assert.partialDeepStrictEqual(rated, { linkName: 'alpha', tester: 2, end: 'left', rating: 4, feedback: FEEDBACK })
  assert.match(`${crashed.build}, ${rated.build}`, /^42 sha256:\w{12}, 43 sha256:\w{12}$/)
  for (const { playedSeconds } of [crashed, rated]) assert.ok(playedSeconds >= PLAY_MS / 1_000 && playedSeconds < 300)
  assert.ok(fs.readFileSync(join(OUTPUT, crashed.session, 'output.txt'), 'utf8').includes(LAST_WORDS))
  assertCrashFiles(crashed, OUTPUT, BUILD)
  assert.equal(fs.readFileSync(join(OUTPUT, rated.session, 'files/run.log'), 'utf8'), 'started\n')
  assert.ok(fs.readFileSync(join(OUTPUT, 'sessions.csv'), 'utf8').includes(`"'=1+1 <img`))

  const address = urlOf(host, `portal/result-file?session=${crashed.session}&name=crash.dmp`)
  const download = async (from: string): Promise<number> => (await (await fetch(from)).arrayBuffer()).byteLength
  const { size } = fs.statSync(join(BUILD, 'pingus'))
  await until('the download', async () => (await host.evaluate(download, address).catch(() => 0)) === size)
})
