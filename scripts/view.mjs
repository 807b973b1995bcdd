// SPDX-License-Identifier: Apache-2.0
// `nestri view` and `npm run view`: plays a room in a window, after the set-up of that alone.

import { explain, orExplain, setup, setupOrExit } from './setup.mjs'
import { becomeProgram, forgetSetupVariables } from './setup/become.mjs'
import { compileCache } from './setup/paths.mjs'

const args = process.argv.slice(2)
await setupOrExit('node')
if (!process.env.NESTRI_SKIP_SETUP && !args.includes('--help') && !args.includes('-h')) {
  // Where it fails the program can still offer the browser.
  await orExplain(() => setup('view').catch((error) => explain(error, 'set-up')))
}
forgetSetupVariables()
process.env.NODE_COMPILE_CACHE ??= compileCache
becomeProgram('view/src/main', args, ['--use-system-ca'])
