// SPDX-License-Identifier: Apache-2.0
// A room's format over time: applies choose-format.ts, delays returns, limits what spectators can change, and gives up a
// change that the runner does not make. Pure; the caller supplies the time.

import type { DecoderName, Decoders, FormatChoice, VideoFormat } from '@nestri/protocol'
import { chooseFormat } from './choose-format.ts'
import type { FormatCause, FormatInput, FormatViewer } from './choose-format.ts'

/** How long the format is kept for a player who has left: for a reload, or to get a lost connection back. */
export const RETURN_MS = { closed: 5_000, lost: 15_000 } as const
/** The same for a spectator. */
export const SPECTATOR_RETURN_MS = 60_000
/** After so many moves away from an upgrade for spectators, the room stays there until its players have left. */
export const MAX_SPECTATOR_MOVES = 2
/** How long a runner with media may take to send another format. */
export const CHANGE_TIMEOUT_MS = 10_000
/** How long a format is not asked for after that. */
export const RETRY_MS = 60_000

export interface PlannedFormat {
  format: VideoFormat
  /** What a viewer needs for `format`. */
  decoder: DecoderName
  /** By viewer id. */
  refusals: ReadonlyMap<string, FormatCause | 'CHANGE'>
  /** When to decide again even if nothing happens; Infinity = never. */
  nextMs: number
}

/** The plan for one runner. */
export class FormatPlan {
  #choices: readonly FormatChoice[]
  #current: VideoFormat
  /** What the runner's media has; undefined while there is none. */
  #sent: VideoFormat | undefined
  /** Only a room's own format can have 10 bits, so its H.265 always has them or never. */
  #isTenBit = false
  #deadlineMs = Number.POSITIVE_INFINITY
  #spectatorMoves = 0
  /** Until when each format is held back, for players and for spectators who have left. */
  readonly #playerHolds = new Map<VideoFormat, number>()
  readonly #spectatorHolds = new Map<VideoFormat, number>()
  /** Formats to which a change has failed, with the time from which they may be asked for again. */
  readonly #failed = new Map<VideoFormat, number>()

  /**
   * @param choices not empty
   * @param format what the room had before, or the runner encodes already
   */
  constructor(choices: readonly FormatChoice[], format: VideoFormat | undefined, nowMs: number) {
    this.#choices = choices
    this.#current = this.#offered(format)
    // After a restart of the relay, the viewers who needed it are on their way back.
    if (this.#current !== this.#own)
      for (const one of choices) this.#playerHolds.set(one.format, nowMs + RETURN_MS.closed)
  }

  get choices(): readonly FormatChoice[] {
    return this.#choices
  }

  /** The runner has a new list, which is not empty. */
  setChoices(choices: readonly FormatChoice[], nowMs: number): void {
    const [before, now] = [this.#choices, choices].map((list) => list.find(({ format }) => format === this.#current))
    this.#choices = choices
    if (now === undefined) this.#giveUp(nowMs)
    // The change was decided for a hardware encoder, and only players may move the room to the CPU.
    else if (this.#isChanging && before?.type !== now.type) this.#current = this.#offered(this.#sent)
  }

  /** The runner's media has been replaced, or has ended. */
  setSent(decoder: DecoderName | undefined): void {
    this.#sent = decoder === 'h265-main10' ? 'h265' : decoder
    if (this.#sent === 'h265') this.#isTenBit = decoder === 'h265-main10'
  }

  /** A viewer has left, or its decoders have changed. What it stood in the way of is held back for a while. */
  onLeave(viewer: FormatViewer, end: keyof typeof RETURN_MS, nowMs: number): void {
    const { isPlayer, decoders } = this.#translate(viewer)
    const isKnownPlayer = isPlayer && decoders !== undefined
    if (!isKnownPlayer && decoders?.formats.includes(this.#own) === false) return
    for (const { format, isUpgrade = false, isPreferred = false } of this.#choices) {
      if (follows(decoders, format, isKnownPlayer && isUpgrade && !isPreferred)) continue
      if (isKnownPlayer) extend(this.#playerHolds, format, nowMs + RETURN_MS[end])
      else if (isUpgrade) extend(this.#spectatorHolds, format, nowMs + SPECTATOR_RETURN_MS)
    }
  }

  /** Why `newcomer` would get no video in the place of `viewer`, which has some. Changes nothing. */
  refusalInPlaceOf(
    viewer: FormatViewer,
    newcomer: FormatViewer,
    others: readonly FormatViewer[],
    nowMs: number,
  ): FormatCause | undefined {
    const refusalOf = (one: FormatViewer): FormatCause | undefined =>
      chooseFormat(this.#input([...others, one], nowMs)).refusals.get(one.id)
    return refusalOf(viewer) === undefined ? refusalOf(newcomer) : undefined
  }

  /** The format from now on. */
  decide(viewers: readonly FormatViewer[], nowMs: number): PlannedFormat {
    if (nowMs >= this.#deadlineMs && this.#isChanging) this.#giveUp(nowMs)
    const input = this.#input(viewers, nowMs)
    const { format, refusals } = chooseFormat(input)
    this.#limitSpectators(input, format)
    if (format !== this.#current) this.#deadlineMs = Number.POSITIVE_INFINITY
    this.#current = format
    this.#deadlineMs = this.#isChanging ? Math.min(this.#deadlineMs, nowMs + CHANGE_TIMEOUT_MS) : Infinity
    const failed = pending(this.#failed, nowMs)
    const causes = input.viewers.flatMap(({ id, decoders }) => {
      const cause = refusals.get(id)
      const hasFailed = cause !== 'SPECTATOR' && failed.some((one) => decoders?.formats.includes(one))
      return cause === undefined ? [] : [[id, hasFailed ? 'CHANGE' : cause] as const]
    })
    const times = [this.#playerHolds, this.#spectatorHolds, this.#failed].flatMap((map) => [...map.values()])
    return {
      format,
      decoder: format === 'h265' && this.#isTenBit ? 'h265-main10' : format,
      refusals: new Map(causes),
      nextMs: Math.min(this.#deadlineMs, ...times.filter((atMs) => atMs > nowMs)),
    }
  }

  get #own(): VideoFormat {
    return (this.#choices.find(({ isUpgrade }) => isUpgrade !== true) ?? this.#choices[0])?.format ?? 'h264'
  }

  get #isChanging(): boolean {
    return this.#sent !== undefined && this.#sent !== this.#current
  }

  #offered(format: VideoFormat | undefined): VideoFormat {
    return this.#choices.find((choice) => choice.format === format)?.format ?? this.#own
  }

  #giveUp(nowMs: number): void {
    if (this.#sent !== this.#current) this.#failed.set(this.#current, nowMs + RETRY_MS)
    this.#current = this.#offered(this.#sent)
    this.#deadlineMs = Number.POSITIVE_INFINITY
  }

  #input(viewers: readonly FormatViewer[], nowMs: number): FormatInput {
    const failed = pending(this.#failed, nowMs)
    const [forPlayers, forSpectators] = [pending(this.#playerHolds, nowMs), pending(this.#spectatorHolds, nowMs)]
    return {
      choices: this.#choices.filter(({ format }) => format === this.#current || !failed.includes(format)),
      own: this.#own,
      current: this.#current,
      viewers: viewers.map((viewer) => this.#translate(viewer)),
      held: this.#choices.filter(
        ({ format, isUpgrade }) =>
          forPlayers.includes(format) || (isUpgrade === true && forSpectators.includes(format)),
      ),
    }
  }

  /** In a room with 10 bits, `h265` stands for that decoder. */
  #translate(viewer: FormatViewer): FormatViewer {
    if (!this.#isTenBit || viewer.decoders === undefined) return viewer
    const rename = (names: Decoders['formats']): string[] =>
      names.filter((name) => name !== 'h265').map((name) => (name === 'h265-main10' ? 'h265' : name))
    const { formats, hardware } = viewer.decoders
    return { ...viewer, decoders: { ...viewer.decoders, formats: rename(formats), hardware: rename(hardware) } }
  }

  #limitSpectators(input: FormatInput, next: VideoFormat): void {
    const players = input.viewers.filter(({ isPlayer, decoders }) => isPlayer && decoders !== undefined)
    if (players.length === 0) {
      this.#spectatorMoves = 0
      this.#spectatorHolds.clear()
      return
    }
    const rank = (format: VideoFormat): number => this.#choices.findIndex((choice) => choice.format === format)
    const isForSpectators =
      rank(next) > rank(input.current) && chooseFormat({ ...input, viewers: players }).format !== next
    if (!isForSpectators || ++this.#spectatorMoves < MAX_SPECTATOR_MOVES) return
    for (const { format, isUpgrade } of this.#choices.slice(0, rank(next)))
      if (isUpgrade === true) this.#spectatorHolds.set(format, Number.POSITIVE_INFINITY)
  }
}

function follows(decoders: Decoders | undefined, format: VideoFormat, inHardware: boolean): boolean {
  if (decoders === undefined || decoders.isFixed === true) return false
  return (inHardware ? decoders.hardware : decoders.formats).includes(format)
}

function extend(holds: Map<VideoFormat, number>, format: VideoFormat, untilMs: number): void {
  holds.set(format, Math.max(holds.get(format) ?? 0, untilMs))
}

function pending(times: ReadonlyMap<VideoFormat, number>, nowMs: number): VideoFormat[] {
  return [...times].filter(([, untilMs]) => untilMs > nowMs).map(([format]) => format)
}
