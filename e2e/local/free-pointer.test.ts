// SPDX-License-Identifier: Apache-2.0
// The free pointer in Chromium; see free-pointer.support.ts.

import { chromium } from 'playwright-core'
import { BROWSER_ARGS } from '../support/browser.ts'
import { baseEnv, CHROMIUM } from '../support/config.ts'
import { describeFreePointer } from './free-pointer.support.ts'

describeFreePointer('Chromium', async (env) => {
  const args = [...BROWSER_ARGS, '--disable-gpu', '--start-maximized']
  return await chromium.launch({ executablePath: CHROMIUM, headless: false, args, env: { ...baseEnv(), ...env } })
})
