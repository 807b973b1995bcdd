// SPDX-License-Identifier: Apache-2.0
// Applies the host's choice of GPU and codec to a room that makes none of its own. Pure.

import { NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import type { NestriGameSpec, NestriRoomSpec } from '@nestri/protocol'
import { DEFAULT_GRAPHICS } from '@nestri/protocol/library'
import type { GraphicsChoice } from '@nestri/protocol/library'

export type CardChoice = Partial<Pick<NestriRoomSpec['gpu'], 'vendor' | 'name' | 'index' | 'cardPath'>>

/** Each of them names a card, or implies its vendor. */
const CARD_FIELDS = [
  'vendor',
  'name',
  'index',
  'cardPath',
  'resourceName',
  'resourceClaimTemplateName',
  'runtimeClassName',
] as const

/** Whether the room narrows down its GPU. An encoder's element belongs to a vendor too. */
export function choosesCard({ gpu, video }: NestriRoomSpec): boolean {
  return video.encoder.name !== '' || CARD_FIELDS.some((field) => gpu[field] !== NESTRI_ROOM_DEFAULT_SPEC.gpu[field])
}

/** The spec with `card`, unless it has a choice already. Two choices are never mixed, because no card might fit both. */
export function withCard(spec: NestriRoomSpec, card: CardChoice): NestriRoomSpec {
  return spec.gpu.mode === 'none' || choosesCard(spec) ? spec : { ...spec, gpu: { ...spec.gpu, ...card } }
}

/** A game's room with every default, and with the library's choice for what the game leaves open. */
export function gameRoomSpec(
  { room }: NestriGameSpec,
  { codec, ...card }: GraphicsChoice = DEFAULT_GRAPHICS,
): NestriRoomSpec {
  const spec: NestriRoomSpec = { ...NESTRI_ROOM_DEFAULT_SPEC, ...room }
  const { video } = spec
  // A game's codec has no default in its CRD.
  const own = (room['video'] as Partial<typeof video> | undefined)?.codec
  const impliesH264 = video.encoder.name !== '' || video.h264Profile === 'high'
  return withCard({ ...spec, video: { ...video, codec: own ?? (impliesH264 ? 'h264' : codec) } }, card)
}
