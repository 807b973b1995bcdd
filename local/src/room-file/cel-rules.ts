// SPDX-License-Identifier: Apache-2.0
// Evaluates the CRD's CEL rules (`x-kubernetes-validations`) as the API server does when a resource is created. Rules
// that compare with `oldSelf` are skipped, because a file has no previous version. Pure.

import { parse } from '@marcbachmann/cel-js'
import type { Rule, Schema } from './room-schema.ts'

type Path = (string | number)[]

/** A value that breaks a rule. */
export interface Violation {
  /** The field that the message is about, e.g. `['spec', 'video', 'codec']`. */
  path: Path
  /** The object that has the rule. */
  of: Path
  message: string
}

/** Every rule that the resource breaks. It must be valid otherwise, and have its defaults filled in. */
export function checkRules(schema: Schema, resource: object): Violation[] {
  return check(schema, toCel(schema, resource), [])
}

/** Whether a rule compares a resource with its previous version. */
export function isTransition(rule: string): boolean {
  return /\boldSelf\b/.test(rule)
}

const programs = new Map<string, ReturnType<typeof parse>>()

/** A library has thousands of files and the same rules for each. */
function compiled(rule: string): ReturnType<typeof parse> {
  const program = programs.get(rule) ?? parse(rule)
  programs.set(rule, program)
  return program
}

function check(schema: Schema, self: unknown, path: Path): Violation[] {
  if (self === undefined) return []
  const own = (schema['x-kubernetes-validations'] ?? [])
    .filter(({ rule }) => !isTransition(rule) && compiled(rule)({ self }) !== true)
    .map((rule) => ({ path: [...path, ...fieldOf(rule)], of: path, message: rule.message }))
  const hasChildren = self instanceof Map || Array.isArray(self)
  const children = hasChildren ? [...(self as Map<string, unknown> | unknown[]).entries()] : []
  return [...own, ...children.flatMap(([key, child]) => check(schemaAt(schema, key), child, [...path, key]))]
}

/** CEL's integers are BigInts. Objects become Maps, so that a key such as `constructor` is ordinary data. */
function toCel(schema: Schema, value: unknown): unknown {
  if (typeof value === 'number') return schema.type !== 'number' && Number.isInteger(value) ? BigInt(value) : value
  if (Array.isArray(value)) return value.map((item, i) => toCel(schemaAt(schema, i), item))
  if (typeof value !== 'object' || value === null) return value
  return new Map(Object.entries(value).map(([name, field]) => [name, toCel(schemaAt(schema, name), field)]))
}

function schemaAt({ items, properties = {}, additionalProperties }: Schema, key: string | number): Schema {
  if (typeof key === 'number') return items ?? {}
  if (Object.hasOwn(properties, key)) return properties[key] ?? {}
  return typeof additionalProperties === 'object' ? additionalProperties : {}
}

function fieldOf({ fieldPath = '' }: Rule): string[] {
  return fieldPath.split('.').filter((name) => name !== '')
}
