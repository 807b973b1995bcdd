// SPDX-License-Identifier: Apache-2.0
// Splits a build into layers, so that a change to one file leaves the other layers as they are, and orders them so that
// a node unpacks little after a patch (ADR 63). Pure.

import { hash } from 'node:crypto'
import type { Content } from './file-content.ts'

export interface LayerFile {
  path: string
  bytes: number
  content?: Content
}

/** The groups of files from the bottom of the image to its top. Later ones change in more builds. */
const GROUPS = ['largeData', 'smallData', 'notes', 'libraries', 'code', 'program'] as const
type Group = (typeof GROUPS)[number]

/** No layer of several files exceeds this share of all but the game's code, which gives at most 100 layers. */
const MAX_SHARE = 1 / 24
/** The game's code has at most 10 more, and runtimes mount about 125. */
const MAX_CODE_SHARE = 1 / 2
/** A smaller layer would cost more in requests than it saves. */
const MIN_LIMIT_BYTES = 2 ** 20
/** A file's header and padding in a tar archive, roughly. */
const OVERHEAD_BYTES = 1_024
const LIBRARY = /\.(so(\.[\d.]+)?|dll|jar|asar|love|node|pyd|wasm)$/i
/** Programs that come with an engine or a runtime. */
const THIRD_PARTY = /(^|\/)(engine|jre[^/]*|jdk[^/]*|mono[^/]*)\/|crash.?(handler|report|pad)|redist|webhelper/i
/** What Unity's and Unreal's compilers write beside the program. */
const COMPILED =
  /(^|\/)(GameAssembly\.\w+|Assembly-CSharp[^/]*\.dll|global-metadata\.dat|lib_burst_generated\.\w+)$|\.sym$/i

/**
 * The layers from the bottom to the top. A node unpacks a changed layer and all above it, so the game's code comes last.
 * No change of that code moves a border between the other files.
 * @param program the path that starts the game
 */
export function splitLayers<T extends LayerFile>(entries: readonly T[], program: string): T[][] {
  const groups = Map.groupBy(entries, (entry) => groupOf(entry, program))
  const code = [...(groups.get('code') ?? []), ...(groups.get('program') ?? [])]
  const limit = Math.max(MIN_LIMIT_BYTES, powerOfTwo((costOf(entries) - costOf(code)) * MAX_SHARE))
  const codeLimit = Math.max(limit, powerOfTwo(costOf(code) * MAX_CODE_SHARE))
  return GROUPS.flatMap((group) => {
    const files = groups.get(group) ?? []
    // The largest lie lowest, so that a change to a small one does not cost their size.
    if (group === 'libraries' || group === 'code') files.sort((a, b) => powerOfTwo(b.bytes) - powerOfTwo(a.bytes))
    return splitGroup(files, group === 'code' || group === 'program' ? codeLimit : limit)
  })
}

function groupOf({ path, bytes, content = 'other' }: LayerFile, program: string): Group {
  const isProgram = ['elf', 'script', 'crlfScript'].includes(content) || /\.exe$/i.test(path)
  // Unreal's start script or stub stays the same, and starts NAME-Linux-Shipping.
  if (path === program || (isProgram && /-Shipping(\.exe)?$/.test(path) && !THIRD_PARTY.test(path))) return 'program'
  if (COMPILED.test(path)) return 'code'
  if (LIBRARY.test(path)) return stemOf(path) === stemOf(program) ? 'code' : 'libraries'
  if (isProgram) return THIRD_PARTY.test(path) ? 'libraries' : 'code'
  if (bytes >= MIN_LIMIT_BYTES) return 'largeData'
  // Each build rewrites a few small files near its top, such as a version, a manifest or Unity's boot.config.
  return path.split('/').length <= 2 ? 'notes' : 'smallData'
}

/** `racer` for racer.x86_64, racer.dll and libracer.so. */
function stemOf(path: string): string {
  return path.replaceAll(/^(.*\/)?(lib)?|\.[^/]*$/g, '').toLowerCase()
}

function costOf(files: readonly LayerFile[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes + OVERHEAD_BYTES, 0)
}

/** Rounds down. The result stays the same while a size changes a little. */
function powerOfTwo(bytes: number): number {
  return 2 ** Math.floor(Math.log2(bytes))
}

/**
 * Groups neighbours in the list. Each entry starts as a layer, and the borders between them fall in the order of their
 * paths' hashes, unless a layer would grow too large. A new or changed file therefore moves only borders near it.
 */
function splitGroup<T extends LayerFile>(entries: readonly T[], limit: number): T[][] {
  const sums = [0]
  for (const { bytes } of entries) sums.push((sums.at(-1) ?? 0) + bytes + OVERHEAD_BYTES)
  // A border has the index of the entry after it. These two lists link the borders that still stand.
  const previous = sums.map((_, at) => at - 1)
  const next = sums.map((_, at) => at + 1)
  const borders = entries.map(({ path }, at) => ({ at, rank: hash('sha256', path, 'buffer').readUIntBE(0, 6) }))
  for (const { at } of borders.slice(1).sort((a, b) => a.rank - b.rank)) {
    const [start = 0, end = 0] = [previous[at], next[at]]
    if ((sums[end] ?? 0) - (sums[start] ?? 0) > limit) continue
    next[start] = end
    previous[end] = start
  }
  const layers: T[][] = []
  for (let at = 0; at < entries.length; at = next[at] ?? Infinity) layers.push(entries.slice(at, next[at]))
  return layers
}
