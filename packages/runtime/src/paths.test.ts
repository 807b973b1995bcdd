// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { relative } from 'node:path'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { isWithin } from './paths.ts'

const CASES = [
  { title: 'a folder contains itself', folder: '/games', path: '/games', expected: true },
  { title: 'a folder contains a path below it', folder: '/games', path: '/games/gb/a.gb', expected: true },
  { title: 'a folder does not contain its parent', folder: '/games/gb', path: '/games', expected: false },
  { title: 'a sibling with a longer name is outside', folder: '/games', path: '/games-old/a.gb', expected: false },
  { title: 'a name may start with two dots', folder: '/games', path: '/games/..foo', expected: true },
  { title: '.. leaves the folder', folder: '/games', path: '/games/../etc', expected: false },
  { title: 'the folder may end in a slash', folder: '/games/', path: '/games', expected: true },
  { title: 'the path may end in a slash', folder: '/games', path: '/games/', expected: true },
  { title: 'the root contains every path', folder: '/', path: '/games', expected: true },
  { title: 'the root contains itself', folder: '/', path: '/', expected: true },
  { title: 'no other folder contains the root', folder: '/games', path: '/', expected: false },
  { title: 'relative paths are compared with each other', folder: 'homes', path: 'homes/ada', expected: true },
  { title: 'the empty folder contains a relative path', folder: '', path: 'homes/ada', expected: true },
  { title: 'a relative path starts at the working directory', folder: process.cwd(), path: 'a.gb', expected: true },
]

for (const { title, folder, path, expected } of CASES) test(title, () => assert.equal(isWithin(folder, path), expected))

test('a path is within a folder if the way from the folder to it does not go up', async () => {
  const name = fc.constantFrom('a', 'ab', 'b', '', '.', '..', '..a', 'a..', '...', 'a\n')
  const anyPath = fc
    .tuple(fc.constantFrom('', '/'), fc.array(name, { maxLength: 4 }))
    .map(([start, names]) => start + names.join('/'))
  await fc.assert(
    fc.property(anyPath, anyPath, (folder, path) => {
      assert.equal(isWithin(folder, path), relative(folder, path).split('/')[0] !== '..')
    }),
    { seed: 1, numRuns: 5000 },
  )
})
