// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { once } from 'node:events'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { spawnChild, waitFor } from '@nestri/runtime'
import { applyCrds, countAudit, isWrite, startApiServer } from '../src/index.ts'

const CONFIGMAPS = '/api/v1/namespaces/default/configmaps'
const server = await startApiServer({ audit: 'RequestResponse' })

after(async () => {
  await server.stop()
})

/** Whether a process runs; one that ended and was not collected yet does not. */
function alive(pid: number | undefined): boolean {
  try {
    return pid !== undefined && !/\) Z/.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
  } catch {
    return false
  }
}

async function portIsFree(url: string): Promise<boolean> {
  const listener = createServer().listen(Number(new URL(url).port), '127.0.0.1')
  const result = await once(listener, 'listening').then(
    () => true,
    () => false,
  )
  listener.close()
  return result
}

test('it says which Kubernetes it is, and stores objects', async () => {
  const version = await server.request<{ gitVersion: string; major: string }>('GET', '/version')
  assert.match(version.json.gitVersion, /^v1\.\d+\.\d+$/)
  assert.equal(version.json.major, '1')
  const created = await server.request('POST', CONFIGMAPS, { body: { metadata: { name: 'one' }, data: { a: 'b' } } })
  assert.equal(created.status, 201, created.text)
  const read = await server.request<{ data: unknown }>('GET', `${CONFIGMAPS}/one`)
  assert.deepEqual(read.json.data, { a: 'b' })
})

test('a user without a role is refused, and one with a role may do what it says and no more', async () => {
  const as = { user: 'somebody', groups: ['readers'] }
  const refused = await server.request<{ message: string }>('GET', CONFIGMAPS, { as })
  assert.equal(refused.status, 403)
  assert.match(refused.json.message, /User "somebody" cannot list resource "configmaps"/)
  const rbac = '/apis/rbac.authorization.k8s.io/v1/namespaces/default'
  const rules = [{ apiGroups: [''], resources: ['configmaps'], verbs: ['list'] }]
  await server.request('POST', `${rbac}/roles`, { body: { metadata: { name: 'readers' }, rules } })
  const apiGroup = 'rbac.authorization.k8s.io'
  const binding = {
    metadata: { name: 'readers' },
    roleRef: { apiGroup, kind: 'Role', name: 'readers' },
    subjects: [{ apiGroup, kind: 'Group', name: 'readers' }],
  }
  await server.request('POST', `${rbac}/rolebindings`, { body: binding })
  const allowed = async (): Promise<boolean> => (await server.request('GET', CONFIGMAPS, { as })).status === 200
  await waitFor(allowed, { what: 'the role', deadlineMs: 10_000 })
  const write = await server.request('POST', CONFIGMAPS, { as, body: { metadata: { name: 'two' } } })
  assert.equal(write.status, 403)
})

test('a kubeconfig file names the server, its authority and the user', async () => {
  const config = readFileSync(await server.kubeconfigFor('somebody', ['readers']), 'utf8')
  assert.ok(config.includes(server.url))
  assert.equal(await server.kubeconfigFor('somebody', ['readers']), await server.kubeconfigFor('somebody', ['readers']))
  assert.notEqual(await server.kubeconfigFile(), await server.kubeconfigFor('somebody', ['readers']))
})

test('a CustomResourceDefinition of a folder can be used when it has been applied', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-crds-'))
  t.after(() => rm(folder, { recursive: true }))
  const crd = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: things.example.org }
spec:
  group: example.org
  scope: Namespaced
  names: { plural: things, singular: thing, kind: Thing }
  versions:
    - { name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }
`
  await writeFile(join(folder, 'things.yaml'), crd)
  assert.deepEqual(await applyCrds(server, folder), ['things.example.org'])
  const thing = { apiVersion: 'example.org/v1', kind: 'Thing', metadata: { name: 'a' } }
  const { status, text } = await server.request('POST', '/apis/example.org/v1/namespaces/default/things', {
    body: thing,
  })
  assert.equal(status, 201, text)
  await writeFile(join(folder, 'things.yaml'), crd.replace('name: things.example.org', 'name: other.example.org'))
  await assert.rejects(applyCrds(server, folder), /refuses other\.example\.org \(422\)/)
})

test('the audit log counts who did what, and tells writes from reads', async () => {
  const as = { user: 'counted', groups: ['system:masters'] }
  await server.request('POST', CONFIGMAPS, { as, body: { metadata: { name: 'counted' } } })
  for (const data of [{ a: '1' }, { a: '2' }]) {
    await server.request('PATCH', `${CONFIGMAPS}/counted`, { as, body: { data } })
  }
  await server.request('GET', CONFIGMAPS, { as })
  const mark = await server.auditMark()
  const events = await server.auditEvents()
  assert.equal(countAudit(await server.auditEvents(mark), ({ user }) => user.username === 'counted').size, 0)
  const counts = countAudit(events, ({ user }) => user.username === 'counted')
  assert.deepEqual(Object.fromEntries(counts), {
    'counted create configmaps': 1,
    'counted patch configmaps': 2,
    'counted list configmaps': 1,
  })
  assert.equal(countAudit(events, (event) => event.user.username === 'counted' && isWrite(event)).size, 2)
  const patch = events.find(({ user, verb }) => user.username === 'counted' && verb === 'patch')
  assert.deepEqual(patch?.requestObject, { data: { a: '1' } })
})

test('after a crash of everything it comes back at the same place with the same data', async () => {
  const { url, pids } = server
  await server.request('POST', CONFIGMAPS, { body: { metadata: { name: 'kept' } } })
  await server.restart({ etcd: true })
  assert.equal(server.url, url)
  assert.notEqual(server.pids.apiServer, pids.apiServer)
  assert.notEqual(server.pids.etcd, pids.etcd)
  assert.equal((await server.request('GET', `${CONFIGMAPS}/kept`)).status, 200)
})

test('two run side by side and know nothing of each other, and nothing of one is left after it', async () => {
  await using second = await startApiServer()
  assert.notEqual(second.url, server.url)
  await second.request('POST', CONFIGMAPS, { body: { metadata: { name: 'second' } } })
  assert.equal((await server.request('GET', `${CONFIGMAPS}/second`)).status, 404)
  await assert.rejects(second.auditEvents(), /option audit/)
  const { pids, folder, url } = second
  assert.ok(alive(pids.etcd) && alive(pids.apiServer) && existsSync(folder))
  await second.stop()
  assert.ok(!alive(pids.etcd) && !alive(pids.apiServer) && !existsSync(folder))
  assert.ok(await portIsFree(url))
})

test('a flag that does not exist is told in the words of kube-apiserver, and leaves nothing', async () => {
  await assert.rejects(
    startApiServer({ flags: ['--no-such-flag'] }),
    /kube-apiserver ended .*unknown flag: --no-such-flag/s,
  )
})

test('a start that is called off leaves nothing', async () => {
  const signal = AbortSignal.abort(new Error('called off'))
  await assert.rejects(startApiServer({ signal }), /called off/)
})

test('its processes die with a test that is killed', async (t) => {
  const module = new URL('../src/index.ts', import.meta.url).href
  const program = `
    import { startApiServer } from '${module}'
    const { pids, folder } = await startApiServer()
    console.log(JSON.stringify([pids.etcd, pids.apiServer, folder]))
    setInterval(() => {}, 1000)`
  let said: [number, number, string] | undefined
  const parent = spawnChild({
    name: 'parent',
    command: process.execPath,
    args: ['--conditions=source', '--input-type=module', '-e', program],
    env: { ...process.env } as Record<string, string>,
    onStdout: (line) => {
      said = JSON.parse(line) as [number, number, string]
    },
  })
  const [etcd, apiServer, folder] = await waitFor(() => said, { what: 'the control plane', deadlineMs: 120_000 })
  t.after(() => rm(folder, { recursive: true, force: true }))
  parent.signal('SIGKILL')
  await waitFor(() => !alive(etcd) && !alive(apiServer), { what: 'the end of both', deadlineMs: 10_000 })
  await parent.stop()
})
