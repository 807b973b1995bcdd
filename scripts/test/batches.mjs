// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Runs many unit test files in one process. A process for each file would load the same modules hundreds of times.

import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { root } from '../setup/paths.mjs'

/** Smaller batches spread better over the cores, and each one loads its workspace again. */
const MAX_FILES = 25
/** A file that does one of these would affect its neighbours, so it gets a process of its own. */
const CHANGES_PROCESS = [
  /\bprocess\.chdir\(/,
  /\bprocess\.env(\.\w+|\[.*?\]) = |\bglobalThis\.\w+ = |\((process\.env|globalThis),/,
  /\bmock\.(timers|method|property|getter|setter|module)\b/,
]

/**
 * Groups files by workspace, in their order.
 * @param {readonly string[]} files
 * @param {number} cores a single workspace is split to use them
 * @param {(file: string) => string} [read]
 * @returns {string[][]}
 */
export function batchesOf(files, cores, read = (file) => readFileSync(resolve(root, file), 'utf8')) {
  const alone = files.filter((file) => {
    const text = read(file)
    return CHANGES_PROCESS.some((pattern) => pattern.test(text))
  })
  /** @type {Map<string, string[]>} */
  const workspaces = new Map()
  for (const file of files.filter((one) => !alone.includes(one))) {
    const [workspace = ''] = /^((packages|tools)\/)?[^/]*/.exec(file) ?? []
    workspaces.set(workspace, [...(workspaces.get(workspace) ?? []), file])
  }
  const size = Math.min(MAX_FILES, Math.ceil(files.length / cores))
  const batches = [...workspaces.values()].flatMap((group) => {
    const count = Math.ceil(group.length / size)
    // Neighbours tend to take equally long, so they are dealt out in turns.
    return Array.from({ length: count }, (_, batch) => group.filter((_file, index) => index % count === batch))
  })
  return [...batches, ...alone.map((file) => [file])]
}

/**
 * Writes a test file for each batch. It makes a suite of each file, which keeps top-level hooks to their own file.
 * @param {readonly string[][]} batches
 * @param {string} folder
 * @returns {string[]} in the order of the batches, also if they are sorted by name
 */
export function writeBatches(batches, folder) {
  return batches.map((files, index) => {
    const suites = files.map((file) => {
      const url = JSON.stringify(pathToFileURL(resolve(root, file)).href)
      return `await describe(${JSON.stringify(file)}, async () => void (await import(${url})))\n`
    })
    const path = join(folder, `batch-${String(index + 1).padStart(3, '0')}.mjs`)
    // Node keeps a process alive for a test that waits on an unreferenced timer, but only during the first suite.
    const start = "import { describe } from 'node:test'\nconst keepAlive = setInterval(() => {}, 60_000)\n"
    writeFileSync(path, `${start}${suites.join('')}clearInterval(keepAlive)\n`)
    return path
  })
}
