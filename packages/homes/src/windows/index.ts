// SPDX-License-Identifier: Apache-2.0
// What launcher and runner both know about Windows games. It imports nothing else, so that a game's start loads it quickly.

export * from './names.ts'
export * from './registry.ts'
