// SPDX-License-Identifier: Apache-2.0
// KubeClient over a transport: typed paths, server-side apply, pages, repetition of what may be repeated, and a fence that
// holds writes back once the lease is no longer certain.

import { pause, systemClock } from '@nestri/runtime'
import type { Clock } from '@nestri/runtime'
import type { Applied, DeleteOptions, KubeClient } from './contract.ts'
import { FencedError, isExpired, isNotFound } from './errors.ts'
import { apiVersionOf } from './objects.ts'
import type { KubeObject, ObjectKey, ResourceType } from './objects.ts'
import { collectionPath, groupVersionPath, objectPath, withQuery } from './paths.ts'
import { retryDelayMs, unexpectedContent } from './transport.ts'
import type { HttpRequest, Transport } from './transport.ts'

/** Owner of the fields that the operator applies to children. */
export const FIELD_MANAGER = 'nestri-operator'
/** Owner of the fields of status. */
export const STATUS_FIELD_MANAGER = 'nestri-operator-status'

/** Objects per page of a list, as in client-go. */
const PAGE_LIMIT = 500

/** Says whether this replica may write. */
export interface WriteFence {
  /** Time for which writes are safe from now, in ms; 0 or less = not at all. */
  writableForMs: () => number
}

export interface KubeClientOptions {
  transport: Transport
  /** Asked before each write, and each repetition of one. Without it every write is sent. */
  fence?: WriteFence
  /** Told of the server's warnings, once for each text. */
  onWarning?: (text: string) => void
  clock?: Clock
  random?: () => number
}

interface Verb {
  /** For one try, in ms. */
  attemptMs: number
  /** For all of them, in ms. */
  deadlineMs: number
  maxBytes: number
}

const MIB = 1024 * 1024
const READ: Verb = { attemptMs: 10_000, deadlineMs: 30_000, maxBytes: 8 * MIB }
const LIST: Verb = { attemptMs: 30_000, deadlineMs: 90_000, maxBytes: 256 * MIB }
const WRITE: Verb = { attemptMs: 15_000, deadlineMs: 30_000, maxBytes: 8 * MIB }
/** As strict as an apply: the server would else drop a misspelt field, and with it a rule that somebody relies on. */
const CREATION = { fieldManager: FIELD_MANAGER, fieldValidation: 'Strict' }

type Call = Pick<HttpRequest, 'method' | 'path' | 'verb' | 'body' | 'contentType' | 'signal'> & {
  limits: Verb
  /** Whether doing it twice is as good as doing it once. */
  idempotent: boolean
}

/** One page of a list. */
export interface Page<T> {
  items: T[]
  resourceVersion: string
  /** For the next page; '' = this was the last. */
  next: string
}

/** Selectors of a list or a watch. */
export interface Selection {
  /** '' or undefined = all namespaces. */
  namespace?: string | undefined
  labelSelector?: string | undefined
  fieldSelector?: string | undefined
}

/** KubeClient, and the pages that informers list by. */
export interface PagingClient extends KubeClient {
  listPage: <T extends KubeObject>(
    type: ResourceType<T>,
    selection: Selection,
    page: { next: string; signal?: AbortSignal | undefined; limit?: number },
  ) => Promise<Page<T>>
}

/** Makes a client. It holds nothing: dispose the transport when all is done. */
export function createKubeClient(options: KubeClientOptions): PagingClient {
  const call = caller(options)
  const listPage = pager(call)
  const apply = async <T extends KubeObject>(
    type: ResourceType<T>,
    object: Applied,
    { manager, subresource, signal }: { manager: string; subresource?: 'status'; signal: AbortSignal | undefined },
  ): Promise<T> => {
    const path = objectPath(type, keyOfApplied(object), subresource)
    return (await call({
      method: 'PATCH',
      path: withQuery(path, { fieldManager: manager, force: true }),
      verb: 'apply',
      body: JSON.stringify(object),
      contentType: 'application/apply-patch+yaml',
      limits: WRITE,
      idempotent: true,
      signal,
    })) as T
  }
  return {
    get: async (type, key, signal) => await orUndefined(call(read(objectPath(type, key), signal))),
    list: async (type, { signal, ...selection } = {}) => await listAll(listPage, type, selection, signal),
    listPage,
    create: async (type, object, signal, query) =>
      await call({
        method: 'POST',
        path: withQuery(collectionPath(type, keyOfApplied(object).namespace), { ...CREATION, ...query }),
        verb: 'create',
        body: JSON.stringify(object),
        contentType: 'application/json',
        limits: WRITE,
        idempotent: false,
        signal,
      }),
    apply: async (type, object, signal) => await apply(type, object, { manager: FIELD_MANAGER, signal }),
    applyStatus: async (type, object, signal) =>
      await apply(type, object, { manager: STATUS_FIELD_MANAGER, subresource: 'status', signal }),
    mergePatch: async (type, key, patch, signal) =>
      await call({
        method: 'PATCH',
        path: withQuery(objectPath(type, key), { fieldManager: FIELD_MANAGER }),
        verb: 'patch',
        body: JSON.stringify(patch),
        contentType: 'application/merge-patch+json',
        limits: WRITE,
        idempotent: true,
        signal,
      }),
    delete: async (type, key, deletion = {}) => {
      await orUndefined(call(deletionOf(objectPath(type, key), deletion)))
    },
    discover: async (groupVersion, signal) => {
      const answer = await orUndefined(
        call<{ resources?: readonly { name: string }[] }>(read(groupVersionPath(groupVersion), signal)),
      )
      return answer && (answer.resources ?? []).map(({ name }) => name).filter((name) => !name.includes('/'))
    },
  }
}

type Caller = <T>(call: Call) => Promise<T>

/** Sends calls until they succeed, may not be repeated, or their time is over. */
function caller(options: KubeClientOptions): Caller {
  const { transport, fence, clock = systemClock, random = Math.random } = options
  const warn = warnings(options.onWarning)
  const attempt = async <T>({ limits, ...request }: Call, leftMs: number): Promise<T> => {
    const windowMs = request.method === 'GET' ? Infinity : (fence?.writableForMs() ?? Infinity)
    if (windowMs <= 0) throw new FencedError(`${request.method} ${request.path.split('?')[0] ?? ''}`)
    const timeoutMs = Math.min(limits.attemptMs, leftMs, windowMs)
    const answer = await transport.request({ ...request, timeoutMs, maxBytes: limits.maxBytes })
    for (const warning of answer.warnings) warn(warning)
    return parseJson<T>(answer.text)
  }
  return async (call) => {
    const endMs = clock.monotonicMs() + call.limits.deadlineMs
    for (let tries = 0; ; tries += 1) {
      try {
        return await attempt(call, endMs - clock.monotonicMs())
      } catch (error) {
        const waitMs = retryDelayMs(error, tries, { idempotent: call.idempotent, random: random() })
        if (waitMs === undefined || clock.monotonicMs() + waitMs >= endMs) throw error
        await pause(waitMs, call.signal)
        call.signal?.throwIfAborted()
      }
    }
  }
}

function read(path: string, signal: AbortSignal | undefined): Call {
  return { method: 'GET', path, verb: 'get', limits: READ, idempotent: true, signal }
}

function deletionOf(path: string, options: DeleteOptions): Call {
  const { uid, resourceVersion, gracePeriodSeconds, propagation = 'Background', signal } = options
  const precise = uid !== undefined || resourceVersion !== undefined
  return {
    method: 'DELETE',
    path,
    verb: 'delete',
    body: JSON.stringify({
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      propagationPolicy: propagation,
      gracePeriodSeconds,
      preconditions: precise ? { uid, resourceVersion } : undefined,
    }),
    contentType: 'application/json',
    limits: WRITE,
    // Without a precondition the second one might meet an object that was made in between.
    idempotent: precise,
    signal,
  }
}

function pager(call: Caller): PagingClient['listPage'] {
  return async <T extends KubeObject>(
    type: ResourceType<T>,
    { namespace = '', labelSelector, fieldSelector }: Selection,
    { next, signal, limit = PAGE_LIMIT }: { next: string; signal?: AbortSignal | undefined; limit?: number },
  ): Promise<Page<T>> => {
    const answer = await call<{ metadata?: { resourceVersion?: string; continue?: string }; items?: T[] | null }>({
      method: 'GET',
      path: withQuery(collectionPath(type, namespace), {
        labelSelector,
        fieldSelector,
        limit: limit === 0 ? undefined : limit,
        continue: next === '' ? undefined : next,
      }),
      verb: 'list',
      limits: LIST,
      idempotent: true,
      signal,
    })
    const items = answer.items ?? []
    const apiVersion = apiVersionOf(type)
    // In a list only the list itself says what its items are.
    for (const item of items) {
      item.apiVersion = apiVersion
      item.kind = type.kind
    }
    const { resourceVersion = '', continue: following = '' } = answer.metadata ?? {}
    return { items, resourceVersion, next: following }
  }
}

async function listAll<T extends KubeObject>(
  listPage: PagingClient['listPage'],
  type: ResourceType<T>,
  selection: Selection,
  signal: AbortSignal | undefined,
): Promise<T[]> {
  const items: T[] = []
  let next = ''
  do {
    let page: Page<T>
    try {
      page = await listPage(type, selection, { next, signal })
    } catch (error) {
      if (next === '' || !isExpired(error)) throw error
      // The pages took longer than the server remembers: all at once then, as client-go does.
      return (await listPage(type, selection, { next: '', signal, limit: 0 })).items
    }
    for (const item of page.items) items.push(item)
    next = page.next
  } while (next !== '')
  return items
}

function keyOfApplied({ metadata }: Applied): ObjectKey {
  return { namespace: metadata.namespace ?? '', name: metadata.name }
}

async function orUndefined<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer
  } catch (error) {
    if (isNotFound(error)) return undefined
    throw error
  }
}

function parseJson<T>(text: string): T {
  try {
    return JSON.parse(text) as T
  } catch {
    throw unexpectedContent(text)
  }
}

/** Passes each warning on once; a server that invents new ones without end is cut short. */
function warnings(onWarning: ((text: string) => void) | undefined): (text: string) => void {
  const seen = new Set<string>()
  return (text) => {
    if (onWarning === undefined || seen.has(text) || seen.size >= 100) return
    seen.add(text)
    onWarning(text)
  }
}
