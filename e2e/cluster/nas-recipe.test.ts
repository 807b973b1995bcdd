// SPDX-License-Identifier: Apache-2.0
// The commands of docs/nas.md, typed as they stand there, end with friends who play ROMs over HTTPS, under a tenant's
// LimitRange and quota. A folder stands for the share. The test does the work of cert-manager and of the Ingress
// controller, from the chart's Ingress. kube-router enforces network policies, as it does in k3s.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { cp, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { type AddressInfo, connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { after } from 'node:test'
import { createServer } from 'node:tls'
import { promisify } from 'node:util'
import { issue, makeCa } from '@nestri/cluster'
import type { Page } from 'playwright-core'
import { blocksOf, commandsOf, standInDefinition } from '../chart/document.ts'
import { openBrowser } from '../support/browser.ts'
import { enforcePolicies } from '../support/cluster/policies.ts'
import { withImages } from '../support/cluster/retroarch.ts'
import { writeRomVolume } from '../support/cluster/rom-volume.ts'
import { install, openSuite, step } from '../support/cluster/suite.ts'
import { ROOT } from '../support/config.ts'
import {
  click,
  command as send,
  newFriend,
  pressPlay,
  sees,
  showsGame,
  signIn,
  until,
  urlOf,
} from '../support/library/pages.ts'

/** Chromium resolves it to loopback. */
const NAME = 'play.localhost'
const SHARE = '/var/lib/nestri-volumes/e2e-recipe'
const ANY_NODE = '{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}'
const PAGE_NODE_PORT = 30_088

const suite = await openSuite()
const { kubectl, helm } = suite
const cluster = await withImages(suite, ['runner-roms'])
const policies = await enforcePolicies(cluster, suite.kubeconfig)
const blocks = (await blocksOf('docs/nas.md')).filter(({ heading }) => heading === 'Install')
const commands = blocks.flatMap(({ text }) => commandsOf(text))
const clone = await mkdtemp(join(tmpdir(), 'nestri-recipe-'))
const { certificatePem: cert, keyPem: key } = await issue(await makeCa(), { commonName: NAME, sans: [NAME] })
const proxy = createServer({ cert, key }, (socket) =>
  pipeline(socket, connect(PAGE_NODE_PORT, suite.nodeAddress), socket, () => socket.destroy()),
)
await once(proxy.listen(0, '127.0.0.1'), 'listening')
const browser = await openBrowser()
let hostLink = ''
let host: Page
let friend: Page
const others = new Map<string, Page>()

async function shell(command = ''): Promise<string> {
  const env = { ...process.env, PATH: `${clone}:/usr/bin:/bin`, KUBECONFIG: suite.kubeconfig }
  const typed = command.replaceAll('play.example.org', NAME)
  return (await promisify(execFile)('/bin/sh', ['-ec', typed], { cwd: clone, env, timeout: 310_000 })).stdout.trim()
}

async function field(object: string, path: string): Promise<string> {
  return await kubectl.run(['get', '-n', 'nestri', object, '-o', `jsonpath={${path}}`])
}

async function patch(object: string, spec: object): Promise<void> {
  await kubectl.run(['patch', '-n', 'nestri', object, '--type=merge', '-p', JSON.stringify({ spec })])
}

/** The people who have a room, in alphabetical order. */
async function players(): Promise<string> {
  return (await field('nr', '.items[*].metadata.labels.nestri\\.io/person')).split(' ').toSorted().join()
}

async function homeFolder(person: string): Promise<string> {
  return join(
    cluster.root,
    await field(`pv/${await field(`pvc/${person}-home`, '.spec.volumeName')}`, '.spec.local.path'),
  )
}

async function newPlayer(name: string): Promise<Page> {
  const page = await newFriend(host, name, { ignoreHTTPSErrors: true })
  others.set(name, page)
  await pressPlay(page, /Tower Road 2/)
  return page
}

async function leave(name: string): Promise<void> {
  const page = others.get(name) ?? assert.fail(name)
  await page.goto(urlOf(page))
  await sees(page, 'Paused')
}

async function uninstall(): Promise<void> {
  await helm.run(['uninstall', 'nestri', '-n', 'nestri', '--ignore-not-found'])
  await kubectl.run(['delete', 'namespace', 'nestri', '--ignore-not-found'], { timeoutMs: 180_000 })
}

/** What a reader makes of a line that is marked EDIT. */
function edited(line: string): string {
  return line
    .replace(/nfs: .*/, `local: {path: ${SHARE}}\n  nodeAffinity: {required: {nodeSelectorTerms: [${ANY_NODE}]}}`)
    .replace('rancher.io/local-path', 'nestri.io/node-folder')
    .replace('https://play.example.org', `https://${NAME}:${(proxy.address() as AddressInfo).port}`)
    .replace('play.example.org, 192.168.1.10', suite.nodeAddress)
}

after(async () => {
  await browser.close()
  proxy.close()
  const homes = await field('pv', '.items[?(@.spec.storageClassName=="nestri-homes")].metadata.name')
  for (const home of homes.match(/\S+/g) ?? [])
    await kubectl.run(['patch', 'pv', home, '-p', '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}'])
  await uninstall()
  await kubectl.run(['delete', 'pv/nestri-nas', 'sc/nestri-homes', 'crd/issuers.cert-manager.io', '--ignore-not-found'])
  for (const folder of [clone, join(cluster.root, SHARE)]) await rm(folder, { recursive: true, force: true })
  await install(suite)
  await policies[Symbol.asyncDispose]()
})

step('the reader has a share, the images and an edited example', async () => {
  await uninstall()
  await kubectl.run(['create', 'namespace', 'nestri'])
  await kubectl.run(['apply', '-n', 'nestri', '-f', `${ROOT}e2e/cluster/tenant.yaml`])
  await writeRomVolume(join(cluster.root, SHARE), 4)
  const { version } = JSON.parse(await readFile(`${ROOT}package.json`, 'utf8')) as { version: string }
  for (const [name, image] of Object.entries(suite.images))
    await cluster.tagImage(image, `registry.example.org/nestri/${name}:${version}`)
  const links = { ...suite.programs, node: process.execPath, charts: `${ROOT}charts`, scripts: `${ROOT}scripts` }
  for (const [name, target] of Object.entries(links)) await symlink(target, join(clone, name))
  await cp(`${ROOT}examples`, join(clone, 'examples'), { recursive: true })
  const file = join(clone, 'examples/nas.yaml')
  await writeFile(file, (await readFile(file, 'utf8')).replace(/^.* # EDIT.*$/gm, edited))
})

step("at most six commands lead to the host's link, and the last one names the missing certificate", async (t) => {
  assert.ok(commands.length <= 6)
  assert.match(commands[0] ?? '', /^helm install cert-manager /)
  await kubectl.applyObjects('default', standInDefinition('cert-manager.io', 'Issuer'))
  const startMs = performance.now()
  for (const command of commands.slice(1, -1)) hostLink = await shell(command)
  t.diagnostic(`the link after ${((performance.now() - startMs) / 1_000).toFixed(0)} s`)
  await assert.rejects(shell(commands.at(-1)), { code: 1, stdout: /! https +Secret play-tls has no certificate/ })
})

step("the Ingress names the example's Issuer, and leads to the relay", async () => {
  const issuer = await field('ingress/nestri', '.metadata.annotations.cert-manager\\.io/issuer')
  assert.match(await field(`issuer/${issuer}`, '.spec.acme.server'), /letsencrypt/)
  const backend = '.spec.rules[0].http.paths[0].backend.service'
  const service = await field('ingress/nestri', `${backend}.name`)
  assert.equal(
    await field(`service/${service}`, '.spec.ports[0].port'),
    await field('ingress/nestri', `${backend}.port.number`),
  )
  const metadata = { name: await field('ingress/nestri', '.spec.tls[0].secretName') }
  await kubectl.applyObjects('nestri', {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata,
    stringData: { 'tls.crt': cert, 'tls.key': key },
  })
})

step('a friend plays a ROM over HTTPS in a protected home, and the status exits with 0', async (t) => {
  assert.ok(hostLink.startsWith(`https://${NAME}`), hostLink)
  // Two cores cannot carry four games at their usual rate and request. Memory stays as it is.
  await patch('ncol/roms', { room: { display: { framerate: 10 }, resources: { requests: { cpu: '100m' } } } })
  await until(
    'the smaller games',
    async () => (await field('ng', '.items[*].spec.room.display.framerate')) === '10 10 10 10',
  )
  host = await signIn(browser, hostLink, { ignoreHTTPSErrors: true })
  friend = await newFriend(host, 'Ada', { ignoreHTTPSErrors: true })
  await pressPlay(friend, /Tower Road 1/)
  await showsGame(friend)
  const status = await shell(commands.at(-1))
  t.diagnostic(status)
  for (const row of [/^ {2}https +on; the certificate is valid/m, /^ {2}homes /m, /ada: Tower Road 1/])
    assert.match(status, row)
  const asOperator = '--as=system:serviceaccount:nestri:nestri-operator'
  assert.equal(
    (await kubectl.call(['auth', 'can-i', 'get', 'secrets', '-n', 'kube-system', asOperator])).stdout.trim(),
    'no',
  )
})

step('four people play within the quota, in the small image', async (t) => {
  for (const name of ['Bo', 'Cy', 'Di']) await showsGame(await newPlayer(name))
  await showsGame(friend)
  assert.equal(await players(), 'ada,bo,cy,di')
  assert.equal((await field('pods', '.items[*].spec.containers[0].image')).match(/runner-roms/g)?.length, 4)
  t.diagnostic(`the quota's use: ${await field('quota/tenant', '.status.used')}`)
})

step('of two paused games, the older one yields to somebody who lacks quota', async () => {
  for (const name of ['Bo', 'Cy']) await leave(name)
  await patch('nrl/nestri', { portal: { maxSessions: 6 } })
  await patch('quota/tenant', {
    hard: { 'limits.memory': await field('quota/tenant', '.status.used.limits\\.memory') },
  })
  const page = await newPlayer('Ed')
  await until('the refusal', async () =>
    (await field('nr', '.items[*].status.conditions[*].reason')).includes('QuotaExceeded'),
  )
  await until("the end of Bo's game", async () => !(await players()).includes('bo'), 150_000)
  await showsGame(page)
  assert.equal(await players(), 'ada,cy,di,ed')
  await patch('quota/tenant', { hard: { 'limits.memory': '16Gi' } })
})

step('the other one yields to somebody who lacks CPU', async () => {
  const millis = (text: string) => Number.parseFloat(text) * (text.endsWith('m') ? 1 : 1_000)
  const requests = (await field('pods', '.items[*].spec.containers[*].resources.requests.cpu')).split(' ')
  const free = requests.reduce(
    (left, one) => left - millis(one),
    millis(await field('nodes', '.items[0].status.allocatable.cpu')),
  )
  const resources = { requests: { cpu: `${free - 50}m` } }
  const containers = [{ name: 'other', image: suite.images['operator'], command: ['sleep', 'infinity'], resources }]
  const spec = { containers, terminationGracePeriodSeconds: 1 }
  await kubectl.applyObjects('nestri', { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'other' }, spec })
  await kubectl.run(['wait', '-n', 'nestri', 'pod/other', '--for=condition=PodScheduled'])
  await showsGame(await newPlayer('Flo'))
  assert.equal(await players(), 'ada,di,ed,flo')
  await kubectl.run(['delete', '-n', 'nestri', 'pod/other'])
  for (const page of others.values()) {
    await send(page, 'end', {})
    await page.close()
  }
})

step('a home that the host deletes leaves no file in its retained volume', async () => {
  const folder = await homeFolder('bo')
  assert.notDeepEqual(await readdir(folder), [])
  await click(host, 'Host', 'Saved games')
  await click(host, 'Delete bo', 'Delete')
  const isNamed = async () => /volumes +deleted homes have left empty volumes/.test(await shell(commands.at(-1)))
  await until('the empty volume in the status', isNamed)
  assert.deepEqual(await readdir(folder), [])
  // This page measures each home in a pod, and a backup counts such a home as in use.
  await host.close()
})

step('one command restores the deleted namespace, and the friend plays again', async () => {
  await send(friend, 'end', {})
  const usesHome = /-runner|saved-games-/
  await until('unused homes', async () => !usesHome.test(await field('pods', '.items[*].metadata.name')))
  await shell(`node scripts/nestri.mjs backup ${clone}/all.tar.gz -n nestri`)
  await shell('kubectl delete namespace nestri')
  await shell(`node scripts/nestri.mjs restore ${clone}/all.tar.gz -n nestri`)
  const isWell = async (): Promise<boolean> => (await shell(commands.at(-1)).catch(() => '')).includes('4 in all')
  await until('a status without faults', isWell, 120_000)
  assert.equal(await field('issuers', '.items[*].metadata.name'), 'letsencrypt')
  await friend.goto(urlOf(friend))
  await pressPlay(friend, /Tower Road 1/)
  await showsGame(friend)
})

step("after the recipe is repeated, the status's commands bind the share and a home again", async () => {
  await send(friend, 'end', {})
  const folder = await homeFolder('ada')
  const volume = await field('pvc/ada-home', '.spec.volumeName')
  await uninstall()
  assert.notDeepEqual(await readdir(folder), [])
  for (const command of commands.slice(1, -1)) hostLink = await shell(command)
  const { stdout } = await shell(`${commands.at(-1)} --json`).then(
    () => assert.fail('the status has no fault'),
    (error: { stdout: string }) => error,
  )
  const { checks } = JSON.parse(stdout) as { checks: { topic: string; message: string }[] }
  for (const name of ['nestri-nas', volume]) {
    const message = checks.find((one) => one.topic === 'volumes' && one.message.includes(name))?.message
    await shell(message?.split('run: ')[1] ?? assert.fail(stdout))
  }
  await until('the games', async () => (await field('ncol/roms', '.status.games')) === '4', 120_000)
  friend = await newFriend(await signIn(browser, hostLink, { ignoreHTTPSErrors: true }), 'Ada', {
    ignoreHTTPSErrors: true,
  })
  await pressPlay(friend, /Tower Road 1/)
  await showsGame(friend)
  assert.equal(await homeFolder('ada'), folder)
})
