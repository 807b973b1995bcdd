// SPDX-License-Identifier: Apache-2.0
// Fits a session's codec and keyboard layout to the device that starts it. Pure.

import { formatOfCodec, NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import type { NestriGameSpec, NestriRoomSpec } from '@nestri/protocol'
import type { KeyboardLayout } from '@nestri/protocol/library'

/** H.264 comes first: GPUs encode it, and a Moonlight app can continue the session. */
const FALLBACK_CODECS = ['h264', 'vp8'] as const

/**
 * The spec with a codec that is in `decodable`. It stays as it is if its encoder's settings allow none. The room can
 * return to its own format later, unless its runner or relay is of a release that never changes the codec.
 */
export function withDecodableCodec(spec: NestriRoomSpec, decodable: readonly string[] = []): NestriRoomSpec {
  const { video, pipeline } = spec
  const { name, type, fallback } = video.encoder
  const codec = FALLBACK_CODECS.find((one) => decodable.includes(one))
  if (codec === undefined || decodable.includes(video.codec) || name !== '') return spec
  const needsGpu = pipeline.zeroCopy || (type === 'hardware' && fallback === 'deny')
  if (codec === 'vp8' && needsGpu) return spec
  const preferredFormat = video.preferredFormat ?? formatOfCodec(video.codec, video.h264Profile)
  return { ...spec, video: { ...video, codec, bitDepth: 8, h264Profile: 'baseline', preferredFormat } }
}

/** Whether the game's file sets a layout, or has bindings to the keys of a US keyboard, which another layout would move. */
export function hasFixedLayout(game: NestriGameSpec, { flavor, input }: NestriRoomSpec): boolean {
  const isConsole = flavor === 'retroarch' && !game.needsKeyboard
  return ownLayout(game) !== undefined || isConsole || (input.gamepadMapping?.length ?? 0) > 0
}

/** The device's layout, unless the game's is fixed. */
export function sessionLayout(game: NestriGameSpec, spec: NestriRoomSpec, device: KeyboardLayout | undefined): string {
  return (hasFixedLayout(game, spec) ? ownLayout(game) : device) ?? NESTRI_ROOM_DEFAULT_SPEC.input.keyboardLayout
}

/** A game's layout has no default in its CRD. */
function ownLayout({ room }: NestriGameSpec): string | undefined {
  return (room['input'] as Partial<NestriRoomSpec['input']> | undefined)?.keyboardLayout
}
