// SPDX-License-Identifier: Apache-2.0
// The file of `nestri backup`, as far as one machine and a cluster share it.

export * from './file.ts'
export * from './header.ts'
export * from './members.ts'
export * from './reserve.ts'
