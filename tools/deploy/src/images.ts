// SPDX-License-Identifier: Apache-2.0
// The images that a cluster runs: built here and put onto its nodes, or taken from a registry that has them already.

import { spawn } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { createInterface } from 'node:readline'
import { ClusterError } from '@nestri/cluster'
import type { ClusterTarget } from '@nestri/cluster'
import { ROOT } from './paths.ts'

/** The images of the chart that rooms without a GPU need. */
export const IMAGES: readonly string[] = ['operator', 'relay', 'runner-demo']

/** An image that `npm run images` made. */
export interface BuiltImage {
  name: string
  /** Its name in the archive, such as `localhost/nestri/relay:0.1.0`. */
  ref: string
  archive: string
  /** Of everything that it was made from. */
  hash: string
  isCached: boolean
}

/** References of images by name, such as `relay`. */
export type ImageRefs = Readonly<Record<string, string>>

/**
 * Builds images, or takes them from the cache.
 * @param script the one of `npm run images`: what builds is above this package, and is named by who calls it
 * @param log gets the lines of the build
 * @throws {ClusterError} with its last words
 */
export async function buildImages(
  script: string,
  names: readonly string[],
  log: (line: string) => void,
  signal?: AbortSignal,
): Promise<BuiltImage[]> {
  signal?.throwIfAborted()
  const child = spawn(process.execPath, [script, ...names, '--json'], {
    cwd: ROOT,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const lastLines: string[] = []
  let json = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    json += text
  })
  createInterface({ input: child.stderr }).on('line', (line) => {
    lastLines.push(line)
    if (lastLines.length > 20) lastLines.shift()
    if (line.trim() !== '') log(line)
  })
  const end = (): void => void child.kill('SIGTERM')
  signal?.addEventListener('abort', end, { once: true })
  const status = await new Promise<number>((resolve) => {
    child.on('error', () => resolve(127))
    child.on('close', (code) => resolve(code ?? 1))
  })
  signal?.removeEventListener('abort', end)
  signal?.throwIfAborted()
  if (status === 0) return JSON.parse(json) as BuiltImage[]
  throw new ClusterError(`the images cannot be built:\n${lastLines.join('\n')}`, 'Try it alone: npm run images.')
}

/**
 * Puts built images onto the nodes. On a cluster of our own each gets a name of its content, so that a changed program is
 * another image and is rolled out.
 */
export async function loadBuilt(
  target: Pick<ClusterTarget, 'cluster' | 'loadImages'>,
  built: readonly BuiltImage[],
  signal?: AbortSignal,
): Promise<ImageRefs> {
  const { cluster } = target
  const refs = built.map(({ name, ref, hash }) => [name, cluster === undefined ? ref : contentRef(ref, hash)] as const)
  const there = new Set((await cluster?.images()) ?? [])
  const missing = built.filter((_, index) => !there.has(refs[index]?.[1] ?? ''))
  await target.loadImages(
    missing.map(({ archive }) => archive),
    signal,
  )
  for (const { ref, hash } of missing) await cluster?.tagImage(ref, contentRef(ref, hash))
  return Object.fromEntries(refs)
}

function contentRef(ref: string, hash: string): string {
  return `${ref.slice(0, ref.lastIndexOf(':'))}:${hash}`
}

/** The references of images in a registry, in the version of this clone. */
export async function registryRefs(registry: string, names: readonly string[]): Promise<ImageRefs> {
  const { version } = JSON.parse(await readFile(`${ROOT}package.json`, 'utf8')) as { version: string }
  return Object.fromEntries(names.map((name) => [name, `${registry.replace(/\/+$/, '')}/${name}:${version}`]))
}
