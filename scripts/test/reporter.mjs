// SPDX-License-Identifier: Apache-2.0
// A reporter for node:test that writes what the table at the end of `npm test` needs: how many tests passed, failed and
// were skipped, which failed, and which took longest. One JSON text at the end.

import { resolve } from 'node:path'

const SLOWEST = 5
const LONGEST_REASON = 300
const IS_TEST_FILE = /^\S+\.test\.(ts|mjs)$/

/** Whether an event is about a test; a file or a suite is reported like one, and counts only when it fails by itself. */
function isTest({ type, data }) {
  if (type !== 'test:pass' && type !== 'test:fail') return false
  // A unit test file is a suite in a batch, and its failed tests have been counted.
  if (IS_TEST_FILE.test(data.name) && data.details?.error?.failureType === 'subtestsFailed') return false
  const holdsTests = data.details?.type === 'suite' || (data.nesting === 0 && resolve(data.name) === data.file)
  // The tests of a skipped suite are never reported, so it counts in their place.
  return type === 'test:fail' || !holdsTests || data.skip !== undefined
}

/**
 * What a test failed by, in a line: logs of a run are often cut, and the table at its end is what remains. The last line
 * of a command that failed says why; a first line that ends with a colon says nothing without the next ones.
 */
function reasonOf({ error }) {
  const text = String(error?.cause?.message ?? error?.cause ?? error?.message ?? '').trim()
  const [first, ...rest] = text.split('\n')
  const last = first.startsWith('Command failed') ? rest.at(-1) : undefined
  return (last ?? (first.endsWith(':') ? text.replaceAll(/\s+/g, ' ') : first)).slice(0, LONGEST_REASON)
}

function failureOf(details = {}) {
  return { reason: reasonOf(details), isFromSubtests: details.error?.failureType === 'subtestsFailed' }
}

export default async function* report(events) {
  const counts = { passed: 0, failed: 0, skipped: 0 }
  const failures = []
  const skips = []
  const tests = []
  for await (const event of events) {
    if (!isTest(event)) continue
    const { name, file, line, skip, todo, details } = event.data
    tests.push({ name, ms: Math.round(details?.duration_ms ?? 0) })
    if (skip !== undefined || todo !== undefined) {
      counts.skipped += 1
      skips.push(typeof skip === 'string' ? `${name} (${skip})` : name)
    } else if (event.type === 'test:pass') counts.passed += 1
    else {
      counts.failed += 1
      failures.push({ name, file, line, ...failureOf(details) })
    }
  }
  tests.sort((a, b) => b.ms - a.ms)
  yield `${JSON.stringify({ ...counts, failures, skips, slowest: tests.slice(0, SLOWEST) })}\n`
}
