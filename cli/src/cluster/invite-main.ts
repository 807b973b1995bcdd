// SPDX-License-Identifier: Apache-2.0
// `nestri invite --namespace`: makes a link for a person or for testers, or lists or revokes those for testers.

import { parseInvite, printInvite } from '@nestri/portal/invites'
import type { InviteAnswer } from '@nestri/portal/invites'
import { runCommand } from '../run-command.ts'
import { withCluster } from './connect.ts'
import { askPortal } from './portal-channel.ts'

await runCommand('invite', async ({ values, positionals }, app) => {
  const request = parseInvite(positionals, values)
  await withCluster(values, app, async (connection) => {
    printInvite(await askPortal<InviteAnswer>(connection, values.relay, 'invite', request), values.json)
  })
})
