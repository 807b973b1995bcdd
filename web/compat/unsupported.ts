// SPDX-License-Identifier: Apache-2.0
// Finds what built scripts and styles use although a supported browser lacks it, by MDN's compatibility data. Bundles have
// no types, so a member counts only if a browser lacks it on every interface.

import data from '@mdn/browser-compat-data' with { type: 'json' }
import type { BrowserName, Identifier } from '@mdn/browser-compat-data'
import { parseSync, Visitor } from 'vite'
import type { ESTree } from 'vite'
import { BROWSERS } from './browsers.ts'

type Features = Map<string, Identifier[]>

const GLOBAL_OBJECTS = ['window', 'globalThis', 'self']

function childrenOf(feature: Identifier | undefined): [string, Identifier][] {
  return Object.entries(feature ?? {}).filter((entry): entry is [string, Identifier] => entry[0] !== '__compat')
}

/** An iPhone lacks some features that count as partial, because iPads have them. */
function isSupported({ __compat }: Identifier, id: string, version: number): boolean {
  return [__compat?.support[id as BrowserName] ?? []].flat().some((support) => {
    const isPlain = !support.prefix && !support.alternative_name && !support.flags
    const hasCome = (release: unknown): boolean => Number.parseFloat(String(release).replace('≤', '')) <= version
    return (
      isPlain &&
      hasCome(support.version_added) &&
      !hasCome(support.version_removed) &&
      !/not on iPhone/.test(String(support.notes))
    )
  })
}

function isLacking(features: readonly (Identifier | undefined)[] = []): boolean {
  const known = features.filter((feature): feature is Identifier => feature?.__compat !== undefined)
  return known.length > 0 && BROWSERS.some(({ id, version }) => !known.some((one) => isSupported(one, id, version)))
}

/** By `Name`, `Name.member` and `.member`. */
function scriptFeatures(): Features {
  const features: Features = new Map()
  const add = (name: string, feature: Identifier): unknown =>
    features.set(name, [...(features.get(name) ?? []), feature])
  for (const [owner, feature] of [...childrenOf(data.api), ...childrenOf(data.javascript['builtins'])]) {
    add(owner, feature)
    for (const [key, member] of childrenOf(feature)) {
      const name = key.replace(/_static$/, '')
      add(`.${name}`, member)
      add(
        owner === 'Window' ? name : `${owner.replace(/^(Navigator|Document)$/, (one) => one.toLowerCase())}.${name}`,
        member,
      )
    }
  }
  return features
}

/** Names such as `VideoDecoder`, `AbortSignal.timeout` and `.toSorted`, except members that the scripts define. */
export function unsupportedInScripts(scripts: readonly string[]): string[] {
  const features = scriptFeatures()
  const [used, own, memberNames] = [new Set<string>(), new Set<string>(), new Set<object>()]
  const define = ({ key }: { key: ESTree.PropertyKey }): void => {
    if (key.type === 'Identifier') own.add(`.${key.name}`)
    memberNames.add(key)
  }
  const visitor = new Visitor({
    Property: define,
    PropertyDefinition: define,
    MethodDefinition: define,
    Identifier: (node) => void (memberNames.has(node) || used.add(node.name)),
    MemberExpression: ({ object, property, computed }) => {
      if (computed || property.type !== 'Identifier') return
      memberNames.add(property)
      const owner = object.type === 'Identifier' ? object.name : ''
      const name = GLOBAL_OBJECTS.includes(owner) ? property.name : `${owner}.${property.name}`
      used.add(features.has(name) ? name : `.${property.name}`)
    },
  })
  for (const script of scripts) visitor.visit(parseSync('bundle.js', script).program)
  const names = [...used].filter((name) => !own.has(name) && isLacking(features.get(name)))
  // Safari before 16.4 throws for it, and no build can lower it.
  return [...names, ...(scripts.some((script) => /\(\?<[=!]/.test(script)) ? ['lookbehind'] : [])].sort()
}

/** Names such as `a:has(b)`, `@container` and `height:dvh` in minified CSS. A declaration that has a fallback is left out. */
export function unsupportedInStyles(css: string): string[] {
  const { selectors, 'at-rules': atRules } = data.css
  const names: string[] = []
  for (const [, prelude = '', block = ''] of css.matchAll(/([^{}]*)\{(?:([^{}]*)\})?/g)) {
    for (const [text, sign, name = ''] of prelude.matchAll(/([:@])([a-z-]+)/g))
      if (isLacking([(sign === ':' ? selectors : atRules)?.[name]])) names.push(sign === ':' ? prelude : text)
    const declared = new Set<string>()
    for (const [, property = '', value = ''] of block.matchAll(/([\w-]+):([^;]*)/g)) {
      if (!declared.has(property)) names.push(...unsupportedInDeclaration(property, value))
      if (!property.startsWith('--')) declared.add(property.replace(/^-\w+-/, ''))
    }
  }
  return [...new Set(names)].sort()
}

function unsupportedInDeclaration(property: string, value: string): string[] {
  const { properties, types } = data.css
  if (isLacking([properties?.[property]])) return [property]
  const isNew = (word: string): boolean =>
    word.endsWith('(')
      ? isLacking([types, types?.['color']].map((group) => group?.[word.slice(0, -1)]))
      : /^([dls]v|cq)([whib]|min|max)$/.test(word) ||
        isLacking([properties?.[property]?.[word], types?.['length']?.[word]])
  return (value.match(/[a-z-]+\(?/g) ?? []).filter(isNew).map((word) => `${property}:${word}`)
}
