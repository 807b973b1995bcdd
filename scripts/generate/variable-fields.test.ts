// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { streamerEnv } from '@nestri/protocol'
import type { Variable } from '@nestri/protocol'
import { readCrdSchema } from './crd.ts'
import type { Schema } from './crd.ts'
import { FIELDS_OF_VARIABLES } from './variable-fields.ts'

const { schema } = readCrdSchema(new URL('../../crds/nestriroom.yaml', import.meta.url))

for (const [name, path] of Object.entries(FIELDS_OF_VARIABLES)) {
  test(`${name} has the default and the values of ${path}`, () => {
    const variable = Object.values<Variable<unknown>>(streamerEnv).find((one) => one.name === name)
    let field: Schema | undefined = schema.properties?.['spec']
    for (const part of path.split('.')) field = field?.properties?.[part]
    assert.ok(variable && field)
    assert.equal(variable.default ?? '', field.default ?? (field.type === 'boolean' ? false : ''))
    const { enum: choices = [], minimum, maximum } = field
    for (const value of choices) assert.equal(variable.parse(String(value)), value)
    if (minimum !== undefined) assert.match(variable.expected, new RegExp(`from ${minimum} to ${maximum}\\b`))
  })
}
