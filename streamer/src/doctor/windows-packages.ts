// SPDX-License-Identifier: Apache-2.0
// What a machine lacks for Windows games, with the command that installs it.

import { findProgram } from '@nestri/runtime'
import { dxvkFiles, wineFolders } from '../system/wine-files.ts'
import type { Finding } from './findings.ts'
import type { MachineInfo, WindowsSupport } from './machine-info.ts'

const INSTALL = 'apt-get install --no-remove'
const ADD_32_BITS = 'dpkg --add-architecture i386 && apt-get update && '

/** Undefined on a CPU that runs no PC games. */
export function readWindowsSupport(path: string): WindowsSupport | undefined {
  if (process.arch !== 'x64') return undefined
  const wine = findProgram('wine', path)
  const folders = wine === undefined ? [] : wineFolders(wine)
  return {
    hasWine: wine !== undefined,
    // A Wine with another layout gets the benefit of the doubt.
    hasWine32: wine !== undefined && (folders.length === 0 || folders.some((one) => one.endsWith('/i386-windows'))),
    hasDxvk: 'd3d11.dll' in dxvkFiles(64),
    hasDxvk32: 'd3d11.dll' in dxvkFiles(32),
    hasUnpackers: ['bsdtar', 'innoextract'].every((name) => findProgram(name, path) !== undefined),
  }
}

/** Pure. */
export function windowsFindings({ windows, system, found, vulkan, nvidia }: MachineInfo): Finding[] {
  if (windows === undefined) return []
  const isPackaged = !/Debian.* 12\b/.test(system)
  const driver = nvidia === undefined ? 'mesa-vulkan-drivers' : 'nvidia-vulkan-icd'
  const hasVulkan = found.includes('vulkaninfo') && vulkan.length > 0
  const all: [isMissing: boolean, problem: string, remedy: string][] = [
    [!windows.hasWine, 'Wine is not installed', `${INSTALL} wine wine64 fonts-wine`],
    [!windows.hasWine32, '32-bit games and most installers cannot run', `${ADD_32_BITS}${INSTALL} wine32:i386`],
    [
      !windows.hasDxvk || !hasVulkan,
      'games draw through WineD3D, which is slower than DXVK',
      isPackaged
        ? `${INSTALL} dxvk-wine64 vulkan-tools ${driver}`
        : 'Debian 12 has no package of DXVK. Upgrade to Debian 13.',
    ],
    [
      isPackaged && !(windows.hasDxvk32 && found.includes('32-bit OpenGL')),
      '32-bit games have no DXVK',
      `${ADD_32_BITS}${INSTALL} dxvk-wine32:i386 libgl1:i386 ${driver}:i386`,
    ],
    [!windows.hasUnpackers, 'the library cannot unpack downloads', `${INSTALL} innoextract libarchive-tools`],
  ]
  return all.flatMap(([isMissing, problem, remedy]) => (isMissing ? [{ problem, remedy }] : []))
}
