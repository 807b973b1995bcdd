// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { createLogger, waitFor } from '@nestri/runtime'
import type { RunnableInformer } from '../../src/kube/informer.ts'
import { createKube } from '../../src/kube/kube.ts'
import type { WatchOptions } from '../../src/kube/kube.ts'
import { resources } from '../../src/kube/objects.ts'
import type { ConfigMap } from '../../src/kube/objects.ts'
import {
  bookmark,
  broken,
  configMap,
  ended,
  FaultServer,
  initialEnd,
  json,
  line,
  open,
  refusal,
} from './fault-server.ts'
import { running } from './support.ts'

interface Watching {
  server: FaultServer
  informer: RunnableInformer<ConfigMap>
  /** `+a1`, `a1-a2`, `-a2`: name and resourceVersion of what was told. */
  told: string[]
  metric: (name: string) => Promise<number>
}

async function watching(
  t: TestContext,
  script: Parameters<FaultServer['script']>,
  options: WatchOptions<ConfigMap> = {},
): Promise<Watching> {
  const server = new FaultServer()
  await server.listen()
  server.script(...script)
  const kube = createKube({ access: server.access, userAgent: 'test', log: createLogger('test', 'silent') })
  const informer = kube.informer(resources.configMaps, { random: () => 0, ...options })
  const told: string[] = []
  const text = (object: ConfigMap): string => `${object.metadata.name}${object.metadata.resourceVersion}`
  informer.onChange((before, now) => {
    if (before === undefined && now !== undefined) told.push(`+${text(now)}`)
    else if (before !== undefined && now === undefined) told.push(`-${text(before)}`)
    else if (before !== undefined && now !== undefined) told.push(`${text(before)}-${text(now)}`)
  })
  const run = running(async (signal) => await informer.run(signal))
  t.after(async () => {
    await run[Symbol.asyncDispose]()
    await kube[Symbol.asyncDispose]()
    await server[Symbol.asyncDispose]()
  })
  const metric = async (name: string): Promise<number> =>
    Number((await kube.metrics.registry.getSingleMetricAsString(name)).split(' ').at(-1))
  return { server, informer, told, metric }
}

async function until({ told, server }: Watching, expected: string[]): Promise<void> {
  await waitFor(() => told.length >= expected.length, { what: expected.join(), deadlineMs: 10_000 }).catch(
    () => undefined,
  )
  assert.deepEqual(told, expected, JSON.stringify(server.asked.map(({ query }) => query.toString())))
}

const STATE = [line('ADDED', configMap('a', 1)), line('ADDED', configMap('b', 2)), initialEnd(5)]
const PAGE = json(200, { metadata: { resourceVersion: '5' }, items: [configMap('a', 1), configMap('b', 2)] })

test('the initial state comes as a stream and goes on as a watch', async (t) => {
  const w = await watching(t, [open(...STATE, line('MODIFIED', configMap('a', 6)), line('DELETED', configMap('b', 7)))])
  await until(w, ['+a1', '+b2', 'a1-a6', '-b7'])
  assert.equal(w.informer.hasSynced, true)
  assert.equal(w.server.asked.length, 1)
  const query = Object.fromEntries(w.server.asked[0]?.query ?? [])
  const { timeoutSeconds, ...others } = query
  assert.equal(timeoutSeconds, '300')
  assert.deepEqual(others, {
    watch: 'true',
    allowWatchBookmarks: 'true',
    sendInitialEvents: 'true',
    resourceVersionMatch: 'NotOlderThan',
  })
  assert.equal(await w.metric('nestri_watch_connected'), 1)
})

test('a stream that is cut in the middle of a line goes on from the last whole one', async (t) => {
  const change = line('MODIFIED', configMap('a', 7))
  const w = await watching(t, [
    broken(...STATE, line('MODIFIED', configMap('a', 6)), change.slice(0, 40)),
    open(change),
  ])
  await until(w, ['+a1', '+b2', 'a1-a6', 'a6-a7'])
  assert.equal(w.server.asked[1]?.query.get('resourceVersion'), '6')
  assert.equal(w.server.asked[1]?.query.get('sendInitialEvents'), null)
})

test('a watch that ends in order is opened again from the last bookmark', async (t) => {
  const w = await watching(t, [ended(...STATE, bookmark(9)), open(line('ADDED', configMap('c', 10)))])
  await until(w, ['+a1', '+b2', '+c10'])
  assert.equal(w.server.asked[1]?.query.get('resourceVersion'), '9')
  assert.equal(await w.metric('nestri_watch_reconnects_total'), 1)
})

test('lines that are repeated change nothing', async (t) => {
  const six = line('MODIFIED', configMap('a', 6))
  const gone = line('DELETED', configMap('b', 7))
  const w = await watching(t, [open(...STATE, six, gone, six, gone, STATE[1] ?? '', line('ADDED', configMap('c', 8)))])
  await until(w, ['+a1', '+b2', 'a1-a6', '-b7', '+c8'])
  assert.deepEqual(
    [...w.informer.list()].map(({ metadata: { name } }) => name),
    ['a', 'c'],
  )
})

test('what was deleted, replaced or made while the server forgot is told after a new list', async (t) => {
  const expired = line('ERROR', { kind: 'Status', code: 410, reason: 'Expired', message: 'too old' })
  const now = [line('ADDED', configMap('a', 20, 'another')), line('ADDED', configMap('c', 21)), initialEnd(30)]
  const w = await watching(t, [open(...STATE, expired), open(...now)])
  await until(w, ['+a1', '+b2', '-b2', '-a1', '+a20', '+c21'])
  assert.equal(w.server.asked[1]?.query.get('sendInitialEvents'), 'true')
  assert.equal(w.server.asked[1]?.query.get('resourceVersion'), null)
})

test('a server that forgets each list at once is not asked for lists without a pause', async (t) => {
  const forgetful = Array.from({ length: 50 }, () => [
    json(200, { metadata: { resourceVersion: '5' }, items: [configMap('a', 1)] }),
    refusal(410, 'Expired'),
  ]).flat()
  const w = await watching(t, forgetful, { streamingList: false, random: () => 1 })
  // The first list, the one that follows at once, and the one after the first pause.
  await waitFor(() => w.server.asked.length >= 6, { what: 'three lists', deadlineMs: 10_000 })
  const [, , second, , third] = w.server.asked
  assert.ok((third?.atMs ?? 0) - (second?.atMs ?? 0) >= 1_500)
})

test('an HTTP answer that the version is too old leads to a new list as well', async (t) => {
  const w = await watching(t, [
    ended(...STATE),
    refusal(410, 'Expired'),
    open(line('ADDED', configMap('a', 1)), initialEnd(9)),
  ])
  await until(w, ['+a1', '+b2', '-b2'])
})

test('a server that was set back to an older state is listed again', async (t) => {
  const w = await watching(t, [open(...STATE, bookmark(3)), open(line('ADDED', configMap('b', 2)), initialEnd(3))])
  await until(w, ['+a1', '+b2', '-a1'])
})

test('an object that was deleted and made again within one watch is told as both', async (t) => {
  const w = await watching(t, [open(...STATE, line('ADDED', configMap('a', 6, 'another')))])
  await until(w, ['+a1', '+b2', '-a1', '+a6'])
})

test('a silent watch is given up', async (t) => {
  const w = await watching(t, [open(...STATE), open(line('ADDED', configMap('c', 6)))], { idleMs: 300 })
  await until(w, ['+a1', '+b2', '+c6'])
})

test('garbage, other content, errors of the server and cut connections are got over', async (t) => {
  const html: Parameters<FaultServer['script']>[0] = (response) => {
    response.writeHead(200, { 'content-type': 'text/html' }).end('<html>')
  }
  const w = await watching(t, [
    ended(...STATE),
    open('{"type":"ADDED","object":\n'),
    html,
    open('{"type":"ODD","object":{}}\n'),
    refusal(500, 'InternalError'),
    refusal(429, 'TooManyRequests'),
    (response) => response.socket?.destroy(),
    open(line('ERROR', { kind: 'Status', code: 500, reason: 'InternalError' })),
    open(line('ADDED', configMap('c', 6))),
  ])
  await until(w, ['+a1', '+b2', '+c6'])
})

test('an initial state that breaks off is not taken for the whole', async (t) => {
  for (const cut of [ended, broken]) {
    const w = await watching(t, [cut(line('ADDED', configMap('x', 1))), PAGE, open()])
    await until(w, ['+a1', '+b2'])
  }
})

const CANNOT_STREAM = {
  kind: 'Status',
  code: 500,
  reason: 'InternalError',
  message: 'RequestWatchProgress is disabled',
}
for (const [how, failure] of Object.entries({
  'an ERROR event, as with an old etcd': ended(line('ERROR', CANNOT_STREAM)),
  'status 500': refusal(500, 'InternalError'),
  'status 410': refusal(410, 'Expired'),
})) {
  test(`the cache is filled by pages when a streaming list ends in ${how}`, async (t) => {
    const w = await watching(t, [failure, PAGE, ended(line('ERROR', { kind: 'Status', code: 410 })), open()])
    await until(w, ['+a1', '+b2'])
    await waitFor(() => w.server.asked.length === 4, { what: 'the next list', deadlineMs: 10_000 })
    const streamed = w.server.asked.map(({ query }) => query.has('sendInitialEvents'))
    assert.deepEqual(streamed, [true, false, false, true], 'the failure may pass, so a later list is a stream again')
  })
}

for (const [status, reason] of [
  [400, 'BadRequest'],
  [422, 'Invalid'],
] as const) {
  test(`a server that answers a streaming list with ${status} is listed by pages`, async (t) => {
    const w = await watching(t, [
      refusal(status, reason),
      json(200, { metadata: { resourceVersion: '5', continue: 'more' }, items: [configMap('a', 1)] }),
      json(200, { metadata: { resourceVersion: '5' }, items: [configMap('b', 2)] }),
      open(line('ADDED', configMap('c', 6))),
    ])
    await until(w, ['+a1', '+b2', '+c6'])
    assert.equal(w.server.asked[3]?.query.get('resourceVersion'), '5')
  })
}

test('a resource that the cluster does not serve counts as empty where it is optional', async (t) => {
  const w = await watching(t, [refusal(404, 'NotFound')], { optional: true })
  await w.informer.untilSynced(AbortSignal.timeout(10_000))
  assert.equal(w.informer.size, 0)
})

test('lines in pieces of any size, with characters of many bytes, are put together', async (t) => {
  const bytes = Buffer.from(STATE.join('') + line('ADDED', configMap('c', 6, 'u', { name: 'Größe 🎮' })))
  const w = await watching(t, [
    (response) => {
      response.writeHead(200, { 'content-type': 'application/json' })
      let at = 0
      const next = (): void => {
        if (at >= bytes.length) return
        response.write(bytes.subarray(at, (at += 7)), () => setImmediate(next))
      }
      next()
    },
  ])
  await until(w, ['+a1', '+b2', '+c6'])
  assert.equal(w.informer.get({ namespace: 'default', name: 'c' })?.data?.['name'], 'Größe 🎮')
})

test('indexes follow additions, changes and deletions, and what is cached cannot be changed', async (t) => {
  const indexers = { kind: ({ data }: ConfigMap) => Object.values(data ?? {}) }
  const w = await watching(
    t,
    [
      open(
        line('ADDED', configMap('a', 1, 'u', { k: 'x' })),
        initialEnd(2),
        line('ADDED', configMap('b', 3, 'v', { k: 'x' })),
        line('MODIFIED', configMap('a', 4, 'u', { k: 'y' })),
        line('DELETED', configMap('b', 5, 'v', { k: 'x' })),
      ),
    ],
    { indexers, deepFreeze: true },
  )
  await until(w, ['+a1', '+b3', 'a1-a4', '-b5'])
  assert.deepEqual(w.informer.byIndex('kind', 'x'), [])
  assert.equal(w.informer.byIndex('kind', 'y').length, 1)
  assert.throws(() => w.informer.byIndex('other', 'y'), RangeError)
  const cached = w.informer.get({ namespace: 'default', name: 'a' })
  assert.throws(() => Object.assign(cached?.data ?? {}, { k: 'z' }), TypeError)
})
