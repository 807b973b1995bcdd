// SPDX-License-Identifier: Apache-2.0
// Compares and merges registries in the format of Wine's system.reg and user.reg, read as Latin-1. Changes have that
// format too, with `"name"=-` for a deleted value and the line `#deleted` for a deleted key. Pure.

const DELETED_VALUE = '=-'
const DELETED_KEY = '#deleted'
const KEY_NAME = /^(?:[^\\\]\n]|\\.)*(?=\])/
/** An option's name or a value's. */
const LINE_NAME = /^(#\w+|@|"(?:[^\\"]|\\.)*")/
/** Wine describes the machine's devices and fonts anew at each start. */
const OF_MACHINE = [
  /^system\\\\(currentcontrolset|controlset\d+)\\\\(enum|services\\\\xinput|control\\\\(class|deviceclasses|video|graphicsdrivers))(\\|$)/,
  /^(hardware|system\\\\mounteddevices|software\\\\wine\\\\(fonts\\\\external fonts|drivers\\\\wine\w+\.drv))(\\|$)/,
  /^software\\\\(wow6432node\\\\)?microsoft\\\\windows( nt)?\\\\currentversion\\\\(mmdevices|networkcards)(\\|$)/,
]

interface Key {
  name: string
  /** Its lines, without the first. */
  body: string
}

/** By the name in lower case, because Windows ignores case. */
type Keys = Map<string, Key>
type Lines = Map<string, string>

/** Whether a text is a registry that Wine has written to its end. A power cut can leave one empty, or with zeros. */
export function isWholeRegistry(text: string): boolean {
  return text.startsWith('WINE REGISTRY Version 2\n') && text.endsWith('\n') && !text.includes('\0')
}

/** The changes that turn `base` into `present`, without times and without what describes the machine. */
export function registryChanges(base: string, present: string): string {
  const [before, after] = [keysOf(base), keysOf(present)]
  const changes: Key[] = []
  for (const [id, { name }] of new Map([...before, ...after])) {
    const [old, now] = [before.get(id), after.get(id)]
    if (old?.body === now?.body || OF_MACHINE.some((pattern) => pattern.test(id))) continue
    const [oldLines, lines] = [linesOf(old), linesOf(now)]
    const changed = [...lines].flatMap(([line, text]) => (oldLines.get(line) === text ? [] : text))
    const deleted = [...oldLines].flatMap(([line, text]) => (lines.has(line) ? [] : nameOf(text) + DELETED_VALUE))
    const all = [...(now === undefined ? [DELETED_KEY] : []), ...changed, ...deleted]
    if (all.length > 0 || old === undefined) changes.push({ name, body: bodyOf(all) })
  }
  return textOf(changes)
}

/** A registry with these changes, the later ones last. A deleted key stays if it has values that its deletion did not know. */
export function withRegistryChanges(base: string, ...changes: readonly string[]): string {
  if (changes.every((text) => text === '')) return base
  const keys = keysOf(base)
  for (const [id, change] of changes.flatMap((text) => [...keysOf(text)])) {
    const lines = new Map([...linesOf(keys.get(id)), ...linesOf(change)])
    const kept = [...lines.values()].filter((text) => text !== DELETED_KEY && text !== nameOf(text) + DELETED_VALUE)
    if (lines.has(DELETED_KEY) && kept.length === 0) keys.delete(id)
    else keys.set(id, { name: keys.get(id)?.name ?? change.name, body: bodyOf(kept) })
  }
  const headEnd = base.indexOf('\n[')
  return (headEnd < 0 ? base : base.slice(0, headEnd)) + textOf(keys.values())
}

/** One set of changes with the effect of two. */
export function addRegistryChanges(earlier: string, later: string): string {
  const keys = keysOf(earlier)
  for (const [id, change] of keysOf(later)) {
    const lines = linesOf(keys.get(id))
    lines.delete(DELETED_KEY)
    keys.set(id, { name: change.name, body: bodyOf([...new Map([...lines, ...linesOf(change)]).values()]) })
  }
  return textOf(keys.values())
}

/** The lines of one key's values, as changes that set them. Empty if there is no such key. */
export function registryKey(registry: string, name: string): string {
  const key = keysOf(registry).get(name.toLowerCase())
  return key === undefined ? '' : textOf([{ name, body: bodyOf([...linesOf(key).values()]) }])
}

/** Values are parsed only on demand: of 30,000 keys, a game changes a handful. */
function keysOf(text: string): Keys {
  const keys: Keys = new Map()
  // Git and editors on Windows may have changed a game's folder.
  const plain = text.replace(/^\u00ef\u00bb\u00bf/, '').replaceAll('\r\n', '\n')
  for (const block of `\n${plain}\n`.split('\n[').slice(1)) {
    const name = KEY_NAME.exec(block)?.[0]
    const bodyStart = block.indexOf('\n') + 1
    if (name !== undefined)
      keys.set(name.toLowerCase(), { name, body: bodyStart > 0 ? block.slice(bodyStart).trimEnd() : '' })
  }
  return keys
}

/** Long binary values continue after a backslash at the end of the line. */
function linesOf(key: Key | undefined): Lines {
  const lines = (key?.body ?? '').replaceAll(/,\\\n +/g, ',').split('\n')
  return new Map(
    lines.flatMap((text) => (['', '#time'].includes(nameOf(text)) ? [] : [[nameOf(text).toLowerCase(), text]])),
  )
}

function nameOf(line: string): string {
  return LINE_NAME.exec(line)?.[0] ?? ''
}

function bodyOf(lines: readonly string[]): string {
  return lines.join('\n')
}

function textOf(keys: Iterable<Key>): string {
  return Array.from(keys, ({ name, body }) => `\n[${name}]\n${body && `${body}\n`}`).join('')
}
