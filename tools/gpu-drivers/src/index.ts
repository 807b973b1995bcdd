// SPDX-License-Identifier: Apache-2.0
// Test drivers for NVENC and VA-API. See ../README.md.

export * from './build.ts'
export * from './cards.ts'
export * from './test-gpu.ts'
