// SPDX-License-Identifier: Apache-2.0
// The write requests in an API server's audit log. Tests ask for them often and the log grows to megabytes, so each call
// parses only what was added since the previous one.

import { isWrite } from '@nestri/cluster'
import type { ApiServer, AuditEvent } from '@nestri/cluster'

const logs = new WeakMap<ApiServer, { mark: number; writes: Map<string, AuditEvent> }>()

/** All write requests so far, oldest first. */
export async function auditedWrites(server: ApiServer): Promise<AuditEvent[]> {
  const log = logs.get(server) ?? { mark: 0, writes: new Map<string, AuditEvent>() }
  logs.set(server, log)
  // Marked before reading, so that consecutive reads overlap and leave no gap.
  const mark = await server.auditMark()
  for (const event of await server.auditEvents(log.mark)) if (isWrite(event)) log.writes.set(event.auditID, event)
  log.mark = mark
  return [...log.writes.values()]
}
