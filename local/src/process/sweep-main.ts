// SPDX-License-Identifier: Apache-2.0
// Run by the reaper after its launcher has died: cleans up the runs that have no launcher.

import { sweepRuns } from './run-folder.ts'

const [, , parent] = process.argv
if (parent !== undefined) await sweepRuns(parent)
