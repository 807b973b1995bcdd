// SPDX-License-Identifier: Apache-2.0
// Collects the files of a tester's session from its home, and stores them.

export * from './collect.ts'
export * from './result-folder.ts'
