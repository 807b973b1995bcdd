// SPDX-License-Identifier: Apache-2.0
// Where distributions keep the libraries of Wine and DXVK.

import { existsSync, realpathSync } from 'node:fs'
import { join } from 'node:path'

const LIBRARY_FOLDERS = ['lib', 'lib32', 'lib64', 'lib/i386-linux-gnu', 'lib/x86_64-linux-gnu', 'lib/aarch64-linux-gnu']
/** Direct3D 8 came with DXVK 2.4, so it may be missing. */
export const DXVK_LIBRARIES: readonly string[] = ['d3d11', 'dxgi', 'd3d10core', 'd3d9', 'd3d8']
/** Debian's packages, and an unpacked release. */
const DXVK_PATTERNS = {
  64: ['/usr/lib/dxvk/wine64/*.dll.so', '/usr/share/dxvk/x64/*.dll'],
  32: ['/usr/lib/dxvk/wine32/*.dll.so', '/usr/share/dxvk/x32/*.dll'],
}

/** The folders with the Windows libraries of the Wine at this path, one for each architecture. */
export function wineFolders(wine: string): string[] {
  const top = join(realpathSync(wine), '../..')
  const folders = LIBRARY_FOLDERS.flatMap((library) =>
    ['i386', 'x86_64', 'aarch64'].map((architecture) => join(top, library, 'wine', `${architecture}-windows`)),
  )
  return [...new Set(folders.filter((folder) => existsSync(join(folder, 'ntdll.dll'))).map((one) => realpathSync(one)))]
}

/** DXVK's files by their names in Windows. Empty if it is not installed for these programs. */
export function dxvkFiles(bits: 32 | 64): Record<string, string> {
  const pattern = DXVK_PATTERNS[bits].find((one) => existsSync(one.replace('*', 'd3d11')))
  const files = DXVK_LIBRARIES.map((name) => [`${name}.dll`, pattern?.replace('*', name) ?? ''] as const)
  return Object.fromEntries(files.filter(([, file]) => existsSync(file)))
}
