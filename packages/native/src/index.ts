// SPDX-License-Identifier: Apache-2.0
// Runs an addon in a child process, so that a crash in native code does not end the program.

export { CommandError } from './contract.ts'
export type { Failure, WithoutId } from './contract.ts'
export { commandParser, count, longText, name, outputParser, sdp } from './line-parser.ts'
export type { CommandParser, OutputParser } from './line-parser.ts'
export { loadNative } from './load-addon.ts'
export { entryOf, NativeProcess } from './native-process.ts'
export type { NativeProcessOptions } from './native-process.ts'
export { readOffer, RECEIVED_CODECS } from './offer.ts'
export type { NativeOffer } from './offer.ts'
export { serve, writeEvent } from './serve.ts'
export { checkStalls, lastFrameMs, STALL_STEPS_MS } from './stalls.ts'
export type { Stalled, Stalls } from './stalls.ts'
