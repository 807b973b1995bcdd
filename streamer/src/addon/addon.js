// SPDX-License-Identifier: Apache-2.0
// The TypeScript interface of the streamer's addon. Only the encoder process loads it, so a native crash does not end
// the room's supervisor. The caller validates the options.
import { fileURLToPath } from 'node:url'
import { loadNative } from '@nestri/native'
import { isInDist } from '@nestri/runtime'
export const NATIVE_INTERFACE_VERSION = 12
export const ADDON_PATH = fileURLToPath(
  new URL(`${isInDist(import.meta.url) ? '../../..' : '../..'}/native/build/nestri_streamer.node`, import.meta.url),
)
/**
 * Loads the addon.
 * @throws {Error} when it is missing, lacks a library or is of another version; the caller falls back to the stub.
 */
export function loadAddon(path = ADDON_PATH) {
  return loadNative(path, NATIVE_INTERFACE_VERSION)
}
//# sourceMappingURL=addon.js.map
