// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withVersion } from './versions.ts'

test('a version is replaced where it is ours, and nowhere else', () => {
  const chart = 'version: 0.1.0\nappVersion: 0.1.0\nkubeVersion: ">=1.33.0-0"\n'
  assert.equal(
    withVersion(chart, '^version: |^appVersion: ', '0.2.0-rc.1'),
    'version: 0.2.0-rc.1\nappVersion: 0.2.0-rc.1\nkubeVersion: ">=1.33.0-0"\n',
  )
  assert.equal(withVersion("VERSION = '0.2.0-rc.1'", "VERSION = '", '0.2.0'), "VERSION = '0.2.0'")
})

test('a place that has no version any more is named', () => {
  assert.throws(() => withVersion('image: latest', 'image: ', '0.2.0'), /no version after image: /)
})
