// SPDX-License-Identifier: Apache-2.0
// Where things are, and the environment that every program of a journey starts from.

import { homedir } from 'node:os'
import { join } from 'node:path'
import { ROOT } from '@nestri/testing'

export { baseEnv, NODE, ROOT, VERBOSE } from '@nestri/testing'

/** Chromium; Debian's path unless CHROMIUM says otherwise. */
export const CHROMIUM: string = process.env['CHROMIUM'] ?? '/usr/bin/chromium'

/** Firefox; Debian's path unless FIREFOX says otherwise. */
export const FIREFOX: string = process.env['FIREFOX'] ?? '/usr/bin/firefox-esr'

/** The addon's X11 program that draws the frame clock and the last key. */
export const X11_CLOCK: string = `${ROOT}streamer/native/build/nestri-x11-clock`

/** The set-up's cache, for tests that start a script. Relay and runner refuse NESTRI_CACHE as an unknown name. */
export const CACHE: string =
  process.env['NESTRI_CACHE'] || join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'nestri')

/** Whether what takes long runs too (`npm run verify:long`). */
export const LONG: boolean = process.env['NESTRI_TEST_LONG'] === '1'
