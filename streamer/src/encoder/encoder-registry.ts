// SPDX-License-Identifier: Apache-2.0
// Chooses the file for GStreamer's plugin registry. NVENC elements exist only with a driver, and GStreamer does not
// rescan when one is installed later. So each driver version gets its own registry file.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'

const NVIDIA_VERSION = '/sys/module/nvidia/version'

/** The variable that says so, where nobody has set it; nothing on a machine without NVIDIA's driver. */
export function registryEnv(
  env: Readonly<Record<string, string>>,
  nvidiaVersion: string = versionOf(NVIDIA_VERSION),
): Record<string, string> {
  const { HOME: home, XDG_CACHE_HOME: cache = home === undefined ? undefined : join(home, '.cache') } = env
  const isSet = ['GST_REGISTRY_1_0', 'GST_REGISTRY'].some((name) => env[name] !== undefined)
  if (isSet || cache === undefined || nvidiaVersion === '') return {}
  return { GST_REGISTRY_1_0: join(cache, 'nestri', `gstreamer-nvidia-${nvidiaVersion}.bin`) }
}

function versionOf(file: string): string {
  try {
    return readFileSync(file, 'utf8').trim()
  } catch {
    return ''
  }
}
