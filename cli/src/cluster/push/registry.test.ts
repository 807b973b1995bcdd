// SPDX-License-Identifier: Apache-2.0
// Names of images, Docker's credentials, and the tokens that hosted registries use. e2e/local/push.test.ts has a real one.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import fs from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { test, type TestContext } from 'node:test'
import { writeFiles } from '@nestri/collections/pc-files'
import { findCredentials } from './credentials.ts'
import { parseReference } from './reference.ts'
import { Registry } from './registry.ts'

const BLOB = { name: 'game', digest: 'sha256:00', size: 4, read: () => Readable.from([Buffer.from('game')]) }
const LOGIN = { username: 'ci', password: 'pass:word' }

async function serve(t: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1')
  t.after(() => server.close().closeAllConnections())
  await once(server, 'listening')
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** Without its source. */
async function loginFor(image: string, env: Record<string, string>): Promise<object | undefined> {
  const { source, ...credentials } = (await findCredentials(parseReference(image), env)) ?? {}
  return source === undefined ? undefined : credentials
}

function registryAt(host: string): Registry {
  const { signal } = new AbortController()
  const reference = parseReference(`${host}/studio/racer`)
  return new Registry({
    reference,
    credentials: async () => ({ ...LOGIN, source: '' }),
    allowsPlainHttp: false,
    env: {},
    onRetry: () => {},
    signal,
  })
}

test("an image's name needs its registry, so that no game reaches Docker Hub by a slip", () => {
  assert.deepEqual(parseReference('[::1]:5000/a/b_c'), { registry: '[::1]:5000', repository: 'a/b_c', tag: 'latest' })
  assert.deepEqual(parseReference('docker.io/racer:4.2'), {
    registry: 'docker.io',
    repository: 'library/racer',
    tag: '4.2',
  })
  for (const [name, message] of [
    ['studio/racer:1', /begin with its registry/],
    ['https://example.org/racer', /must not begin with http/],
    ['example.org/Racer', /lower-case/],
    ['example.org/../racer', /lower-case/],
    ['example.org/racer:a/b', /lower-case/],
    ['example.org/racer:', /its tag/],
    ['example.org/racer@sha256:00', /no digest/],
    ['example.org:99999/racer', /not a host/],
  ] as const)
    assert.throws(() => parseReference(name), message)
})

test("credentials come from the registry's helper, else from the store, else from config.json", async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-docker-'))
  const helpers = {
    own: `echo '{"Username":"<token>","Secret":"refresh"}'`,
    store: `[ "$(cat)" = https://index.docker.io/v1/ ] || { echo credentials not found in native keychain; exit 1; }
      echo '{"Username":"hub","Secret":"secret"}'`,
  }
  for (const [name, script] of Object.entries(helpers))
    fs.writeFileSync(join(folder.path, `docker-credential-${name}`), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  const auths = { 'https://plain.test/v2/': { auth: Buffer.from('ci:pass:word').toString('base64') } }
  const config = { auths, credsStore: 'store', credHelpers: { 'own.test': 'own', 'broken.test': 'missing' } }
  fs.writeFileSync(join(folder.path, 'config.json'), JSON.stringify(config))
  const env = {
    HOME: folder.path,
    XDG_RUNTIME_DIR: folder.path,
    DOCKER_CONFIG: folder.path,
    PATH: `${folder.path}:/usr/bin:/bin`,
  }
  assert.deepEqual(await loginFor('own.test/studio/racer', env), { refreshToken: 'refresh' })
  assert.deepEqual(await loginFor('docker.io/studio/racer', env), { username: 'hub', password: 'secret' })
  assert.deepEqual(await loginFor('plain.test/studio/racer', env), LOGIN)
  assert.equal(await loginFor('plain.test:5000/studio/racer', env), undefined)
  await assert.rejects(loginFor('broken.test/studio/racer', env), /docker-credential-missing, which cannot be run/)
})

test("Podman's logins count after Docker's, each for its own part of a registry", async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-podman-'))
  const { path } = folder
  const config = (users: Record<string, string>): string =>
    JSON.stringify({
      auths: Object.fromEntries(Object.entries(users).map(([key, user]) => [key, { auth: btoa(`${user}:x`) }])),
    })
  writeFiles(path, {
    '.docker/config.json': config({ 'a.test': 'docker', 'https://index.docker.io/v1/': 'hub' }),
    'named.json': config({ 'a.test': 'named', 'b.test/studio': 'named', 'c.test/stu': 'named' }),
    'run/containers/auth.json': config({ 'c.test': 'whole', 'c.test/studio/racer': 'part', 'c.test/other': 'other' }),
    '.config/containers/auth.json': config({ 'd.test': 'kept' }),
  })
  const env = {
    HOME: path,
    REGISTRY_AUTH_FILE: `${path}/named.json`,
    XDG_RUNTIME_DIR: `${path}/run`,
    DOCKER_AUTH_CONFIG: config({ 'e.test': 'variable' }),
  }
  const users = { 'a.test': 'docker', 'docker.io': 'hub', 'b.test': 'named', 'c.test': 'part', 'd.test': 'kept' }
  for (const [host, username] of Object.entries({ ...users, 'e.test': 'variable' }))
    assert.deepEqual(await loginFor(`${host}/studio/racer`, env), { username, password: 'x' })
  assert.equal(await loginFor('b.test/other/racer', env), undefined)
})

test('an expired token is renewed, a cut upload is repeated, and another host gets no credentials', async (t) => {
  const uploads: unknown[] = []
  const store = await serve(t, (request, response) => {
    void text(request).then((body) => {
      if (uploads.push([request.url, request.headers.authorization, body]) === 1) response.destroy()
      else response.writeHead(201).end()
    })
  })
  let tokens = 0
  const host = await serve(t, ({ url = '', method, headers: { authorization } }, response) => {
    const challenge = `Bearer realm="http://${host}/token",service="test",scope="repository:a:pull,push"`
    if (url === '/token?service=test&scope=repository%3Astudio%2Fracer%3Apull%2Cpush')
      response.end(authorization === `Basic ${btoa('ci:pass:word')}` ? `{"token":"${++tokens}"}` : '{}')
    else if (authorization !== `Bearer ${tokens}` || (tokens < 2 && method === 'POST'))
      response.writeHead(401, { 'www-authenticate': challenge }).end()
    else if (method === 'POST') response.writeHead(202, { location: `http://${store}/up?state=a%3D` }).end()
    else response.writeHead(method === 'HEAD' ? 404 : 200).end()
  })
  using registry = registryAt(host)
  await registry.connect()
  assert.equal(await registry.putBlob(BLOB), true)
  const upload = ['/up?state=a%3D&digest=sha256%3A00', undefined, 'game']
  assert.deepEqual(uploads, [upload, upload])
})

test('a password does not follow a challenge to another machine without TLS', async (t) => {
  const challenge = { 'www-authenticate': 'Bearer realm="http://tokens.invalid/"' }
  using registry = registryAt(await serve(t, (_, response) => response.writeHead(401, challenge).end()))
  await assert.rejects(registry.connect(), /http:\/\/tokens.invalid, which has no TLS/)
})
