// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import { RULE_CASES } from '../../test/support/rule-cases.ts'
import { checkRules, isTransition } from './cel-rules.ts'
import { crdSchemaOf, readRoom } from './room-file.ts'
import type { Schema } from './room-schema.ts'

const SCHEMA = crdSchemaOf(readFileSync(new URL('../../../crds/nestriroom.yaml', import.meta.url), 'utf8'))
const HEAD = 'apiVersion: nestri.io/v1alpha1\nkind: NestriRoom\nmetadata: {name: demo}\n'

function problemsOf(spec: string): string[] {
  const result = readRoom(`${HEAD}spec: {${spec}}`, SCHEMA)
  return result.ok ? [] : result.problems.map(({ message }) => message)
}

function ruleMessages({ properties = {}, items, ...schema }: Schema): string[] {
  const own = (schema['x-kubernetes-validations'] ?? []).filter(({ rule }) => !isTransition(rule))
  const children = [...Object.values(properties), ...(items === undefined ? [] : [items])]
  return [...own.map(({ message }) => message), ...children.flatMap(ruleMessages)]
}

test('every rule of the CRD refuses an invalid room and accepts a valid one', () => {
  // In a file, the schema refuses a long name before the rule sees it.
  const longName = checkRules(SCHEMA, { metadata: { name: 'a'.repeat(64) }, spec: NESTRI_ROOM_DEFAULT_SPEC })
  const reported = [
    ...longName.map(({ message }) => message),
    ...RULE_CASES.flatMap(([invalid]) => problemsOf(invalid)),
  ]
  assert.deepEqual(reported.map((text) => text.replace(/^spec\S*: /, '')).toSorted(), ruleMessages(SCHEMA).toSorted())
  assert.deepEqual(
    RULE_CASES.flatMap(([, valid]) => problemsOf(valid)),
    [],
  )
})
