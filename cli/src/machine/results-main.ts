// SPDX-License-Identifier: Apache-2.0
// `nestri results`: writes the records of testers' sessions into a folder.

import { readConfig } from '@nestri/local/config'
import { serviceUser } from '@nestri/local/control/service-user'
import { FAILED, writeResults } from '../results/write-results.ts'
import { runCommand } from '../run-command.ts'
import { libraryAsker } from './ask-library.ts'

await runCommand('results', async ({ values }) => {
  const config = readConfig({ isQuiet: true })
  // Under sudo it stays root, because the service's user may not write the folder.
  const { dataFolder } = serviceUser(config) ?? config
  await writeResults(values, libraryAsker('invite', FAILED, { ...config, dataFolder }))
})
