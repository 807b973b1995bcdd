// SPDX-License-Identifier: Apache-2.0
// The cartridges and cores that tests of several workspaces play.

export * from './four-players.ts'
export * from './lagging-rom.ts'
export * from './machine-code.ts'
export * from './non-free-cores.ts'
export { nesRom } from './nes-rom.ts'
