// SPDX-License-Identifier: Apache-2.0
// Whether this machine has a GPU at all. The runner finds out whether it works.

import { globSync } from 'node:fs'

/** sysfs also lists a card that a container was not given. NVIDIA's driver may run without a render node. */
const GPU_PATHS = ['/dev/dri/renderD*', '/sys/class/drm/renderD*', '/dev/nvidia[0-9]*', '/proc/driver/nvidia/gpus/*']

export function machineHasGpu(): boolean {
  return globSync(GPU_PATHS).length > 0
}
