// SPDX-License-Identifier: Apache-2.0
// Failures as an app shows them to its user.

import { isExpectedError } from '@nestri/runtime'

/** Apps take 401 to mean that they are not paired. Every other status only comes with its sentence. */
export const STATUS = { invalid: 400, unpaired: 401, notFound: 404, internal: 500, unavailable: 503 } as const

export class Refusal extends Error {
  override readonly name = 'Refusal'
  readonly status: number

  /** @param message whole sentences */
  constructor(message: string, status: number = STATUS.unavailable) {
    super(message)
    this.status = status
  }
}

export function unpaired(): Refusal {
  return new Refusal('This app is not paired with the library. Pair it first.', STATUS.unpaired)
}

/** Turns refusals of portal and relay into sentences. An unexpected error has the status `internal`, and no details. */
export function refusalOf(error: unknown): Refusal {
  if (error instanceof Refusal) return error
  if (!isExpectedError(error))
    return new Refusal("The gateway has failed. The host's log has the cause.", STATUS.internal)
  if (error.code === 'ERR_SIGNED_OUT') return unpaired()
  const message = error.message.replace(/^./, (first) => first.toUpperCase()).replace(/\.$/, '')
  return new Refusal(`${message}. ${error.hint}`)
}
