// SPDX-License-Identifier: Apache-2.0
// What a request to the API server can fail with: its refusal as metav1.Status tells it, a connection that failed, and a
// write that was held back because this replica may no longer be the leader.

/** One cause of a refusal (metav1.StatusCause). */
export interface StatusCause {
  reason?: string
  message?: string
  /** Path of the field, as in `spec.image`. */
  field?: string
}

/** metav1.StatusDetails: what the refusal is about. */
export interface StatusDetails {
  name?: string
  group?: string
  kind?: string
  uid?: string
  causes?: readonly StatusCause[]
  retryAfterSeconds?: number
}

/** metav1.Status, the body of every refusal. */
export interface StatusBody {
  kind: 'Status'
  code?: number
  reason?: string
  message?: string
  details?: StatusDetails
}

/** The API server's refusal of a request. Match on `reason` (`NotFound`, `Conflict`, ...), never on the message. */
export class ApiError extends Error {
  override readonly name = 'ApiError'
  /** HTTP status. */
  readonly status: number
  /** metav1.StatusReason; `Unknown` where the answer was not a Status, as from a proxy in between. */
  readonly reason: string
  readonly details: StatusDetails
  /** Earliest time for another try, in seconds; undefined where the server did not say. */
  readonly retryAfterSeconds: number | undefined

  constructor(status: number, body: Partial<StatusBody>, retryAfterSeconds?: number) {
    super(body.message === undefined || body.message === '' ? `the API server answered ${status}` : body.message)
    // An apply with an unknown field gets a 500 without a reason, which no retry cures.
    this.status = status === 500 && this.message.includes('failed to create typed patch object') ? 400 : status
    this.reason = body.reason === undefined || body.reason === '' ? 'Unknown' : body.reason
    this.details = body.details ?? {}
    this.retryAfterSeconds = retryAfterSeconds ?? body.details?.retryAfterSeconds
  }
}

/** The request got no usable answer: no connection, a cut, a deadline, or something that is not JSON. */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError'
  /** Node's or undici's code, as ECONNRESET, or one of ours: BODY_TOO_LARGE, UNEXPECTED_CONTENT, STALLED, TRUNCATED. */
  readonly code: string
  /** False where it is certain that the server never saw the request. */
  readonly sent: boolean

  constructor(message: string, options: { code: string; sent: boolean; cause?: unknown }) {
    super(message, { cause: options.cause })
    this.code = options.code
    this.sent = options.sent
  }
}

/** A write that was not sent: this replica's lease can no longer be trusted. */
export class FencedError extends Error {
  override readonly name = 'FencedError'

  constructor(what: string) {
    super(`${what} was not sent: this replica is not the leader`)
  }
}

/** Whether `error` is a refusal, with this `reason` where one is given. */
export function isApiError(error: unknown, reason?: string): error is ApiError {
  return error instanceof ApiError && (reason === undefined || error.reason === reason)
}

/** Whether the object is not there (404). */
export function isNotFound(error: unknown): boolean {
  return error instanceof ApiError && error.status === 404
}

/** Whether the object was there already when it was created (409 AlreadyExists). */
export function isAlreadyExists(error: unknown): boolean {
  return isApiError(error, 'AlreadyExists')
}

/** Whether somebody else changed the object meanwhile, or owns the field (409 Conflict). */
export function isConflict(error: unknown): boolean {
  return isApiError(error, 'Conflict')
}

/** Whether a resourceVersion or a continue token is older than what the server remembers (410). */
export function isExpired(error: unknown): boolean {
  return error instanceof ApiError && (error.status === 410 || error.reason === 'Expired' || error.reason === 'Gone')
}
