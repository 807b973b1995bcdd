// SPDX-License-Identifier: Apache-2.0
// Writes docs/configuration.md from the tables that the programs read and the schemas of the custom resources. Pure.

import { gatewayEnv, IGNORED_STREAMER_NAMES, operatorEnv, portalEnv, relayEnv, streamerEnv } from '@nestri/protocol'
import type { EnvTable, Variable } from '@nestri/protocol'
import { defaultOf, rangeOf, unitOf } from './crd.ts'
import type { Schema } from './crd.ts'

const VIEW = `## nestri view

[The window](view.md) takes options, and also reads these variables of OpenNOW:

| variable | meaning here |
| --- | --- |
| \`OPENNOW_NATIVE_VIDEO_API\`, \`OPENNOW_NATIVE_VIDEO_BACKEND\` | as \`--decoder\`; also \`nvdec\` and \`vaapi\` |
| \`OPENNOW_NATIVE_PRESENT_MAX_FPS\` | as \`--max-fps\` |
| \`OPENNOW_NATIVE_CLOUD_GSYNC\` | \`0\` asks the driver to keep the screen's refresh rate fixed |
| \`OPENNOW_NATIVE_STREAMER_BACKEND\` | \`gstreamer\`; with any other value, the window offers the browser |
`

/** A custom resource, as `readCrdSchema` reads it. */
export interface Resource {
  kind: string
  group: string
  version: string
  shortNames: string[]
  schema: Schema
}

/** The text of docs/configuration.md. */
export function generateConfiguration(resources: Record<'room' | 'relay' | 'game' | 'collection', Resource>): string {
  return `<!-- Generated from crds/ and packages/protocol/src/env/ by npm run generate; do not edit. -->
# Configuration

| you run | you write | sections |
| --- | --- | --- |
| [\`npm start FILE\`](local.md) | a NestriRoom | [NestriRoom](#nestriroom) |
| a cluster | NestriRooms and NestriRelays | [NestriRoom](#nestriroom), [NestriRelay](#nestrirelay) |
| [a library](library.md) | NestriGames | [NestriGame](#nestrigame), [Portal](#portal) |
| [ROMs and PC games on a cluster](cluster-collections.md) | a NestriCollection | [NestriCollection](#nestricollection) |
| containers, \`nestri relay\`, \`nestri runner\` | environment variables | [Runner](#runner), [Relay](#relay) |
| the operator without its chart | environment variables | [Operator](#operator) |
| \`nestri view\` | options and environment variables | [nestri view](#nestri-view) |

\`npm start\` and a cluster turn a resource into the same environment variables, with the same values.

Typing errors are found. \`kubectl\` refuses unknown fields, and a program refuses unknown names that start with
\`NESTRI_\`. It lists every wrong value at once and ends with status 78.

${Object.values(resources).map(resourceSection).join('\n\n')}

## Runner

Most names without \`NESTRI_\` come from the projects that this one follows. Ours lack the prefix if older runner images,
which refuse unknown \`NESTRI_\` names, must ignore them. These names of those projects work, too: \`LOKUST_STREAM_WIDTH\`
and \`LOKUST_STREAM_HEIGHT\` if \`RESOLUTION\` is not set, and \`x264\`, \`nvenc\` and \`vaapi\` in \`LOKUST_ENCODER\`.
${IGNORED_STREAMER_NAMES.map((name) => `\`${name}\``).join(', ')} are accepted and have no effect.

${variables(streamerEnv)}

## Relay

\`npm start\` passes these on from its own environment, except those that it sets itself: folders, certificate, addresses
and the marks of its run. It announces WEBRTC_NAT_IPS in addition to the machine's own addresses.

${variables(relayEnv)}

## Operator

The chart sets these from its values.

${variables(operatorEnv)}

## Portal

\`npm start -- FOLDER\` reads these, and the chart sets them from \`portal\`.

${variables(portalEnv)}

## Moonlight gateway

The chart sets these from \`moonlight\`. \`--moonlight\` reads them too, but chooses the relay and the keys itself.

${variables(gatewayEnv)}

${VIEW}`
}

/** One resource: what a user writes, the rules over several fields, and what the operator answers. */
function resourceSection({ kind, group, version, shortNames, schema }: Resource): string {
  const { spec = {}, status = {} } = schema.properties ?? {}
  const short = shortNames.map((name) => `\`${name}\``).join(', ')
  return `## ${kind}

\`${group}/${version}\`, namespaced, short name ${short}. Every field has a default unless the table says otherwise.

| field of \`spec\` | takes | default | meaning |
| --- | --- | --- | --- |
${fields(spec, '').join('\n')}

Rules over several fields, and over a change:

${[...rules({ ...schema, properties: {} }, ''), ...rules(spec, '')].join('\n')}

| field of \`status\` | type | meaning |
| --- | --- | --- |
${statusFields(status, '').join('\n')}`
}

/** Text that may stand in a cell of a Markdown table. */
export function cell(text: string): string {
  return text.replaceAll('|', '\\|').replaceAll('\n', ' ')
}

/** Parts that are those of a pod's spec: one row says so, and kubectl explain has the rest. */
const AS_IN_A_POD: ReadonlySet<string> = new Set(['valueFrom', 'tolerations'])

function fields(schema: Schema, prefix: string): string[] {
  return Object.entries(schema.properties ?? {}).flatMap(([name, child]) => {
    const path = `${prefix}${name}`
    const isKnown = AS_IN_A_POD.has(name)
    if (child.properties !== undefined && !isKnown) return fields(child, `${path}.`)
    const nested = child.items?.properties === undefined || isKnown ? [] : fields(child.items, `${path}[].`)
    return [fieldRow(name, path, child, schema.required?.includes(name) === true), ...nested]
  })
}

function fieldRow(name: string, path: string, schema: Schema, required: boolean): string {
  const unit = unitOf(name)
  const takes = [takesOf(schema, rangeOf(schema)), ...(unit === undefined ? [] : [`(${unit})`])].join(' ')
  return `| \`${path}\` | ${cell(takes)} | ${shownDefault(schema, required)} | ${cell(schema.description ?? '')} |`
}

function shownDefault(schema: Schema, required: boolean): string {
  const value = defaultOf(schema)
  if (value === undefined) return required ? 'required' : 'none'
  return code(schema.enum !== undefined && typeof value === 'string' ? value : spaced(value))
}

/** Type and range; words to choose from need no type. */
function takesOf(schema: Schema, range: string): string {
  if (schema.enum !== undefined) return range
  return range === '' ? typeName(schema) : `${typeName(schema)}, ${range}`
}

/** JSON with a space after each comma and colon, where a narrow column can break it. */
function spaced(value: unknown): string {
  return JSON.stringify(value, null, 1)
    .replaceAll(/\n\s*/g, ' ')
    .replaceAll(/([[{]) | (?=[\]}])/g, '$1')
}

function code(text: string): string {
  return `\`${cell(text)}\``
}

/** Rows of a status: nothing in it has a default. */
function statusFields(schema: Schema, prefix: string): string[] {
  return Object.entries(schema.properties ?? {}).flatMap(([name, child]) => {
    const path = `${prefix}${name}`
    if (child.properties !== undefined) return statusFields(child, `${path}.`)
    const nested = child.items?.properties === undefined ? [] : statusFields(child.items, `${path}[].`)
    const values = child.enum?.join(', ') ?? ''
    return [`| \`${path}\` | ${cell(takesOf(child, values))} | ${cell(child.description ?? '')} |`, ...nested]
  })
}

function typeName(schema: Schema): string {
  if (schema.format === 'date-time') return 'time'
  return schema.type === 'array' ? `list of ${schema.items?.type ?? 'object'}s` : (schema.type ?? 'any')
}

function rules(schema: Schema, prefix: string): string[] {
  const own = (schema['x-kubernetes-validations'] ?? []).map(
    ({ message }) => `- ${prefix === '' ? '' : `\`${prefix}\`: `}${message}`,
  )
  const nested = Object.entries(schema.properties ?? {}).flatMap(([name, child]) => {
    const path = prefix === '' ? name : `${prefix}.${name}`
    return [...rules(child, path), ...(child.items === undefined ? [] : rules(child.items, `${path}[]`))]
  })
  return [...own, ...nested]
}

function variables(table: EnvTable): string {
  const rows = Object.values(table).map((variable) => variableRow(variable))
  return `| variable | values | default | meaning |\n| --- | --- | --- | --- |\n${rows.join('\n')}`
}

function variableRow(variable: Variable<unknown>): string {
  const { name, aliases = [], expected, default: value, description, secret } = variable
  const text = value === undefined ? '' : variable.format(value)
  const also = aliases.length === 0 ? '' : ` Also read as ${aliases.map(code).join(', ')}.`
  const hidden = secret === true ? ' Never logged.' : ''
  // A long list is shown item by item: nothing else can break it.
  const shown = text === '' ? '' : text.split(',').map(code).join(', ')
  return `| \`${name}\` | ${cell(expected)} | ${shown} | ${cell(description)}${also}${hidden} |`
}
