// SPDX-License-Identifier: Apache-2.0
// `nestri results --namespace`: writes the records of testers' sessions into a folder.

import { FAILED, writeResults } from '../results/write-results.ts'
import { runCommand } from '../run-command.ts'
import { withCluster } from './connect.ts'
import { askPortal } from './portal-channel.ts'

await runCommand('results', async ({ values }, app) => {
  await withCluster(values, app, async (connection) => {
    await writeResults(values, async (request) => await askPortal(connection, values.relay, 'invite', request, FAILED))
  })
})
