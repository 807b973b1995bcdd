// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RELEASES, VERSION } from './versions.ts'

test('no recorded release has this version, because nodes and apt would keep its programs', () => {
  for (const { commit, version } of RELEASES) {
    assert.notEqual(VERSION, version, `${commit} was released as ${version}: raise the version (docs/releasing.md)`)
  }
})
