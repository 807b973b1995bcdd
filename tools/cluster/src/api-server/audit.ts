// SPDX-License-Identifier: Apache-2.0
// What a control plane was asked, from its audit log: the events, and counts over them. Pure.

/** How much of a request the log keeps: who asked what, or its and the answer's body too. */
export type AuditLevel = 'Metadata' | 'RequestResponse'

/** One request; `audit.k8s.io/v1` Event, as far as tests use it. */
export interface AuditEvent {
  auditID: string
  stage: 'RequestReceived' | 'ResponseStarted' | 'ResponseComplete' | 'Panic'
  /** get, list, watch, create, update, patch, delete, deletecollection. */
  verb: string
  user: { username: string; groups?: string[] }
  impersonatedUser?: { username: string; groups?: string[] }
  userAgent?: string
  requestURI: string
  objectRef?: {
    apiGroup?: string
    apiVersion?: string
    resource: string
    subresource?: string
    namespace?: string
    name?: string
  }
  responseStatus?: { code?: number }
  /** RFC 3339 with microseconds. */
  requestReceivedTimestamp: string
  requestObject?: unknown
  responseObject?: unknown
}

/** Verbs that change something. */
const WRITES: readonly string[] = ['create', 'update', 'patch', 'delete', 'deletecollection']

/** The policy file for a level. Requests for no resource are kept by their names alone. */
export function auditPolicy(level: AuditLevel): string {
  return JSON.stringify({
    apiVersion: 'audit.k8s.io/v1',
    kind: 'Policy',
    omitStages: ['RequestReceived'],
    rules: [{ level: 'Metadata', nonResourceURLs: ['*'] }, { level }],
  })
}

/** The events of a log, one for each request: of a watch that has ended, its end. A half written last line is left out. */
export function parseAuditLog(text: string): AuditEvent[] {
  const events = new Map<string, AuditEvent>()
  const whole = text.slice(0, text.lastIndexOf('\n') + 1)
  for (const line of whole.split('\n')) {
    if (line === '') continue
    const event = JSON.parse(line) as AuditEvent
    events.set(event.auditID, event)
  }
  return [...events.values()]
}

/** Whether a request changed something, or tried to. */
export function isWrite({ verb, objectRef }: AuditEvent): boolean {
  return objectRef !== undefined && WRITES.includes(verb)
}

/** `apps/statefulsets/status` and such: the resource of a request with its group and subresource; '' for none. */
export function resourceOf({ objectRef }: AuditEvent): string {
  if (objectRef === undefined) return ''
  const { apiGroup = '', resource, subresource = '' } = objectRef
  return [apiGroup, resource, subresource].filter((part) => part !== '').join('/')
}

/** How many requests there were for each `user verb resource`. */
export function countAudit(
  events: readonly AuditEvent[],
  keep: (event: AuditEvent) => boolean = () => true,
): Map<string, number> {
  const counts = new Map<string, number>()
  for (const event of events) {
    if (!keep(event)) continue
    const key = `${event.user.username} ${event.verb} ${resourceOf(event)}`
    counts.set(key, (counts.get(key) ?? 0) + 1)
  }
  return counts
}
