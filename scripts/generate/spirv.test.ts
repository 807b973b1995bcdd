// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { hashOfShader, SPIRV_HEADER } from './spirv.ts'

test("the Vulkan layer's SPIR-V is compiled from the current shader", () => {
  const isCurrent = readFileSync(SPIRV_HEADER, 'utf8').includes(hashOfShader())
  assert.ok(isCurrent, 'install glslang-tools, and run: node scripts/generate/spirv.ts')
})
