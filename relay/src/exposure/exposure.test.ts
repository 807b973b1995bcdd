// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, rename, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { createLogger, waitFor } from '@nestri/runtime'
import { ExposureFile, NO_EXPOSURE, parseExposure } from './exposure.ts'
import { candidatesOf } from '../sfu/media-workers.ts'

test('an exposure says addresses, outside ports and the public URL; all but the addresses may be left out', () => {
  const full = parseExposure(
    '{"addresses":["203.0.113.7","2001:db8::7"],"ports":{"8089":31089},"publicURL":"https://p.example/","runnerURL":"ws://r-0:8088"}',
  )
  assert.deepEqual(full.addresses, ['203.0.113.7', '2001:db8::7'])
  assert.equal(full.ports.get(8089), 31_089)
  assert.equal(full.publicUrl, 'https://p.example')
  assert.equal(full.runnerUrl, 'ws://r-0:8088')
  assert.deepEqual(parseExposure('{"addresses":[],"publicURL":""}'), { ...NO_EXPOSURE })
})

test('what is wrong in an exposure is named with its place', () => {
  for (const [text, message] of [
    ['', /not JSON/],
    ['[]', /addresses/],
    ['{"ports":{}}', /addresses/],
    ['{"addresses":["a b"]}', /addresses\.0: is not an address/],
    ['{"addresses":[],"ports":{"x":1}}', /is not a port/],
    ['{"addresses":[],"ports":{"8088":70000}}', /ports\.8088/],
    ['{"addresses":[],"publicURL":"ftp://x"}', /publicURL: is not an http/],
    ['{"addresses":[],"publicURL":"https://x/path"}', /publicURL: is not an http/],
    ['{"addresses":[],"runnerURL":"http://x"}', /runnerURL: is not a ws/],
  ] as const) {
    assert.throws(() => parseExposure(text), message, text)
  }
})

test('viewers are told outside places first, runners our own; UDP comes before TCP and nothing twice', () => {
  const exposure = parseExposure('{"addresses":["203.0.113.7","10.0.0.5"],"ports":{"8089":31089}}')
  const endpoints = (peer: 'viewer' | 'runner'): string[] =>
    candidatesOf({ port: 8089, own: ['10.0.0.5'], exposure, peer }).map((c) => `${c.protocol} ${c.address}:${c.port}`)
  const outside = ['203.0.113.7:31089', '10.0.0.5:31089']
  const both = (list: string[]): string[] => ['udp', 'tcp'].flatMap((protocol) => list.map((p) => `${protocol} ${p}`))
  assert.deepEqual(endpoints('viewer'), both([...outside, '10.0.0.5:8089']))
  assert.deepEqual(endpoints('runner'), both(['10.0.0.5:8089', ...outside]))
  const same = parseExposure('{"addresses":["10.0.0.5"]}')
  assert.equal(candidatesOf({ port: 8089, own: ['10.0.0.5'], exposure: same, peer: 'viewer' }).length, 2)
  assert.equal(candidatesOf({ port: 8089, own: ['10.0.0.5'], exposure: NO_EXPOSURE, peer: 'viewer' }).length, 2)
})

test('the file is waited for, read again after a symlink swap, and what was good stays when it turns bad', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-exposure-'))
  // As kubelet does it: pod.json -> ..data/pod.json, ..data -> a folder per version, swapped by a rename.
  const publish = async (version: string, text: string): Promise<void> => {
    await mkdir(join(folder, version))
    await writeFile(join(folder, version, 'pod.json'), text)
    await symlink(version, join(folder, '..next'))
    await rename(join(folder, '..next'), join(folder, '..data'))
  }
  try {
    const file = join(folder, 'pod.json')
    using exposure = await ExposureFile.open(file, createLogger('test', 'silent'))
    const addresses = (): readonly string[] | undefined => exposure.current?.addresses
    assert.equal(addresses(), undefined)
    assert.match(exposure.problem, /ENOENT/)
    await symlink(join('..data', 'pod.json'), file)
    await publish('v1', '{"addresses":["203.0.113.1"]}')
    await exposure.known
    assert.deepEqual([addresses(), exposure.problem], [['203.0.113.1'], ''])
    await publish('v2', '{"addresses":["203.0.113.2"]}')
    await waitFor(() => addresses()?.[0] === '203.0.113.2', { what: 'the swap', deadlineMs: 10_000 })
    await publish('v3', '{"addresses":')
    await waitFor(() => exposure.problem !== '', { what: 'the problem', deadlineMs: 10_000 })
    assert.deepEqual(addresses(), ['203.0.113.2'])
  } finally {
    await rm(folder, { recursive: true })
  }
})
