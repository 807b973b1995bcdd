// SPDX-License-Identifier: Apache-2.0
// What the page, `nestri view` and the gateway share: how they stay in a room, and what they say about it.

export * from './connection.ts'
export * from './decoder-report.ts'
export * from './game-status.ts'
export * from './gamepad-notice.ts'
export * from './lag.ts'
export * from './wait-message.ts'
export * from './overlay-rows.ts'
export type { Person } from './person.ts'
export * from './players.ts'
export * from './seats.ts'
export * from './signal-link.ts'
export type { SignalSocket } from './signal-socket.ts'
export * from './sound-only.ts'
