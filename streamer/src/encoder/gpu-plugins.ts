// SPDX-License-Identifier: Apache-2.0
// GStreamer caches which elements a plugin found, even if its driver was down or incomplete at that moment. Loading the
// plugin asks the driver again, without the seconds that a scan of all plugins takes.

import { existsSync } from 'node:fs'
import { basename } from 'node:path'
import type { NativeAddon } from '../addon/addon.ts'
import type { EncoderPreference } from '../pipeline/settings.ts'

const PLUGINS = { nvidia: ['nvcodec'], amd: ['va'], intel: ['va', 'qsv'], auto: ['nvcodec', 'va', 'qsv'] } as const
const SIGNS_OF_A_CARD = ['/dev/dri', '/dev/nvidiactl', '/sys/module/nvidia']

/** The plugins that may encode on a room's GPU. None without a GPU, because a loaded plugin stays in memory. */
export function gpuPlugins(
  { mode, vendor }: Pick<EncoderPreference['gpu'], 'mode' | 'vendor'>,
  exists: (path: string) => boolean = existsSync,
): readonly string[] {
  return mode !== 'none' && SIGNS_OF_A_CARD.some((path) => exists(path)) ? PLUGINS[vendor] : []
}

/** Whether a VA-API driver works on a render node. One that was built without H.264 still converts video. */
export function hasVaDriver(addon: NativeAddon, renderNode: string): boolean {
  addon.loadPlugin('va')
  if (addon.hasElement(`va${basename(renderNode)}postproc`)) return true
  const first = addon.inspectElement('vapostproc')
  return first !== null && (first.devicePath ?? renderNode) === renderNode
}
