// SPDX-License-Identifier: Apache-2.0
// Tells whether this CPU has x86-64-v2. Virtual machines often lack it: Proxmox's older default model is kvm64.

import { readFileSync } from 'node:fs'

/** Its types come only with those of the DOM. */
declare const WebAssembly: { validate: (module: Uint8Array) => boolean }

/** As Linux names them. */
const V2_FLAGS = ['cx16', 'lahf_lm', 'popcnt', 'pni', 'ssse3', 'sse4_1', 'sse4_2']
/** A WebAssembly module with the type `() => v128`, which V8 accepts only if the CPU has SSE4.1. */
const SIMD_MODULE = Buffer.from('0061736d010000000105016000017b030201000a080106004100fd0f0b', 'hex')

/** Whether this is a PC's CPU below x86-64-v2. V8 is asked too, because an emulator may show its host's /proc/cpuinfo. */
export function isOldCpu(): boolean {
  return process.arch === 'x64' && (lacksV2(cpuinfo()) || !WebAssembly.validate(SIMD_MODULE))
}

/** False if the text of /proc/cpuinfo lists no flags. */
export function lacksV2(text: string): boolean {
  const flags = /^flags\s*:(.*)$/m.exec(text)?.[1]?.split(' ')
  return flags !== undefined && !V2_FLAGS.every((flag) => flags.includes(flag))
}

function cpuinfo(): string {
  try {
    return readFileSync('/proc/cpuinfo', 'utf8')
  } catch {
    return ''
  }
}
