// SPDX-License-Identifier: Apache-2.0
// `nestri invite`: makes a link for a person or for testers, or lists or revokes those for testers.

import { parseInvite, printInvite } from '@nestri/portal/invites'
import { runCommand } from '../run-command.ts'
import { libraryAsker } from './ask-library.ts'

await runCommand('invite', async ({ values, positionals }) => {
  const request = parseInvite(positionals, values)
  printInvite(await libraryAsker('invite', 'nestri invite has failed')(request), values.json)
})
