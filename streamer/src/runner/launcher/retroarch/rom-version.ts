// SPDX-License-Identifier: Apache-2.0
// Tells whether RetroArch would load other code than at a ROM's last start. Unlike a ROM's identity, a version covers
// all of its content, and the patches that RetroArch applies to it.

import { createHash } from 'node:crypto'
import { realpathSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { crc32 } from 'node:zlib'
import { attempt, headOf, tracksOf } from './rom-identity.ts'
import type { Rom } from './roms.ts'
import { zippedHead } from './zipped-rom.ts'

/** The largest cartridge of the Nintendo 64. Reading more would delay Play, so larger files count by their times. */
export const MAX_READ_BYTES: number = 64 * 1024 ** 2
/** Enough for `zippedHead` to see that it can read the member. */
const ZIP_HEAD_BYTES = 4_096
/** RetroArch applies `NAME.ips` or one of its kind, and then `NAME.ips1` to `NAME.ips9`. */
const PATCH_SUFFIXES = ['ips', 'bps', 'ups', 'xdelta'].flatMap((kind) =>
  Array.from({ length: 10 }, (_, number) => `.${kind}${number || ''}`),
)

export interface RomVersion {
  /** It stays the same if the ROM is renamed, and if a cartridge is zipped. */
  id: string
  /** When the newest patch was put in place; undefined without patches. */
  patchedAtMs: number | undefined
}

/**
 * Undefined if the ROM cannot be read.
 * @param namedPatches those of the command line
 */
export function romVersion(rom: Rom, home: string, namedPatches: readonly string[]): RomVersion | undefined {
  const beside = PATCH_SUFFIXES.map((suffix) => join(dirname(rom.file), rom.stem + suffix))
  const isReadable = (file: string): boolean => headOf(file, home, 0) !== undefined
  if (!isReadable(rom.file)) return undefined
  const patches = [...namedPatches, ...beside].filter(isReadable)
  const tracks = tracksOf(rom.file, home).filter(isReadable)
  return attempt(() => {
    const content = zippedMark(rom) ?? marksOf(tracks.length > 0 ? tracks : [rom.file], home)
    const marks = [content, marksOf(patches, home)]
    return {
      id: createHash('sha256').update(JSON.stringify(marks)).digest('hex'),
      patchedAtMs: patches.length === 0 ? undefined : Math.max(...patches.map((patch) => statSync(patch).ctimeMs)),
    }
  })
}

/** A zip's directory has the checksum that `marksOf` computes for the unpacked file. */
function zippedMark({ path, file }: Rom): string[] | undefined {
  if (!/\.zip$/i.test(file)) return undefined
  const name = path.slice(file.length + 1)
  const member = attempt(() => zippedHead(realpathSync(file), statSync(file).size, name, ZIP_HEAD_BYTES))
  return member && [`${member.size} ${member.crc}`]
}

function marksOf(files: readonly string[], home: string): string[] {
  const isSmall = files.reduce((sum, file) => sum + statSync(file).size, 0) <= MAX_READ_BYTES
  return files.map((file) => {
    const { size, mtimeMs } = statSync(file)
    // Whole seconds, because copies and network shares round times.
    return `${size} ${isSmall ? crc32(headOf(file, home, MAX_READ_BYTES)?.bytes ?? '') : Math.floor(mtimeMs / 1_000)}`
  })
}
