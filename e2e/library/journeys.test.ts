// SPDX-License-Identifier: Apache-2.0
// The long journeys of a library on one machine.

import { sceneOf } from '../support/library/first-journeys.ts'
import { longJourneys } from '../support/library/long-journeys.ts'
import { openMachineSite } from '../support/library/machine.ts'

longJourneys(sceneOf(openMachineSite))
