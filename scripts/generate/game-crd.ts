// SPDX-License-Identifier: Apache-2.0
// Writes the field `room` of the game's definition from the room's spec. Pure.

import { stringify } from 'yaml'
import type { Schema } from './crd.ts'

const MARK = /^( *)# Generated from here on.*\n/m
/** The library sets these. */
const LEFT_OUT = [
  'replicas',
  'suspend',
  'ttlSecondsAfterSuspended',
  'relayRef',
  'relaySelector',
  'relayURL',
  'relayTokenSecret',
  'storage.home',
]
const DESCRIPTION =
  "The spec of a NestriRoom, without suspend, ttlSecondsAfterSuspended, storage.home and the choice of a relay. Here runner.onExit is end by default, video.codec is the host's choice for the library (at first h264), input.keyboardLayout is that of the player's device, and a session has no saves volume of its own."

export function withRoomSpec(gameCrd: string, room: Schema): string {
  const mark = MARK.exec(gameCrd)
  if (mark === null) throw new Error("the game's definition has no place for the room")
  const spec = structuredClone(at(room, ['spec']))
  for (const path of LEFT_OUT.map((text) => text.split('.')))
    delete at(spec, path.slice(0, -1)).properties?.[path.at(-1) ?? '']
  at(spec, ['runner', 'onExit']).default = 'end'
  // A default would hide whether the game has chosen h264 or us itself.
  delete at(spec, ['video', 'codec']).default
  delete at(spec, ['input', 'keyboardLayout']).default
  const unusable = ['oldSelf', ...LEFT_OUT.map((path) => `self.${path}`)]
  const rules = spec['x-kubernetes-validations']?.filter(({ rule }) => !unusable.some((text) => rule.includes(text)))
  const field = { room: { ...spec, description: DESCRIPTION, 'x-kubernetes-validations': rules } }
  const text = stringify(field, { lineWidth: 0, version: '1.1' }).replaceAll(/^(?=.)/gm, mark[1] ?? '')
  return gameCrd.slice(0, mark.index + mark[0].length) + text
}

/** For types and documents, which refer to the room's own instead of repeating them. */
export function withOpaqueRoom(game: Schema): Schema {
  const copy = structuredClone(game)
  const room = { type: 'object', description: DESCRIPTION, 'x-kubernetes-preserve-unknown-fields': true }
  Object.assign(at(copy, ['spec']).properties ?? {}, { room })
  return copy
}

function at(schema: Schema, path: readonly string[]): Schema {
  return path.reduce((parent, name) => parent.properties?.[name] ?? {}, schema)
}
