// SPDX-License-Identifier: Apache-2.0
// Generates the CEL rule for the fields of a room that cannot change while its runner runs. Their list is written once, in
// the rule's `message`; its comparisons and its `messageExpression` are generated from that. Pure.

import type { Schema } from './crd.ts'

const MESSAGE = 'cannot change while the runner runs; set spec.suspend to true first:'

/**
 * The text of the room's CRD with both generated parts brought up to date.
 * @throws {Error} if the rule is missing or lists a field that cannot be compared
 */
export function withImmutableFields(crdText: string, schema: Schema): string {
  const message = schema['x-kubernetes-validations']?.find((rule) => rule.message.startsWith(MESSAGE))?.message
  if (message === undefined) throw new Error(`the CRD has no rule with the message "${MESSAGE} ..."`)
  const fields = message.slice(MESSAGE.length).trim().split(/\s+/)
  const unchanged = (field: string): string => comparison(schema, `spec.${field}`)
  const comparisons = fields.map((field, i) => `${i === 0 ? '' : '&& '}${unchanged(field)}`)
  const names = fields.map((field) => `+ (${unchanged(field)} ? '' : ' ${field}')`)
  const withRule = replaceBlock(crdText, '|| self.spec.suspend || oldSelf.spec.suspend || (', comparisons)
  return replaceBlock(withRule, `'${MESSAGE}'`, names)
}

/** CEL for "this field has not changed". A text that may be absent is compared as an empty one. */
function comparison(root: Schema, path: string): string {
  const names = path.split('.')
  const optional: string[] = []
  let schema = root
  for (const [i, name] of names.entries()) {
    const child = schema.properties?.[name]
    if (child === undefined) throw new Error(`the list of immutable fields names ${path}, which is not in the schema`)
    if (child.default === undefined && schema.required?.includes(name) !== true) {
      optional.push(names.slice(0, i + 1).join('.'))
    }
    schema = child
  }
  if (optional.length === 0) return `self.${path} == oldSelf.${path}`
  if (schema.type !== 'string')
    throw new Error(`the immutable field ${path} needs a default, because it is not a string`)
  const valueIn = (object: string): string =>
    `(${optional.map((part) => `has(${object}.${part})`).join(' && ')} ? ${object}.${path} : '')`
  return `${valueIn('self')} == ${valueIn('oldSelf')}`
}

/** Replaces the equally indented lines that follow the line `marker`. The rest of the file keeps its formatting. */
function replaceBlock(text: string, marker: string, block: readonly string[]): string {
  const lines = text.split('\n')
  const start = lines.findIndex((line) => line.trim() === marker) + 1
  if (start === 0) throw new Error(`the CRD has no line ${marker}`)
  const indent = /^ */.exec(lines[start] ?? '')?.[0] ?? ''
  const end = lines.findIndex((line, i) => i >= start && !line.startsWith(indent))
  return lines.toSpliced(start, end - start, ...block.map((line) => `${indent}${line}`)).join('\n')
}
