// SPDX-License-Identifier: Apache-2.0
// Gives a test card to a room that runs in the system of the runner's image.

import { join } from 'node:path'
import type { TestGpu } from '@nestri/gpu-drivers'

/** An empty folder of that system. */
const DRIVERS = '/usr/src'

/** The variables and the mounts with which a room finds an NVIDIA card, and chooses its desktop for it. */
export function cardInImage({ env, folder }: TestGpu): Record<'env' | 'binds', Record<string, string>> {
  const drivers = Object.entries(env).map(([name, value]) => [name, value.replace(folder, DRIVERS)] as const)
  return {
    env: { ...Object.fromEntries(drivers), NESTRI_CAPTURE: 'auto' },
    binds: { [DRIVERS]: folder, '/dev/nvidia0': join(folder, 'root/dev/nvidia0') },
  }
}
