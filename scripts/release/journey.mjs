// SPDX-License-Identifier: Apache-2.0
// A release is made, published in registries of this machine, and installed from them. `npm run e2e` runs it, as root: images
// are built without a daemon. They have a few small files here; the real ones are tested with what they do.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { cp, mkdir, mkdtemp, readdir, readFile, realpath, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { after, before, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { provideImagePackages } from '../images/base.mjs'
import { openEngine } from '../images/engine.mjs'
import { cacheRoot, pinnedNode, root } from '../setup/paths.mjs'
import { joinCpus, OWN_CPU, sendImage, writeSbom } from './images.mjs'
import { provideTool } from './plan.mjs'
import { Registry } from './registry.mjs'
import { serveFile, startNpmRegistry, startRegistry } from './test-registries.mjs'

const call = promisify(execFile)
const INDEX = 'application/vnd.oci.image.index.v1+json'
const QUIET = { start: () => undefined, end: () => undefined, update: () => undefined, note: () => undefined }
const { version, name: command } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'))
let folder
let registry
let npmRegistry
/** Whether this machine's media worker runs on every supported system, and is a part of the release. */
let hasWorker = false
let address
let oras
/** What a person's shell has, without credentials. */
let env

before(async () => {
  await provideImagePackages(QUIET)
  folder = await mkdtemp(join(tmpdir(), 'nestri-release-'))
  registry = await startRegistry(join(folder, 'registry'))
  npmRegistry = await startNpmRegistry()
  address = `${registry.host}/games`
  oras = await provideTool('oras', QUIET)
  // The npm that runs this test names its own settings, which would be read in place of those in HOME.
  const isOwn = ([name]) => !/^(npm_|NESTRI_TEST_|NODE_TEST_CONTEXT$)/i.test(name)
  const inherited = Object.fromEntries(Object.entries(process.env).filter(isOwn))
  env = { ...inherited, NESTRI_CACHE: cacheRoot(), HOME: join(folder, 'home'), XDG_RUNTIME_DIR: '', DOCKER_CONFIG: '' }
  // The registries are on this machine.
  Object.assign(env, { NO_PROXY: '127.0.0.1,localhost', no_proxy: '127.0.0.1,localhost' })
  await mkdir(join(env.HOME, '.docker'), { recursive: true })
})
after(async () => {
  npmRegistry?.stop()
  await registry?.stop()
  await rm(folder, { recursive: true, force: true })
})

/** Types `npm run release` with these words. */
async function release(...words) {
  const line = [join(root, 'scripts', 'release.mjs'), '--registry', address, '--plain-http', ...words]
  return await call(process.execPath, line, { cwd: root, env, timeout: 240_000 })
}

async function logIn() {
  await writeFile(join(env.HOME, '.docker', 'config.json'), JSON.stringify(registry.credentials))
  await writeFile(join(env.HOME, '.npmrc'), npmRegistry.credentials)
}

/** An image with what an SBOM is made from. */
async function buildSmall(engine, cpu) {
  const context = join(folder, `context-${cpu}`)
  const files = {
    'var/lib/dpkg/status': `Package: libssl3\nStatus: install ok installed\nArchitecture: ${cpu}\nSource: openssl\nVersion: 3.0.1+1\n`,
    'usr/lib/os-release': 'VERSION_ID="12"\n',
  }
  for (const [path, text] of Object.entries(files)) {
    await mkdir(join(context, 'root', path, '..'), { recursive: true })
    await writeFile(join(context, 'root', path), text)
  }
  await writeFile(join(context, 'Containerfile'), 'FROM scratch\nCOPY root/ /\nENTRYPOINT ["/none"]\n')
  const ref = `localhost/nestri/release-test:${cpu}`
  await engine.call(['build', '--quiet', '--arch', cpu, '--tag', ref, context])
  return ref
}

test('whoever is not logged in is told so before anything is made or published', async () => {
  await assert.rejects(release('--only', 'files'), ({ stderr }) => {
    assert.match(stderr, new RegExp(`${address} takes nothing from here`))
    assert.match(stderr, new RegExp(`docker login ${registry.host}`))
    return true
  })
  assert.deepEqual(await (await registry.ask('_catalog')).json(), { repositories: [] })
})

test('each machine adds the images for its processor, and one name stands for all of them', async () => {
  await logIn()
  Object.assign(process.env, env)
  const target = new Registry(address, { oras, plainHttp: true })
  const engine = await openEngine('buildah')
  for (const [cpu, missing] of [
    ['amd64', ['arm64']],
    ['arm64', []],
  ]) {
    const ref = await buildSmall(engine, cpu)
    const image = { name: 'small', version, cpu }
    const sbom = await writeSbom(engine, ref, join(folder, 'sboms'), image)
    await sendImage(target, engine, { ...image, ref, sbom })
    await engine.call(['rmi', ref])
    assert.equal(await target.hasImage('small', `${version}-${cpu}`), true)
    assert.deepEqual(await joinCpus(target, 'small', version), missing)
    const { components } = JSON.parse(await readFile(sbom, 'utf8'))
    const purl = `pkg:deb/debian/libssl3@3.0.1%2B1?arch=${cpu}&distro=debian-12&upstream=openssl`
    assert.deepEqual(
      components.map((component) => component.purl),
      [purl],
    )
  }
  const { manifests } = await (await registry.ask(`games/small/manifests/${version}`, INDEX)).json()
  assert.deepEqual(
    manifests.map(({ platform }) => platform.architecture),
    ['amd64', 'arm64'],
  )
})

test('chart and packages are published once, and complete what an interrupted run left out', async (t) => {
  // As another machine publishes it. e2e/service tests real packages.
  await writeFile(join(folder, 'nestri_arm64.deb'), 'package')
  await new Registry(address, { oras, plainHttp: true }).send('deb', `${version}-arm64`, folder, ['nestri_arm64.deb'])
  const { stdout } = await release('--only', 'files')
  const obstacle = new RegExp(`Left out:[^]*media worker for ${OWN_CPU}: (.*)`).exec(stdout)?.[1]
  hasWorker = obstacle === undefined
  if (!hasWorker) {
    t.diagnostic(`without the media worker: ${obstacle}`)
    // Of a newer system, or built where the source of libsrtp could not be had.
    assert.match(obstacle, /^the media worker of this machine /)
  }
  assert.match(stdout, new RegExp(`helm install nestri oci://${address}/charts/nestri --version ${version}`))
  const made = join(root, 'build', 'release', version)
  await call('sha256sum', ['--check', '--strict', 'SHA256SUMS'], { cwd: made })
  const sums = await readFile(join(made, 'SHA256SUMS'), 'utf8')
  assert.match(sums, / nestri_arm64\.deb$/m)
  assert.equal(npmRegistry.packages.size, 0, 'npm packages go only where --npm-registry says')

  await release('--only', 'files', '--npm-registry', npmRegistry.url)
  assert.equal(await readFile(join(made, 'SHA256SUMS'), 'utf8'), sums, 'the same files as before')
  const names = hasWorker ? [`${command}-worker-linux-${process.arch}`, command] : [command]
  assert.deepEqual([...npmRegistry.packages.keys()], names, 'the one that others name goes first')

  const chart = [`oci://${address}/charts/nestri`, '--version', version, '--plain-http']
  const helm = await provideTool('helm4', QUIET)
  const values = await call(helm, ['show', 'values', ...chart], { env })
  assert.match(values.stdout, new RegExp(`registry: ${address}\n`))
})

/** Has the set-up of installed programs provide their media worker, and returns what it said and which one that is. */
async function provideWorker(programs, goal, variables) {
  const module = pathToFileURL(join(programs, 'scripts', 'setup', 'worker.mjs')).href
  const program = `const { provideWorker } = await import('${module}')
const notes = []
await provideWorker('${goal}', { update: () => undefined, note: (text) => notes.push(text) })
console.log(notes.join(' '))`
  const options = { env: { ...env, ...variables }, timeout: 120_000 }
  const { stdout } = await call(pinnedNode, ['--input-type=module', '-e', program], options)
  const link = join(programs, 'node_modules', 'mediasoup', 'worker', 'out', 'Release', 'mediasoup-worker')
  const { origin } = JSON.parse(await readFile(join(await realpath(link), '..', 'about.json'), 'utf8'))
  return { notes: stdout.trim(), origin }
}

test("the installed command has our media worker, and begins with upstream's only without it", async (t) => {
  if (!hasWorker) {
    t.skip("the release has no media worker for this machine's processor")
    return
  }
  const prefix = join(folder, 'prefix')
  await call('npm', ['install', '--global', '--prefix', prefix, '--registry', npmRegistry.url, command], { env })
  const home = pathToFileURL(join(prefix, 'lib', 'node_modules', command, 'cli', 'bin', 'home.mjs'))
  const print = `console.log((await import('${home.href}')).programFolder())`
  const own = { ...env, XDG_DATA_HOME: join(folder, 'data') }
  const programs = (await call(pinnedNode, ['--input-type=module', '-e', print], { env: own })).stdout.trim()

  // In place of `npm ci`: all packages of the clone, and mediasoup's own, into which the worker is linked.
  const modules = join(programs, 'node_modules')
  await mkdir(modules)
  for (const one of await readdir(join(root, 'node_modules'))) {
    if (one !== 'mediasoup' && one !== '.cache') await symlink(join(root, 'node_modules', one), join(modules, one))
  }
  const isWanted = (path) => !path.startsWith(join(root, 'node_modules', 'mediasoup', 'worker'))
  await cp(join(root, 'node_modules', 'mediasoup'), join(modules, 'mediasoup'), { recursive: true, filter: isWanted })

  for (const goal of ['start', 'images']) {
    const NESTRI_CACHE = join(folder, `cache-${goal}`)
    assert.deepEqual(await provideWorker(programs, goal, { NESTRI_CACHE }), { notes: '', origin: 'built' })
  }
  const brought = join(programs, 'relay', 'worker', 'brought')
  const upstream = await serveFile(await packOne(join(brought, 'mediasoup-worker')))
  await rm(brought, { recursive: true })
  const variables = {
    NESTRI_CACHE: join(folder, 'cache'),
    // Ours cannot be compiled here: mediasoup's source was left out above.
    MEDIASOUP_SKIP_WORKER_PREBUILT_DOWNLOAD: '',
    MEDIASOUP_WORKER_PREBUILT_DOWNLOAD_BASE_URL: upstream.url,
  }
  const { notes, origin } = await provideWorker(programs, 'start', variables).finally(upstream.stop)
  assert.equal(origin, 'prebuilt')
  assert.match(notes, /using upstream's media worker/)
})

/** An archive such as upstream has of its worker. */
async function packOne(file) {
  const archive = join(folder, 'upstream.tgz')
  await call('tar', ['-czf', archive, '-C', dirname(file), basename(file)])
  return archive
}
