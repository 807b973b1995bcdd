// SPDX-License-Identifier: Apache-2.0
// One row of a namespace's status, and reading what a user may lack the right to read.

import type { Named } from '../../api/game-groups.ts'
import { isApiError } from '../../kube/errors.ts'

export interface Check extends Partial<Named> {
  topic: 'address' | 'https' | 'operator' | 'relay' | 'portal' | 'collection' | 'games' | 'rooms' | 'homes' | 'sandbox'
  /** Only a fault changes the exit status. */
  level: 'ok' | 'warning' | 'fault'
  /** Stable, for programs. */
  reason: string
  message: string
}

/** The answer, or `forbidden` if the user lacks the right. */
export async function ifAllowed<T>(request: Promise<T>): Promise<T | 'forbidden'> {
  try {
    return await request
  } catch (error) {
    if (isApiError(error, 'Forbidden')) return 'forbidden'
    throw error
  }
}
