// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { waitFor } from '@nestri/runtime'
import type { RunnableInformer } from '../../src/kube/informer.ts'
import { fromKubeConfigFiles } from '../../src/kube/kube-config.ts'
import { createKube } from '../../src/kube/kube.ts'
import type { Kube, WatchOptions } from '../../src/kube/kube.ts'
import { resources, resourceType } from '../../src/kube/objects.ts'
import type { ConfigMap, KubeObject } from '../../src/kube/objects.ts'
import { connect, NetworkPath, running, forwardingLog } from './support.ts'

const LABEL = 'test.nestri.io/set'
const DEADLINE_MS = 60_000
let server: ApiServer
let kube: Kube

before(async () => {
  server = await startApiServer({ audit: 'Metadata' })
  kube = await connect(server)
})

after(async () => {
  await kube[Symbol.asyncDispose]()
  await server.stop()
})

function configMap(name: string, set: string, value: string) {
  const metadata = { namespace: 'default', name, labels: { [LABEL]: set } }
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { value } }
}

async function write(name: string, set: string, value: string): Promise<ConfigMap> {
  return await kube.client.apply(resources.configMaps, configMap(name, set, value))
}

async function remove(name: string): Promise<void> {
  await kube.client.delete(resources.configMaps, { namespace: 'default', name })
}

async function synced<T extends KubeObject>(informer: RunnableInformer<T>): Promise<AsyncDisposable> {
  const run = running(async (signal) => await informer.run(signal))
  await informer.untilSynced(AbortSignal.timeout(DEADLINE_MS))
  return run
}

function watchSet(set: string, options: WatchOptions<ConfigMap> = {}, from: Kube = kube): RunnableInformer<ConfigMap> {
  const value = ({ data }: ConfigMap): string[] => [data?.['value'] ?? '']
  return from.informer(resources.configMaps, {
    labelSelector: `${LABEL}=${set}`,
    indexers: { value },
    deepFreeze: true,
    ...options,
  })
}

async function shows(informer: RunnableInformer<ConfigMap>, expected: Record<string, string>): Promise<void> {
  const state = (): Record<string, string> => {
    const values: Record<string, string> = {}
    for (const { metadata, data } of informer.list()) values[metadata.name] = data?.['value'] ?? ''
    return values
  }
  await waitFor(() => isDeepStrictEqual(state(), expected), { what: 'the state', deadlineMs: DEADLINE_MS }).catch(
    () => undefined,
  )
  assert.deepEqual(state(), expected)
}

for (const streamingList of [true, false]) {
  test(`an informer sees a thousand objects and every change after them, ${streamingList ? 'streamed' : 'by pages'}`, async () => {
    const set = streamingList ? 'stream' : 'pages'
    const names = Array.from({ length: 1000 }, (_, index) => `${set}-${index}`)
    await Promise.all(names.map(async (name) => await write(name, set, '1')))
    const informer = watchSet(set, { streamingList })
    await using _ = await synced(informer)
    assert.equal(informer.size, 1000)
    const first = informer.get({ namespace: 'default', name: `${set}-7` })
    assert.deepEqual([first?.kind, first?.apiVersion, first?.metadata.managedFields], ['ConfigMap', 'v1', undefined])
    await write(`${set}-7`, set, '2')
    await remove(`${set}-8`)
    await waitFor(() => informer.byIndex('value', '2').length === 1 && informer.size === 999, {
      what: 'the changes',
      deadlineMs: DEADLINE_MS,
    })
    const lists = (await server.auditEvents()).filter(
      ({ verb, requestURI }) => verb === 'list' && requestURI.includes('configmaps') && requestURI.includes(set),
    )
    const watches = (await server.auditEvents()).filter(
      ({ requestURI }) => requestURI.includes('sendInitialEvents=true') && requestURI.includes(set),
    )
    assert.deepEqual([lists.length >= 2, watches.length], streamingList ? [false, 1] : [true, 0])
  })
}

test('an informer sees what changed while the API server was gone, kill -9 included', async () => {
  await write('a', 'restart', '1')
  await write('b', 'restart', '1')
  const informer = watchSet('restart')
  await using _ = await synced(informer)
  await server.restart()
  await write('a', 'restart', '2')
  await remove('b')
  await write('c', 'restart', '1')
  await shows(informer, { a: '2', c: '1' })
})

test('an informer whose place in history the server has forgotten lists again and tells what it missed', async () => {
  await using path = new NetworkPath(server.url)
  const messages: string[] = []
  await using far = await connect(server, {
    at: await path.open(),
    log: forwardingLog((message) => messages.push(message)),
  })
  await write('a', 'forgotten', '1')
  const b = await write('b', 'forgotten', '1')
  const informer = watchSet('forgotten', {}, far)
  await using _ = await synced(informer)
  const told: string[] = []
  informer.onChange((before, now) => {
    told.push(`${before?.metadata.name ?? ''}>${now?.metadata.name ?? ''}`)
  })
  told.length = 0
  path.cut()
  await write('a', 'forgotten', '2')
  await remove('b')
  await write('b', 'forgotten', '3')
  // A new server remembers only what happens from now on.
  await server.restart()
  path.mend()
  await shows(informer, { a: '2', b: '3' })
  assert.notEqual(informer.get({ namespace: 'default', name: 'b' })?.metadata.uid, b.metadata.uid)
  assert.deepEqual(told, ['a>a', 'b>', '>b'])
  assert.ok(messages.includes('the watch is too old, listing again'), messages.join())
})

test('an old place in history is refused by the real server as the reflector expects it', async () => {
  await assert.rejects(
    async () => {
      const path = '/api/v1/namespaces/default/configmaps?watch=true&resourceVersion=1&allowWatchBookmarks=true'
      const request = { method: 'GET', path, verb: 'watch', timeoutMs: 10_000, maxBytes: 65_536 } as const
      const { watchEvents } = await import('../../src/kube/watch-stream.ts')
      for await (const _ of watchEvents(await kube.transport.stream(request, 10_000))) break
    },
    { name: 'ApiError', status: 410, reason: 'Expired' },
  )
})

test('a resource that the cluster does not serve counts as empty where it is optional', async () => {
  const nothing = resourceType('nothing.nestri.io/v1', 'Nothing', 'nothings')
  const informer = kube.informer(nothing, { optional: true })
  await using _ = await synced(informer)
  assert.equal(informer.size, 0)
})

test('a resource that this user may not read counts as empty where it is optional', async () => {
  const access = await fromKubeConfigFiles([await server.kubeconfigFor('somebody')])
  await using poor = createKube({ access, userAgent: 'test', log: forwardingLog(() => undefined) })
  const informer = poor.informer(resources.nodes, { optional: true })
  await using _ = await synced(informer)
  assert.equal(informer.size, 0)
})

test('chosen namespaces are watched as one, and no others', async () => {
  for (const name of ['one', 'two', 'three']) {
    await kube.client.apply(resourceType('v1', 'Namespace', 'namespaces', { namespaced: false }), {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name },
    })
  }
  const put = async (namespace: string, name: string): Promise<ConfigMap> => {
    const object = configMap(name, 'namespaces', namespace)
    return await kube.client.apply(resources.configMaps, { ...object, metadata: { ...object.metadata, namespace } })
  }
  for (const namespace of ['one', 'two', 'three']) await put(namespace, 'same')
  const informer = watchSet('namespaces', { namespaces: ['one', 'two'] })
  const told: string[] = []
  informer.onChange((_, now) => told.push(`${now?.metadata.namespace}/${now?.metadata.name}`))
  await using _ = await synced(informer)
  assert.deepEqual([informer.size, informer.hasSynced], [2, true])
  assert.deepEqual(
    told.toSorted((a, b) => (a < b ? -1 : 1)),
    ['one/same', 'two/same'],
  )
  assert.equal(informer.get({ namespace: 'two', name: 'same' })?.data?.['value'], 'two')
  assert.equal(informer.get({ namespace: 'three', name: 'same' }), undefined)
  await put('two', 'another')
  await waitFor(() => informer.byIndex('value', 'two').length === 2, { what: 'the change', deadlineMs: DEADLINE_MS })
  assert.equal([...informer.list()].length, 3)
})
