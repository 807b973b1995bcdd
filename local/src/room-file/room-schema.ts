// SPDX-License-Identifier: Apache-2.0
// The JSON schema that room files are validated against. It is the CRD's, but refuses unknown fields, so that typos are
// reported, and requires only the metadata that a local room needs. Pure.

import { NESTRI_ROOM_API_VERSION } from '@nestri/protocol'

/** A node of the schema in crds/, as far as this program reads it. */
export interface Schema {
  type?: string
  description?: string
  default?: unknown
  enum?: unknown[]
  properties?: Record<string, Schema>
  required?: string[]
  items?: Schema
  additionalProperties?: Schema | boolean
  'x-kubernetes-preserve-unknown-fields'?: boolean
  'x-kubernetes-int-or-string'?: boolean
  'x-kubernetes-validations'?: Rule[]
  [keyword: string]: unknown
}

/** A rule over several fields (CEL). */
export interface Rule {
  rule: string
  message: string
  /** Field that the message is about, relative to the object of the rule, e.g. `.video.codec`. */
  fieldPath?: string
}

/** Names of Kubernetes objects (RFC 1123 subdomain); a room's must fit into a label, 63 characters. */
export const NAME_PATTERN = '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'

/** The schema that a room or game file is checked against. */
export function roomSchema(crdSchema: Schema, kind = 'NestriRoom'): Schema {
  const closed = close(crdSchema)
  return {
    ...closed,
    required: ['apiVersion', 'kind', 'metadata', 'spec'],
    properties: {
      ...closed.properties,
      apiVersion: { type: 'string', enum: [NESTRI_ROOM_API_VERSION] },
      kind: { type: 'string', enum: [kind] },
      metadata: {
        type: 'object',
        required: ['name'],
        // Everything that `kubectl get -o yaml` prints may stand here.
        additionalProperties: true,
        properties: {
          name: { type: 'string', maxLength: 63, pattern: NAME_PATTERN },
          namespace: { type: 'string', maxLength: 63, pattern: NAME_PATTERN },
        },
      },
      status: { type: 'object' },
    },
  }
}

/** A known field without a value is one that is left out: the API server drops it before it fills in defaults. */
export function withoutEmpty(value: unknown, { items, properties = {} }: Schema): unknown {
  if (Array.isArray(value)) return items === undefined ? value : value.map((item) => withoutEmpty(item, items))
  if (typeof value !== 'object' || value === null) return value
  const fields = Object.entries(value).filter(([name, field]) => field !== null || !Object.hasOwn(properties, name))
  return Object.fromEntries(fields.map(([name, field]) => [name, withoutEmpty(field, properties[name] ?? {})]))
}

/** Refuses unknown fields everywhere where the schema names the fields of an object. */
function close(schema: Schema): Schema {
  const result: Schema = { ...schema }
  if (schema.properties !== undefined) {
    result.properties = mapValues(schema.properties, close)
    if (schema['x-kubernetes-preserve-unknown-fields'] !== true) result.additionalProperties = false
  }
  if (schema.items !== undefined) result.items = close(schema.items)
  if (typeof schema.additionalProperties === 'object') result.additionalProperties = close(schema.additionalProperties)
  return result
}

function mapValues(record: Record<string, Schema>, map: (schema: Schema) => Schema): Record<string, Schema> {
  return Object.fromEntries(Object.entries(record).map(([name, schema]) => [name, map(schema)]))
}
