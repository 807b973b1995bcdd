// SPDX-License-Identifier: Apache-2.0
// The rooms that the portal asks for. It cannot create any: the operator or the launcher reads this part of its sessions
// document, starts each room once, and ends a room when its entry is gone.

import * as v from 'valibot'
import { counter } from '../messages/message.ts'
import { videoSize } from '../messages/video-layout.ts'
import { gameId, handle, MAX_SESSIONS, seats } from './commands.ts'
import { codecList, keyboardLayout } from './device.ts'
import { gamepadPreset } from './gamepad-presets.ts'
import { graphicsChoice } from './graphics.ts'
import { savesLimits } from './saves.ts'
import { hardwareVideo, videoRequest } from './video.ts'

/** A session's room. The digits keep it apart from a room that somebody has called `portal-2`. */
export const SESSION_ROOM = /^portal-[a-f\d]{12}$/

export const wish = v.object({
  person: handle,
  game: gameId,
  room: v.pipe(v.string(), v.regex(SESSION_ROOM)),
  /** For `storage.home.name`; empty unless the game's home is `of: person`. */
  home: v.pipe(v.string(), v.regex(/^([a-z\d]([a-z\d-]{0,38}[a-z\d])?)?$/)),
  /** The longest time from Ready, in case the portal is down; 0 = no limit. It changes with the host's limits. */
  seconds: counter,
  /** The player's own quality. Whoever starts the room bounds it by the game's spec. */
  video: v.exactOptional(videoRequest),
  /** Only a game with `video.matchDevice` follows it. */
  hardwareVideo: v.exactOptional(hardwareVideo),
  /** What the player and the friends who follow can all decode. */
  codecs: v.exactOptional(codecList),
  /** Of the player's device. A layout in the game's file wins. */
  keyboardLayout: v.exactOptional(keyboardLayout),
  /** Neither host nor player has chosen the size in `video`, so a found game with a size of its own keeps that. */
  isDefaultSize: v.exactOptional(v.literal(true)),
  /** The host's limit for a found game. */
  maxSize: v.exactOptional(videoSize),
  /** The host's choice for the library when the session started. */
  graphics: v.exactOptional(graphicsChoice),
  /** For the copy before the session, if the host has set any. */
  savesLimits: v.exactOptional(savesLimits),
  /** The host's edit of a found game. */
  seats: v.exactOptional(seats),
  /** The host's choice, which replaces the game's own mapping. */
  gamepadPreset: v.exactOptional(gamepadPreset),
  /** An emulated game starts without its automatic state. */
  fresh: v.exactOptional(v.literal(true)),
  /** The player asks for 5.1 sound. Only a found game follows that. */
  surround: v.exactOptional(v.literal(true)),
  /** The session may move to a Moonlight app, so its sound must suit one from the start. */
  hasGateway: v.exactOptional(v.literal(true)),
  /** A visitor of a link for testers. The room is confined and has no home, whatever the game says. */
  isTester: v.exactOptional(v.literal(true)),
  /** Whether the portal has seen the room. If somebody deletes it then, it is not made again. */
  hasRoom: v.optional(v.boolean(), false),
})
export type Wish = v.InferOutput<typeof wish>

export const wishList = v.object({ version: v.literal(1), sessions: v.pipe(v.array(wish), v.maxLength(MAX_SESSIONS)) })
