// SPDX-License-Identifier: Apache-2.0
// What is said of a session that did not start. Pure.

import { NestriError } from '@nestri/protocol'
import { messageOf } from '@nestri/runtime'
import type { NativeEvent } from '../addon/addon.ts'
import type { SessionRequest } from './contract.ts'

const SOURCE_NAMES = { x11: 'X display', wayland: 'Wayland display' } as const

export type Fault = Exclude<Extract<NativeEvent, { type: 'error' }>, { part: 'second' }>

/** The failure of the capture where that is what went wrong, since the rest follows from it. */
export function startFailure(error: unknown, faults: readonly Fault[], source: SessionRequest['source']): NestriError {
  const isRefused = error instanceof Error && 'code' in error && error.code === 'ERR_SOURCE'
  const capture = isRefused ? error : faults.find(({ part }) => part === 'producer')
  if (capture === undefined) {
    return new NestriError('ERR_PIPELINE', { element: 'start', detail: messageOf(error) }, { cause: error })
  }
  const place = source.kind === 'test' ? 'test picture' : `${SOURCE_NAMES[source.kind]} ${source.display}`
  return new NestriError('ERR_CAPTURE', { source: place, detail: capture.message }, { cause: error })
}
