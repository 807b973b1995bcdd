// SPDX-License-Identifier: Apache-2.0
// The Debian packages that Windows games need, and the commands that install those which a machine lacks.

import { existsSync } from 'node:fs'
import { findProgram } from '@nestri/runtime'
import { findLibraries, libraryFolders } from '../gpu/libraries.ts'
import { dxvkFiles, wineFolders } from '../system/wine-files.ts'
import type { Finding } from './findings.ts'
import type { MachineInfo, WindowsSupport } from './machine-info.ts'

const MESA_DRIVER = 'mesa-vulkan-drivers'
/** Wine decodes videos and music with GStreamer. Each package is recognized by one of its plugins. */
const CODEC_PLUGINS = {
  'gstreamer1.0-plugins-base': 'playback',
  'gstreamer1.0-plugins-good': 'avi',
  'gstreamer1.0-plugins-bad': 'mpegpsdemux',
  'gstreamer1.0-plugins-ugly': 'asf',
  'gstreamer1.0-libav': 'libav',
}

/** The one list of packages, by purpose. A test compares docs/pc-games.md and the image runner-windows with it. */
export const WINDOWS_PACKAGES = {
  wine: ['wine', 'wine64', 'fonts-wine'],
  wine32: ['wine32:i386'],
  dxvk: ['dxvk-wine64', 'vulkan-tools', MESA_DRIVER],
  dxvk32: ['dxvk-wine32:i386', 'libgl1:i386', `${MESA_DRIVER}:i386`],
  codecs: Object.keys(CODEC_PLUGINS),
  codecs32: Object.keys(CODEC_PLUGINS).map((name) => `${name}:i386`),
  fonts: ['fonts-noto-cjk'],
  emulators: ['dosbox', 'scummvm'],
  /** Games are installed only on one machine, so runner-windows does without these. */
  unpackers: ['7zip', 'innoextract', 'libarchive-tools'],
} satisfies Record<string, string[]>

/** Debian's, Arch's and Fedora's folders. */
const CJK_FONTS = ['opentype/noto/NotoSansCJK-Regular.ttc', 'noto-cjk', 'google-noto-sans-cjk-fonts']

/** Undefined on a CPU that runs no PC games. */
export function readWindowsSupport(env: Readonly<Record<string, string>>): WindowsSupport | undefined {
  if (process.arch !== 'x64') return undefined
  const path = env['PATH'] ?? ''
  const has = (program: string): boolean => findProgram(program, `${path}:/usr/games`) !== undefined
  const wine = findProgram('wine', path)
  const folders = wine === undefined ? [] : wineFolders(wine)
  const libraries = libraryFolders(env)
  const hasCodecs = (bits: 32 | 64): boolean =>
    Object.values(CODEC_PLUGINS).every(
      (plugin) => findLibraries(`gstreamer-1.0/libgst${plugin}.so`, bits, libraries).length > 0,
    )
  return {
    hasWine: wine !== undefined,
    // A Wine with another layout gets the benefit of the doubt.
    hasWine32: wine !== undefined && (folders.length === 0 || folders.some((one) => one.endsWith('/i386-windows'))),
    hasDxvk: 'd3d11.dll' in dxvkFiles(64),
    hasDxvk32: 'd3d11.dll' in dxvkFiles(32),
    hasCodecs: hasCodecs(64),
    hasCodecs32: hasCodecs(32),
    hasCjkFonts: CJK_FONTS.some((fonts) => existsSync(`/usr/share/fonts/${fonts}`)),
    hasEmulators: has('dosbox') && has('scummvm'),
    // Debian 12 calls the program 7zz.
    hasUnpackers: has('bsdtar') && has('innoextract') && (has('7z') || has('7zz')),
  }
}

/** Pure. */
export function windowsFindings({ windows, system, found, vulkan, nvidia }: MachineInfo): Finding[] {
  if (windows === undefined) return []
  const isPackaged = !/Debian.* 12\b/.test(system)
  const install = (purpose: keyof typeof WINDOWS_PACKAGES): string => {
    const names = WINDOWS_PACKAGES[purpose].join(' ')
    const first = names.includes(':i386') ? 'dpkg --add-architecture i386 && apt-get update && ' : ''
    return `${first}apt-get install --no-remove ${nvidia ? names.replace(MESA_DRIVER, 'nvidia-vulkan-icd') : names}`
  }
  const hasVulkan = found.includes('vulkaninfo') && vulkan.length > 0
  const all: [isMissing: boolean, problem: string, remedy: string][] = [
    [!windows.hasWine, 'Wine is not installed', install('wine')],
    [!windows.hasWine32, '32-bit games and most installers cannot run', install('wine32')],
    [
      !windows.hasDxvk || !hasVulkan,
      'games draw through WineD3D, which is slower than DXVK',
      isPackaged ? install('dxvk') : 'Debian 12 has no package of DXVK. Upgrade to Debian 13.',
    ],
    [
      isPackaged && !(windows.hasDxvk32 && found.includes('32-bit OpenGL')),
      '32-bit games have no DXVK',
      install('dxvk32'),
    ],
    [!windows.hasCodecs, '64-bit games lack codecs for videos and music', install('codecs')],
    [!windows.hasCodecs32, '32-bit games lack codecs for videos and music', install('codecs32')],
    [!windows.hasCjkFonts, 'Chinese, Japanese and Korean games show boxes instead of text', install('fonts')],
    [!windows.hasEmulators, "GOG's DOSBox and ScummVM games need those programs", install('emulators')],
    [!windows.hasUnpackers, 'the library cannot unpack every kind of download', install('unpackers')],
  ]
  return all.flatMap(([isMissing, problem, remedy]) => (isMissing ? [{ problem, remedy }] : []))
}
