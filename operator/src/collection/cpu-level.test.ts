// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { isOldCpu, lacksV2 } from './cpu-level.ts'

const KVM64 = 'fpu de pse tsc cx8 cmov mmx fxsr sse sse2 syscall nx lm pni cx16 hypervisor lahf_lm'
const cpuinfo = (flags: string): string => `processor\t: 0\nflags\t\t: ${flags}\nbugs\t\t:\n`

test('kvm64 and a Core 2 lack x86-64-v2, and Nehalem has it', () => {
  assert.equal(lacksV2(cpuinfo(KVM64)), true)
  assert.equal(lacksV2(cpuinfo(`${KVM64} ssse3 sse4_1`)), true)
  assert.equal(lacksV2(cpuinfo(`${KVM64} ssse3 sse4_1 sse4_2 popcnt`)), false)
})

test('a CPU that lists no flags does not count as old', () => {
  assert.equal(lacksV2('processor\t: 0\nFeatures\t: fp asimd\n'), false)
})

test("V8 agrees with this machine's flags", () => {
  assert.equal(isOldCpu(), lacksV2(readFileSync('/proc/cpuinfo', 'utf8')))
})
