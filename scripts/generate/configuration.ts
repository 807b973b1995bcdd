// SPDX-License-Identifier: Apache-2.0
// Writes docs/configuration.md from the tables that the programs read and the schemas of the custom resources. Pure.

import { gatewayEnv, IGNORED_STREAMER_NAMES, operatorEnv, portalEnv, relayEnv, streamerEnv } from '@nestri/protocol'
import type { EnvTable, Variable } from '@nestri/protocol'
import { defaultOf, rangeOf, unitOf } from './crd.ts'
import type { Schema } from './crd.ts'
import { FIELDS_OF_VARIABLES } from './variable-fields.ts'

/** The limit of a Kubernetes name. Most strings have it, so the page states it once. */
const USUAL_MAX_LENGTH = 253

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
  const { room, relay, game, collection } = resources
  const sections = [
    resourceSection(room),
    resourceSection(relay, room),
    resourceSection(game, room),
    resourceSection(collection, room),
  ]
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

\`kubectl\` refuses unknown fields, and a program refuses unknown variables that start with \`NESTRI_\`. It lists every
wrong value at once and ends with status 78.

A string in \`spec\` has at most ${USUAL_MAX_LENGTH} characters, unless its row gives another limit. A boolean variable takes
true or false, yes or no, on or off, and 1 or 0.

${sections.join('\n\n')}

${runnerSection()}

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

function runnerSection(): string {
  return `## Runner

\`npm start\` and a cluster turn a room into these variables. The first ones have the values, default and meaning of
[a room's field](#nestriroom).

${variablesOfFields()}

The other variables have no such field, or differ from it:

${variables(streamerEnv, Object.keys(FIELDS_OF_VARIABLES))}

These names of the projects that this one follows work, too: \`LOKUST_STREAM_WIDTH\` and \`LOKUST_STREAM_HEIGHT\` if
\`RESOLUTION\` is not set, and \`x264\`, \`nvenc\` and \`vaapi\` in \`LOKUST_ENCODER\`.
${IGNORED_STREAMER_NAMES.map((name) => `\`${name}\``).join(', ')} are accepted and have no effect.`
}

/**
 * One resource: what a user writes, the rules over several fields, and what the operator answers. Fields whose rows
 * equal those of `earlier` are only named.
 */
function resourceSection({ kind, group, version, shortNames, schema }: Resource, earlier?: Resource): string {
  const { spec = {}, status = {} } = schema.properties ?? {}
  const { spec: earlierSpec = {}, status: earlierStatus = {} } = earlier?.schema.properties ?? {}
  const short = shortNames.map((name) => `\`${name}\``).join(', ')
  return `## ${kind}

\`${group}/${version}\`, namespaced, short name ${short}.

| field of \`spec\` | takes | default | meaning |
| --- | --- | --- | --- |
${withoutRepeats(fields(spec, ''), fields(earlierSpec, ''))}

Rules over several fields, and over a change:

${[...rules({ ...schema, properties: {} }, ''), ...rules(spec, '')].join('\n')}

| field of \`status\` | type | meaning |
| --- | --- | --- |
${withoutRepeats(statusFields(status, ''), statusFields(earlierStatus, ''))}`
}

/** A table's rows, and below them a sentence that names the fields whose rows a NestriRoom has too. */
function withoutRepeats(rows: string[], roomRows: string[]): string {
  const own = rows.filter((row) => !roomRows.includes(row)).join('\n')
  const names = rows.filter((row) => roomRows.includes(row)).map((row) => row.split(' ')[1])
  return names.length === 0 ? own : `${own}\n\nAs in [a NestriRoom](#nestriroom): ${names.join(', ')}.`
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
  const range = schema.maxLength === USUAL_MAX_LENGTH && schema.enum === undefined ? '' : rangeOf(schema)
  const takes = [takesOf(schema, range), ...(unit === undefined ? [] : [`(${unit})`])].join(' ')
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

/** A table of a program's variables, without those in `listedElsewhere`. */
function variables(table: EnvTable, listedElsewhere: readonly string[] = []): string {
  const rows = Object.values(table)
    .filter(({ name }) => !listedElsewhere.includes(name))
    .map((variable) => variableRow(variable))
  return `| variable | values | default | meaning |\n| --- | --- | --- | --- |\n${rows.join('\n')}`
}

function variableRow(variable: Variable<unknown>): string {
  const { name, aliases = [], expected, default: value, description, secret } = variable
  const text = value === undefined ? '' : variable.format(value)
  const also = aliases.length === 0 ? '' : ` Also read as ${aliases.map(code).join(', ')}.`
  const hidden = secret === true ? ' Never logged.' : ''
  // A long list is shown item by item: nothing else can break it.
  const shown = text === '' ? '' : text.split(',').map(code).join(', ')
  return `| \`${name}\` | ${cell(valuesOf(expected))} | ${shown} | ${cell(description)}${also}${hidden} |`
}

/** What a variable expects, in the words that the tables of fields use. The page's introduction has the spellings. */
function valuesOf(expected: string): string {
  return expected
    .replace(/^true or false .*/, 'boolean')
    .replace(/^a whole number from /, 'integer, ')
    .replace(/^one of /, '')
    .replace(/^a text$/, 'string')
}

/** The runner's variables that a room's field already describes. */
function variablesOfFields(): string {
  const rows = Object.values<Variable<unknown>>(streamerEnv).flatMap(({ name, aliases = [] }) => {
    const field = FIELDS_OF_VARIABLES[name]
    return field === undefined ? [] : `| ${[name, ...aliases].map(code).join(' or ')} | ${code(field)} |`
  })
  return `| variable | field of \`spec\` |\n| --- | --- |\n${rows.join('\n')}`
}
