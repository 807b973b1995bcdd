// SPDX-License-Identifier: Apache-2.0
// Reads the headers and resources of a Windows program, by Microsoft's "PE Format". The file is untrusted, so every read
// has a limit, and no offset is followed more than three levels deep.

import { constants, open } from 'node:fs/promises'
import type { FileHandle } from 'node:fs/promises'

const MAX_SECTIONS = 96
const SECTION_BYTES = 40
const MAX_RESOURCES_PER_TABLE = 4_096
const IS_TABLE = 0x8000_0000
const IMAGE_FILE_DLL = 0x2000
const PE32_PLUS = 0x20b

export const RESOURCE_TYPE = { icon: 3, data: 10, iconGroup: 14, version: 16, manifest: 24 } as const

interface Section {
  address: number
  bytes: number
  offset: number
}

export interface PeFile {
  file: FileHandle
  /** IMAGE_FILE_MACHINE_*. */
  machine: number
  bits: 32 | 64
  isLibrary: boolean
  sections: Section[]
  resourcesAddress: number
  /** Where the data begins that installers append to their program. */
  overlayOffset: number
}

/** @throws if it cannot be read or is no regular file. A pipe does not block. */
export async function openFile(path: string): Promise<FileHandle> {
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK)
  if ((await file.stat()).isFile()) return file
  await file.close()
  throw new Error(`${path} is not a file`)
}

/** Exactly `length` bytes, with zeros for those beyond the file's end. */
export async function readAt(file: FileHandle, offset: number, length: number): Promise<Buffer> {
  return (await file.read(Buffer.alloc(length), 0, length, offset)).buffer
}

/** Undefined if the file has no PE header, as a program for DOS or Windows 3 has not. */
export async function readPe(file: FileHandle): Promise<PeFile | undefined> {
  const start = await readAt(file, 0, 64)
  const offset = start.readUInt32LE(60)
  const header = await readAt(file, offset, 160)
  if (start.toString('latin1', 0, 2) !== 'MZ' || header.toString('latin1', 0, 4) !== 'PE\0\0') return undefined
  const bits = header.readUInt16LE(24) === PE32_PLUS ? 64 : 32
  const count = Math.min(header.readUInt16LE(6), MAX_SECTIONS)
  const table = await readAt(file, offset + 24 + header.readUInt16LE(20), count * SECTION_BYTES)
  const sections = Array.from({ length: count }, (_, index) => ({
    address: table.readUInt32LE(index * SECTION_BYTES + 12),
    bytes: table.readUInt32LE(index * SECTION_BYTES + 16),
    offset: table.readUInt32LE(index * SECTION_BYTES + 20),
  }))
  return {
    file,
    machine: header.readUInt16LE(4),
    bits,
    isLibrary: (header.readUInt16LE(22) & IMAGE_FILE_DLL) !== 0,
    sections,
    resourcesAddress: header.readUInt32LE(bits === 64 ? 152 : 136),
    overlayOffset: Math.max(0, ...sections.map((section) => section.offset + section.bytes)),
  }
}

/**
 * A resource in its first language. Undefined if it is missing or larger than `maxBytes`.
 * @param id undefined takes the first of that type
 */
export async function readResource(
  pe: PeFile,
  { type, id }: { type: number; id?: number },
  maxBytes: number,
): Promise<Buffer | undefined> {
  const base = offsetOf(pe, pe.resourcesAddress)
  if (base === undefined) return undefined
  let at: number | undefined = 0
  for (const wanted of [type, id, undefined]) {
    at = await childOf(pe.file, base + at, wanted)
    if (at === undefined) return undefined
  }
  const leaf = await readAt(pe.file, base + at, 8)
  const [offset, bytes] = [offsetOf(pe, leaf.readUInt32LE(0)), leaf.readUInt32LE(4)]
  return offset === undefined || bytes > maxBytes ? undefined : await readAt(pe.file, offset, bytes)
}

async function childOf(file: FileHandle, table: number, id: number | undefined): Promise<number | undefined> {
  const header = await readAt(file, table, 16)
  const count = Math.min(header.readUInt16LE(12) + header.readUInt16LE(14), MAX_RESOURCES_PER_TABLE)
  const entries = await readAt(file, table + 16, count * 8)
  for (let at = 0; at < entries.length; at += 8)
    if (id === undefined || entries.readUInt32LE(at) === id) return entries.readUInt32LE(at + 4) % IS_TABLE
  return undefined
}

function offsetOf({ sections }: PeFile, address: number): number | undefined {
  const section = sections.find((one) => address >= one.address && address < one.address + one.bytes)
  return section && section.offset + address - section.address
}
