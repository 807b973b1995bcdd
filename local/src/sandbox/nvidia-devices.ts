// SPDX-License-Identifier: Apache-2.0
// NVIDIA's libraries create their device files on first use, through the setuid program nvidia-modprobe. That cannot
// work inside a sandbox, so the launcher runs it first.

import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { NVIDIA_DEVICES, NVIDIA_MODPROBE } from './nvidia-modprobe.mjs'

const MODPROBE_MS = 10_000

/**
 * Creates the missing device files if NVIDIA's driver is loaded.
 * @param root stands for `/` in tests
 * @returns a warning without a full stop if CUDA's device is still missing
 */
export async function createNvidiaDevices(root = '/'): Promise<string[]> {
  const exists = (path: string): boolean => existsSync(join(root, path))
  if (!exists('/sys/module/nvidia')) return []
  for (const [device, args] of Object.entries(NVIDIA_DEVICES)) {
    if (exists(device)) continue
    // It fails without a message, so only the result counts.
    await promisify(execFile)(join(root, NVIDIA_MODPROBE), args, { env: {}, timeout: MODPROBE_MS }).catch(
      () => undefined,
    )
  }
  // Without the control device, this is a container that was given no card.
  if (exists('/dev/nvidia-uvm') || !exists('/dev/nvidiactl')) return []
  return [
    'NVENC cannot start without /dev/nvidia-uvm; install nvidia-modprobe, and run nvidia-modprobe -u -c 0 as root',
  ]
}
