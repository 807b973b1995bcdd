// SPDX-License-Identifier: Apache-2.0
// Servers on loopback, each with one documented habit of a hosted registry. Only the clock is faked.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { test, type TestContext } from 'node:test'
import { setTimeout as wait } from 'node:timers/promises'
import { parseReference } from './reference.ts'
import { Registry, type Blob, type RegistryOptions } from './registry.ts'

/** It answers a request itself by returning something truthy. */
type Habit = (request: IncomingMessage, response: ServerResponse) => unknown

function blob(name: string): Blob {
  return { name, digest: `sha256:${name}`, size: name.length, read: () => Readable.from([Buffer.from(name)]) }
}

async function serve(t: TestContext, habit: Habit = () => false) {
  const [blobs, seen] = [new Set<string>(), [] as IncomingMessage[]]
  const handle = async (request: IncomingMessage, response: ServerResponse): Promise<unknown> => {
    seen.push(request)
    if (await habit(request, response)) return undefined
    const { method, url = '' } = request
    if (method === 'HEAD') return response.writeHead(blobs.has(url.replace(/.*:/, '')) ? 200 : 404).end()
    if (method === 'POST') return response.writeHead(202, { location: `${url}1` }).end()
    if (method === 'PUT') blobs.add(await text(request))
    return response.writeHead(method === 'PUT' ? 201 : 200).end()
  }
  const server = createServer((request, response) => void handle(request, response)).listen(0, '127.0.0.1')
  t.after(() => server.close().closeAllConnections())
  await once(server, 'listening')
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, blobs, seen }
}

function fail(response: ServerResponse, status: number, message: string, headers = {}): ServerResponse {
  return response.writeHead(status, headers).end(JSON.stringify({ errors: [{ code: 'DENIED', message }] }))
}

function fakeClock() {
  const clock = { ms: 0, nowMs: () => clock.ms, pause: async (ms: number) => void (clock.ms += ms) }
  return clock
}

function open(host: string, options: Partial<RegistryOptions> = {}): Registry {
  return new Registry({
    reference: parseReference(`${host}/studio/racer`),
    credentials: async () => ({ username: 'ci', password: 'first', source: 'config.json' }),
    allowsPlainHttp: false,
    env: {},
    onRetry: () => {},
    signal: new AbortController().signal,
    clock: fakeClock(),
    ...options,
  })
}

async function push(host: string, names: string[], options?: Partial<RegistryOptions>): Promise<boolean[]> {
  using registry = open(host, options)
  await registry.connect()
  return await Promise.all(names.map(async (name) => await registry.putBlob(blob(name))))
}

const needsPassword: Habit = ({ headers }, response) =>
  !headers.authorization && fail(response, 401, 'log in first', { 'www-authenticate': 'Basic realm="x"' })

test("a refusal quotes the registry, and advises a login only if that is what's missing", async (t) => {
  const { host } = await serve(
    t,
    (request, response) =>
      needsPassword(request, response) || (request.method === 'POST' && fail(response, 403, 'the quota is used up')),
  )
  await assert.rejects(
    push(host, ['a']),
    /403: DENIED: the quota is used up\)\. The credentials came from config.json$/,
  )
  await assert.rejects(push(host, ['a'], { credentials: async () => undefined }), /log in first.*docker login 127/)
})

test('a size limit names the file, and that of GHCR is known before anything is sent', async (t) => {
  const page = '<html><h1>413 Request Entity Too Large</h1></html>'
  const { host } = await serve(t, ({ method }, response) => method === 'PUT' && response.writeHead(413).end(page))
  await assert.rejects(push(host, ['racer.pck']), /racer\.pck: .* 413: 413 Request Entity Too Large\. Raise/)
  using ghcr = open('ghcr.io')
  ghcr.assertFits('racer.pck', 9.9e9)
  assert.throws(() => ghcr.assertFits('racer.pck', 10.1e9), /racer.pck exceeds the 10 GB that ghcr.io allows/)
})

for (const [scheme, status] of [
  ['Bearer', 401],
  ['Basic', 401],
  ['Basic', 403],
] as const)
  test(`a password that expires is fetched again, once for all uploads: ${scheme}, ${status}`, async (t) => {
    let [valid, calls] = ['1', 0]
    const { host, blobs } = await serve(t, ({ url = '', method, headers: { authorization = '' } }, response) => {
      if (method === 'PUT') valid = '2'
      const hasPassword = authorization === `Basic ${btoa(`ci:${valid}`)}`
      if (url.startsWith('/token')) return hasPassword ? response.end(`{"token":"${valid}"}`) : fail(response, 401, '')
      if (scheme === 'Basic' ? hasPassword : authorization === `Bearer ${valid}`) return false
      const challenge = { 'www-authenticate': `${scheme} realm="http://${host}/token"` }
      return fail(response, authorization === '' ? 401 : status, 'expired', challenge)
    })
    const credentials = async () => ({ username: 'ci', password: String(Math.min(++calls, 2)), source: 'helper' })
    await push(host, ['a', 'b', 'c'], { credentials })
    assert.deepEqual([blobs.size, calls], [3, 2])
  })

test('a busy token service is asked again, and one that refuses is quoted', async (t) => {
  const statuses = [503, 429, 200, 403]
  const { host } = await serve(t, ({ url = '', headers }, response) => {
    if (url.startsWith('/token')) return response.writeHead(statuses.shift() ?? 403).end('{"token":"no billing"}')
    const challenge = { 'www-authenticate': `Bearer realm="http://${host}/token"` }
    return !headers.authorization && fail(response, 401, '', challenge)
  })
  assert.deepEqual(await push(host, ['a']), [true])
  await assert.rejects(push(host, ['b']), /status 403: .*no billing/)
})

test('Retry-After is obeyed as seconds and as a date, and a wait of hours ends the push at once', async (t) => {
  for (const asked of [() => '120', () => new Date(Date.now() + 121_000).toUTCString(), () => '7200']) {
    const clock = fakeClock()
    const { host, seen } = await serve(
      t,
      ({ method }, response) =>
        method === 'POST' && clock.ms < 120_000 && fail(response, 429, 'slow down', { 'retry-after': asked() }),
    )
    const pushing = push(host, ['a'], { clock })
    if (asked() === '7200') await assert.rejects(pushing, /slow down\. It asks you to wait 120 minutes/)
    else await pushing
    assert.equal(seen.filter(({ method }) => method === 'POST').length, asked() === '7200' ? 1 : 2)
  }
})

test('every request may be redirected, and the login stays with the first host', async (t) => {
  const real = await serve(t)
  const { host } = await serve(
    t,
    (request, response) =>
      needsPassword(request, response) ||
      response.writeHead(307, { location: `http://${real.host}${request.url}` }).end(),
  )
  assert.deepEqual([await push(host, ['a']), await push(host, ['a']), [...real.blobs]], [[true], [false], ['a']])
  assert.ok(real.seen.every(({ headers }) => headers.authorization === undefined))
  const loop = await serve(t, ({ url }, response) => response.writeHead(308, { location: url }).end())
  await assert.rejects(push(loop.host, ['a']), /redirects more than 10 times/)
})

test('a blob in an object store counts as present, even if its address is signed only for GET', async (t) => {
  const store = await serve(t, (_, response) => response.writeHead(403).end())
  const location = `http://${store.host}/data?signature=1`
  const { host } = await serve(t, ({ method }, reply) => method === 'HEAD' && reply.writeHead(307, { location }).end())
  assert.deepEqual(await push(host, ['a']), [false])
})

test('a refresh token does not follow a redirect to another host', async (t) => {
  const other = await serve(t)
  const { host } = await serve(t, ({ url }, response) =>
    url === '/token'
      ? response.writeHead(307, { location: `http://${other.host}/token` }).end()
      : fail(response, 401, '', { 'www-authenticate': `Bearer realm="http://${host}/token"` }),
  )
  await assert.rejects(push(host, ['a'], { credentials: async () => ({ refreshToken: 'x', source: '' }) }), /307/)
  assert.equal(other.seen.length, 0)
})

test('after a time limit has cut uploads, they go one at a time, and a file that cannot fit is named', async (t) => {
  const clock = fakeClock()
  const uploading = new Set<unknown>()
  const { host, seen, blobs } = await serve(t, async ({ method, url = '', socket }) => {
    if (method !== 'PUT') return false
    uploading.add(socket)
    await wait(50)
    const isCut = uploading.size > 1 || url.endsWith('huge.pck')
    await wait(50)
    uploading.delete(socket)
    if (isCut) clock.ms += 600_000
    return isCut && socket.resetAndDestroy()
  })
  const uploads = (): number => seen.splice(0).filter(({ method }) => method === 'PUT').length
  await push(host, ['a', 'b', 'c'], { clock })
  assert.equal(blobs.size, 3)
  assert.ok(uploads() <= 6)
  await assert.rejects(push(host, ['huge.pck'], { clock }), /huge\.pck: its upload was cut twice after 600 s/)
  assert.equal(uploads(), 2)
})

test('a long upload that a busy registry fails several times is not taken for a time limit', async (t) => {
  const clock = fakeClock()
  const { host } = await serve(
    t,
    ({ method }, response) => method === 'PUT' && (clock.ms += 60_000) < 240_000 && fail(response, 503, 'busy'),
  )
  assert.deepEqual(await push(host, ['a'], { clock }), [true])
})
