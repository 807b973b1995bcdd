// SPDX-License-Identifier: Apache-2.0
// Run as a program with a link: fails unless Chromium gets video from it.

import { openBrowser } from '../../support/index.ts'
import { hasVideo, visit } from './friend.ts'

{
  await using browser = await openBrowser()
  await hasVideo(await visit(browser, process.argv[2] ?? ''))
}
process.exit(0)
