// SPDX-License-Identifier: Apache-2.0
// Decides whether DXVK or Wine's own WineD3D draws a game, and words that for the host. Pure.

import { DXVK_LIBRARIES } from '../../system/wine-files.ts'

/** DXVK 2 needs it. */
const MIN_VULKAN_MINOR = 3

export interface Direct3dFacts {
  /** As `dxvkFiles` gives them. The latter is empty too if 32-bit programs have no Vulkan driver. */
  files64: Record<string, string>
  files32: Record<string, string>
  /** The output of `vulkaninfo --summary`; empty if it fails, and undefined if it is not installed. */
  vulkan: string | undefined
  /** Whether a GPU draws the room's OpenGL. */
  hasGpu: boolean
  isRefused: boolean
}

export interface Direct3d {
  /** Such as `DXVK on AMD Radeon RX 7600`. */
  text: string
  /** The libraries that replace Wine's, by their paths in `drive_c`. */
  files: Record<string, string>
  /** For WINEDLLOVERRIDES. Programs without DXVK's file get Wine's. */
  overrides: string[]
}

export function chooseDirect3d(facts: Direct3dFacts): Direct3d {
  const { files64, files32, vulkan = '', hasGpu } = facts
  const devices = vulkanDevices(vulkan)
  // OpenGL on a GPU is faster than Vulkan on the CPU.
  const device = devices.find(({ isCpu }) => !isCpu) ?? (hasGpu ? undefined : devices[0])
  const reason = obstacleOf(facts) ?? (device ? undefined : `${hasGpu ? 'the GPU' : 'this machine'} has no Vulkan 1.3`)
  if (reason !== undefined) return { text: `WineD3D, because ${reason}`, files: {}, overrides: [] }
  const inFolder = (folder: string, files: Record<string, string>): [string, string][] =>
    Object.entries(files).map(([name, file]) => [`windows/${folder}/${name}`, file])
  const of32 = Object.keys(files32).length === 0 ? ' (WineD3D for 32-bit games)' : ''
  return {
    text: `DXVK on ${device?.name}${of32}`,
    files: Object.fromEntries([...inFolder('system32', files64), ...inFolder('syswow64', files32)]),
    overrides: [`${DXVK_LIBRARIES.join(',')}=n,b`],
  }
}

function obstacleOf({ files64, vulkan, isRefused }: Direct3dFacts): string | undefined {
  if (isRefused) return 'the game has PROTON_USE_WINED3D=1'
  if (Object.keys(files64).length === 0) return 'DXVK is not installed'
  return vulkan === undefined ? 'vulkaninfo is not installed' : undefined
}

function vulkanDevices(summary: string): { name: string; isCpu: boolean }[] {
  return summary.split(/^GPU\d+:/m).flatMap((block) => {
    const field = (name: string): string => new RegExp(`^\\s*${name}\\s*=\\s*(.+)`, 'm').exec(block)?.[1] ?? ''
    // Older versions print the number first, and the version in brackets.
    const minor = Number(/\b1\.(\d+)\.\d/.exec(field('apiVersion'))?.[1] ?? 0)
    const name = field('deviceName').replace(/ \(.*/, '').slice(0, 100)
    return minor < MIN_VULKAN_MINOR ? [] : [{ name, isCpu: field('deviceType').endsWith('_CPU') }]
  })
}
