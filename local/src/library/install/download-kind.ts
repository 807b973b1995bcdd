// SPDX-License-Identifier: Apache-2.0
// Tells by a file's content how it is installed.

import { installerKind, mayBeInstaller, readProgram } from '@nestri/collections'
import { open } from 'node:fs/promises'

/** ISO 9660 and UDF name themselves after a system area of 32 KiB. */
const DISC_OFFSET = 0x8001
const START_BYTES = DISC_OFFSET + 5
const SIGNATURES: readonly [kind: ArchiveKind, offset: number, bytes: string][] = [
  ['zip', 0, 'PK\x03\x04'],
  // The first part of a split zip.
  ['zip', 0, 'PK\x07\x08'],
  ['7z', 0, "7z\xbc\xaf'\x1c"],
  ['rar', 0, 'Rar!\x1a\x07'],
  ['cab', 0, 'MSCF\0'],
  ['tar', 257, 'ustar'],
  // gzip, bzip2, xz and Zstandard.
  ['tar', 0, '\x1f\x8b'],
  ['tar', 0, 'BZh'],
  ['tar', 0, '\xfd7zXZ\0'],
  ['tar', 0, '\x28\xb5\x2f\xfd'],
  ['disc', DISC_OFFSET, 'CD001'],
  ['disc', DISC_OFFSET, 'BEA01'],
]
const RAW_CD_SYNC = `\0${'\xff'.repeat(10)}\0`
/** Formats that we do not read, and what the host can do about each. */
const REMEDIES: readonly [isFormat: (start: string, path: string) => boolean, text: string][] = [
  [
    (start, path) => start.startsWith(RAW_CD_SYNC) || /\.(cue|mds|ccd|nrg)$/i.test(path),
    'is a raw image of a CD; convert it to an .iso with the package bchunk or iat',
  ],
  [
    (start) => start.startsWith('ISc('),
    'is a part of an InstallShield installer; choose its setup.exe, or unpack it with the package unshield',
  ],
  [(start) => start.startsWith('**ACE**', 7), 'is an ACE archive; unpack it with the package unace'],
  [
    (start) => start.startsWith('\x60\xea') || start.startsWith('-lh', 2),
    'is an ARJ or LHA archive; unpack it with the package 7zip',
  ],
  [(start) => start.startsWith('idska32\x1a'), 'is a part of an installer; choose the .exe beside it'],
  [(_, path) => /\.(dmg|pkg|apk)$/i.test(path), 'is not for a PC; download the game for Windows or Linux'],
]

export type ArchiveKind = 'zip' | '7z' | 'rar' | 'cab' | 'tar' | 'disc'
/** `installer` is any other one for Windows. */
export type InstallerKind = 'inno' | 'nsis' | 'msi' | 'installer'
/** `gog` is a zip behind a script, and `program` seems to be a game itself. */
export type DownloadKind = ArchiveKind | InstallerKind | 'gog' | 'program'

export function isInstaller(kind: DownloadKind | undefined): kind is InstallerKind {
  return kind === 'inno' || kind === 'nsis' || kind === 'msi' || kind === 'installer'
}

/**
 * Undefined if it cannot be installed.
 * @throws if it cannot be read, or is no regular file
 */
export async function kindOf(path: string): Promise<DownloadKind | undefined> {
  const known = await installerKind(path)
  if (known === 'mojosetup') return 'gog'
  // Office documents have the signature of an MSI.
  if (known === 'inno' || known === 'nsis' || (known === 'msi' && /\.msi$/i.test(path))) return known
  const program = await readProgram(path)
  if (program?.kind === 'windows' && (await mayBeInstaller(path))) return 'installer'
  if (program !== undefined) return known === undefined && !program.isForeign ? 'program' : undefined
  const start = await startOf(path)
  const kind = SIGNATURES.find(([, offset, bytes]) => start.startsWith(bytes, offset))?.[0]
  // The oldest tar format has no signature.
  return kind ?? (/\.tar$/i.test(path) ? 'tar' : undefined)
}

/** A sentence for the host about a regular file that has no kind. */
export async function formatProblem(path: string): Promise<string> {
  const start = await startOf(path)
  const remedy = REMEDIES.find(([isFormat]) => isFormat(start, path))?.[1]
  return `${path} ${remedy ?? 'is no zip, 7z, rar or tar archive, no ISO, no .sh from GOG, and no installer or program for this machine'}`
}

async function startOf(path: string): Promise<string> {
  await using file = await open(path)
  return (await file.read(Buffer.alloc(START_BYTES), 0, START_BYTES, 0)).buffer.toString('latin1')
}
