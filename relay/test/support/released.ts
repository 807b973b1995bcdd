// SPDX-License-Identifier: Apache-2.0
// What people have of earlier releases (e2e/released): how to read it, the clock of the moment that it is from, and whether
// a program of that release would understand what is said to it today.

import { readFile } from 'node:fs/promises'

const FOLDER = new URL('../../../e2e/released/', import.meta.url)

/** The recordings of one release. */
export interface Release {
  commit: string
  /** Path of one of its files or folders. */
  path: (name: string) => string
  read: <T>(name: string) => Promise<T>
}

const readJson = async <T>(path: string): Promise<T> => JSON.parse(await readFile(path, 'utf8')) as T

/** All releases, oldest first. */
export async function releases(): Promise<Release[]> {
  const listed = await readJson<{ commit: string; folder: string }[]>(new URL('releases.json', FOLDER).pathname)
  return listed.map(({ commit, folder }) => {
    const path = (name: string): string => new URL(`${folder}/${name}`, FOLDER).pathname
    return { commit, path, read: async (name) => await readJson(path(name)) }
  })
}

/** One message of a recorded conversation. */
export interface Said {
  from: 'peer' | 'relay'
  message: { type: string; [field: string]: unknown }
}

/**
 * Environment of a Node program that thinks it is `atUnixMs` when it starts: tokens of then end, and so would every test of
 * them.
 */
export function clockOf(atUnixMs: number): Record<string, string> {
  const module = `
    const Real = Date
    const shift = ${atUnixMs} - Real.now()
    globalThis.Date = class Date extends Real {
      constructor(...args) { args.length === 0 ? super(Real.now() + shift) : super(...args) }
      static now() { return Real.now() + shift }
    }`
  return { NODE_OPTIONS: `--import=data:text/javascript;base64,${Buffer.from(module).toString('base64')}` }
}

/** The part of JSON Schema that understood.json has. */
export interface Schema {
  type?: string
  enum?: readonly unknown[]
  anyOf?: readonly Schema[]
  properties?: Readonly<Record<string, Schema>>
  required?: readonly string[]
  items?: Schema
  maxLength?: number
  maxItems?: number
  pattern?: string
}

/** What a program that reads by `schema` does not understand of `value`, in words; undefined = it understands everything. */
export function misunderstood(schema: Schema, value: unknown, path = 'it'): string | undefined {
  if (schema.anyOf !== undefined) return amongAll(schema.anyOf, value, path)
  if (schema.enum !== undefined) {
    return schema.enum.includes(value)
      ? undefined
      : `${path} is ${JSON.stringify(value)}, not ${schema.enum.join(', ')}`
  }
  if (schema.type !== undefined && schema.type !== typeOf(value)) return `${path} is of type ${typeOf(value)}`
  if (typeof value === 'string') return textProblem(schema, value, path)
  if (Array.isArray(value)) {
    if (value.length > (schema.maxItems ?? Number.POSITIVE_INFINITY)) return `${path} has ${value.length} items`
    return firstOf(value.map((item, i) => misunderstood(schema.items ?? {}, item, `${path}[${i}]`)))
  }
  return typeof value === 'object' && value !== null
    ? fieldProblem(schema, value as Record<string, unknown>, path)
    : undefined
}

function fieldProblem(schema: Schema, fields: Readonly<Record<string, unknown>>, path: string): string | undefined {
  const missing = schema.required?.find((name) => fields[name] === undefined)
  if (missing !== undefined) return `${path}.${missing} is missing`
  const known = Object.entries(schema.properties ?? {}).filter(([name]) => fields[name] !== undefined)
  return firstOf(known.map(([name, field]) => misunderstood(field, fields[name], `${path}.${name}`)))
}

/** Messages are told apart by their type: the words are about the one that is meant. */
function amongAll(all: readonly Schema[], value: unknown, path: string): string | undefined {
  const problems = all.map((one) => misunderstood(one, value, path))
  if (problems.includes(undefined)) return undefined
  return problems.find((problem) => problem?.startsWith(`${path}.type is`) === false) ?? problems.at(-1)
}

function textProblem({ maxLength, pattern }: Schema, value: string, path: string): string | undefined {
  if (value.length > (maxLength ?? Number.POSITIVE_INFINITY)) return `${path} has ${value.length} characters`
  return pattern === undefined || new RegExp(pattern).test(value) ? undefined : `${path} is ${value}`
}

function typeOf(value: unknown): string {
  if (value === null) return 'null'
  return Array.isArray(value) ? 'array' : typeof value
}

function firstOf(problems: readonly (string | undefined)[]): string | undefined {
  return problems.find((problem) => problem !== undefined)
}
