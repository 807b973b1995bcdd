// SPDX-License-Identifier: Apache-2.0
// What the node's controllers ask of the API server, and the parts of its objects that they look at.

import type { ApiAnswer, ApiClient } from '../../api-server/client.ts'

export interface Metadata {
  name: string
  namespace?: string
  uid: string
  annotations?: Record<string, string>
  deletionTimestamp?: string
  resourceVersion?: string
}

/** An answer that is a refusal, as an error with the server's words. */
export function accepted<T>({ status, json, text }: ApiAnswer<T>, what: string): T {
  if (status >= 200 && status < 300) return json
  throw new Error(`${what}: the API server answered ${status}: ${text.slice(0, 500)}`)
}

/** All objects of a list. */
export async function list<T>(api: ApiClient, path: string): Promise<T[]> {
  return accepted(await api.request<{ items: T[] }>('GET', path), path).items
}

/** Server-side apply as `nestri-cluster`: the object is there afterwards, with these fields. */
export async function apply(api: ApiClient, path: string, object: object): Promise<void> {
  const body = JSON.stringify(object)
  const contentType = 'application/apply-patch+yaml'
  accepted(await api.request('PATCH', `${path}?fieldManager=nestri-cluster&force=true`, { body, contentType }), path)
}
