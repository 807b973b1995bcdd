// SPDX-License-Identifier: Apache-2.0
// Looks at this machine for the doctor.

import { execFile } from 'node:child_process'
import { accessSync, constants, readFileSync, statSync } from 'node:fs'
import { homedir, release } from 'node:os'
import { promisify } from 'node:util'
import { entryOf } from '@nestri/native'
import { createLogger, findProgram, isContainer, messageOf } from '@nestri/runtime'
import type { StreamerConfig } from '../stream/config.ts'
import { EncoderProcess } from '../encoder/encoder-process.ts'
import { readDeviceAccess } from '../gpu/device-access.ts'
import { findNvidiaDriver, listGpus } from '../gpu/inventory.ts'
import type { Gpu } from '../gpu/inventory.ts'
import { findLibraries, has32BitDriver, libraryFolders } from '../gpu/libraries.ts'
import { tryRenderNode, tryVaDriver } from '../gpu/render-trial.ts'
import { outputOf } from '../system/output-of.ts'
import { probeSandbox } from '../system/sandbox-probe.ts'
import { videoOf, preferenceOf } from '../stream/session-request.ts'
import { readLimits } from './launcher-limits.ts'
import { CHECKED_NAMES } from './machine-info.ts'
import type { DesktopTrial, GpuInfo, MachineInfo } from './machine-info.ts'
import { listNvidiaFiles } from './nvidia-files.ts'
import { readWindowsSupport } from './windows-packages.ts'

const VULKAN_MS = 20_000

/** Examines the machine; tells meanwhile what it is looking at. */
export async function examine(config: StreamerConfig, onStep: (what: string) => void): Promise<MachineInfo> {
  const env = config.encoderEnv
  onStep('GPUs')
  const gpus: GpuInfo[] = []
  for (const gpu of listGpus()) gpus.push(await inspectGpu(gpu, env))
  const nvidia = nvidiaInfo(env)
  onStep('the desktop')
  const room = await tryDesktop(gpus, nvidia)
  onStep('Vulkan')
  const taken = gpus.find(({ renderNode }) => renderNode === room?.renderNode)
  const isNvidia = taken === undefined ? nvidia !== undefined : taken.vendor === 'nvidia'
  const found = CHECKED_NAMES.filter((name) => isThere(name, env, isNvidia))
  const vulkan = found.includes('vulkaninfo')
    ? ((await outputOf('vulkaninfo', ['--summary'], env, VULKAN_MS)) ?? '')
    : ''
  onStep('encoders')
  return {
    system: /^PRETTY_NAME="?(.*?)"?$/m.exec(textOf('/etc/os-release'))?.[1] ?? 'unknown',
    kernel: release(),
    isContainer: isContainer(env),
    user: { id: process.getuid?.() ?? 0, groups: process.getgroups?.() ?? [] },
    gpus,
    ...(nvidia === undefined ? {} : { nvidia }),
    room,
    found,
    vulkan: [...vulkan.matchAll(/deviceName\s*=\s*(.+)/g)].map(([, name = '']) => name.trim()),
    ...(await encoderInfo(config, room?.renderNode ?? '')),
    limits: readLimits(homedir()),
    windows: readWindowsSupport(env),
    sandbox: await probeSandbox(env),
  }
}

async function inspectGpu(gpu: Gpu, env: Readonly<Record<string, string>>): Promise<GpuInfo> {
  const stats = statSync(gpu.renderNode, { throwIfNoEntry: false })
  if (stats === undefined) return { ...gpu, openError: 'ENOENT', renderer: '', reason: 'it has no device here' }
  const groupName = new RegExp(`^([^:]+):[^:]*:${stats.gid}:`, 'm').exec(textOf('/etc/group'))?.[1] ?? ''
  const node = { mode: (stats.mode & 0o777).toString(8), group: stats.gid, groupName }
  try {
    accessSync(gpu.renderNode, constants.R_OK | constants.W_OK)
  } catch (error) {
    return {
      ...gpu,
      node,
      access: readDeviceAccess(gpu.renderNode),
      openError: (error as NodeJS.ErrnoException).code ?? '',
      renderer: '',
      reason: 'it may not be opened',
    }
  }
  const va = ['amd', 'intel'].includes(gpu.vendor) ? { hasVaDriver: await tryVaDriver(gpu.renderNode, env) } : {}
  return { ...gpu, node, openError: '', ...va, ...(await tryRenderNode(gpu.renderNode, env)) }
}

/** The runner inherits GPU_VENDOR and the like, and has deadlines for each thing that it starts. */
async function tryDesktop(gpus: readonly Gpu[], nvidia: MachineInfo['nvidia']): Promise<DesktopTrial | undefined> {
  if (gpus.length === 0 && nvidia === undefined) return undefined
  const runner = entryOf('../runner/main', import.meta.url)
  try {
    const { stdout } = await promisify(execFile)(process.execPath, [...runner, '--try-desktop'])
    return JSON.parse(stdout) as DesktopTrial
  } catch (error) {
    // The rest of the report still helps, for example without a writable /tmp.
    process.stderr.write(`The desktop could not be tried. ${messageOf(error)}\n`)
    return undefined
  }
}

function nvidiaInfo(env: Readonly<Record<string, string>>): MachineInfo['nvidia'] {
  const version = /(\d+\.\d+(?:\.\d+)?)/.exec(textOf('/proc/driver/nvidia/version'))?.[1]
  const driver = findNvidiaDriver()
  if (version === undefined && driver === undefined) return undefined
  const modeset = textOf('/sys/module/nvidia_drm/parameters/modeset').trim()
  return {
    ...driver,
    version: version ?? '',
    modeset,
    capabilities: env['NVIDIA_DRIVER_CAPABILITIES'] ?? '',
    files: listNvidiaFiles(env),
  }
}

function isThere(
  name: (typeof CHECKED_NAMES)[number],
  env: Readonly<Record<string, string>>,
  isNvidia: boolean,
): boolean {
  if (name === '32-bit OpenGL') return has32BitDriver(isNvidia, env)
  if (name.includes('.so')) return findLibraries(name, 64, libraryFolders(env)).length > 0
  return findProgram(name, env['PATH'] ?? '') !== undefined
}

async function encoderInfo(
  config: StreamerConfig,
  renderNode: string,
): Promise<Pick<MachineInfo, 'gstreamer' | 'encoders' | 'encoderFailure'>> {
  await using encoder = new EncoderProcess({
    env: config.encoderEnv,
    log: createLogger('doctor', 'silent'),
    onEvent: () => undefined,
    onEnded: () => undefined,
  })
  const { gstreamer, backend } = await encoder.hello()
  if (backend === 'stub') return { gstreamer, encoders: [] }
  const video = videoOf(config.settings, config.machine, config.settings.videoBitrateKbps)
  // With two VA-API cards, the first one's encoders say nothing about the one that rooms take.
  const preference = preferenceOf({ ...config.settings, ...(renderNode && { gpuCardPath: renderNode }) }, [])
  try {
    return { gstreamer, encoders: await encoder.probe({ video, preference, codecs: ['h264', 'h265', 'av1', 'vp8'] }) }
  } catch (error) {
    return { gstreamer, encoders: [], encoderFailure: messageOf(error) }
  }
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return ''
  }
}
