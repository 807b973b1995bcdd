// SPDX-License-Identifier: Apache-2.0
// Games that cannot start, on a real kubelet: what the player, the host, the game's status and `nestri status` say.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after } from 'node:test'
import { openSuite, OPERATOR_NAMESPACE, runLocal, step, table } from '../support/cluster/suite.ts'
import { ROOT } from '../support/config.ts'
import { LIBRARY_NAMESPACE, openClusterSite } from '../support/library/cluster.ts'
import { endAll } from '../support/library/first-journeys.ts'
import { inspect, newFriend, pressPlay, sees, showsGame, signIn, until, urlOf } from '../support/library/pages.ts'
import { gameObject, SMALL_ROOM } from '../support/library/site.ts'

const HERE = ['-n', LIBRARY_NAMESPACE]
/** While this folder is missing, it stands for a NAS that is off. */
const SHARE = '/var/lib/nestri-volumes/e2e-nas-off'
const VOLUME = `
apiVersion: v1
kind: PersistentVolume
metadata: {name: e2e-nas-off}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteMany]
  local: {path: ${SHARE}}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: nas}
spec: {accessModes: [ReadWriteMany], storageClassName: "", volumeName: e2e-nas-off, resources: {requests: {storage: 1Gi}}}`

const onClaim = (existingClaim: string, session = {}) => ({
  room: { ...SMALL_ROOM, session, storage: { library: { existingClaim } } },
})
const GAMES = [
  gameObject('nas-off', 'NasOff', onClaim('nas', { startTimeoutSeconds: 45 })),
  gameObject('neighbour', 'Neighbour', onClaim('nas')),
  gameObject('typo', 'Typo', onClaim('gmaes')),
  // The suite's node pretends to have GPUs, but none of this kind.
  gameObject('rom', 'Rom', {
    room: { ...SMALL_ROOM, flavor: 'retroarch', gpu: { mode: 'exclusive', resourceName: 'example.org/gpu' } },
  }),
]

const suite = await openSuite()
const { kubectl, cluster } = suite
assert.ok(cluster, "this journey changes the node's folders, so it needs a cluster of its own")
const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
stack.defer(async () => {
  await kubectl.run(['delete', 'pv', 'e2e-nas-off', '--ignore-not-found'])
  await rm(join(cluster.root, SHARE), { recursive: true, force: true })
})
const site = stack.use(await openClusterSite(suite, GAMES))
await kubectl.run(['apply', ...HERE, '-f', '-'], { input: VOLUME })
const host = await signIn(site.browser, site.hostLink)
const ada = await newFriend(host, 'Ada')
await host.goto(urlOf(host, '?host'))

async function play(title: string): Promise<void> {
  await endAll({ site, host }, 'ada')
  await ada.goto(urlOf(ada))
  await pressPlay(ada, title)
}

async function bothRead(name: string, player: RegExp, forHost: RegExp): Promise<void> {
  await sees(ada, player)
  assert.doesNotMatch(await ada.innerText('body'), /image|Opening your saved games|kubectl|PersistentVolume/)
  await sees(host, forHost)
  assert.doesNotMatch(await host.innerText('body'), /annotate|portal-[\da-f]{12}/)
  await inspect(ada, `cause-${name}`)
  await inspect(host, `cause-${name}-host`)
}

async function hasObstacle(game: string, reason: string): Promise<void> {
  await until(
    `the obstacle "${reason}"`,
    async () => (await table(suite, [...HERE, 'ng', game]))[0]?.['OBSTACLE'] === reason,
  )
}

async function homeFolder(): Promise<string> {
  const volume = await kubectl.run(['get', 'pvc', 'ada-home', ...HERE, '-o', 'jsonpath={.spec.volumeName}'])
  return await kubectl.run(['get', 'pv', volume, '-o', 'jsonpath={.spec.local.path}'])
}

function status(): string {
  const args = [`${ROOT}scripts/nestri.mjs`, 'status', ...HERE, '--kubeconfig', suite.kubeconfig]
  const { status: code, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 60_000 })
  assert.equal(code, 1, stderr)
  return stdout
}

step('a mistyped claim and a missing GPU are named before Play, and to the player who tries', async () => {
  await hasObstacle('typo', 'LibraryPending')
  await hasObstacle('rom', 'NoGPUNode')
  await sees(host, /NestriGame typo: .*gmaes.*does not exist/)
  await play('Typo')
  await bothRead('typo', /files is not set up/, /"gmaes" not found/)
  await play('Rom')
  await bothRead('rom', /No machine has the graphics card/, /^No node of the cluster offers/)
})

step('a NAS that is off is named while the player waits, and after the room is gone', async (t) => {
  await play('NasOff')
  const pressedMs = performance.now()
  await sees(ada, "Waiting for the game's files")
  t.diagnostic(`the cause after ${((performance.now() - pressedMs) / 1_000).toFixed(0)} s`)
  assert.equal((await table(suite, [...HERE, 'nr']))[0]?.['REASON'], 'LibraryUnavailable')
  await bothRead('nas-off', /may be switched off/, /^The games volume.*e2e-nas-off.*does not exist/)
  await bothRead('given-up', /has stopped.*may be switched off/, /Given up after 45 s/)
  await endAll({ site, host })
  await hasObstacle('nas-off', 'LibraryUnavailable')
})

step('nestri status names them all, and a dead operator', async (t) => {
  assert.match(status(), /^ {2}operator .* leads[^]*^ {2}portal .* leads/m)
  const scale = async (replicas: number): Promise<void> =>
    void (await kubectl.run(['scale', 'deploy/nestri-operator', '-n', OPERATOR_NAMESPACE, `--replicas=${replicas}`]))
  await using _back = { [Symbol.asyncDispose]: async () => await scale(2) }
  await scale(0)
  const text = await until('a dead operator', () => /^[^]*! operator +not running[^]*$/.exec(status())?.[0])
  t.diagnostic(text)
  for (const row of [
    /! games +nas-off: .*cannot be mounted/,
    /! games +typo/,
    /! games +rom: no node/,
    /! homes .*ada-home/,
  ])
    assert.match(text, row)
})

step('the obstacle goes when another game starts from that NAS', async () => {
  await mkdir(join(cluster.root, SHARE))
  await play('Neighbour')
  await showsGame(ada)
  await hasObstacle('nas-off', '')
  await endAll({ site, host }, 'ada')
})

step("behind a lost node's lock, the player reads that, and plays when it is released", async () => {
  const conditions = [{ type: 'Ready', status: 'Unknown', lastTransitionTime: new Date().toISOString() }]
  const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'e2e-lost' }, status: { conditions } }
  await kubectl.run(['create', '-f', '-'], { input: JSON.stringify(node) })
  await using _node = { [Symbol.asyncDispose]: async () => void (await kubectl.run(['delete', 'node', 'e2e-lost'])) }
  // What a runner on that node would have left on a shared volume.
  const lock = join(cluster.root, await homeFolder(), '.nestri-lock,earlier,e2e-lost,its-boot,its-mark')
  await writeFile(lock, '')
  await play('Neighbour')
  await bothRead('lock', /held by a machine that does not answer/, /still locks the home.*ada-home/)
  await rm(lock, { force: true })
  await showsGame(ada)
  await endAll({ site, host }, 'ada')
})

step("a full home is named to both, and is not the game's obstacle", async () => {
  const home = await homeFolder()
  const onNode = async (line: string): Promise<void> =>
    void (await runLocal('nsenter', ['-t', String(await cluster.initPid()), '-m', '-p', 'sh', '-ec', line]))
  await onNode(`mount -t tmpfs -o size=8m none ${home}; head -c 8M /dev/zero >${home}/filler`)
  await using _mount = { [Symbol.asyncDispose]: async () => await onNode(`umount -l ${home}`) }
  await play('Neighbour')
  await bothRead('full', /full where your saved games are/, /Enlarge spec\.home\.size.*ada-home/)
  await endAll({ site, host })
  await hasObstacle('neighbour', '')
})
