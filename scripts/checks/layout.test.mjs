// SPDX-License-Identifier: Apache-2.0
// The layout rules fire on small made-up trees.

import assert from 'node:assert/strict'
import test from 'node:test'
import { crowdedFolders, importCycles } from './layout.mjs'

const cyclesOf = (tree) => importCycles(new Map(Object.entries(tree)))

test('a folder may have 30 files, and any number of tests', () => {
  const files = (count, suffix) => Array.from({ length: count }, (_, index) => `a/${index}${suffix}`)
  assert.deepEqual(
    crowdedFolders([...files(30, '.ts'), ...files(9, '.test.ts'), ...files(9, '_test.cpp'), 'a/b/c.ts']),
    [],
  )
  assert.deepEqual(crowdedFolders(files(31, '.h')), ['a: it has 31 files that are not tests, more than 30'])
})

test('finds a cycle between two folders that no two files form, also by a type import', () => {
  const tree = {
    'src/a/one.ts': "import {\n  x,\n} from '../b/one.ts'",
    'src/a/two.ts': '',
    'src/b/one.ts': '',
    'src/b/two.ts': "import type { Y } from '../a/two.ts'",
  }
  assert.deepEqual(cyclesOf(tree), [
    'import cycle: src/a/one.ts imports src/b/one.ts; src/b/two.ts imports src/a/two.ts',
  ])
})

test('a subfolder may import a file beside it, but not the file that wires it', () => {
  const tree = {
    'src/main.ts': "import './a/one.ts'",
    'src/config.ts': '',
    'src/a/one.ts': "import { c } from '../config.ts'",
  }
  assert.deepEqual(cyclesOf(tree), [])
  assert.deepEqual(cyclesOf({ ...tree, 'src/a/one.test.ts': "import '../main.ts'" }), [])
  assert.equal(cyclesOf({ ...tree, 'src/a/two.ts': "export { m } from '../main.ts'" }).length, 1)
})

test('follows the includes of C++', () => {
  const tree = { 'native/a/x.cpp': '#include "b/y.h"', 'native/a/x.h': '', 'native/b/y.h': '#include "a/x.h"' }
  assert.equal(cyclesOf(tree).length, 1)
})
