// SPDX-License-Identifier: Apache-2.0
// Downloads upstream's own build of the mediasoup worker, for a machine on which ours cannot be built.

import { createHash } from 'node:crypto'
import { chmod, mkdir, rm, writeFile } from 'node:fs/promises'
import { arch, release } from 'node:os'
import { join } from 'node:path'
import { run } from './command.mjs'

/** A closed network shows by silence; ten seconds of it are enough. */
const ANSWER_WITHIN_MS = 10_000
const DOWNLOAD_WITHIN_MS = 120_000

async function fetchWithin(url, timeoutMs) {
  const abort = new AbortController()
  let timer = setTimeout(() => abort.abort(), ANSWER_WITHIN_MS)
  try {
    const response = await fetch(url, { signal: abort.signal })
    if (!response.ok) throw new Error(`${response.status} ${response.statusText}`)
    clearTimeout(timer)
    timer = setTimeout(() => abort.abort(), timeoutMs)
    return Buffer.from(await response.arrayBuffer())
  } finally {
    clearTimeout(timer)
  }
}

/** The SHA-256 that GitHub's API publishes of a release's file; undefined where it cannot be asked. */
async function publishedDigest(base, version, file) {
  const repository = /^https:\/\/github\.com\/([^/]+\/[^/]+)\/releases\/download$/.exec(base)?.[1]
  if (!repository) return undefined
  try {
    const url = `https://api.github.com/repos/${repository}/releases/tags/${version}`
    const { assets } = JSON.parse((await fetchWithin(url, ANSWER_WITHIN_MS)).toString())
    const digest = assets.find(({ name }) => name === file)?.digest
    return digest?.startsWith('sha256:') ? digest.slice('sha256:'.length) : undefined
  } catch {
    return undefined
  }
}

/**
 * Downloads upstream's binary into `folder`.
 * @returns {Promise<{binary: string, checksum: 'verified' | 'not published'}>}
 * @throws {Error} when it cannot be had
 */
export async function downloadWorker(version, folder, progress) {
  const base =
    process.env.MEDIASOUP_WORKER_PREBUILT_DOWNLOAD_BASE_URL ||
    'https://github.com/versatica/mediasoup/releases/download'
  const file = `mediasoup-worker-${version}-linux-${arch()}-kernel${release().split('.')[0]}.tgz`
  progress.update('asking for the prebuilt binary')
  const archive = await fetchWithin(`${base}/${version}/${file}`, DOWNLOAD_WITHIN_MS)
  const expected = await publishedDigest(base, version, file)
  const actual = createHash('sha256').update(archive).digest('hex')
  if (expected !== undefined && expected !== actual) throw new Error(`its SHA-256 is ${actual}, not ${expected}`)
  await mkdir(folder, { recursive: true })
  const path = join(folder, 'worker.tgz')
  await writeFile(path, archive)
  await run('tar', ['-xzf', path, '-C', folder, 'mediasoup-worker'], { log: 'worker' })
  await rm(path)
  const binary = join(folder, 'mediasoup-worker')
  await chmod(binary, 0o755)
  return { binary, checksum: expected ? 'verified' : 'not published' }
}
