// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { tmpdir } from 'node:os'
import { test } from 'node:test'
import { Trust } from './trust.ts'

function machine() {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-trust-'))
  const at = (name: string) => join(folder.path, name)
  const put = (name: string, content: string | Buffer = 'kind: NestriGame') => {
    mkdirSync(dirname(at(name)), { recursive: true })
    writeFileSync(at(name), content)
  }
  // A new object for each use, as after a restart.
  const trust = () => new Trust(at('data'))
  const idOf = (name: string) => trust().unconfirmedId(at(name), readFileSync(at(name)))
  return { at, put, trust, idOf, [Symbol.dispose]: () => folder.remove() }
}

test('files that were there before a folder became writable stay trusted until they change', async () => {
  using host = machine()
  const { at, put, trust, idOf } = host
  const names = ['kart/a.yaml', 'kart/a.png', 'kart/1/2/3/room', 'kart/windows.yaml.txt']
  for (const name of names) put(name)
  put('kart/windows.yaml.txt', Buffer.from('\ufeffkind: NestriGame', 'utf16le'))
  await trust().markWritable(at('kart'), [at('kart/1/2/3/room')])
  for (const name of names) {
    assert.equal(idOf(name), undefined, name)
    put(name, 'changed')
    assert.notEqual(idOf(name), undefined, name)
  }
  put('kart-2/a.yaml')
  assert.equal(idOf('kart-2/a.yaml'), undefined)
})

test('a confirmation covers one content at one path', async () => {
  using host = machine()
  const { at, put, trust, idOf } = host
  await trust().markWritable(at('kart'), [])
  for (const name of ['kart/a.yaml', 'kart/copy/a.yaml']) put(name)
  await trust().confirm(idOf('kart/a.yaml') ?? '')
  assert.equal(idOf('kart/a.yaml'), undefined)
  assert.notEqual(idOf('kart/copy/a.yaml'), undefined)
})

test('marking the same, an inner or an outer folder does not trust what a game has written', async () => {
  using host = machine()
  const { at, put, trust, idOf } = host
  await trust().markWritable(at('games/kart'), [])
  put('games/kart/inner/a.yaml')
  for (const folder of ['games/kart', 'games/kart/inner', 'games']) {
    await trust().markWritable(at(folder), [at('games/kart/inner/a.yaml')])
    assert.notEqual(idOf('games/kart/inner/a.yaml'), undefined, folder)
  }
  put('data/homes/ada/a.yaml')
  assert.notEqual(idOf('data/homes/ada/a.yaml'), undefined)
})
