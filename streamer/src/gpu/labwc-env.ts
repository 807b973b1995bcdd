// SPDX-License-Identifier: Apache-2.0
// The variables that run labwc without a screen, for a room's desktop and for a card's trial. Pure.

import type { DrawingGpu } from './choose-gpu.ts'

/** labwc keeps its socket in `folder`. Without `gpu`, the CPU draws. */
export function headlessLabwcEnv(folder: string, gpu: DrawingGpu | undefined): Record<string, string> {
  return {
    XDG_RUNTIME_DIR: folder,
    HOME: folder,
    WLR_BACKENDS: 'headless',
    WLR_LIBINPUT_NO_DEVICES: '1',
    ...(gpu === undefined
      ? { WLR_RENDERER: 'pixman' }
      : {
          // NVIDIA's driver puts no fences on what OpenGL draws; with Vulkan wlroots does.
          WLR_RENDERER: gpu.vendor === 'nvidia' ? 'vulkan' : 'gles2',
          WLR_RENDER_DRM_DEVICE: gpu.renderNode,
        }),
  }
}
