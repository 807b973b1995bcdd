// SPDX-License-Identifier: Apache-2.0
// Writes docs/errors.md from the error catalogue and from what the conditions of resources can say. Pure.

import { ERRORS } from '@nestri/protocol'
import { cell } from './configuration.ts'

/** What the conditions of a resource can say: by condition and reason. */
export type ReasonCatalogue = Readonly<
  Record<string, Readonly<Record<string, { status: string; message: string; hint: string }>>>
>

/** Where the runbook speaks of a reason, from docs/. */
export function runbookPage(kind: 'room' | 'relay', reason: string): string {
  return `runbook/${kind}s.md#${reason.toLowerCase()}`
}

/** A section for each condition. A reason with a hint is only linked, because the runbook quotes and explains it. */
function conditionTables(kind: 'room' | 'relay', catalogue: ReasonCatalogue): string {
  const sections = Object.entries(catalogue).map(([type, reasons]) => {
    const rows = Object.entries(reasons)
      .filter(([, { hint }]) => hint === '')
      .map(([reason, { status, message }]) => `| \`${reason}\` ${status} | ${cell(message)} |`)
    const linked = Object.entries(reasons).filter(([, { hint }]) => hint !== '')
    const links = [...Map.groupBy(linked, ([, { status }]) => status)].map(([status, entries]) => {
      const names = entries.map(([reason]) => `[\`${reason}\`](${runbookPage(kind, reason)})`)
      return `${status}: ${names.join(', ')}`
    })
    const table = rows.length === 0 ? [] : ['| reason, status | meaning |', '| --- | --- |', ...rows]
    return [`### ${type}`, table.join('\n'), ...links].filter((part) => part !== '').join('\n\n')
  })
  return sections.join('\n\n')
}

/** The text of docs/errors.md. */
export function generateErrors(conditions: { room: ReasonCatalogue; relay: ReasonCatalogue }): string {
  const rows = Object.entries(ERRORS).map(
    ([code, { message, hint, status, retry }]) =>
      `| \`${code}\` | ${cell(message)} | ${cell(hint)} | ${status ?? ''} | ${retry ? 'yes' : ''} |`,
  )
  return `<!-- Generated from packages/protocol/src/errors/errors.ts and operator/src/api/*reasons.ts by npm run generate; do not edit. -->
# Errors

Find the code or reason that you were shown. Codes are stable, so programs can match on them; sentences may change.
\`{name}\` stands for a value.

*Status* is the HTTP status, if the refusal answers a request. *Retry* says whether the same request can succeed later
without any change.

| code | what went wrong | what to do | status | retry |
| --- | --- | --- | --- | --- |
${rows.join('\n')}

## Conditions of a NestriRoom

\`kubectl describe nr NAME\` shows them. Reasons that you can act on follow each table, by status, and link to the
[runbook](runbook/README.md).

\`Ready\` repeats the reason of the first condition that is not true. If the operator has given up on the room, the reason
is \`Failed\`, until the spec changes or you [resume the room](runbook/rooms.md#resume-a-room). \`Suspended\` is False until
the runner has ended.

${conditionTables('room', conditions.room)}

## Conditions of a NestriRelay

\`kubectl describe nrl NAME\` shows them.

${conditionTables('relay', conditions.relay)}
`
}
