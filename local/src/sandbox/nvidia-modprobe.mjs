// SPDX-License-Identifier: Apache-2.0
// @ts-check
// How NVIDIA's device files are created. It is plain JavaScript, because the text of our units needs it on Node 18.

export const NVIDIA_MODPROBE = '/usr/bin/nvidia-modprobe'

/** The arguments that create each device. A machine without a desktop may have none of them after booting. */
export const NVIDIA_DEVICES = {
  '/dev/nvidiactl': ['-c', '255'],
  '/dev/nvidia0': ['-c', '0'],
  '/dev/nvidia-modeset': ['-m'],
  '/dev/nvidia-uvm': ['-u', '-c', '0'],
}
