// SPDX-License-Identifier: Apache-2.0
// The GPUs of this machine, as the kernel lists them: those that programs can draw on, which have a render node.

import { accessSync, constants, readdirSync, readFileSync, realpathSync } from 'node:fs'
import { basename, join } from 'node:path'

export const GPU_MAKERS = ['nvidia', 'amd', 'intel'] as const
export type GpuMaker = (typeof GPU_MAKERS)[number]

export interface Gpu {
  /** `other` for virtual ones and for those of single-board computers. */
  vendor: GpuMaker | 'other'
  /** Model, where the kernel's driver tells it; else empty. */
  name: string
  /** Kernel driver, e.g. `amdgpu`, `i915`, `nvidia`. */
  driver: string
  /** `/dev/dri/renderD128`. */
  renderNode: string
  /** `/dev/dri/card0`; empty where the container has none. */
  card: string
  /** Where it is plugged in, e.g. `0000:01:00.0`. */
  address: string
}

/** Ids of the PCI makers. */
const VENDORS: Readonly<Record<string, GpuMaker>> = { '0x10de': 'nvidia', '0x1002': 'amd', '0x8086': 'intel' }

/**
 * Lists them, ordered by their render nodes.
 * @param root folder that stands for `/`, for tests
 */
export function listGpus(root = '/'): Gpu[] {
  const drm = join(root, 'sys/class/drm')
  const names = namesIn(drm)
  const cards = new Map(
    names.filter((name) => /^card\d+$/.test(name)).map((name) => [deviceOf(join(drm, name)), `/dev/dri/${name}`]),
  )
  return names
    .filter((name) => /^renderD\d+$/.test(name))
    .toSorted((a, b) => Number(a.slice(7)) - Number(b.slice(7)))
    .map((name) => {
      const device = deviceOf(join(drm, name))
      const address = basename(device)
      return {
        vendor: VENDORS[textOf(join(device, 'vendor'))] ?? 'other',
        name: nameOf(root, device, address),
        driver: basename(deviceOf(join(drm, name), 'driver')),
        renderNode: `/dev/dri/${name}`,
        card: cards.get(device) ?? '',
        address,
      }
    })
}

/** Whether this process may open a device. It does not open it, because that would wake a sleeping GPU. */
export function canOpenDevice(path: string): boolean {
  try {
    accessSync(path, constants.R_OK | constants.W_OK)
    return true
  } catch {
    return false
  }
}

/** NVIDIA's driver tells the model in a file of its own, AMD's where the board's maker has stored one. */
function nameOf(root: string, device: string, address: string): string {
  const information = textOf(join(root, 'proc/driver/nvidia/gpus', address, 'information'))
  return /^Model:\s*(.+)$/m.exec(information)?.[1]?.trim() ?? textOf(join(device, 'product_name'))
}

function deviceOf(node: string, below = ''): string {
  try {
    return realpathSync(join(node, 'device', below))
  } catch {
    return ''
  }
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder)
  } catch {
    return []
  }
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8').trim()
  } catch {
    return ''
  }
}
