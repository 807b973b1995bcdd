// SPDX-License-Identifier: Apache-2.0
// The long journeys of a library on a cluster.

import { openSuite } from '../support/cluster/suite.ts'
import { openClusterSite } from '../support/library/cluster.ts'
import { sceneOf } from '../support/library/first-journeys.ts'
import { longJourneys } from '../support/library/long-journeys.ts'

longJourneys(sceneOf(async () => await openClusterSite(await openSuite())))
