// SPDX-License-Identifier: Apache-2.0
// The contracts of the game library: between the portal and its clients, and between the portal and whoever starts rooms.

export * from './commands.ts'
export * from './device.ts'
export * from './game-filter.ts'
export type * from './game-views.ts'
export * from './gamepad-presets.ts'
export * from './graphics.ts'
export type * from './guests.ts'
export * from './pairing.ts'
export * from './programs.ts'
export * from './sandbox.ts'
export * from './saves.ts'
export * from './texts.ts'
export * from './tunnel.ts'
export * from './video.ts'
export * from './views.ts'
export * from './wishes.ts'
