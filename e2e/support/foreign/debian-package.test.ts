// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { archivesOf } from './debian-package.ts'

test('the archives that a package needs are read from what apt-get would download', () => {
  const output = [
    'Reading package lists...',
    "'http://mirror.example/pool/main/j/janus/janus_1.1.2-1_amd64.deb' janus_1.1.2-1_amd64.deb 1092672 MD5Sum:a917",
    "'http://mirror.example/pool/main/libc/libconfig/libconfig9_1.5-0.4_amd64.deb' libconfig9_1.5-0.4_amd64.deb 29948 SHA256:7cea",
    '',
  ].join('\n')
  assert.deepEqual(archivesOf(output), [
    'janus_1.1.2-1_amd64.deb MD5Sum:a917',
    'libconfig9_1.5-0.4_amd64.deb SHA256:7cea',
  ])
})

test('a package that is installed needs no archive', () => {
  assert.deepEqual(archivesOf(''), [])
})
