// SPDX-License-Identifier: Apache-2.0
// The smallest files that the scanner takes for programs, so that tests need no compiler. None of them runs.

import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

const SECTION_OFFSET = 512
const SECTION_ADDRESS = 0x1000
/** A table with one entry. */
const TABLE_BYTES = 24

export interface WindowsProgram {
  bits?: 32 | 64
  /** A PNG, or a bitmap as in an `.ico` file. */
  icon?: Buffer
  resources?: { type: number; id: number; data: Buffer }[]
  /** Appended as Latin-1. */
  overlay?: string
}

export function windowsProgram({ bits = 64, icon, resources = [], overlay = '' }: WindowsProgram = {}): Buffer {
  const group = Buffer.from('000001000100' + '2020000001002000' + '00000000' + '0100', 'hex')
  const ofIcon = icon
    ? [
        { type: 3, id: 1, data: icon },
        { type: 14, id: 1, data: group },
      ]
    : []
  const section = resourceSection([...resources, ...ofIcon])
  const header = Buffer.alloc(SECTION_OFFSET)
  header.write('MZ')
  header.writeUInt32LE(64, 60)
  const pe = header.subarray(64)
  pe.write('PE')
  pe.writeUInt16LE(bits === 64 ? 0x8664 : 0x14c, 4)
  pe.writeUInt16LE(1, 6)
  pe.writeUInt16LE(240, 20)
  pe.writeUInt16LE(bits === 64 ? 0x20b : 0x10b, 24)
  pe.writeUInt32LE(SECTION_ADDRESS, bits === 64 ? 152 : 136)
  for (const [at, value] of [SECTION_ADDRESS, section.length, SECTION_OFFSET].entries())
    pe.writeUInt32LE(value, 24 + 240 + 12 + 4 * at)
  return Buffer.concat([header, section, Buffer.from(overlay, 'latin1')])
}

/** For this machine's CPU. */
export function linuxProgram(bits: 32 | 64 = 64): Buffer {
  const header = Buffer.alloc(64)
  header.write(`\x7fELF${bits === 64 ? '\x02' : '\x01'}`, 'latin1')
  header.writeUInt16LE(process.arch === 'x64' ? 62 : 183, 18)
  return header
}

/** Writes files by their path below `root`, with their folders. */
export function writeFiles(root: string, files: Record<string, string | Buffer>): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), content)
  }
}

/** Each resource must have another type. */
function resourceSection(resources: NonNullable<WindowsProgram['resources']>): Buffer {
  const numbers = (...values: number[]): Buffer => Buffer.from(new Uint32Array(values).buffer)
  const table = (...entries: number[]): Buffer => numbers(0, 0, 0, (entries.length / 2) << 16, ...entries)
  let at = 16 + 8 * resources.length
  const types: number[] = []
  const bodies = resources.map(({ type, id, data }) => {
    types.push(type, 2 ** 31 + at)
    const leaf = at + 2 * TABLE_BYTES
    const tables = [table(id, 2 ** 31 + at + TABLE_BYTES), table(0, leaf)]
    at = leaf + 16 + data.length
    return Buffer.concat([...tables, numbers(SECTION_ADDRESS + leaf + 16, data.length, 0, 0), data])
  })
  return Buffer.concat([table(...types), ...bodies])
}
