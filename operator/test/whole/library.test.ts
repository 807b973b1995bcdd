// SPDX-License-Identifier: Apache-2.0
// The operator's part of a library, on a real API server. The test plays a portal that cannot be trusted.

import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { after, test } from 'node:test'
import { applyCrds, startApiServer } from '@nestri/cluster'
import { NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import { DEFAULT_VIDEO_RULES } from '@nestri/protocol/library'
import { sessionSpec, type WrittenRoom } from '@nestri/room'
import { createLogger, hashOf, waitFor } from '@nestri/runtime'
import { conditionOf } from '../../src/api/conditions.ts'
import { GAMES } from '../../src/api/game.ts'
import { answerIn, erasedClaims, REQUESTS_ANNOTATION } from '../../src/api/home-jobs.ts'
import { RELAYS } from '../../src/api/relay.ts'
import { ROOMS } from '../../src/api/room.ts'
import { fromKubeConfigFiles } from '../../src/kube/kube-config.ts'
import { createKube } from '../../src/kube/kube.ts'
import { type KubeObject, type Pod, resources, type ResourceType } from '../../src/kube/objects.ts'
import { ERASE_SCRIPT } from '../../src/library/home-deletion.ts'
import { clusterBackend } from '../../src/portal/backend.ts'
import { documentStore } from '../../src/portal/document-store.ts'
import { grantChartRights, runWholeOperator } from '../support/whole-operator.ts'

const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const server = stack.use(await startApiServer())
await applyCrds(server, new URL('../../../crds', import.meta.url).pathname)
await grantChartRights(server, [
  { apiGroups: ['nestri.io'], resources: ['nestrirooms', 'nestrigames'], verbs: ['create', 'patch', 'delete'] },
  { apiGroups: [''], resources: ['persistentvolumeclaims'], verbs: ['delete'] },
])
stack.use(await runWholeOperator(server, { NESTRI_BACKUP_CLAIM: 'default/vault-home' }))
const access = await fromKubeConfigFiles([await server.kubeconfigFile()])
const kube = stack.use(createKube({ access, userAgent: 'test', log: createLogger('test', 'silent') }))
const { client } = kube

const key = (name: string) => ({ namespace: 'default', name })
const until = async <T>(what: string, condition: () => Promise<T>) =>
  await waitFor(condition, { what, deadlineMs: 30_000 })
const create = async (type: ResourceType, name: string, spec: object) =>
  await client.create(type, { apiVersion: 'nestri.io/v1alpha1', kind: type.kind, metadata: key(name), ...{ spec } })
const says = async (game: string, reason: string) =>
  await until(reason, async () => (await client.get(GAMES, key(game)))?.status?.conditions?.at(-1)?.reason === reason)
const roomName = (n: number): string => `portal-${String(n).repeat(12)}`
const roomsAre = async (...numbers: number[]) =>
  await until(
    'the rooms',
    async () => (await client.list(ROOMS)).map(({ metadata }) => metadata.name).join() === numbers.map(roomName).join(),
  )
const wish = (n: number, more = {}) => ({
  person: `p${n}`,
  game: 'kart',
  room: roomName(n),
  home: `p${n}`,
  seconds: 0,
  ...more,
})
const ask = async (...sessions: object[]) =>
  await client.mergePatch(resources.configMaps, key('main-portal-sessions'), {
    data: { 'sessions.json': JSON.stringify({ version: 1, sessions }) },
  })

test("the API server checks a game's own rules and those of its room", async () => {
  for (const [spec, message] of [
    [{ title: ' ' }, /must not be blank/],
    [{ home: { of: 'none', name: 'steam' } }, /needs home.of person/],
    [{ home: { name: 'Steam' } }, /lower-case/],
    [{ collect: ['~/a', '~/../b'] }, /each path to collect begins/],
    [{ collect: ['logs\\a.txt'] }, /paths to collect with \//],
    [{ room: { flavor: 'custom' } }, /needs runner.launchCommand/],
    [{ room: { video: { bitDepth: 10 } } }, /: video.bitDepth 10 needs video.codec/],
    [{ room: { session: { visibility: 'public' } } }, /decides who joins/],
    [{ room: { storage: { saves: { existingClaim: 'a' } } } }, /needs home.of none/],
  ] as const)
    await assert.rejects(create(GAMES, 'wrong', { title: 'A', room: {}, ...spec }), message)
})

test('the status of a game says why it cannot be played', async () => {
  await create(GAMES, 'kart', { title: 'Kart', room: {} })
  await create(GAMES, 'own', { title: 'Own', room: {}, home: { of: 'host' } })
  const env = [{ name: 'A', valueFrom: { secretKeyRef: { name: 'main-portal-people', key: 'people.json' } } }]
  await create(GAMES, 'thief', { title: 'Thief', room: { runner: { env } } })
  await Promise.all([says('kart', 'NoLibrary'), says('own', 'HostHome'), says('thief', 'InvalidSpec')])
  await create(GAMES, 'reader', { title: 'Reader', room: { storage: { library: { existingClaim: 'vault-home' } } } })
  await says('reader', 'InvalidSpec')
  await create(RELAYS, 'main', { exposure: { type: 'ClusterIP' }, portal: { maxSessions: 2 } })
  await says('kart', 'Listed')
})

test('a game is unobserved at first, and Stalled until its spec is accepted', async () => {
  const made = await create(GAMES, 'fixed', { title: 'Fixed', room: {}, home: { of: 'host' } })
  assert.partialDeepStrictEqual(made, { status: { observedGeneration: -1 } })
  const stalled = async () =>
    conditionOf((await client.get(GAMES, key('fixed')))?.status?.conditions, 'Stalled')?.status
  await until('Stalled', async () => (await stalled()) === 'True')
  await client.mergePatch(GAMES, key('fixed'), { spec: { home: { of: 'person' } } })
  await until('not Stalled', async () => (await stalled()) === 'False')
})

test('the portal finds existing homes, also in claims that the operator did not make', async () => {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } }
  for (const name of ['ada-home', 'bo--steam-home', 'doom-saves']) {
    const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: key(name), spec }
    await client.create(resources.persistentVolumeClaims, claim)
  }
  assert.deepEqual(await clusterBackend(kube, key('main')).homes(), ['ada', 'bo--steam'])
})

test("sessions get the library's card and codec, and a game's own h264 wins until it is removed", async () => {
  await until('the ConfigMap', async () => await client.get(resources.configMaps, key('main-portal-sessions')))
  const room = { video: { codec: 'h264' }, gpu: { mode: 'auto', vendor: 'amd' } }
  await create(GAMES, 'picky', { title: 'Picky', room })
  await says('picky', 'Listed')
  const graphics = { vendor: 'nvidia', name: 'L4', codec: 'av1' }
  await ask(wish(7, { graphics }), wish(8, { graphics, game: 'picky' }))
  await roomsAre(7, 8)
  const chosen = (await client.list(ROOMS)).map(({ spec: { gpu, video } }) =>
    [gpu.vendor, gpu.name, video.codec].join(),
  )
  assert.deepEqual(chosen, ['nvidia,L4,av1', 'amd,,h264'])
  const patched = await client.mergePatch(GAMES, key('picky'), { spec: { room: { video: { codec: null } } } })
  assert.doesNotMatch(JSON.stringify(patched.spec.room['video']), /codec/)
  await ask()
  await roomsAre()
})

test('a session that has never started gets the pull secret that its game had lacked', async () => {
  await create(GAMES, 'private', { title: 'Private', room: {} })
  await says('private', 'Listed')
  await ask(wish(9, { game: 'private' }))
  await roomsAre(9)
  await until('its session', async () => (await client.get(GAMES, key('private')))?.status?.sessions === 1)
  await client.mergePatch(GAMES, key('private'), { spec: { room: { runner: { imagePullSecrets: [{ name: 'a' }] } } } })
  await until('the secret', async () => (await client.get(ROOMS, key(roomName(9))))?.spec.runner.imagePullSecrets)
  await ask()
  await roomsAre()
})

test('a game of 0.4.0 loses the defaults that its CRD filled in, and keeps what was applied', async () => {
  const { display, audio, resources: amounts, session, video } = NESTRI_ROOM_DEFAULT_SPEC
  const { codec: _codec, ...ofGame } = video
  const paused = { ...session, pauseWithoutPlayers: true }
  // Its file has stopped naming `pipeline` with the upgrade.
  const room = { display, audio, resources: amounts, session: paused, video: { ...ofGame, bitrateKbps: 700 } }
  const applied = JSON.stringify({ spec: { room: { display: { framerate: 60 } } } })
  const metadata = { ...key('old'), annotations: { 'kubectl.kubernetes.io/last-applied-configuration': applied } }
  const head = { apiVersion: 'nestri.io/v1alpha1', kind: GAMES.kind }
  await client.create<KubeObject>(GAMES, { ...head, metadata, ...{ spec: { title: 'Old', room } } })
  const { spec } = await until('the migration', async () => {
    const game = await client.get(GAMES, key('old'))
    return game?.metadata.generation === 2 ? game : undefined
  })
  const written: WrittenRoom = spec.room
  assert.deepEqual(
    [
      written.display?.framerate,
      written.video?.bitrateKbps,
      written.display?.widthPixels,
      written.audio?.captureMethod,
    ],
    [60, 700, undefined, undefined],
  )
  assert.equal(sessionSpec(spec).session.idleTimeoutSeconds, 3_600)
  await client.mergePatch(GAMES, key('old'), { spec: { room: { session: { idleTimeoutSeconds: 900 } } } })
  await until('the status', async () => (await client.get(GAMES, key('old')))?.status?.observedGeneration === 3)
  assert.equal(sessionSpec((await client.get(GAMES, key('old')))?.spec ?? spec).session.idleTimeoutSeconds, 900)
  await client.delete(GAMES, key('old'))
})

test("a game gets the player's screen for a hardware encoder, unless it sets its size", async () => {
  await create(GAMES, 'sharp', { title: 'Sharp', room: {} })
  await create(GAMES, 'sized', { title: 'Sized', room: { display: { widthPixels: 1280, heightPixels: 720 } } })
  await says('sharp', 'Listed')
  await says('sized', 'Listed')
  const wanted = { widthPixels: 2560, heightPixels: 1440, framerate: 144 }
  const ofDevice = { hardwareVideo: { wanted, most: DEFAULT_VIDEO_RULES.most }, codecs: ['vp8'] }
  await ask(wish(5, { ...ofDevice, game: 'sharp' }), wish(6, { ...ofDevice, game: 'sized' }))
  await roomsAre(5, 6)
  const [sharp, plain] = (await client.list(ROOMS)).map(({ spec }) => spec)
  const hardwareMode = { widthPixels: 1920, heightPixels: 1080, framerate: 60 }
  assert.partialDeepStrictEqual(sharp, {
    display: { heightPixels: 720 },
    video: { codec: 'vp8', preferredFormat: 'h264', hardwareMode },
  })
  assert.equal(plain?.video.hardwareMode, undefined)
  await ask()
  await roomsAre()
})

test('wishes become rooms only for accepted games, within maxSessions, and once', async () => {
  await until('the ConfigMap', async () => await client.get(resources.configMaps, key('main-portal-sessions')))
  const greedy = { runner: { image: 'evil' }, video: { heightPixels: 2_160, framerate: 30, maxKbps: 200 } }
  await ask(wish(1, { game: 'thief' }), wish(2, { hasRoom: true }), wish(3, greedy), wish(4), wish(5))
  await roomsAre(3, 4)
  await until('two sessions', async () => (await client.get(GAMES, key('kart')))?.status?.sessions === 2)
  await ask(wish(3, { ...greedy, seconds: 600 }), wish(5))
  await roomsAre(3, 5)
  assert.partialDeepStrictEqual((await client.get(ROOMS, key(roomName(3))))?.spec, {
    runner: { image: '', onExit: 'end' },
    relayRef: { name: 'main' },
    display: { widthPixels: 1_280, heightPixels: 720, framerate: 30 },
    video: { maxBitrateKbps: 200 },
    session: { maxDurationSeconds: 660 },
    storage: { home: { name: 'p3' }, saves: { enabled: false } },
  })
})

test("requests reach only the library's homes, one pod at a time", async () => {
  const claims = resources.persistentVolumeClaims
  const managed = { 'app.kubernetes.io/managed-by': 'nestri-operator', 'nestri.io/home': 'any' }
  const uids = new Map<string, string | undefined>()
  for (const [home, labels] of Object.entries({
    database: {},
    private: { ...managed, 'nestri.io/library': '' },
    foreign: { ...managed, 'nestri.io/library': 'other' },
    named: managed,
    released: managed,
    vault: { ...managed, 'nestri.io/library': 'main' },
  })) {
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } }
    const claim = { apiVersion: 'v1', kind: claims.kind, metadata: { ...key(`${home}-home`), labels }, spec }
    uids.set(home, (await client.create(claims, claim)).metadata.uid)
  }
  await create(ROOMS, 'outside', { storage: { home: { name: 'named' } } })
  await until('its status', async () => (await client.get(ROOMS, key('outside')))?.status?.phase)
  const requests: object[] = []
  let count = 0
  const request = async (action: string, home: string, claimUid = uids.get(home) ?? ''): Promise<string> => {
    const id = String(count++).padStart(16, '0')
    requests.push({ id, action, home, claimUid, game: 'kart', tokenHash: hashOf(id) })
    const annotations = { [REQUESTS_ANNOTATION]: JSON.stringify(requests) }
    await client.mergePatch(resources.configMaps, key('main-portal-sessions'), { metadata: { annotations } })
    return (
      await until('an answer', async () =>
        answerIn(await client.get(resources.configMaps, key('main-portal-sessions')), id),
      )
    ).detail
  }
  const mounted = async (): Promise<string> =>
    (await client.list(resources.pods, { labelSelector: 'nestri.io/library' }))
      .map(({ spec }) => spec?.volumes?.[0]?.persistentVolumeClaim?.claimName)
      .join()

  for (const home of ['database', 'private', 'foreign', 'named'])
    for (const action of ['create', 'delete']) assert.match(await request(action, home), /not a home of this library/)
  for (const action of ['open', 'create', 'delete']) assert.match(await request(action, 'vault'), /holds the backups/)
  assert.match(await request('delete', 'released', 'from-a-backup'), /not the volume/)
  assert.match(await request('open', 'missing'), /no volume/)
  await request('open', 'released')
  await request('create', 'new')
  assert.match(await request('delete', 'released'), /another room/)
  assert.equal(await mounted(), 'released-home,new-home')
  assert.equal((await client.get(claims, key('new-home')))?.metadata.labels?.['nestri.io/library'], 'main')
  requests.length = 0
  await request('delete', 'released')
  await until('no pod', async () => (await mounted()) === '')
  await until('the deletion', async () =>
    (await client.list(claims)).every(
      ({ metadata }) => metadata.name !== 'released-home' || metadata.deletionTimestamp,
    ),
  )
  await client.delete(ROOMS, key('outside'))
})

const SESSIONS = key('main-portal-sessions')
const RUNS = { running: {} }
const exits = (exitCode: number) => ({ terminated: { exitCode } })
const EVICTED = [{ type: 'DisruptionTarget', status: 'True', reason: 'DeletionByDeviceTaintManager' }]

/** Makes a bound home, and asks for a job on it. Disposing of it withdraws the request. */
async function homeJob(action: string, home: string, persistentVolumeReclaimPolicy = 'Retain') {
  const { persistentVolumeClaims: claims, persistentVolumes: volumes } = resources
  const labels = { 'app.kubernetes.io/managed-by': 'nestri-operator', 'nestri.io/library': 'main' }
  const [accessModes, size] = [['ReadWriteOnce'], { storage: '1Mi' }]
  const ofVolume = { spec: { accessModes, capacity: size, hostPath: { path: '/none' }, persistentVolumeReclaimPolicy } }
  await client.create(volumes, { apiVersion: 'v1', kind: volumes.kind, metadata: { name: home }, ...ofVolume })
  const ofClaim = {
    metadata: { ...key(`${home}-home`), labels },
    spec: { accessModes, resources: { requests: size }, volumeName: home },
  }
  const { uid: claimUid } = (await client.create(claims, { apiVersion: 'v1', kind: claims.kind, ...ofClaim })).metadata
  const id = randomBytes(8).toString('hex')
  const publish = async (text: string | null) =>
    void (await client.mergePatch(resources.configMaps, SESSIONS, {
      metadata: { annotations: { [REQUESTS_ANNOTATION]: text } },
    }))
  await publish(JSON.stringify([{ id, action, home, claimUid, game: '', tokenHash: hashOf(id) }]))
  const pod = async () => await client.get(resources.pods, key(`saved-games-${id}`))
  return {
    claimUid,
    pod,
    first: await until('the pod', pod),
    isKept: async () => (await client.get(claims, key(`${home}-home`)))?.metadata.deletionTimestamp === undefined,
    /** Plays the kubelet of a pod whose injected container comes first, and never ends. */
    report: async (state: object, more: object = {}) => {
      const containerStatuses = [
        { name: 'agent', ready: true, state: RUNS },
        { name: 'job', ready: state === RUNS, state },
      ]
      const body = { status: { phase: 'Running', podIP: '192.0.2.7', containerStatuses, ...more } }
      const { status, text } = await server.request(
        'PATCH',
        `/api/v1/namespaces/default/pods/saved-games-${id}/status`,
        { body },
      )
      assert.equal(status, 200, text)
    },
    answers: async (pattern: RegExp) =>
      await until(String(pattern), async () => {
        const found = answerIn(await client.get(resources.configMaps, SESSIONS), id)
        return pattern.test(`${found?.state}: ${found?.detail}`)
      }),
    [Symbol.asyncDispose]: async () => await publish(null),
  }
}

test("a deleted home's files are erased before its claim goes, or the host hears why they would stay", async () => {
  const wouldStay = /^refused: .* erased in part, and files would stay in the volume stuck/
  const cases = [
    ['erased', 'Retain', exits(0), { phase: 'Succeeded', containerStatuses: [] }, /^deleted/],
    ['stuck', 'Retain', exits(1), { phase: 'Failed', containerStatuses: [] }, wouldStay],
    ['plain', 'Delete', exits(1), { phase: 'Failed', containerStatuses: [] }, /^deleted/],
    ['erased-beside-agent', 'Retain', exits(0), {}, /^deleted/],
    ['stuck-beside-agent', 'Retain', exits(1), {}, wouldStay],
    ['erased-before-eviction', 'Retain', exits(0), { phase: 'Failed', conditions: EVICTED }, /^deleted/],
  ] as const
  for (const [home, policy, state, status, answer] of cases) {
    await using job = await homeJob('delete', home, policy)
    assert.equal(job.first.spec?.containers[0]?.command?.[2], ERASE_SCRIPT)
    assert.ok(await job.isKept())
    await job.report(state, status)
    await job.answers(answer)
    assert.equal(await job.isKept(), answer === wouldStay, home)
    const noted = erasedClaims((await client.get(RELAYS, key('main'))) ?? assert.fail())
    assert.equal(noted.includes(job.claimUid ?? ''), state.terminated.exitCode === 0, home)
    await until('no pod, although the request is not withdrawn', async () => (await job.pod()) === undefined)
  }
})

test('an evicted erasure is repeated, whatever the reason, also after its node is lost', async () => {
  await using job = await homeJob('delete', 'evicted', 'Delete')
  const replaces = async ({ metadata }: Pod): Promise<Pod> =>
    await until('a new pod', async () => await job.pod().then((now) => now?.metadata.uid !== metadata.uid && now))
  await job.report(exits(137), { phase: 'Failed', conditions: EVICTED })
  const second = await replaces(job.first)

  // On a lost node, the container stays running.
  const { name } = second.metadata
  const body = { metadata: { name }, target: { kind: 'Node', name: 'lost' } }
  await server.request('POST', `/api/v1/namespaces/default/pods/${name}/binding`, { body })
  await job.report(RUNS, { conditions: EVICTED })
  await client.delete(resources.pods, key(name), { gracePeriodSeconds: 1 })
  assert.ok(await job.pod())
  await replaces(second)
  assert.ok(await job.isKept())
  await job.report(exits(0))
  await job.answers(/^deleted/)
})

test('beside an injected container, a job is ready and over when its own container is', async () => {
  await using job = await homeJob('open', 'opened')
  await job.report({ waiting: { reason: 'ImagePullBackOff' } })
  await job.answers(/^waiting: .*ImagePullBackOff/)
  await job.report(RUNS, { phase: 'Pending' })
  await job.answers(/^ready: 192.0.2.7/)
  await job.report(exits(0))
  await job.answers(/^refused: .* has ended early/)
  await until('no pod', async () => (await job.pod()) === undefined)
})

test("removes a job's pod from a node that never answers", async () => {
  const labels = { 'app.kubernetes.io/managed-by': 'nestri-operator', 'nestri.io/library': 'main' }
  const spec = { nodeName: 'lost', terminationGracePeriodSeconds: 1, containers: [{ name: 'job', image: 'job' }] }
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { ...key('saved-games-lost'), labels }, spec }
  await client.create(resources.pods, pod)
  await until('no pod', async () => (await client.get(resources.pods, key('saved-games-lost'))) === undefined)
})

test('a stale portal cannot overwrite the accounts, which outlive the library with its rooms and its key', async () => {
  const open = () => documentStore(client, resources.secrets, key('main-portal-people'), 'people.json')
  const [first, second] = [open(), open()]
  assert.deepEqual([await first.read(), await second.read()], [undefined, undefined])
  await first.write('Zoë')
  await assert.rejects(second.write('other'), /modified/)
  const keysAre = async (files: string) =>
    await until(
      `the keys ${files}`,
      async () =>
        Object.keys((await client.get(resources.secrets, key('main-relay-keys')))?.data ?? {})
          .filter((file) => file.startsWith('portal'))
          .join() === files,
    )
  await client.mergePatch(RELAYS, key('main'), { spec: { auth: { keyGeneration: 7 } } })
  await keysAre('portal-7.json')
  await client.mergePatch(RELAYS, key('main'), { spec: { portal: null } })
  await Promise.all([roomsAre(), keysAre('')])
  assert.equal(await second.read(), 'Zoë')
  assert.equal((await client.get(resources.secrets, key('main-portal-people')))?.metadata.ownerReferences, undefined)
})
