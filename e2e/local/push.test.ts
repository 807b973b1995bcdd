// SPDX-License-Identifier: Apache-2.0
// `nestri push` against a real registry with a password. The long run pushes 2 GiB in 20,000 files, and others 60 MiB.

import assert from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { hash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import fs from 'node:fs'
import { connect, type AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, test } from 'node:test'
import { createServer } from 'node:tls'
import { parseAllDocuments } from 'yaml'
import { startRegistry } from '../../scripts/release/test-registries.mjs'
import { NESTRI } from '../support/cluster/command.ts'
import { LONG, ROOT } from '../support/config.ts'

const [FILES, FILE_BYTES] = LONG ? [20_000, 107_375] : [600, 100_000]
const MANIFEST = 'application/vnd.oci.image.manifest.v1+json'
/** Prints the peak of the process's memory in KiB, when it exits. */
const PEAK = `--import=data:text/javascript,process.on('exit',()=>console.error('peak',process.resourceUsage().maxRSS))`

interface Layer {
  digest: string
  size: number
}

interface How {
  host?: string
  /** A command that runs the push. */
  before?: string[]
}

const home = fs.mkdtempSync(join(tmpdir(), 'nestri-push-'))
const registry = await startRegistry(join(home, 'registry'))
after(async () => {
  await registry.stop()
  fs.rmSync(home, { recursive: true })
})

function put(path: string, content: string | Buffer): void {
  fs.mkdirSync(dirname(join(home, path)), { recursive: true })
  fs.writeFileSync(join(home, path), content)
}

put('.docker/config.json', JSON.stringify(registry.credentials))
put('build/racer.x86_64', fs.readFileSync('/usr/bin/true'))
put('build/.env', 'TOKEN=secret')
put('build/cover.jpg', fs.readFileSync(`${ROOT}docs/img/library.jpg`))
for (let at = 0; at < FILES; at++) put(`build/data/${at % 97}/${at}.bin`, randomBytes(FILE_BYTES))

function push(tag: string, more: string[] = [], variables: Record<string, string | undefined> = {}, how: How = {}) {
  const { host = registry.host, before = [] } = how
  const [node = '', ...words] = [...before, ...NESTRI, 'push', './build', `${host}/studio/racer:${tag}`, ...more]
  const env = { HOME: home, PATH: '/usr/bin:/bin', NESTRI_SKIP_SETUP: '1', NODE_OPTIONS: PEAK, ...variables }
  const { promise, resolve } = Promise.withResolvers<{ code: number | null; out: string; err: string }>()
  const child = execFile(node, words, { cwd: home, env }, (_, out, err) => resolve({ code: child.exitCode, out, err }))
  return Object.assign(promise, { child })
}

/** Those of a tag, after a check that the registry has each of them. */
async function layersOf(tag: string): Promise<Layer[]> {
  const { layers } = (await (await registry.ask(`studio/racer/manifests/${tag}`, MANIFEST)).json()) as {
    layers: Layer[]
  }
  for (const { digest, size } of layers) {
    const { headers, body } = await registry.ask(`studio/racer/blobs/${digest}`)
    await body?.cancel()
    assert.equal(headers.get('content-length'), String(size))
  }
  return layers
}

async function firstLayer(child: ChildProcess): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  let output = ''
  child.stderr?.on('data', (text) => /Uploaded layer/.test((output += String(text))) && resolve())
  child.on('close', () => reject(new Error(`the push has uploaded no layer: ${output}`)))
  await promise
}

async function killAfterFirstLayer(tag: string): Promise<void> {
  const { child } = push(tag)
  await firstLayer(child)
  child.kill('SIGKILL')
  await once(child, 'close')
}

test('a killed push leaves no tag, and the next one goes on, with little memory', async (t) => {
  await killAfterFirstLayer('41')
  assert.equal((await registry.ask('studio/racer/manifests/41', MANIFEST)).status, 404)
  const { code, out, err } = await push('41')
  assert.equal(code, 0, err)
  const [, sent, all] = /Uploaded (\d+) of (\d+) layers/.exec(err) ?? assert.fail(err)
  assert.match(err, /^Left out as secret: \.env$[^]*^Warning: .*--pull-secret/m)
  assert.ok(Number(sent) < Number(all), err)
  const peakMib = Math.max(...[...err.matchAll(/peak (\d+)/g)].map(([, kib]) => Number(kib) / 1_024))
  t.diagnostic(`${all} layers, ${peakMib.toFixed()} MiB`)
  assert.ok(peakMib > 20 && peakMib < 300, `${peakMib} MiB`)

  const [cover, game] = parseAllDocuments(out).map((document) => document.toJS() as Record<string, never>)
  const digest = hash('sha256', await (await registry.ask('studio/racer/manifests/41', MANIFEST)).bytes())
  assert.partialDeepStrictEqual(cover, { kind: 'ConfigMap', metadata: { name: 'racer-cover' } })
  assert.partialDeepStrictEqual(game, {
    kind: 'NestriGame',
    metadata: { name: 'racer' },
    spec: {
      title: 'racer',
      room: {
        runner: { launchCommand: ['/games/racer.x86_64'] },
        storage: { library: { image: `${registry.host}/studio/racer:41@sha256:${digest}` } },
        sandbox: { enforce: true, network: 'none' },
      },
    },
  })
})

test('an unchanged folder uploads no layer, and a change to one small file under 5 %', async (t) => {
  fs.utimesSync(join(home, 'build/data/1/1.bin'), 1e9, 1e9)
  const { out, err } = await push('again', ['--room', '--pull-secret', 'studio'])
  assert.match(err, /Uploaded 0 of/)
  assert.doesNotMatch(err, /Warning/)
  assert.match(out, /^kind: NestriRoom$/m)
  put('build/data/5/5.bin', 'a patch')
  assert.equal((await push('42')).code, 0)
  const [before, now] = [await layersOf('41'), await layersOf('42')]
  const bytesOf = (layers: Layer[]): number => layers.reduce((sum, { size }) => sum + size, 0)
  const share = bytesOf(now.filter(({ digest }) => !before.some((old) => old.digest === digest))) / bytesOf(now)
  t.diagnostic(`${(100 * share).toFixed(1)} % is new`)
  assert.ok(share > 0 && share < 0.05, String(share))
})

test('a new program changes only the top layer, so a node keeps all the others unpacked', async () => {
  put('build/racer.x86_64', fs.readFileSync('/usr/bin/false'))
  assert.equal((await push('program')).code, 0)
  const [before, now] = [await layersOf('42'), await layersOf('program')]
  assert.deepEqual(now.slice(0, -1), before.slice(0, -1))
  assert.ok((now.at(-1)?.size ?? Infinity) < 2 ** 20)
})

test("a CI job without a home pushes with Podman's login, to a registry whose CA the system trusts", async (t) => {
  const [key, cert] = [join(home, 'key.pem'), join(home, 'cert.pem')]
  const request = 'req -x509 -newkey ed25519 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1'
  execFileSync('openssl', [...request.split(' '), '-keyout', key, '-out', cert], { stdio: 'ignore' })
  const front = createServer({ key: fs.readFileSync(key), cert: fs.readFileSync(cert) }, (socket) => {
    const inner = connect(Number(registry.host.split(':')[1]), '127.0.0.1')
    for (const one of [socket, inner]) one.on('error', () => undefined)
    socket.pipe(inner).pipe(socket)
  }).listen(0, '127.0.0.1')
  t.after(() => front.close())
  await once(front, 'listening')
  const host = `127.0.0.1:${(front.address() as AddressInfo).port}`
  put('podman.json', JSON.stringify(registry.credentials).replace(registry.host, host))
  const variables = { HOME: undefined, REGISTRY_AUTH_FILE: join(home, 'podman.json') }
  const how = { host, before: ['unshare', '--map-user=54321'] }
  assert.match((await push('ca', [], variables, how)).err, /self-signed certificate\. Add its CA to the system/)
  const { code, err } = await push('ca', [], { ...variables, SSL_CERT_FILE: cert }, how)
  assert.equal(code, 0, err)
})

test('a killed push leaves an existing tag as it was', async () => {
  const before = await layersOf('42')
  for (let at = 0; at < 97; at++) put(`build/data/${at}/${at}.bin`, 'another patch')
  await killAfterFirstLayer('42')
  assert.deepEqual(await layersOf('42'), before)
})

test('a build that is rewritten during its push is not published', async () => {
  for (let at = 0; at < 97; at++) put(`build/data/${at}/${at}.bin`, 'a third patch')
  const pushing = push('44')
  await firstLayer(pushing.child)
  // It keeps its size and inode.
  put('build/data/0/0.bin', 'a later patch')
  const { code, out, err } = await pushing
  assert.deepEqual({ code, out }, { code: 1, out: '' })
  assert.match(err, /has changed during the push/)
  assert.equal((await registry.ask('studio/racer/manifests/44', MANIFEST)).status, 404)
})

test('a refusal names its cause, and prints nothing that kubectl could apply', async () => {
  for (const [pushing, cause] of [
    [
      push('43', [], { HOME: join(home, 'nobody') }),
      /refuses a push to studio\/racer.*authentication required.*docker login 127/,
    ],
    [push('43', ['--program', 'other.exe']), /the program other.exe is not in the game's folder/],
  ] as const) {
    const { code, out, err } = await pushing
    assert.deepEqual({ code, out }, { code: 1, out: '' })
    assert.match(err, cause)
  }
})
