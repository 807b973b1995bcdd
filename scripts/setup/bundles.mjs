// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Joins the modules of the runner, the encoder process and the helper for Wine into one file each. They start with a
// session, and Node takes twice as long to load their hundreds of modules one by one.

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { mkdir, rename, rm, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { run } from './command.mjs'
import { pinnedNode, root } from './paths.mjs'

const SOURCES = join(root, 'streamer', 'src')
/** Where `ownProgram` of packages/runtime looks for a clone's bundles. */
const BUNDLES = join(root, 'streamer', 'build')
const PROGRAMS = ['runner/main', 'encoder/main', 'runner/windows/main']
const BUNDLE_WITHIN_MS = 5 * 60_000
/** Loaded on demand, and never by the start of a room. */
const EXTERNAL = [/^tar\//, '@nestri/command-line']

/** @typedef {Record<string, number>} Inputs the time of each file's last change, by its path from the bundle's folder */

/** Whether a clone's bundles are made of its present sources. An installed package has its own in place of the programs. */
export function bundlesAreFresh() {
  return PROGRAMS.every((program) => !existsSync(join(SOURCES, `${program}.ts`)) || isFresh(program))
}

/**
 * Writes a clone's bundles, or replaces compiled programs by theirs. The bundler needs Node 26, unlike our callers.
 * @param {string} [compiled] the folder that tsc made of streamer/src
 */
export async function makeBundles(compiled) {
  const args = [fileURLToPath(import.meta.url), ...(compiled === undefined ? [] : [compiled])]
  await run(pinnedNode, args, { cwd: root, log: 'bundles', timeoutMs: BUNDLE_WITHIN_MS })
}

/** Writes a clone's bundles, each with the list of its inputs. Programs may be starting meanwhile. */
async function writeBundles() {
  for (const program of PROGRAMS) {
    const file = join(BUNDLES, `${program}.js`)
    const { code, inputs } = await bundle(program, (module) => relative(dirname(file), module))
    await rm(`${file}.inputs`, { force: true })
    await replace(file, code)
    await replace(`${file}.inputs`, JSON.stringify(inputs))
  }
}

/** @param {string} compiled */
async function bundleCompiled(compiled) {
  for (const program of [...PROGRAMS, 'runner/pod-trial']) {
    const folder = dirname(join(SOURCES, program))
    const { code } = await bundle(program, (module) => relative(folder, module).replace(/\.ts$/, '.js'))
    await replace(join(compiled, `${program}.js`), code)
  }
}

/** @param {string} program */
function isFresh(program) {
  const file = join(BUNDLES, `${program}.js`)
  try {
    const inputs = /** @type {Inputs} */ (JSON.parse(readFileSync(`${file}.inputs`, 'utf8')))
    return Object.entries(inputs).every(
      ([path, changedMs]) => statSync(join(dirname(file), path)).mtimeMs === changedMs,
    )
  } catch {
    return false
  }
}

/**
 * @param {string} program
 * @param {(module: string) => string} placeOf where a module of the streamer lies, as seen from the bundle
 * @returns {Promise<{code: string, inputs: Inputs}>}
 */
async function bundle(program, placeOf) {
  /** @type {Map<string, number>} */
  const changes = new Map()
  const plugin = {
    name: 'nestri',
    // Before the file is read, so that a change in between outdates the bundle.
    load: (/** @type {string} */ module) => void (existsSync(module) && changes.set(module, statSync(module).mtimeMs)),
    // Modules find native programs, and each other, from their own place.
    transform: (/** @type {string} */ code, /** @type {string} */ module) =>
      module.startsWith(SOURCES)
        ? code.replaceAll('import.meta.url', `new URL(${JSON.stringify(placeOf(module))}, import.meta.url).href`)
        : undefined,
  }
  const { build } = await loadBundler()
  const { output } = await build({
    input: join(SOURCES, `${program}.ts`),
    cwd: root,
    platform: 'node',
    external: EXTERNAL,
    resolve: { conditionNames: ['source', 'node', 'import', 'require'] },
    // No module of ours is imported for its side effects, and the libraries' index files name far more than is used.
    treeshake: {
      moduleSideEffects: [
        { test: /\/node_modules\//, sideEffects: true },
        { test: /./, sideEffects: false },
      ],
    },
    plugins: [plugin],
    write: false,
    output: { format: 'esm', codeSplitting: false, comments: false },
  })
  const folder = dirname(join(BUNDLES, program))
  return {
    code: asAscii(output[0].code + noticesOf([...changes.keys()])),
    inputs: Object.fromEntries([...changes].map(([module, changedMs]) => [relative(folder, module), changedMs])),
  }
}

/**
 * V8 keeps a program's source in memory, with two bytes for each character if a single one needs them.
 * @param {string} code
 */
function asAscii(code) {
  return code.replaceAll(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
}

/**
 * Vite's bundler, in the version that Vite has.
 * @returns {Promise<{build: (options: object) => Promise<{output: [{code: string}]}>}>}
 */
function loadBundler() {
  const ofVite = createRequire(join(root, 'node_modules', 'vite', 'package.json'))
  return import(pathToFileURL(ofVite.resolve('rolldown')).href)
}

/**
 * The licences of the libraries among `modules`, as comments.
 * @param {string[]} modules
 */
function noticesOf(modules) {
  const libraries = new Set(modules.flatMap((module) => /^.*\/node_modules\/(@[^/]+\/)?[^/]+/.exec(module)?.[0] ?? []))
  const lines = [...libraries].sort().flatMap((folder) => {
    const files = readdirSync(folder).filter((name) => /^licen[cs]e/i.test(name))
    const texts = files.flatMap((name) => readFileSync(join(folder, name), 'utf8').split(/\r?\n|\r/))
    return ['', `Contains ${folder.replace(/^.*\/node_modules\//, '')}:`, ...texts]
  })
  return lines.map((line) => `// ${line}\n`).join('')
}

/**
 * @param {string} file
 * @param {string} text
 */
async function replace(file, text) {
  await mkdir(dirname(file), { recursive: true })
  await writeFile(`${file}.${process.pid}`, text)
  await rename(`${file}.${process.pid}`, file)
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await (process.argv[2] === undefined ? writeBundles() : bundleCompiled(process.argv[2]))
}
