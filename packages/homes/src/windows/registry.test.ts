// SPDX-License-Identifier: Apache-2.0
// Changes to a registry, against a model of plain maps.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { addRegistryChanges, isWholeRegistry, registryChanges, withRegistryChanges } from './registry.ts'

const HEAD = 'WINE REGISTRY Version 2\n;; All keys relative to \\\\Machine\n\n#arch=win64\n'
const KEYS = ['Software\\\\A', 'Software\\\\A\\\\B', 'Software\\\\\\[x\\] \\x00e9', '-Odd']
const NAMES = ['@', '"Level"', '"a\\"=-"', '"#deleted"']
const VALUES = ['"x=-"', '"C:\\\\[a]\\\\"', 'dword:00000001', 'hex:01,02,03,04']

/** The value by `key|name`. */
type Model = Record<string, string>
const model = fc.dictionary(
  fc.constantFrom(...KEYS.flatMap((key) => NAMES.map((name) => `${key}|${name}`))),
  fc.constantFrom(...VALUES),
)

function written(values: Model, time = 1): string {
  const blocks = Object.entries(Object.groupBy(Object.entries(values), ([path]) => path.split('|')[0] ?? '')).map(
    ([key, entries = []]) =>
      `\n[${key}] ${time}\n#time=${time}\n${entries.map(([path, value]) => `${path.split('|')[1]}=${value.replace('02,', '02,\\\n  ')}\n`).join('')}`,
  )
  return HEAD + blocks.join('')
}

function read(text: string): Model {
  const values: Model = {}
  let key = ''
  for (const line of text.replaceAll('\\\n  ', '').split('\n')) {
    if (line.startsWith('[')) key = line.slice(1, line.lastIndexOf(']'))
    const name = NAMES.find((one) => line.startsWith(`${one}=`))
    if (name !== undefined) values[`${key}|${name}`] = line.slice(name.length + 1)
  }
  return values
}

test("a player's changes win over a patch, and everything else of the patch arrives", async () => {
  const check = (base: Model, played: Model, patched: Model): void => {
    const changes = registryChanges(written(base), written(played, 2))
    const merged = withRegistryChanges(written(patched, 3), changes)
    const wanted = Object.keys({ ...base, ...played, ...patched }).flatMap((path) => {
      const value = base[path] === played[path] ? patched[path] : played[path]
      return value === undefined ? [] : [[path, value]]
    })
    assert.deepEqual(read(merged), Object.fromEntries(wanted))
    assert.ok(isWholeRegistry(merged))
  }
  await fc.assert(fc.property(model, model, model, check), { seed: 77, numRuns: 300 })
})

test('the sum of two installers has the effect of both in turn', async () => {
  const check = (base: Model, first: Model, second: Model): void => {
    const sum = addRegistryChanges(
      registryChanges(written(base), written(first)),
      registryChanges(written(first), written(second)),
    )
    assert.deepEqual(read(withRegistryChanges(written(base), sum)), { ...second })
  }
  await fc.assert(fc.property(model, model, model, check), { seed: 78, numRuns: 300 })
})

test('times, devices and the case of names are no changes', () => {
  const base = `${HEAD}\n[Software\\\\A] 1\n#time=1\n"Level"="1"\n`
  const device = '\n[System\\\\CurrentControlSet\\\\Enum\\\\HID] 2\n"Name"="pad"\n'
  assert.equal(registryChanges(base, base.replaceAll('1\n', '2\n') + device), '')
  assert.equal(withRegistryChanges(base, '[SOFTWARE\\\\a]\n"LEVEL"="2"'), `${HEAD}\n[Software\\\\A]\n"LEVEL"="2"\n`)
})

test('a key without values is kept, and a deleted one goes', () => {
  const [one, other] = [`${HEAD}\n[One] 1\n#time=1\n`, `${HEAD}\n[Other] 1\n#time=1\n`]
  assert.equal(withRegistryChanges(one, registryChanges(one, other)), `${HEAD}\n[Other]\n`)
})

test('changes that an editor on Windows has saved still apply', () => {
  assert.equal(withRegistryChanges(HEAD, '\u00ef\u00bb\u00bf[A]\r\n@="b"\r\n'), `${HEAD}\n[A]\n@="b"\n`)
})

test('a registry that a power cut has torn is not whole', () => {
  for (const text of ['', HEAD.slice(0, -3), `${HEAD}\0\0\0\n`]) assert.equal(isWholeRegistry(text), false)
})
