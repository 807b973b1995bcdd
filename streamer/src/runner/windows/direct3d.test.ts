// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { chooseDirect3d } from './direct3d.ts'
import type { Direct3dFacts } from './direct3d.ts'

const device = (type: string, name: string, version = '1.4.305'): string =>
  `GPU0:\n\tapiVersion         = ${version}\n\tdeviceType         = PHYSICAL_DEVICE_TYPE_${type}\n\tdeviceName         = ${name}\n`
const CPU = device('CPU', 'llvmpipe (LLVM 19.1.7, 256 bits)')
const FACTS: Direct3dFacts = {
  files64: { 'd3d11.dll': '/64' },
  files32: { 'd3d11.dll': '/32' },
  vulkan: `Vulkan Instance Version: 1.4.309\n${CPU}`,
  hasGpu: false,
  isRefused: false,
}
const text = (change: Partial<Direct3dFacts>): string => chooseDirect3d({ ...FACTS, ...change }).text

test('DXVK draws if Vulkan works, on the GPU if there is one', () => {
  assert.equal(text({}), 'DXVK on llvmpipe')
  assert.deepEqual(chooseDirect3d(FACTS).files, {
    'windows/system32/d3d11.dll': '/64',
    'windows/syswow64/d3d11.dll': '/32',
  })
  assert.equal(text({ hasGpu: true, vulkan: CPU + device('DISCRETE_GPU', 'RX 7600 (RADV)') }), 'DXVK on RX 7600')
  assert.equal(text({ files32: {} }), 'DXVK on llvmpipe (WineD3D for 32-bit games)')
})

test('the host reads why WineD3D draws', () => {
  const old = device('INTEGRATED_GPU', 'HD 4000', '4202718 (1.2.222)')
  assert.equal(text({ hasGpu: true, vulkan: old + CPU }), 'WineD3D, because the GPU has no Vulkan 1.3')
  assert.equal(text({ vulkan: '' }), 'WineD3D, because this machine has no Vulkan 1.3')
  assert.equal(text({ vulkan: undefined }), 'WineD3D, because vulkaninfo is not installed')
  assert.equal(text({ files64: {}, vulkan: undefined }), 'WineD3D, because DXVK is not installed')
  assert.deepEqual(chooseDirect3d({ ...FACTS, isRefused: true }).files, {})
})
