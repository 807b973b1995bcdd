// SPDX-License-Identifier: Apache-2.0
// Schemas of the session options that the host sends to the encoder process in the form that the addon takes.

import { count, name } from '@nestri/native'
import { videoLayout } from '@nestri/protocol'
import * as v from 'valibot'

export const captureSource = v.variant('kind', [
  /** A test pattern that also draws the frame clock (packages/protocol/src/media/frame-clock.ts). */
  v.object({ kind: v.literal('test') }),
  /** The screen of an X server, including the pointer. At `directSocket`, a game may hand its frames over (ADR 71). */
  v.object({ kind: v.literal('x11'), display: name, directSocket: v.exactOptional(name) }),
  /** The first output of the compositor at this socket, including the pointer. */
  v.object({ kind: v.literal('wayland'), display: name }),
])

/**
 * With a render node in `gpu`, Wayland frames stay on that GPU, where the addon crops and scales them. Otherwise they
 * arrive in system memory.
 */
export type NativeSource = v.InferOutput<typeof captureSource> & { gpu?: string }

const input = v.variant('kind', [
  /** Through XTEST. With `focuses` a click gives its window the keyboard: the room's own window manager leaves that to us. */
  v.object({ kind: v.literal('x11'), display: name, focuses: v.exactOptional(v.boolean()) }),
  /** Through a virtual keyboard and pointer; `layout` is an XKB name, such as `de` or `us(intl)`. */
  v.object({ kind: v.literal('wayland'), display: name, layout: name }),
])
export type NativeInput = v.InferOutput<typeof input>

const gamepads = v.object({
  /** Socket of the gamepad server (native/gamepad). */
  socket: name,
})
export type NativeGamepads = v.InferOutput<typeof gamepads>

const direction = v.exactOptional(v.number())
/** As in native/common/gamepad_mapping.h. */
const gamepadMapping = v.object({
  seats: v.array(
    v.array(
      v.object({
        control: count,
        code: v.exactOptional(count),
        pointerX: direction,
        pointerY: direction,
        wheel: direction,
      }),
    ),
  ),
  menuKey: v.exactOptional(count),
  pointerPxPerSecond: count,
})

export const frameSize = v.object({ widthPx: count, heightPx: count })

/** A rectangle on a desktop of the size `desktop`, in pixels. */
const viewport = v.object({ x: count, y: count, ...frameSize.entries, desktop: frameSize })
export type Viewport = v.InferOutput<typeof viewport>

/** The stream's size, and the part of the desktop that is scaled to it; null = the whole desktop. */
export const framing = v.object({ size: frameSize, viewport: v.nullable(viewport) })
export type Framing = v.InferOutput<typeof framing>

/** Options that reach the addon unchanged. A new one is set in stream/session-request.ts and read in convert.cpp. */
export const directOptions = v.object({
  /** The desktop that gets the input; null = input is decoded and counted, then dropped. */
  input: v.nullable(input),
  /** null = games have no gamepads. */
  gamepads: v.nullable(gamepads),
  gamepadMapping: v.exactOptional(gamepadMapping),
  /** Whether players paste into the room and copy out of it. */
  sharesClipboard: v.boolean(),
  /** STUN server for webrtcbin as `stun://host:port`, or empty. */
  stunServer: name,
  /** Whether the offer names a second rendition. */
  offersSecondRendition: v.exactOptional(v.boolean()),
  layout: v.exactOptional(videoLayout),
})
export type DirectOptions = v.InferOutput<typeof directOptions>

/** A viewer whose gamepads count. Without `isFixed`, the room's only gamepad is the game's first. */
export const seatedPlayer = v.object({ viewer: name, player: count, isFixed: v.boolean() })
export type SeatedPlayer = v.InferOutput<typeof seatedPlayer>
