// SPDX-License-Identifier: Apache-2.0
// The only place that loads a .node file.

import { createRequire } from 'node:module'

/**
 * Loads one of our addons.
 * @throws {Error} if it is missing, lacks a library or has another interface version
 */
export function loadNative<Addon extends { interfaceVersion: number }>(path: string, version: number): Addon {
  const addon = createRequire(import.meta.url)(path) as Addon
  if (addon.interfaceVersion !== version) {
    throw new Error(`${path} has interface version ${addon.interfaceVersion}, expected ${version}`)
  }
  return addon
}
