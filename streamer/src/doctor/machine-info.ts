// SPDX-License-Identifier: Apache-2.0
// What the doctor knows of a machine. `npm run doctor -- --json` prints it: whoever has a card that we have never seen can
// send it, and a test can be made of it.

import type { DrawingTrial } from '@nestri/protocol'
import type { ProbedEncoder } from '../encoder/contract.ts'
import type { DeviceAccess } from '../gpu/device-access.ts'
import type { Gpu, NvidiaDriver } from '../gpu/inventory.ts'
import type { SandboxProblem } from '../system/sandbox-probe.ts'

export interface GpuInfo extends Gpu {
  /** Who may open its render node; undefined = there is no such file. */
  node?: { mode: string; group: number; groupName: string }
  /** Only if it cannot be opened. */
  access?: DeviceAccess | undefined
  /** Why it cannot be opened, e.g. `EACCES`; empty = it can. */
  openError: string
  /** What it draws as, or why it does not draw. */
  renderer: string
  reason: string
  /** Whether a VA-API driver works on it. Only AMD's and Intel's are asked. */
  hasVaDriver?: boolean
}

/** What happened when a room's desktop was started. */
export interface DesktopTrial {
  /** Of the GPU that rooms take; empty if none draws through its render node. */
  renderNode: string
  /** The best one. */
  desktop: 'labwc' | 'Xvfb'
  /** How it ended; empty if it started. */
  failure: string
  /** As in `EncoderInfo`. */
  renderer: string
  rendererReason?: string
  /** The desktop that rooms get, and what games' frames did on it. */
  taken?: DrawingTrial
}

/** Undefined means that a limit is unknown, or that there is none. */
export interface LauncherLimits {
  /** The hard limit; Node raises the soft one to it, and games inherit that. */
  openFiles?: number | undefined
  /** `vm.max_map_count`. */
  mapCount?: number | undefined
  shmBytes?: number | undefined
  freeHomeBytes?: number | undefined
}

export interface WindowsSupport {
  hasWine: boolean
  hasWine32: boolean
  hasDxvk: boolean
  hasDxvk32: boolean
  /** GStreamer's plugins, with which Wine plays videos and music. */
  hasCodecs: boolean
  hasCodecs32: boolean
  hasCjkFonts: boolean
  /** DOSBox and ScummVM. */
  hasEmulators: boolean
  /** The programs that unpack archives and Inno Setup files. */
  hasUnpackers: boolean
}

export interface MachineInfo {
  /** `Debian GNU/Linux 13 (trixie)`. */
  system: string
  /** Release of the kernel. */
  kernel: string
  isContainer: boolean
  user: { id: number; groups: readonly number[] }
  gpus: readonly GpuInfo[]
  /** undefined = its driver is not loaded. */
  nvidia?: Partial<NvidiaDriver> & {
    version: string
    /** `Y`, `N`, or empty where it cannot be read. */
    modeset: string
    /** NVIDIA_DRIVER_CAPABILITIES of the container; empty where it is not set. */
    capabilities: string
    /** The paths of its libraries, JSON files and devices that were found. */
    files?: readonly string[]
  }
  /** Undefined on a machine without a GPU, or if the trial could not run. */
  room?: DesktopTrial | undefined
  /** Programs and libraries that were looked for and are there. */
  found: readonly string[]
  /** Devices as Vulkan names them. */
  vulkan: readonly string[]
  gstreamer: string
  encoders: readonly ProbedEncoder[]
  /** Why they could not be listed, such as a crash of their driver. */
  encoderFailure?: string
  limits?: LauncherLimits
  windows?: WindowsSupport | undefined
  /** Why game launchers cannot create their sandbox; undefined if they can. */
  sandbox?: SandboxProblem | undefined
}

/** What is looked for: programs by their names, libraries by those of their files. */
export const CHECKED_NAMES = [
  'labwc',
  'Xwayland',
  'Xvfb',
  'openbox',
  'vulkaninfo',
  'libEGL.so.1',
  'libgbm.so.1',
  'gstreamer-1.0/libgstva.so',
  'libnvidia-encode.so.1',
  '32-bit OpenGL',
] as const
