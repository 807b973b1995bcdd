// SPDX-License-Identifier: Apache-2.0
// Chooses a room's video format from what its runner encodes and what its viewers decode. Pure.

import type { Decoders, FormatChoice, VideoFormat } from '@nestri/protocol'

/** A viewer that gets video. */
export interface FormatViewer {
  id: string
  isPlayer: boolean
  /** Undefined for a client that does not report them. */
  decoders: Decoders | undefined
}

export interface FormatInput {
  /** What the runner can encode, best first. An upgrade may be listed again as a fallback. */
  choices: readonly FormatChoice[]
  /** The format that the room was set up with. */
  own: VideoFormat
  /** What the room sends or is changing to. */
  current: VideoFormat
  /** In the order of their arrival. */
  viewers: readonly FormatViewer[]
  /** Those of `choices` that the room does not move to unless a viewer needs it. */
  held: readonly FormatChoice[]
}

/** Why a viewer gets no format that it decodes; see the errors ERR_FORMAT_*. */
export type FormatCause = 'IN_USE' | 'ENCODER' | 'SPECTATOR'

export interface FormatDecision {
  format: VideoFormat
  /** By viewer id. */
  refusals: ReadonlyMap<string, FormatCause>
}

type Known = Decoders & Pick<FormatViewer, 'id' | 'isPlayer'>

/**
 * The best format that keeps everybody who has video, and serves as many of the others as it can, players first.
 *
 * An upgrade needs a hardware decoder at every player. A fallback is only for players, and a software one only if the
 * players by themselves need it. So a spectator that cannot decode the room's own format loses its video when the room
 * returns from a fallback.
 */
export function chooseFormat(input: FormatInput): FormatDecision {
  const viewers = input.viewers.map((viewer) => knownViewer(viewer, input))
  const watching = viewers.filter((viewer) => decodes(viewer, input.current))
  const waiting = viewers.filter((viewer) => !watching.includes(viewer))
  let players = watching.filter(({ isPlayer }) => isPlayer)
  let open = input.choices.filter((choice) => watching.every((viewer) => mayMove(viewer, choice, input)))
  for (const player of waiting.filter(({ isPlayer }) => isPlayer)) {
    const shared = open.filter(({ format }) => decodes(player, format))
    if (!shared.some((choice) => suits(choice, [...players, player], input))) continue
    open = shared
    players = [...players, player]
  }
  const isOnHardware = currentChoice(input)?.type === 'hardware'
  for (const spectator of waiting.filter((viewer) => !viewer.isPlayer && decodes(viewer, input.own))) {
    const shared = open.filter(
      (choice) =>
        decodes(spectator, choice.format) &&
        !isFallback(choice, input) &&
        (choice.type === 'hardware' || !isOnHardware),
    )
    if (shared.some((choice) => suits(choice, players, input))) open = shared
  }
  const format = bestOf(open, players, input)
  const refused = viewers.filter((viewer) => !decodes(viewer, format))
  return { format, refusals: new Map(refused.map((viewer) => [viewer.id, causeOf(viewer, input)])) }
}

/** A client without a report has no say as a player. It is taken to decode what it would get without upgrades. */
function knownViewer({ id, isPlayer, decoders }: FormatViewer, input: FormatInput): Known {
  if (decoders !== undefined) return { id, isPlayer, ...decoders }
  const formats = currentChoice(input)?.isUpgrade === true ? [input.own] : [input.own, input.current]
  return { id, isPlayer: false, formats, hardware: [] }
}

function decodes({ formats }: Known, format: VideoFormat): boolean {
  return formats.includes(format)
}

function currentChoice({ choices, current }: FormatInput): FormatChoice | undefined {
  return choices.find(({ format }) => format === current)
}

function isFallback(choice: FormatChoice | undefined, { own }: FormatInput): boolean {
  return choice !== undefined && choice.isUpgrade !== true && choice.format !== own
}

/** Whether a viewer who has video allows the room to move to `choice`. */
function mayMove(viewer: Known, choice: FormatChoice, input: FormatInput): boolean {
  const isReturn = isFallback(currentChoice(input), input) && !isFallback(choice, input)
  if (isReturn && !viewer.isPlayer && !decodes(viewer, input.own)) return true
  return viewer.isFixed === true ? choice.format === input.current : decodes(viewer, choice.format)
}

/** Whether these players are a reason for `choice`, given that they all decode it. */
function suits(choice: FormatChoice, players: readonly Known[], input: FormatInput): boolean {
  if (choice.isUpgrade === true) {
    if (players.length === 0) return choice.format === input.current
    return choice.isPreferred === true || players.every(({ hardware }) => hardware.includes(choice.format))
  }
  const isSoftwareFallback = (one: FormatChoice): boolean => isFallback(one, input) && one.type === 'software'
  const isEnough = (other: FormatChoice): boolean =>
    other.isUpgrade !== true && !isSoftwareFallback(other) && players.every((player) => decodes(player, other.format))
  return !isSoftwareFallback(choice) || !input.choices.some(isEnough)
}

function bestOf(open: readonly FormatChoice[], players: readonly Known[], input: FormatInput): VideoFormat {
  const { current, held } = input
  const suited = open.filter((choice) => suits(choice, players, input))
  const kept = open.filter(({ format }) => format === current)
  const mayStay = kept.some((choice) => choice.isUpgrade !== true || suited.includes(choice))
  const best = suited.find(
    (choice) => choice.format === current || !held.includes(choice) || (!mayStay && choice.isUpgrade !== true),
  )
  return (best ?? kept[0] ?? suited[0])?.format ?? current
}

function causeOf(viewer: Known, input: FormatInput): FormatCause {
  if (!viewer.isPlayer) return decodes(viewer, input.own) ? 'IN_USE' : 'SPECTATOR'
  const isServedAlone = input.choices.some((one) => decodes(viewer, one.format) && suits(one, [viewer], input))
  return isServedAlone ? 'IN_USE' : 'ENCODER'
}
