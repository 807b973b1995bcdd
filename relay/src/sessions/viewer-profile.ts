// SPDX-License-Identifier: Apache-2.0
// What a room learns about a viewer from its token and its hello. Pure.

import { NestriError } from '@nestri/protocol'
import type { ViewerMessage } from '@nestri/protocol'
import type { ViewerGrant } from '../auth/admission.ts'
import type { RoomViewer } from '../rooms/peers.ts'

type Profile = Pick<
  RoomViewer,
  | 'id'
  | 'role'
  | 'generation'
  | 'link'
  | 'takesSeat'
  | 'name'
  | 'quality'
  | 'maxKbps'
  | 'pinned'
  | 'traits'
  | 'decoders'
>

/**
 * A pass wins over the hello.
 * @throws {NestriError} ERR_ROLE for a spectator that wants to be a gamepad
 */
export function profileOf(grant: ViewerGrant, hello: Extract<ViewerMessage, { type: 'hello' }>): Profile {
  const { viewer: id, role, generation, link, pass } = grant
  const { takesSeat = true, quality = 'automatic', maxKbps, pinned, decoders } = hello
  const { name = hello.name, ...ofPass } = pass ?? {}
  const inputOnly = pass?.inputOnly === true || hello.inputOnly === true
  if (inputOnly && role !== 'player') throw new NestriError('ERR_ROLE', { role })
  const screenOnly = hello.screenOnly === true && pass?.owner === true && !inputOnly
  const traits = {
    ...ofPass,
    ...(pass && { fixedPlayer: true }),
    ...(inputOnly && { inputOnly }),
    ...(screenOnly && { screenOnly }),
  }
  return { id, role, generation, link, takesSeat, name, quality, maxKbps, pinned, traits, decoders }
}
