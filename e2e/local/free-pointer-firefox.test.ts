// SPDX-License-Identifier: Apache-2.0
// The free pointer in Firefox; see free-pointer.support.ts.

import { ON_LOOPBACK } from '../gpu/codec-room.ts'
import { openFirefox } from '../support/browser.ts'
import { describeFreePointer } from './free-pointer.support.ts'

describeFreePointer('Firefox', async (env) => await openFirefox(ON_LOOPBACK, env, { hasWindow: true }))
