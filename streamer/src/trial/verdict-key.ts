// SPDX-License-Identifier: Apache-2.0
// The key of a verdict. It reads a few files and starts no process, because every room with a card waits for it. No
// library is asked for its version: an update shows in the size and time of its file.

import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { release } from 'node:os'
import { dirname, join } from 'node:path'
import { findProgram } from '@nestri/runtime'
import { ADDON_PATH, NATIVE_INTERFACE_VERSION } from '../addon/addon.ts'
import { findNvidiaDriver, type Gpu, listGpus } from '../gpu/inventory.ts'
import { preferenceOf } from '../stream/session-request.ts'
import { drawsOnCard, type TrialOptions } from './run-trial.ts'

const LIBRARY_FOLDERS = [
  'usr/lib/x86_64-linux-gnu',
  'usr/lib/aarch64-linux-gnu',
  'usr/lib64',
  'usr/lib',
  'usr/local/lib',
  'run/opengl-driver/lib',
]
const SUBFOLDERS = ['.', 'dri', 'dri-nonfree', 'dri-freeworld', 'gstreamer-1.0']
const FOLDER_VARIABLES = ['LD_LIBRARY_PATH', 'LIBVA_DRIVERS_PATH', 'GST_PLUGIN_PATH', 'GST_PLUGIN_SYSTEM_PATH_1_0']
/** Drivers, what loads them, and the plugins that encode and decode. */
const LIBRARIES =
  /_drv_video\.so$|^lib(gallium|EGL_mesa|gbm\.|va\.|vpl\.|mfx|cuda\.|nvidia-encode\.|wlroots|gstreamer-1\.0\.|gst(va|nvcodec|qsv|opengl|libav|openh264|de265|aom|dav1d)\.so)/
const DRIVER_VARIABLES = ['LIBVA_DRIVER_NAME', 'MESA_LOADER_DRIVER_OVERRIDE', 'AMD_DEBUG', 'NVIDIA_DRIVER_CAPABILITIES']
const KEY_CHARS = 32

/**
 * A digest of everything that changes a trial's outcome. Codec, size and bitrate are not among it.
 * @param root folder that stands for `/`, for tests
 */
export function verdictKey(options: Pick<TrialOptions, 'settings' | 'gpu' | 'env'>, root = '/'): string {
  const { settings, gpu, env } = options
  const { element, gpu: device } = preferenceOf(settings, [], gpu)
  const choice = gpu === undefined ? [device.vendor, device.index, device.cardPath] : []
  const facts = [
    // Cards of one model share a verdict, wherever they are plugged in.
    gpu === undefined ? [listGpus(root).map(modelOf), findNvidiaDriver(root)?.names] : [modelOf(gpu), gpu.renderer],
    [release(), textOf(join(root, 'sys/module/nvidia/version'))],
    libraryFiles(env, root).map(identityOf),
    identityOf(findProgram('labwc', env['PATH'] ?? '') ?? ''),
    DRIVER_VARIABLES.map((name) => env[name]),
    [ownVersion(), NATIVE_INTERFACE_VERSION],
    [element, choice, drawsOnCard(options)],
    [settings.videoRateControl, settings.videoLatencyControl],
  ]
  return createHash('sha256').update(JSON.stringify(facts)).digest('hex').slice(0, KEY_CHARS)
}

function modelOf({ vendor, name, driver, dedicatedBytes }: Gpu): unknown {
  return [vendor, name, driver, dedicatedBytes]
}

function libraryFiles(env: TrialOptions['env'], root: string): string[] {
  const folders = [
    ...FOLDER_VARIABLES.flatMap((name) => env[name]?.split(':') ?? []),
    ...LIBRARY_FOLDERS.flatMap((folder) => SUBFOLDERS.map((below) => join(root, folder, below))),
  ]
  return folders.flatMap((folder) =>
    (orNothing(() => readdirSync(folder)) ?? [])
      .filter((name) => LIBRARIES.test(name))
      .toSorted()
      .map((name) => join(folder, name)),
  )
}

function identityOf(file: string): unknown {
  return orNothing(() => {
    const { size, mtimeMs } = statSync(file)
    return [realpathSync.native(file), size, mtimeMs]
  })
}

function ownVersion(): string | undefined {
  return /"version":\s*"(.*?)"/.exec(textOf(join(dirname(ADDON_PATH), '../../package.json')))?.[1]
}

function textOf(file: string): string {
  return orNothing(() => readFileSync(file, 'utf8')) ?? ''
}

function orNothing<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
