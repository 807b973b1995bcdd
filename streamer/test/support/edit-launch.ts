// SPDX-License-Identifier: Apache-2.0
// Loaded into an encoder process, it replaces the pattern `from` of its URL with `to` in the launch text of each
// loopback. It wraps the addon, because the process may run from a bundle.

import type { NativeAddon } from '../../src/addon/addon.ts'

const { from = '', to = '' } = Object.fromEntries(new URL(import.meta.url).searchParams)
const dlopen = process.dlopen.bind(process)

process.dlopen = (...args) => {
  dlopen(...args)
  const { exports: addon } = args[0] as { exports: NativeAddon }
  const { openLoopback } = addon
  addon.openLoopback = (options, decoder) => {
    const launch = options.encoder.launch.replace(new RegExp(from), to)
    return openLoopback({ ...options, encoder: { ...options.encoder, launch } }, decoder)
  }
}
