// SPDX-License-Identifier: Apache-2.0
// Tells programs and installers by their content, from at most 100 KiB of a file.

import { basename } from 'node:path'
import { openFile, readAt, readPe, readResource, RESOURCE_TYPE } from './pe.ts'
import type { PeFile } from './pe.ts'

export const BATCH_FILE: RegExp = /\.(bat|cmd)$/i
export const PROGRAM_KINDS = ['linux', 'app-image', 'windows'] as const
export type ProgramKind = (typeof PROGRAM_KINDS)[number]
/** `mojosetup` is GOG's `.sh`: a makeself archive with a zip file at its end. */
export type InstallerKind = 'zip' | 'msi' | 'inno' | 'nsis' | 'installshield' | 'mojosetup' | 'makeself'

const START_BYTES = 4_096
/** NSIS aligns its header to 512 bytes, and some stubs have debug data before it. */
const OVERLAY_BYTES = 32 * 1024
const INNO_OFFSETS_RESOURCE = 11_111
const INSTALLER_NAME = /setup|install|redist|autorun|(?<![a-z])(patch|update)/i
/** Self-extracting archives of 7-Zip, RAR and Microsoft. Games append zip files, so those do not count. */
const PACKED_OVERLAY = /7z\xbc\xaf'|^Rar!|^MSCF|^;!@Install@!/
const PE_MACHINES_X86 = [0x14c, 0x8664]
const ELF_MACHINES_X86 = [3, 62]

export interface ProgramFacts {
  kind: ProgramKind
  /** Undefined for a script, and for an `.exe` of DOS or Windows 3. */
  bits: 32 | 64 | undefined
  isScript: boolean
  /** It is a library, or is built for another CPU than this machine's. */
  isForeign: boolean
  /** Whether its mode lets anybody run it. Windows programs do not need that. */
  isExecutable: boolean
  installer: InstallerKind | undefined
}

/**
 * Undefined if the file is no program.
 * @throws if it cannot be read, or is no regular file
 */
export async function readProgram(path: string): Promise<ProgramFacts | undefined> {
  await using file = await openFile(path)
  const start = await readAt(file, 0, START_BYTES)
  const text = start.toString('latin1')
  const isExecutable = ((await file.stat()).mode & 0o111) !== 0
  const usual = { bits: undefined, isScript: false, isForeign: false, isExecutable, installer: undefined }
  if (text.startsWith('#!')) return { ...usual, kind: 'linux', isScript: true, installer: archiveKind(text) }
  if (text.startsWith('\x7fELF'))
    return {
      ...usual,
      kind: text.startsWith('AI', 8) || /\.appimage$/i.test(path) ? 'app-image' : 'linux',
      bits: start[4] === 1 ? 32 : 64,
      isForeign: ELF_MACHINES_X86.includes(start.readUInt16LE(18)) !== (process.arch === 'x64'),
    }
  if (BATCH_FILE.test(path)) return { ...usual, kind: 'windows', isScript: true }
  if (!text.startsWith('MZ') || !/\.exe$/i.test(path)) return undefined
  const pe = await readPe(file)
  if (pe === undefined) return { ...usual, kind: 'windows' }
  const isForeign = pe.isLibrary || (process.arch === 'x64' && !PE_MACHINES_X86.includes(pe.machine))
  return { ...usual, kind: 'windows', bits: pe.bits, isForeign, installer: await windowsInstaller(pe, text) }
}

/**
 * Undefined if the file has no known installer's signature, whatever its name.
 * @throws if it cannot be read, or is no regular file
 */
export async function installerKind(path: string): Promise<InstallerKind | undefined> {
  await using file = await openFile(path)
  const text = (await readAt(file, 0, START_BYTES)).toString('latin1')
  const pe = await readPe(file)
  return pe === undefined ? archiveKind(text) : await windowsInstaller(pe, text)
}

/**
 * Whether a Windows program seems to install something: by a known signature, its name, its description, the rights that
 * it asks for, or an archive at its end.
 * @throws if it cannot be read, or is no regular file
 */
export async function mayBeInstaller(path: string): Promise<boolean> {
  await using file = await openFile(path)
  const pe = await readPe(file)
  const hasName = INSTALLER_NAME.test(basename(path))
  // Many old discs start with an installer for Windows 3, which has an NE header. Wine runs none for DOS.
  if (pe === undefined)
    return hasName && String(await readAt(file, (await readAt(file, 60, 4)).readUInt32LE(), 2)) === 'NE'
  if (hasName || (await installerKind(path)) !== undefined) return true
  const read = async (type: number, encoding: BufferEncoding): Promise<string> =>
    (await readResource(pe, { type }, OVERLAY_BYTES))?.toString(encoding) ?? ''
  return (
    /setup|install|self-extract/i.test(await read(RESOURCE_TYPE.version, 'utf16le')) ||
    /level=["']requireAdministrator/.test(
      (await read(RESOURCE_TYPE.manifest, 'latin1')).replaceAll(/<!--.*?-->/gs, ''),
    ) ||
    PACKED_OVERLAY.test((await readAt(file, pe.overlayOffset, START_BYTES)).toString('latin1'))
  )
}

function archiveKind(start: string): InstallerKind | undefined {
  if (start.startsWith('PK\x03\x04')) return 'zip'
  if (start.startsWith('\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1')) return 'msi'
  if (!start.startsWith('#!') || !/^#.*generated using makeself/im.test(start)) return undefined
  return /mojosetup/i.test(start) ? 'mojosetup' : 'makeself'
}

async function windowsInstaller(pe: PeFile, start: string): Promise<InstallerKind | undefined> {
  // Inno Setup moved its table of offsets from the DOS header into a resource with version 5.1.5.
  const offsets = await readResource(pe, { type: RESOURCE_TYPE.data, id: INNO_OFFSETS_RESOURCE }, START_BYTES)
  if (offsets !== undefined || start.startsWith('Inno', 0x30)) return 'inno'
  const overlay = (await readAt(pe.file, pe.overlayOffset, OVERLAY_BYTES)).toString('latin1')
  if (overlay.includes('\xef\xbe\xad\xdeNullsoftInst')) return 'nsis'
  return /InstallShield|ISSetupStream/.test(overlay.slice(0, 1_024)) ? 'installshield' : undefined
}
