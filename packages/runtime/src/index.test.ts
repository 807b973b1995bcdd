// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'

test("importing the package does not load Node's HTTP client, which costs 6 MiB", () => {
  const script = `await import(${JSON.stringify(import.meta.resolve('./index.ts'))}); console.log(process.moduleLoadList.join())`
  const loaded = execFileSync(process.execPath, ['--input-type=module', '--eval', script], { encoding: 'utf8' })
  assert.match(loaded, /child_process/)
  assert.doesNotMatch(loaded, /undici/)
})
