// SPDX-License-Identifier: Apache-2.0
// Which GPU a room draws and encodes on: the best that fits what is asked for and really draws. Pure but for the trial,
// which the caller brings.

import type { StreamSettings } from '@nestri/protocol'
import type { RenderTrial } from '../addon/addon.ts'
import type { Gpu } from './inventory.ts'

export type GpuPreference = Pick<StreamSettings, 'gpuMode' | 'gpuVendor' | 'gpuName' | 'gpuIndex' | 'gpuCardPath'>

/** A GPU that draws. */
export interface DrawingGpu extends Gpu {
  /** What its driver calls itself. */
  renderer: string
  /** Its index among the usable GPUs of its vendor, in the order of their addresses. CUDA counts them the same way. */
  indexOfMaker: number
  /** Whether the machine has others, which programs might take for themselves. */
  hasOthers: boolean
}

export interface GpuDecision {
  /** undefined = the processor draws. */
  gpu: DrawingGpu | undefined
  /** What was asked for and cannot be had, or found and cannot be used, each as a sentence. */
  notes: readonly string[]
}

/** Whether a renderer is software that pretends to be a GPU. virgl, which draws on a GPU of the host, names its own in brackets. */
export function isSoftware(renderer: string): boolean {
  return /^(zink[^(]*\()?(llvmpipe|softpipe|swrast|swiftshader)/i.test(renderer)
}

/**
 * Chooses a GPU. Each one is tried at most once. An index counts in the order of `gpus`; without one, discrete cards
 * come first.
 * @param canOpen whether this process may open a render node; sysfs lists all of the node's GPUs, even in a container
 */
export async function chooseGpu(
  gpus: readonly Gpu[],
  preference: GpuPreference,
  tryNode: (renderNode: string) => Promise<RenderTrial>,
  canOpen: (renderNode: string) => boolean = () => true,
): Promise<GpuDecision> {
  if (preference.gpuMode === 'none') return { gpu: undefined, notes: [] }
  const fitting = gpus.filter((gpu) => isMeant(gpu, preference))
  const notes: string[] = []
  const drawing: DrawingGpu[] = []
  for (const gpu of preference.gpuIndex < 0 ? fitting.toSorted(bestFirst) : fitting) {
    const { renderer, reason } = await tryNode(gpu.renderNode)
    if (renderer === '') notes.push(`${formatGpu(gpu)} cannot be drawn on: ${reason}`)
    else if (isSoftware(renderer)) notes.push(`${formatGpu(gpu)} has no driver here: ${renderer} renders on the CPU`)
    else if (matches(`${gpu.name} ${renderer}`, preference.gpuName))
      drawing.push({ ...gpu, renderer, ...amongOthers(gpu, gpus, canOpen) })
    if (drawing.length > Math.max(0, preference.gpuIndex)) break
  }
  const gpu = drawing[Math.max(0, preference.gpuIndex)]
  if (gpu === undefined && isNamed(preference)) {
    const found = gpus.length === 0 ? 'there is none here' : `here are: ${gpus.map(formatGpu).join(', ')}`
    notes.push(`no GPU fits ${formatPreference(preference)}; ${found}`)
  }
  return { gpu, notes }
}

function bestFirst(a: Gpu, b: Gpu): number {
  return rankOf(b) - rankOf(a) || (b.dedicatedBytes ?? 0) - (a.dedicatedBytes ?? 0)
}

function rankOf({ vendor, driver, dedicatedBytes }: Gpu): number {
  // It has no encoder, and runs many cards at their lowest clock.
  if (driver === 'nouveau') return -1
  if (dedicatedBytes === undefined) return 0
  return vendor === 'nvidia' ? 2 : 1
}

function amongOthers(
  gpu: Gpu,
  gpus: readonly Gpu[],
  canOpen: (renderNode: string) => boolean,
): Pick<DrawingGpu, 'indexOfMaker' | 'hasOthers'> {
  const before = gpus.filter(({ vendor, address }) => vendor === gpu.vendor && address < gpu.address)
  return { indexOfMaker: before.filter(({ renderNode }) => canOpen(renderNode)).length, hasOthers: gpus.length > 1 }
}

/** Variables that make programs take this GPU and no other of the machine. */
export function gpuEnv({ vendor, address, hasOthers }: DrawingGpu): Record<string, string> {
  if (vendor === 'nvidia') return { __GLX_VENDOR_LIBRARY_NAME: 'nvidia' }
  if (!hasOthers) return {}
  return { __GLX_VENDOR_LIBRARY_NAME: 'mesa', DRI_PRIME: `pci-${address.replaceAll(/[:.]/g, '_')}` }
}

/** Whether a GPU has the vendor or the device path that a room asks for. */
export function isMeant(gpu: Gpu, { gpuVendor, gpuCardPath }: GpuPreference): boolean {
  if (gpuCardPath !== '') return gpuCardPath === gpu.renderNode || gpuCardPath === gpu.card
  return gpuVendor === 'auto' || gpuVendor === gpu.vendor
}

/** Whether a GPU's name contains GPU_NAME. */
export function matches(name: string, part: string): boolean {
  return name.toLowerCase().includes(part.toLowerCase())
}

/** Whether a certain GPU is asked for: then it is worth a word that it is not there. */
function isNamed({ gpuVendor, gpuName, gpuIndex, gpuCardPath }: GpuPreference): boolean {
  return gpuVendor !== 'auto' || gpuName !== '' || gpuIndex > 0 || gpuCardPath !== ''
}

function formatPreference({ gpuVendor, gpuName, gpuIndex, gpuCardPath }: GpuPreference): string {
  return [
    ...(gpuCardPath === '' ? [] : [`GPU_CARD_PATH=${gpuCardPath}`]),
    ...(gpuVendor === 'auto' ? [] : [`GPU_VENDOR=${gpuVendor}`]),
    ...(gpuName === '' ? [] : [`GPU_NAME=${gpuName}`]),
    ...(gpuIndex < 0 ? [] : [`GPU_INDEX=${gpuIndex}`]),
  ].join(' ')
}

/** A GPU as a person reads of it. */
export function formatGpu({ vendor, name, driver, renderNode }: Gpu): string {
  const maker = vendor === 'other' ? '' : vendor === 'intel' ? 'Intel ' : `${vendor.toUpperCase()} `
  const model = name === '' ? `${maker}GPU` : name
  return `${model} (${driver === '' ? renderNode : `${driver}, ${renderNode}`})`
}
