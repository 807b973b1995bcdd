// SPDX-License-Identifier: Apache-2.0
// @ts-check
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SourceGraph } from './source-graph.mjs'

const LIBRARY = {
  'lib/package.json': '{"name": "@x/lib", "exports": {".": {"source": "./index.ts"}}}',
  'lib/index.ts': "export * from './a.ts'\nexport { b } from './b.ts'",
  'lib/a.ts': "import './effect.ts'\nexport async function a() {}",
  'lib/b.ts': 'export const b = 1',
  'lib/effect.ts': '',
}

/**
 * The modules of the library that a file with this text reaches, of which `b` is optional.
 * @param {string} text
 */
function reached(text, file = 'app/main.ts') {
  const files = new Map([...Object.entries(LIBRARY), [file, text]])
  const graph = new SourceGraph([...files.keys()], (path) => files.get(path) ?? '')
  const paths = [...graph.reach([file], (path) => path === 'lib/b.ts')]
  return paths
    .flatMap((path) => /^lib\/(\w+)/.exec(path)?.[1] ?? [])
    .sort()
    .join(' ')
}

test('an import from an index reaches only the modules of its names', () => {
  assert.equal(reached("import {\n  a as other,\n  type B,\n} from '@x/lib'"), 'a effect index')
  assert.equal(reached("import { b } from '@x/lib'"), 'b index')
  assert.equal(reached("import type { B } from '@x/lib'"), '')
})

test('a namespace, or a name that is not found, reaches the whole library', () => {
  assert.equal(reached("import * as lib from '@x/lib'"), 'a b effect index')
  assert.equal(reached("import { unknown } from '@x/lib'"), 'a b effect index')
})

test('a program reaches what it starts or loads later, unless that is optional', () => {
  assert.equal(reached("ownProgram('../lib/a')\nawait import('../lib/b.ts')"), 'a effect')
})

test('a path from the root counts in the code of a test, and not in a message or a comment', () => {
  assert.equal(reached('start(`${ROOT}lib/b.ts`)\n// See lib/a.ts', 'app/test/helper.ts'), 'b')
  assert.equal(reached("say('see lib/a.ts')"), '')
})
