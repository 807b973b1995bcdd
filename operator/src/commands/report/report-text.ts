// SPDX-License-Identifier: Apache-2.0
// Writes a report as YAML, without the values of variables, links, and the names of people. Pure.

import { stringify } from 'yaml'
import { PERSON_LABEL } from '../../api/game.ts'
import { HOME_LABEL } from '../../api/labels.ts'
import type { KubeObject } from '../../kube/objects.ts'
import { VERSION } from '../../version.ts'
import type { Collected } from './collect.ts'

const HIDDEN = '[hidden]'
/** Signed tokens, what follows the `#` of a link, credentials in a header, and those in a URL. */
const SECRETS =
  /\beyJ[\w-]+\.[\w-]+(\.[\w-]*)?|(?<=#([a-z]+=)?)[\w-]{20,}|(?<=\b(Bearer|Basic) )[\w.+/=-]{8,}|(?<=:\/\/)[^\s/@]+(?=@)/g
/** Our own variables explain a pod, but those of a game or an administrator may hold anything. */
const OWN_VARIABLE = /^NESTRI_(?!.*(SECRET|TOKEN|PASSWORD|KEY|CLIENT))/
/** These repeat the spec with its variables, or are long and say nothing. */
const DROPPED_FIELDS = new Set(['managedFields', 'kubectl.kubernetes.io/last-applied-configuration'])
/** The handle of the first host, which is nobody's name and a common word in our messages. */
const FIRST_HOST = 'host'
const HOME_CLAIM = /(?<![\w-])([a-z\d][a-z\d-]*)-home(?![\w-])/g

/** Each person gets a number, so that the lines about them can still be connected. */
export function reportText({ status, objects, events, logs, forbidden }: Collected): string {
  const eventLines = events
    .map(({ lastTimestamp, eventTime, type, reason, involvedObject: { kind, name }, message }) =>
      [lastTimestamp ?? eventTime, type, reason, `${kind}/${name}:`, message].join(' '),
    )
    .sort()
  const ownLogs = Object.entries(logs).map(([name, text]) => [name, ownLines(text, status.namespace)])
  const report = {
    nestri: VERSION,
    ...(forbidden.length > 0 && { forbidden }),
    status,
    objects,
    events: eventLines,
    logs: Object.fromEntries(ownLogs) as object,
  }
  const handles = handlesIn(objects, [...eventLines, ...Object.values(logs)])
  const names = new RegExp(`(?<![a-z\\d])(${[...handles, '(?!)'].join('|')})(?![a-z\\d])`, 'gi')
  const clean = (text: string): string =>
    text.replaceAll(SECRETS, HIDDEN).replaceAll(names, (name) => `person-${handles.indexOf(name.toLowerCase()) + 1}`)
  return stringify(cleaned(report, clean), { lineWidth: 0, aliasDuplicateObjects: false })
}

/** The audit log has names and addresses in free text. The operator also logs about other namespaces and their people. */
function ownLines(log: string, namespace: string): string {
  const isOwn = (line: string): boolean =>
    !line.includes('"msg":"audit"') && (/"key":"([^"/]+)\//.exec(line)?.[1] ?? namespace) === namespace
  return log.split('\n').filter(isOwn).join('\n')
}

/** The longest first, so that `ada-lovelace` is not taken for `ada`. */
function handlesIn(objects: readonly KubeObject[], texts: readonly string[]): string[] {
  const labelled = objects.flatMap(({ metadata: { labels } }) => [labels?.[PERSON_LABEL], labels?.[HOME_LABEL]])
  const all = [...texts, JSON.stringify(objects)].join('\n')
  const patterns = [HOME_CLAIM, /"actor":"([^"]+)"/g, /"home":\{[^}]*"name":"([^"]+)"/g, /\bno room for ([\w-]+):/g]
  const mentioned = patterns.flatMap((pattern) => [...all.matchAll(pattern)].map(([, name]) => name))
  // A second home is HANDLE--NAME.
  const handles = [...labelled, ...mentioned].map((name = '') => name.replace(/--.*/, ''))
  const people = handles.filter((name) => /^[a-z\d][a-z\d-]*$/.test(name) && name !== FIRST_HOST)
  return [...new Set(people)].sort((a, b) => b.length - a.length || a.localeCompare(b))
}

function cleaned(value: unknown, clean: (text: string) => string, field = ''): unknown {
  if (typeof value === 'string') return clean(value)
  if (Array.isArray(value)) return value.map((item) => cleaned(item, clean, field))
  if (typeof value !== 'object' || value === null) return value
  const isForeignVariable =
    field === 'env' && 'value' in value && !OWN_VARIABLE.test(String(Reflect.get(value, 'name')))
  const fields = Object.entries(isForeignVariable ? { ...value, value: HIDDEN } : value)
  const kept = fields.filter(([name]) => !DROPPED_FIELDS.has(name))
  // Only in the logs is a field's name that of a pod.
  return Object.fromEntries(
    kept.map(([name, inner]) => [field === 'logs' ? clean(name) : name, cleaned(inner, clean, name)]),
  )
}
