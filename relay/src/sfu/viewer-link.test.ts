// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { test } from 'node:test'
import { SCHEMA } from './viewer-link.ts'

test("the relay lists the fields of the worker's schema in their order", async () => {
  const text = await readFile(new URL('../../worker/overlay/fbs/viewerLink.fbs', import.meta.url), 'utf8')
  const camelCase = (name: string) => name.toLowerCase().replaceAll(/_(.)/g, (_, next: string) => next.toUpperCase())
  const declared = [...text.matchAll(/^(?:table|enum) (\w+).*\{([^}]*)\}/gm)].map(([, name, body = '']) => [
    name,
    (body.match(/(?<=^ +)\w+/gm) ?? []).map(camelCase),
  ])
  assert.deepEqual(SCHEMA, Object.fromEntries(declared))
})
