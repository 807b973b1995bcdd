// SPDX-License-Identifier: Apache-2.0
// Docker, podman and buildah behind one interface. buildah runs without a daemon, in chroots, with its storage in the cache.

import { copyFile, mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { plainEnvironment, run, succeeds } from '../setup/command.mjs'
import { SetupError } from '../setup/errors.mjs'
import { cacheRoot } from '../setup/paths.mjs'

const BUILD_WITHIN_MS = 30 * 60_000
const MOVE_WITHIN_MS = 10 * 60_000
/** How many builds of one image are kept. */
const KEPT_BUILDS = 2
const BASE_PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'

/** Names that `--engine` takes, in the order in which they are looked for. */
export const engineNames = ['docker', 'podman', 'buildah']

/**
 * @typedef {object} Engine
 * @property {'docker' | 'podman' | 'buildah'} name
 * @property {string} base where base images come from by default: `registry` or `local`
 * @property {(args: string[], options?: object) => Promise<string>} call runs the program
 */

/**
 * The engine to build with.
 * @param {string} [wanted] its name; else the first one that works
 * @returns {Promise<Engine>}
 * @throws {SetupError} where none works
 */
export async function openEngine(wanted) {
  for (const name of wanted === undefined ? engineNames : [wanted]) {
    if (name === 'buildah' && process.getuid() === 0) {
      if (await succeeds('buildah', ['--version'])) return await openBuildah()
    } else if (name !== 'buildah' && (await succeeds(name, ['info'], { timeoutMs: 20_000 }))) {
      return { name, base: 'registry', call: (args, options) => callDaemon(name, args, options) }
    }
  }
  const what = wanted ?? 'none of docker, podman and buildah'
  throw new SetupError(`${what} ${wanted === undefined ? 'can be used' : 'cannot be used'} here`, {
    whatToDo:
      'Start docker, or install podman, or as root: apt-get install --no-remove --no-install-recommends buildah debootstrap',
  })
}

async function callDaemon(name, args, options) {
  return await run(name, args, options).catch((error) => {
    if (args[0] === 'build')
      error.whatToDo = 'Where no registry can be reached, as root: npm run images -- --engine buildah'
    throw error
  })
}

async function openBuildah() {
  const folder = join(cacheRoot(), 'images')
  await mkdir(folder, { recursive: true })
  // vfs copies whole layers; it is for machines whose own root is an overlay.
  const driver = process.env.STORAGE_DRIVER || ((await overlayWorks(folder)) ? 'overlay' : 'vfs')
  const configuration = join(folder, `storage-${driver}.conf`)
  const places = { graphroot: join(folder, `storage-${driver}`), runroot: join(folder, `run-${driver}`) }
  const lines = Object.entries({ driver, ...places }).map(([name, value]) => `${name} = ${JSON.stringify(value)}`)
  await writeFile(configuration, `[storage]\n${lines.join('\n')}\n`)
  const env = plainEnvironment({ BUILDAH_ISOLATION: 'chroot', CONTAINERS_STORAGE_CONF: configuration })
  const call = (args, options = {}) => run('buildah', args, { env, ...options })
  return { name: 'buildah', base: 'local', call }
}

async function overlayWorks(folder) {
  const lines = [
    'set -e; d=$(mktemp -d "$1/try-XXXXXX"); trap \'rm -rf "$d"\' EXIT; mkdir "$d/l" "$d/u" "$d/w" "$d/m"',
    'mount -t overlay none -o "lowerdir=$d/l,upperdir=$d/u,workdir=$d/w" "$d/m"; umount "$d/m"',
  ]
  return await succeeds('unshare', ['--mount', 'sh', '-c', lines.join('\n'), 'sh', folder])
}

/** Whether the engine has an image. */
export async function hasImage(engine, ref) {
  const inspect = engine.name === 'buildah' ? ['inspect', '--type', 'image', ref] : ['image', 'inspect', ref]
  return await engine.call(inspect).then(
    () => true,
    () => false,
  )
}

/**
 * Builds an image.
 * @param {Engine} engine
 * @param {{context: string, tags: string[], args: Record<string, string>, log: string, onLine: (line: string) => void, fresh: boolean, file?: string}} build
 *   `file`: the Containerfile's name in the context
 */
export async function buildImage(engine, { context, tags, args, log, onLine, fresh, file = 'Containerfile' }) {
  const common = [
    ...['--file', join(context, file)],
    ...Object.entries(args).flatMap(([name, value]) => ['--build-arg', `${name}=${value}`]),
    ...(fresh ? ['--no-cache'] : []),
  ]
  const pull = args.BASE?.startsWith('localhost/') ? ['--pull-never'] : []
  const own = engine.name === 'buildah' ? ['--layers', '--force-rm', '--format', 'docker', ...pull] : []
  const options = { log, onLine, timeoutMs: BUILD_WITHIN_MS }
  await engine.call(['build', ...own, ...common, ...tagArgs(tags), context], options)
  if (engine.name !== 'buildah') return
  // Stages that only lend files have no name, and removeOldBuilds takes away what has none.
  const again = common.filter((arg) => arg !== '--no-cache')
  for (const stage of await stagesOf(join(context, file))) {
    const name = ['--target', stage, '--tag', `${tags[0].replace(/:[^:]*$/, '')}-${stage}:cache`]
    await engine.call(['build', ...own, ...again, ...name, context], options)
  }
}

/**
 * What a line of a builder's output says about its progress, if anything.
 * @param {string} line of buildah, podman, Docker's BuildKit or its older builder
 * @returns {string | undefined}
 */
export function buildStatus(line) {
  const step = /^(?:(?:\[\d+\/\d+\] )?STEP |Step |#\d+ \[(?:\S+ +)? *)(\d+\/\d+)(?: ?:|\]) (.*)/.exec(line)
  if (step) return `step ${step[1]}: ${step[2].slice(0, 60)}`
  const unpacked = /^(?:#\d+ [\d.]+ )?(Unpacking|Setting up) (\S+)/.exec(line)
  return unpacked ? `${unpacked[1].toLowerCase()} ${unpacked[2]}` : undefined
}

function tagArgs(tags) {
  return tags.flatMap((tag) => ['--tag', tag])
}

/** Names of the stages of a Containerfile. */
async function stagesOf(file) {
  const text = await readFile(file, 'utf8')
  return [...text.matchAll(/^FROM \S+ AS (\S+)$/gm)].map(([, name]) => name)
}

/** Makes an image of a root file system. Docker and podman need an archive of it, which is put beside it for a moment. */
export async function importTree(engine, tree, ref, log) {
  const options = { log, timeoutMs: MOVE_WITHIN_MS }
  if (engine.name !== 'buildah') {
    const archive = `${tree}.tar`
    try {
      await run('tar', ['--create', '--numeric-owner', '--file', archive, '--directory', tree, '.'], options)
      await engine.call(['import', '--change', `ENV ${BASE_PATH}`, archive, ref], options)
    } finally {
      await rm(archive, { force: true })
    }
    return
  }
  const container = (await engine.call(['from', '--quiet', 'scratch'], options)).trim()
  try {
    await engine.call(['add', '--quiet', container, tree, '/'], options)
    await engine.call(['config', '--env', BASE_PATH, container])
    await engine.call(['commit', '--quiet', '--format', 'docker', container, ref], options)
  } finally {
    await engine.call(['rm', container], options)
  }
}

/**
 * Lends the root file system of an image.
 * @param {Engine} engine
 * @param {string} ref
 * @param {(tree: string) => Promise<void>} use may read it until it has ended
 */
export async function withTree(engine, ref, use) {
  if (engine.name === 'buildah') {
    const container = (await engine.call(['from', '--quiet', '--pull-never', ref])).trim()
    try {
      await use((await engine.call(['mount', container])).trim())
    } finally {
      await engine.call(['rm', container])
    }
    return
  }
  const container = (await engine.call(['create', ref])).trim()
  const tree = await mkdtemp(join(tmpdir(), 'nestri-tree-'))
  try {
    await run('sh', ['-c', '"$1" export "$2" | tar -x -C "$3"', 'sh', engine.name, container, tree])
    await use(tree)
  } finally {
    await engine.call(['rm', container])
    await rm(tree, { recursive: true, force: true })
  }
}

/** Copies one file out of an image. */
export async function copyFromImage(engine, ref, path, target) {
  if (engine.name === 'buildah') {
    await withTree(engine, ref, (tree) => copyFile(join(tree, path), target))
    return
  }
  const container = (await engine.call(['create', ref, 'none'])).trim()
  try {
    await engine.call(['cp', `${container}:${path}`, target])
  } finally {
    await engine.call(['rm', container])
  }
}

/** Writes an image with its name into a docker-archive. */
export async function saveImage(engine, ref, file, log) {
  const aside = `${file}.${process.pid}`
  await rm(aside, { force: true })
  const args = {
    docker: ['save', '--output', aside, ref],
    podman: ['save', '--format', 'docker-archive', '--output', aside, ref],
    buildah: ['push', '--quiet', ref, `docker-archive:${aside}:${ref}`],
  }
  await engine.call(args[engine.name], { log, timeoutMs: MOVE_WITHIN_MS })
  await rename(aside, file)
}

/** Makes the engine have an image of an archive. */
export async function loadImage(engine, file, log) {
  const args = engine.name === 'buildah' ? ['pull', '--quiet', `docker-archive:${file}`] : ['load', '--input', file]
  await engine.call(args, { log, timeoutMs: MOVE_WITHIN_MS })
}

/** Gives an image one more name. */
export async function tagImage(engine, ref, other) {
  await engine.call(['tag', ref, other])
}

/**
 * Sends an image to a registry.
 * @param {Engine} engine
 * @param {string} ref the image here
 * @param {string} destination its name there
 * @param {{plainHttp: boolean, log: string, onLine: (line: string) => void}} options docker knows by itself which registries speak HTTP
 */
export async function pushImage(engine, ref, destination, { plainHttp, log, onLine }) {
  const options = { log, onLine, timeoutMs: MOVE_WITHIN_MS }
  const http = plainHttp ? ['--tls-verify=false'] : []
  if (engine.name === 'buildah') {
    await engine.call(['push', ...http, ref, `docker://${destination}`], options)
    return
  }
  await tagImage(engine, ref, destination)
  await engine.call(['push', ...(engine.name === 'podman' ? http : []), destination], options)
}

/** The image's id, size in bytes, and what it starts. */
export async function aboutImage(engine, ref) {
  if (engine.name !== 'buildah') {
    const [{ Id: id, Size: sizeBytes, Config: config }] = JSON.parse(await engine.call(['image', 'inspect', ref]))
    return {
      id,
      sizeBytes,
      config: { env: config.Env ?? [], entrypoint: config.Entrypoint ?? [], folder: config.WorkingDir },
    }
  }
  const { FromImageID: id, Docker: docker } = JSON.parse(await engine.call(['inspect', '--type', 'image', ref]))
  const config = docker.config
  return { id, config: { env: config.Env ?? [], entrypoint: config.Entrypoint ?? [], folder: config.WorkingDir } }
}

/** Removes all but the newest builds of an image, which are tagged by their hash. */
export async function removeOldBuilds(engine, repository, keep) {
  if (engine.name !== 'buildah') return
  const listed = JSON.parse(await engine.call(['images', '--json']))
  const tags = listed
    .sort((a, b) => b.createdatraw.localeCompare(a.createdatraw))
    .flatMap(({ names }) => names ?? [])
    .filter((name) => name.startsWith(`${repository}:`))
    .map((name) => name.slice(repository.length + 1))
    .filter((tag) => /^[0-9a-f]{12}$/.test(tag) && tag !== keep)
  for (const tag of tags.slice(KEPT_BUILDS - 1)) {
    await engine.call(['rmi', `${repository}:${tag}`]).catch(() => undefined)
  }
  await engine.call(['rmi', '--prune']).catch(() => undefined)
}
