// SPDX-License-Identifier: Apache-2.0
// A library in a tenant's namespace is backed up by the chart's CronJob, and recovered with the commands of its manual.

import assert from 'node:assert/strict'
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { after } from 'node:test'
import { ensureTools, startPrometheus } from '@nestri/cluster'
import type { Page } from 'playwright-core'
import { blocksOf } from '../chart/document.ts'
import { injectAgent } from '../support/cluster/admission.ts'
import { ends, NESTRI, startCommand } from '../support/cluster/command.ts'
import { install, openSuite, OPERATOR_NAMESPACE, runLocal, step } from '../support/cluster/suite.ts'
import { ROOT } from '../support/config.ts'
import { LIBRARY_NAMESPACE as NAMESPACE, openClusterSite } from '../support/library/cluster.ts'
import { command, newFriend, pressPlay, sees, showsGame, signIn, until, urlOf } from '../support/library/pages.ts'
import { gameObject } from '../support/library/site.ts'

const SHARE = '/var/lib/nestri-volumes/e2e-scheduled'
const VOLUME = 'nestri-backups'
const VALUES = [
  'networkPolicy.enabled=true',
  'networkPolicy.rooms=true',
  'backup.existingClaim=backups',
  'backup.keep=2',
]
const LIMITS = {
  type: 'Container',
  min: { cpu: '20m', memory: '64Mi' },
  max: { cpu: '4', memory: '8Gi' },
  default: { cpu: '2', memory: '1Gi' },
  defaultRequest: { cpu: '100m', memory: '128Mi' },
}
const TENANT = Object.entries({
  LimitRange: { limits: [LIMITS] },
  ResourceQuota: { hard: { 'requests.memory': '16Gi', 'limits.memory': '16Gi' } },
}).map(([kind, spec]) => ({ apiVersion: 'v1', kind, metadata: { name: 'tenant' }, spec }))

const suite = await openSuite()
const { cluster } = suite
assert.ok(cluster, 'this journey mounts a small disk on the node, so it needs a cluster of its own')
const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const kubectl = async (...args: string[]) => await suite.kubectl.run([...args, '-n', NAMESPACE], { timeoutMs: 180_000 })
const field = async (object: string, path: string) => await kubectl('get', object, '-o', `jsonpath={${path}}`)
const onNode = async (line: string): Promise<string> =>
  (await runLocal('nsenter', ['-t', String(await cluster.initPid()), '-m', '-p', 'sh', '-ec', line])).trim()
const inHome = async (home: string, line: string) =>
  await onNode(`cd /var/lib/nestri-volumes/${await field(`pvc/${home}-home`, '.spec.volumeName')}; ${line}`)
const backups = async () => (await onNode(`ls ${SHARE}`)).split('\n').filter((name) => name.endsWith('.tar.gz'))
const env = {
  HOME: stack.use(await mkdtempDisposable('/var/tmp/nestri-scheduled-')).path,
  KUBECONFIG: suite.kubeconfig,
  PATH: `${dirname((await ensureTools(['kubectl'])).bin('kubectl'))}:/usr/bin:/bin`,
}
const nestri = (...args: string[]) => startCommand([...NESTRI, ...args, '-n', NAMESPACE], env)

await onNode(`mkdir -p ${SHARE}; mount -t tmpfs -o size=64m none ${SHARE}`)
stack.defer(async () => {
  await kubectl('delete', 'pv', VOLUME, '--ignore-not-found')
  await onNode(`umount -l ${SHARE}; rmdir ${SHARE}`)
})
const doom = gameObject('doom', 'Doom')
const { room } = doom.spec as { room: { session: object } }
const resources = { requests: { cpu: '50m', memory: '128Mi' }, limits: { memory: '1Gi' } }
const session = { ...room.session, pauseWithoutPlayers: true }
const site = stack.use(
  await openClusterSite(suite, [{ ...doom, spec: { ...doom.spec, room: { ...room, session, resources } } }], VALUES),
)
stack.defer(async () => void (await kubectl('uncordon', cluster.nodeName)))
const operators = await suite.kubectl.run([
  'get',
  'pods',
  '-n',
  OPERATOR_NAMESPACE,
  '-l',
  'app.kubernetes.io/name=nestri-operator',
  '-o',
  'jsonpath={.items[*].status.podIP}',
])
const prometheus = stack.use(
  await startPrometheus(operators.split(' ').map((host) => ({ host, port: 8080, labels: {} }))),
)
const host = await signIn(site.browser, site.hostLink)
const ada = await newFriend(host, 'Ada')
let isOnTrack = true

/** A step that needs all earlier ones. */
function stage(title: string, work: Parameters<typeof step>[1]): void {
  step(title, async (t) => {
    if (!isOnTrack) return t.skip('an earlier step failed')
    isOnTrack = false
    await work(t)
    isOnTrack = true
  })
}

/** Runs a block of the manual, in our namespace and with an image that the node has. */
async function manual(heading: string, index: number, variables: Record<string, string> = {}): Promise<string> {
  const blocks = (await blocksOf('docs/cluster-backups.md')).filter((block) => block.heading === heading)
  const pod = await readFile(`${ROOT}examples/backup-files.yaml`, 'utf8')
  const image = await kubectl(
    'get',
    'pods',
    '-A',
    '-l',
    'app.kubernetes.io/name=nestri-operator',
    '-o',
    'jsonpath={.items[0].spec.containers[0].image}',
  )
  await writeFile(join(env.HOME, 'backup-files.yaml'), pod.replace(/image: .*/, `image: ${image}`))
  const script = (blocks[index]?.text ?? assert.fail(heading))
    .replaceAll(/(?<=-n |namespace )nestri\b/g, NAMESPACE)
    .replaceAll('examples/', '')
    .replaceAll(/^nestri /gm, `${NESTRI.join(' ')} `)
  return await ends(startCommand(['sh', '-ec', script], { ...env, ...variables }), 0)
}

async function play(page: Page): Promise<void> {
  await page.goto(urlOf(page))
  await pressPlay(page)
  await showsGame(page)
}

async function end(page: Page, roomsLeft: number): Promise<void> {
  await command(page, 'end', {})
  await until('the end of the game', async () => (await site.countRooms()) === roomsLeft)
}

/** Waits until exactly these alerts about backups fire. */
async function alertsAre(...names: string[]): Promise<void> {
  const firing = async () =>
    (await prometheus.query('ALERTS{alertstate="firing",alertname=~"NestriBackup.*"}')).map(
      ({ metric }) => metric['alertname'],
    )
  await until(`the alerts [${names.join()}]`, async () => (await firing()).join() === names.join())
}

/** Waits until the CronJob has written a file by itself, and suspends it. Returns that run's log. */
async function scheduledRun(): Promise<string> {
  await kubectl('patch', 'cronjob/nestri-backup', '-p', '{"spec":{"suspend":false}}')
  const name = await until(
    'a scheduled job',
    async () => (await field('jobs', '.items[*].metadata.name')).split(' ')[0] || undefined,
    120_000,
  )
  await kubectl('patch', 'cronjob/nestri-backup', '-p', '{"spec":{"suspend":true}}')
  const outcome = await until(
    'its end',
    async () => /Complete|Failed/.exec(await field(`job/${name}`, '.status.conditions[*].type'))?.[0],
    180_000,
  )
  const log = await kubectl('logs', `job/${name}`)
  assert.equal(outcome, 'Complete', log)
  return log
}

stage('a scheduled backup has both homes, with a cordoned node and a paused game', async (t) => {
  const volume = await readFile(`${ROOT}examples/backup-volume.yaml`, 'utf8')
  const onEveryNode =
    'nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}'
  await suite.kubectl.run(['apply', '-n', NAMESPACE, '-f', '-'], {
    input: volume.replace(/nfs: .*/, `local: {path: ${SHARE}}\n  ${onEveryNode}`),
  })
  await suite.kubectl.applyObjects(NAMESPACE, ...TENANT)
  await kubectl('annotate', 'namespace', NAMESPACE, 'example.org/team=games')
  await play(host)
  await site.inHome('host', 'echo castle >save')
  await end(host, 0)
  await play(ada)
  await site.inHome('ada', 'echo level 9 >save')
  await ada.goto(urlOf(ada))
  await sees(ada, 'Paused')
  await kubectl('cordon', cluster.nodeName)
  const library = ['portal.enabled=true', `portal.namespace=${NAMESPACE}`, 'prepull.flavors={demo}']
  await install(suite, [...library, ...VALUES, 'backup.schedule=* * * * *', 'backup.timeZone=Europe/Berlin'])
  const log = await scheduledRun()
  t.diagnostic(log)
  assert.match(log, /Volumes with saved games: 2\..*In use, .*: ada-home\..*read it back/s)
  assert.doesNotMatch(log, /Warning/)
  assert.match(await site.inHome('ada', 'cat /proc/[0-9]*/stat || true'), /\(chocolate-doom\) T /)
  const volumes = async () =>
    (await prometheus.query('max by (state) (nestri_backup_volumes) > 0')).map(
      ({ metric, value }) => `${metric['state']} ${value[1]}`,
    )
  await until('the metrics', async () => (await volumes()).sort().join() === 'in_use 1,whole 1')
  assert.equal((await prometheus.query('max(nestri_fullest_home_ratio) > 0')).length, 1)
  await alertsAre()
  await ends(nestri('backup', 'in-use.tar.gz'), 2, /In use, .*: ada-home/)
  await ends(nestri('backup', 'in-use.tar.gz', '--allow-in-use'), 0, /In use, .*: ada-home/)
  await kubectl('uncordon', cluster.nodeName)
})

stage('its file comes out of the retained volume, and restores the deleted namespace with its schedule', async () => {
  const [FILE = ''] = await backups()
  await kubectl('delete', 'namespace', NAMESPACE)
  await manual('Get a file', 1, { VOLUME })
  assert.match(await manual('Get a file', 0, { FILE }), /is whole.*homes\/ada.*ada-home was in use/s)
  assert.match(await manual('Get a file', 2), /Accounts: 2\. Volumes with saved games: 2\./)
  await suite.kubectl.applyObjects(NAMESPACE, ...TENANT)
  assert.match(await field(`namespace/${NAMESPACE}`, '.metadata'), /"example.org\/team":"games".*restricted/)
  await scheduledRun()
  assert.deepEqual([(await backups()).length, (await backups())[0]], [2, FILE])
  await until(
    'the library',
    async () =>
      await ada.evaluate(async () => (await fetch('portal/events?poll=1').catch(() => undefined))?.ok ?? false),
  )
  await play(ada)
  assert.equal(await site.inHome('ada', 'cat save; echo level 1 >save'), 'level 9')
})

step('the status of the restored namespace names the newest backup', async (t) => {
  if (!isOnTrack) return t.skip('an earlier step failed')
  const status = await ends(nestri('status'), 1, /^ {2}backup +the newest is /m)
  // The test cluster's storage class does not retain homes. Its network enforces no policies.
  assert.deepEqual(status.match(/^! \w+/gm), ['! homes', '! network'])
})

stage('one home is restored while another person plays, and nothing else changes', async () => {
  await ends(nestri('restore', 'nestri.tar.gz', '--home', 'ada'), 1, /is using it.* Nothing was changed/)
  await end(ada, 0)
  await newFriend(host, 'Later').then(async (page) => await page.close())
  await play(host)
  await site.inHome('host', 'echo dungeon >save')
  const state = async (): Promise<string[]> => [
    await kubectl(
      'get',
      'pods',
      '-l',
      'app.kubernetes.io/name!=nestri-restore',
      '-o',
      'jsonpath={.items[*].status.containerStatuses[*].containerID}',
    ),
    await field('secret/nestri-signing-keys', '.data'),
    await field('nrl,ng', '.items[*].metadata.uid'),
  ]
  const before = await state()
  assert.match(await manual('Restore one home', 0), /earlier files are kept|Restored the home ada/)
  assert.deepEqual(await state(), before)
  assert.match(
    await kubectl('get', 'secret/nestri-portal-people', '-o', 'go-template={{range .data}}{{base64decode .}}{{end}}'),
    /Later/,
  )
  await showsGame(host)
  assert.equal(await site.inHome('host', 'cat save'), 'dungeon')
  assert.equal(await inHome('ada', 'cat save .nestri-restore-old-*/save'), 'level 9\nlevel 1')

  await kubectl('delete', 'pvc/ada-home')
  await manual('Restore one home', 0)
  await end(host, 0)
  await play(ada)
  assert.equal(await site.inHome('ada', 'cat save'), 'level 9')
  await end(ada, 0)
})

stage('with a full claim the earlier backups stay, and the alert fires until a run succeeds', async () => {
  const checksums = async () => await onNode(`cd ${SHARE}; find . -type f -exec cksum {} + | sort`)
  const before = await checksums()
  await inHome('ada', 'head -c 80M /dev/urandom >large')
  assert.match(await manual('Run one now', 0), /the claim backups is full\. The earlier backups stay/)
  assert.equal(await checksums(), before)
  await alertsAre('NestriBackupFailed')
  await ends(nestri('status'), 1, /! backup +the last one failed: the claim backups is full/)
  await inHome('ada', 'rm large')
  assert.match(
    await manual('Run one now', 0),
    /Wrote .* stays, because .*: homes\/ada, homes\/host/s,
    'the restore has replaced their volumes',
  )
  await alertsAre()
})

stage('a killed run costs no backup, and the next one clears its draft and keeps an emptied home', async () => {
  const before = await backups()
  await kubectl('create', 'job', 'killed', '--from=cronjob/nestri-backup')
  const drafts = async () => await onNode(`find ${SHARE} -name '*.part'`)
  const draft = await until('the draft', async () => (await drafts()) || undefined)
  await onNode(
    `for file in /proc/[0-9]*/fd/*; do [ "$(readlink $file)" != "/backups${draft.slice(SHARE.length)}" ] || kill -9 $(echo $file | cut -d/ -f3); done`,
  )
  await kubectl('wait', 'job/killed', '--for=condition=Failed', '--timeout=60s')
  assert.deepEqual([await backups(), await drafts()], [before, draft])

  await inHome('host', 'find . -mindepth 1 -delete')
  assert.match(await manual('Run one now', 0), /homes\/host has been emptied/)
  assert.equal(await drafts(), '')
  await alertsAre('NestriBackupIncomplete')
  assert.match(await manual('Run one now', 0), new RegExp(`${before.at(-1)} stays, because .*: homes/host`))
  assert.equal(await onNode(`tar -xOf ${SHARE}/${before.at(-1)} homes/host/./save`), 'dungeon')
})

stage('beside an injected container, backups follow each other and a home is restored', async () => {
  const names = ['nestri-scheduled-backup', 'nestri-backup', 'nestri-restore']
  await kubectl('delete', 'jobs', '--all', '--cascade=foreground')
  // The killed run has left a pod, which has ended by itself.
  await kubectl('delete', 'pods', '-l', 'app.kubernetes.io/name=nestri-backup')
  await using _policy = await injectAgent(suite, 'app.kubernetes.io/name', names)
  const noPodIsLeft = async () =>
    (await kubectl('get', 'pods', '-l', `app.kubernetes.io/name in (${names.join()})`, '-o', 'name')).trim() === ''
  for (const job of ['first', 'second']) {
    await inHome('host', `echo ${job} >save`)
    await kubectl('create', 'job', job, '--from=cronjob/nestri-backup')
    const hasEnded = async () => /Complete|Failed/.test(await field(`job/${job}`, '.status.conditions[*].type'))
    await until('the end of the job', hasEnded, 180_000)
    await until('the end of its pods', noPodIsLeft, 60_000)
    assert.equal(await onNode(`tar -xOf ${SHARE}/${(await backups()).at(-1)} homes/host/./save`), job)
  }
  await alertsAre()
  await ends(nestri('backup', 'beside.tar.gz'), 0)
  await inHome('host', 'echo third >save')
  await ends(nestri('restore', 'beside.tar.gz', '--home', 'host'), 0)
  assert.equal(await inHome('host', 'cat save'), 'second')
  await until('the end of its pods', noPodIsLeft, 60_000)
})
