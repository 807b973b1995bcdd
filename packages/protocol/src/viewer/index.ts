// SPDX-License-Identifier: Apache-2.0
// What the page and `nestri view` have in common: how they stay in a room, and what they say about it.

export * from './connection.ts'
export * from './game-status.ts'
export * from './gamepad-notice.ts'
export * from './game-rate.ts'
export * from './lag.ts'
export * from './link.ts'
export * from './wait-causes.ts'
export * from './wait-message.ts'
export * from './overlay-rows.ts'
export * from './percentile.ts'
export * from './quiet-move.ts'
export * from './seats.ts'
export * from './signal-link.ts'
export * from './sound-only.ts'
export * from './viewer-name.ts'
