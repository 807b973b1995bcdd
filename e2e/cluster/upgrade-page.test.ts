// SPDX-License-Identifier: Apache-2.0
// The commands of docs/upgrading.md upgrade the latest release while a friend plays.

import { describeUpgrade } from './upgrade-journey.ts'

describeUpgrade('--reset-then-reuse-values')
