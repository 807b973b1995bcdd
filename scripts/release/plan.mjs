// SPDX-License-Identifier: Apache-2.0
// What is looked at before anything is made: versions, tags, programs, registries and their credentials. And what `--dry-run` says.

import { join } from 'node:path'
import { openEngine } from '../images/engine.mjs'
import { run } from '../setup/command.mjs'
import { SetupError } from '../setup/errors.mjs'
import { pinnedNode, ownProgram, root } from '../setup/paths.mjs'
import { CPUS, OWN_CPU } from './images.mjs'
import { checkNpmRegistry } from './npm-registry.mjs'
import { Registry } from './registry.mjs'

const BUILT_WITHIN_MS = 20 * 60_000

/** Every file that has the version, and every other generated one, follows its source. */
async function checkGenerated() {
  const args = ['--conditions=source', join(root, 'scripts', 'generate.ts'), '--check']
  await run(pinnedNode, args, { cwd: root }).catch(({ tail }) => {
    throw new SetupError('some files are not of this version', { tail, whatToDo: 'Run npm run generate, and commit.' })
  })
}

/** A commit with a tag of another version is released by mistake. */
async function checkTag({ manifest: { version }, progress }) {
  const git = async (...args) => (await run('git', ['-C', root, ...args]).catch(() => '')).trim()
  const tags = (await git('tag', '--points-at', 'HEAD')).split('\n').filter((tag) => /^v\d/.test(tag))
  if (tags.length > 0 && !tags.includes(`v${version}`)) {
    throw new SetupError(`this commit has the tag ${tags.join(', ')}, and package.json says ${version}`, {
      whatToDo: `Give it the tag v${version}, or the version in package.json: npm version, npm run generate.`,
    })
  }
  if ((await git('status', '--porcelain')) !== '')
    progress.note('note: what is in no commit yet goes into the release too')
}

/** One of the programs that the project builds, by its name; from the cache where it is there. */
export async function provideTool(name, progress) {
  const args = ['--disable-warning=ExperimentalWarning', ...ownProgram('tools/cluster/src/tools/main'), '--paths', name]
  const onLine = (line) => progress.update(line)
  progress.start(`the program ${name}`)
  const output = await run(pinnedNode, args, { cwd: root, log: 'release', timeoutMs: BUILT_WITHIN_MS, onLine }).finally(
    () => progress.end('provided'),
  )
  return new RegExp(`^${name}=(.+)$`, 'm').exec(output)[1]
}

/**
 * Looks at everything that can keep a release from being published.
 * @param {Pick<import('./release.mjs').Release, 'wishes' | 'manifest' | 'progress'>} release
 * @returns {Promise<Registry | undefined>}
 * @throws {SetupError}
 */
export async function openRegistry({ wishes, manifest, progress }) {
  await checkGenerated()
  await checkTag({ manifest, progress })
  if (wishes.registry === undefined) return undefined
  const registry = new Registry(wishes.registry, {
    oras: await provideTool('oras', progress),
    plainHttp: wishes.plainHttp,
  })
  await registry.check()
  if (wishes.npmRegistry !== undefined) await checkNpmRegistry(wishes.npmRegistry, manifest)
  return registry
}

/** What would be made and published, in lines for a person. */
export async function describePlan({ wishes, manifest: { version }, registry }) {
  const own = `${version}-${OWN_CPU}`
  const parts = [
    ...wishes.images.map((name) => [`image ${name}`, name, own]),
    ...(wishes.worker || wishes.files ? [['media worker', 'worker', own]] : []),
    ...(wishes.deb ? [['Debian packages', 'deb', own]] : []),
    ...(wishes.files ? [['chart, npm packages', 'files', version]] : []),
  ]
  const rows = []
  for (const [what, name, tag] of parts) {
    const isThere =
      registry !== undefined &&
      (await (wishes.images.includes(name) ? registry.hasImage(name, tag) : registry.has(name, tag)))
    const plan = registry === undefined ? 'made' : `made, sent to ${registry.ref(name, tag)}`
    rows.push(`  ${what.padEnd(22)}${isThere ? 'is there already' : plan}`)
  }
  if (wishes.images.length > 0) {
    const others = CPUS.filter((cpu) => cpu !== OWN_CPU).join(', ')
    rows.push(`  images for ${others} are made on machines of that kind, by the same command`)
    await openEngine().catch(({ message, whatToDo }) => rows.push(`  ${message}. ${whatToDo}`))
  }
  return `${version}, for ${OWN_CPU}; nothing was made or published:\n${rows.join('\n')}\n`
}
