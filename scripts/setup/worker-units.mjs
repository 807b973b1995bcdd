// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Compiles the worker's sources as two units: the files that each media packet passes, and the rest with less
// optimization. Every further unit would cost the compiler the same templates of its libraries again.

import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { SetupError } from './errors.mjs'

/** @typedef {{path: string, text: string}} Source */

/** The path of a media packet from one socket to another. `npm run bench:fanout` shows if a file is missing here. */
const HOT = [
  /^src\/(DepLibUV|Shared|handles\/(Udp|TcpConnection)\w*)\.cpp$/,
  /^src\/RTC\/(Transport|TransportTuple|WebRtcTransport|WebRtcServer|UdpSocket|TcpConnection|SRTP\/SrtpSession)\.cpp$/,
  /^src\/RTC\/(Router|Producer|Consumer|(Simple|Simulcast|Pipe)?ProducerStreamManager|RtpListener)\.cpp$/,
  /^src\/RTC\/(FanOut|Parity|ViewerLink|SeqManager|RateCalculator|Serializable|RTP\/\w+)\.cpp$/,
]
const STATIC = /^(\t*)(?:(?:alignas\(\d+\)|inline|thread_local)\s+)*static\s[\w:<>,*& ]*?\b(\w+)\s*(?=[[({=;])/gm

const SOURCE_LIST = /^common_sources = \[[^\]]*\]/m
/** Two units gain nothing from a precompiled header, so the cold one takes its place among the program's arguments. */
const PRECOMPILED_HEADER = /^ {2}cpp_pch: .*$/m
/** It is linked after the hot unit. Of an inline function that both have, the linker keeps the first copy. */
const COLD_LIBRARY = `  link_whole: static_library(
    'cold',
    'cold.cpp',
    dependencies: dependencies,
    include_directories: include_directories('include'),
    cpp_args: cpp_args + ['-DMS_EXECUTABLE'],
    pic: false,
    override_options: ['optimization=1'],
  ),
  override_options: ['optimization=2'],`

/**
 * The static names outside of a file's functions. Upstream indents each namespace by one tab.
 * @param {string} text
 * @returns {string[]}
 */
function staticNames(text) {
  const depth = text.match(/^\t*namespace \w/gm)?.length ?? 0
  return [...text.matchAll(STATIC)].flatMap(([, indent = '', name = '']) => (indent.length <= depth ? name : []))
}

/**
 * Renames each static name that an earlier file has too, so that the files can share a unit.
 * @param {readonly Source[]} sources
 * @returns {Source[]}
 */
export function withDistinctNames(sources) {
  /** @type {Set<string>} */
  const taken = new Set()
  return sources.map(({ path, text }, index) => {
    const names = staticNames(text)
    const clashing = names.filter((name) => taken.has(name))
    for (const name of names) taken.add(name)
    if (clashing.length === 0) return { path, text }
    return { path, text: text.replace(new RegExp(`\\b(${clashing.join('|')})\\b`, 'g'), `$1_${index}`) }
  })
}

/**
 * @param {string} folder
 * @param {string} name
 * @param {readonly string[]} paths
 */
async function writeUnit(folder, name, paths) {
  const read = async (/** @type {string} */ path) => ({ path, text: await readFile(join(folder, path), 'utf8') })
  const sources = withDistinctNames(await Promise.all(paths.map(read)))
  // Each file defines MS_CLASS for its log lines.
  const parts = sources.map(({ path, text }) => `#undef MS_CLASS\n#line 1 "${path}"\n${text}\n`)
  await writeFile(join(folder, name), parts.join(''))
}

/**
 * Changes a patched copy of the worker's source so that it is compiled as hot.cpp and cold.cpp.
 * @param {string} folder
 * @throws {SetupError} if its meson.build has another form than expected
 */
export async function compileInUnits(folder) {
  const build = join(folder, 'meson.build')
  const text = await readFile(build, 'utf8')
  const [list] = SOURCE_LIST.exec(text) ?? []
  if (list === undefined || !PRECOMPILED_HEADER.test(text)) {
    throw new SetupError(`${build} lacks common_sources or cpp_pch`)
  }
  const paths = [...list.matchAll(/'([^']+)'/g)].map(([, path = '']) => path).sort()
  const hot = paths.filter((path) => HOT.some((pattern) => pattern.test(path)))
  const cold = paths.filter((path) => !hot.includes(path))
  await writeUnit(folder, 'hot.cpp', hot)
  await writeUnit(folder, 'cold.cpp', [...cold, 'src/main.cpp'])
  const changed = text.replace(list, "common_sources = ['hot.cpp']").replace(" + ['src/main.cpp']", '')
  await writeFile(build, changed.replace(PRECOMPILED_HEADER, COLD_LIBRARY))
}
