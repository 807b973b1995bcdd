// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Hashes the inputs of each part of `npm run verify:long`. It reads the working tree, so uncommitted changes count.

import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../setup/paths.mjs'
import { TestInputs } from './inputs.mjs'

/** A release edits these after its tests. Only tests that name them read them. */
const RECORDS = /^(CHANGELOG\.md$|docs\/|scripts\/test\/table\.txt$|tools\/bench\/(results\/|[^/]+\.md$))/

/**
 * Adds a `fingerprint` to each part. A gate must not miss an input, so the optional parts of programs count. Nothing
 * traces what a command or a unit test of scripts/ reads, so a part with one depends on all files but the records.
 * @template {{tests?: {files: string[]}, covers?: string[]}} Part
 * @param {readonly Part[]} parts
 * @param {(file: string) => string | Buffer} [read]
 * @param {TestInputs} [inputs] tracing them takes seconds, so several calls may share them
 * @returns {(Part & {fingerprint: string})[]}
 */
export function withFingerprints(
  parts,
  read = (file) => readFileSync(join(root, file)),
  inputs = new TestInputs({ withOptional: true }),
) {
  const hashes = inputs.files.map((file) => ({ file, hash: hashOf(read(file)) }))
  return parts.map((part) => {
    const tests = part.tests?.files ?? part.covers ?? []
    const traced = tests.filter((test) => !test.startsWith('scripts/'))
    const isOpaque = part.tests === undefined || traced.length < tests.length
    const own = hashes.filter(
      ({ file }) => (isOpaque && !RECORDS.test(file)) || traced.some((test) => inputs.affects(file, test)),
    )
    // Git lists a new file at another place once it is added.
    const lines = own.map(({ file, hash }) => `${file} ${hash}`).sort()
    return { ...part, fingerprint: hashOf([...tests, ...lines].join('\n')) }
  })
}

/** @param {string | Buffer} content */
function hashOf(content) {
  return createHash('sha256').update(content).digest('hex')
}
