// SPDX-License-Identifier: Apache-2.0
// An installer runs only once: a second run would meet the remains of the first. Pure.

import { NestriError } from '@nestri/protocol'
import type { StepEnd } from '../steps/step.ts'

/** Windows' 3010, "restart needed", in the eight bits of an exit code. */
const NEEDS_RESTART = /^ended with exit code 194\b/

/** Makes the end of an installer's run the end of its room. */
export function installerEnd(end: StepEnd): StepEnd {
  const { cause, ...withoutCause } = end
  const { reason, inOrder, fatal, lacks } = end
  // An installer starts runtimes' installers too, and succeeds although Wine logs the failure of one.
  const hasSucceeded = inOrder || (cause === undefined && NEEDS_RESTART.test(reason))
  if (fatal === undefined && lacks === undefined && hasSucceeded) return { ...withoutCause, isDone: true }
  const status = reason.replace(/^ended (with|by) /, '')
  return { ...end, fatal: fatal ?? cause ?? new NestriError('ERR_PROGRAM_EXIT', { program: 'the installer', status }) }
}
