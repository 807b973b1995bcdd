// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { test } from 'node:test'
import { dockerArchive, tar } from './docker-archive.ts'

const file = { path: 'bin/program', mode: 0o755, content: Buffer.from('x'.repeat(700)) }
const extract = (archive: Buffer, ...args: string[]): string =>
  execFileSync('tar', [...args, '-f', '-'], { input: archive, encoding: 'utf8' })

test('tar reads what is written, with mode, owner and content', () => {
  assert.match(
    extract(tar([file]), '--numeric-owner', '-tv'),
    /^-rwxr-xr-x 0\/0\s+700 1970-01-01 \d\d:\d\d bin\/program\n$/,
  )
  assert.equal(extract(tar([file]), '-xO'), 'x'.repeat(700))
})

test('the manifest names a config and a layer that are what their digests say', () => {
  const archive = dockerArchive({
    reference: 'localhost/a:1',
    architecture: 'amd64',
    files: [file],
    entrypoint: ['/bin/program'],
  })
  const read = (name: string): Buffer => Buffer.from(execFileSync('tar', ['-xOf', '-', name], { input: archive }))
  interface Manifest {
    Config: string
    RepoTags: string[]
    Layers: string[]
  }
  const [manifest] = JSON.parse(read('manifest.json').toString()) as Manifest[]
  assert.deepEqual(manifest?.RepoTags, ['localhost/a:1'])
  const digest = (content: Buffer): string => createHash('sha256').update(content).digest('hex')
  const config = read(manifest?.Config ?? '')
  assert.equal(manifest?.Config, `${digest(config)}.json`)
  const layer = read(manifest?.Layers[0] ?? '')
  const { rootfs } = JSON.parse(config.toString()) as { rootfs: { diff_ids: string[] } }
  assert.deepEqual(rootfs.diff_ids, [`sha256:${digest(layer)}`])
})
