// SPDX-License-Identifier: Apache-2.0
// Carries out a room's format plan: tells the runner what to encode, and viewers why they get nothing that they decode.

import { DECODER_TITLES, formatOfCodec, NestriError } from '@nestri/protocol'
import type {
  Decoders,
  EncoderInfo,
  FormatChoice,
  RelayToRunner,
  RelayToViewer,
  Role,
  SeatTraits,
  VideoFormat,
} from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import type { MediaSource } from '../sfu/media-source.ts'
import type { FormatCause, FormatViewer } from './choose-format.ts'
import { FormatPlan } from './format-plan.ts'
import type { PlannedFormat } from './format-plan.ts'
import { decoderOfSource } from '../sfu/source-decoder.ts'

/** As much of a room's viewer as is used. */
export interface DecodingViewer {
  readonly id: string
  readonly role: Role
  readonly traits?: SeatTraits
  decoders?: Decoders | undefined
  send: (message: RelayToViewer) => void
}

interface FormatRoom {
  /** In the order of their arrival. */
  readonly viewers: readonly DecodingViewer[]
  readonly runner: { send: (message: RelayToRunner) => void } | undefined
}

export class RoomFormats implements Disposable {
  readonly #room: FormatRoom
  readonly #log: Logger
  readonly #onChange: () => void
  /** The refusal that each viewer has been sent since the format last changed. */
  #told = new WeakMap<DecodingViewer, string>()
  /** Undefined while the room has no runner that can change its format. */
  #plan: FormatPlan | undefined
  #planned: PlannedFormat | undefined
  /** It outlives a runner, so that the next one begins with it. */
  #lastFormat: VideoFormat | undefined
  #published = '{}'
  #timer: NodeJS.Timeout | undefined

  /** @param onChange called when `forViewers` has changed; it tells all viewers */
  constructor(room: FormatRoom, log: Logger, onChange: () => void) {
    this.#room = room
    this.#log = log
    this.#onChange = onChange
  }

  /** The fields of `room-state`. */
  get forViewers(): { format?: string; formats?: string[] } {
    if (this.#plan === undefined || this.#planned === undefined) return {}
    return { format: this.#planned.decoder, formats: [...new Set(this.#plan.choices.map(({ format }) => format))] }
  }

  /** The field of the room list. */
  get forStatus(): { formats?: FormatChoice[] } {
    return this.#plan === undefined ? {} : { formats: [...this.#plan.choices] }
  }

  /** A runner has been admitted, or is gone. Without `choices`, the format never changes. */
  useRunner(choices: readonly FormatChoice[] = [], encoder: EncoderInfo | null = null): void {
    const format = encoder === null ? this.#lastFormat : formatOfCodec(encoder.codec, encoder.h264Profile)
    this.#plan = choices.length === 0 ? undefined : new FormatPlan(choices, format, performance.now())
    this.#planned = undefined
    this.update()
  }

  /** The runner has a new list. */
  setChoices(choices: readonly FormatChoice[]): void {
    if (this.#plan === undefined || choices.length === 0) return this.useRunner(choices)
    const before = this.#planned?.format
    this.#plan.setChoices(choices, performance.now())
    this.update()
    // A change that has failed on one type of encoder may still be wanted on the other.
    if (before !== undefined && before === this.#planned?.format)
      this.#room.runner?.send({ type: 'format', format: before })
  }

  /** The runner's media has been replaced, or has ended. */
  setSource(source: MediaSource | undefined): void {
    this.#plan?.setSent(decoderOfSource(source))
    this.update()
  }

  setDecoders(viewer: DecodingViewer, decoders: Decoders): void {
    const before = formatViewerOf(viewer)
    viewer.decoders = decoders
    // A player's report may just be late, and then the upgrade should not wait.
    if (!before.isPlayer && hasVideo(viewer)) this.#plan?.onLeave(before, 'closed', performance.now())
    this.update()
  }

  /** Call it after the viewer has been removed. */
  onLeave(viewer: DecodingViewer, end: 'closed' | 'lost'): void {
    if (hasVideo(viewer)) this.#plan?.onLeave(formatViewerOf(viewer), end, performance.now())
    this.update()
  }

  /**
   * Keeps a person's device that has video from being replaced by one that would get none.
   * @throws {NestriError} ERR_FORMAT_*
   */
  assertReplaces(previous: DecodingViewer, viewer: DecodingViewer): void {
    if (this.#planned === undefined || viewer.decoders === undefined || !hasVideo(viewer) || !hasVideo(previous)) return
    const others = this.#viewers().filter(({ id }) => id !== viewer.id)
    const [before, after] = [formatViewerOf(previous), formatViewerOf(viewer)]
    const cause = this.#plan?.refusalInPlaceOf(before, after, others.map(formatViewerOf), performance.now())
    if (cause !== undefined) throw refusalOf(cause, this.#planned)
  }

  /**
   * Decides again, and tells everybody what has changed.
   * @param greet sends a newcomer the room's state, which must come after the decision and before a refusal
   */
  update(greet?: () => void): void {
    clearTimeout(this.#timer)
    const nowMs = performance.now()
    const viewers = this.#viewers()
    const before = this.#planned
    const planned = this.#plan?.decide(viewers.map(formatViewerOf), nowMs)
    this.#planned = planned
    if (planned?.decoder !== before?.decoder) this.#told = new WeakMap()
    if (planned !== undefined && planned.format !== before?.format) {
      this.#lastFormat = planned.format
      this.#log.info({ format: planned.format, before: before?.format }, 'video format chosen')
      this.#room.runner?.send({ type: 'format', format: planned.format })
    }
    const published = this.#published
    this.#published = JSON.stringify(this.forViewers)
    if (this.#published === published) greet?.()
    else this.#onChange()
    if (planned === undefined) return
    for (const viewer of viewers) this.#tellRefusal(viewer, planned)
    if (Number.isFinite(planned.nextMs)) this.#timer = setTimeout(() => this.update(), planned.nextMs - nowMs + 1)
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
    this.#plan = undefined
  }

  #viewers(): DecodingViewer[] {
    return this.#room.viewers.filter(hasVideo)
  }

  #tellRefusal(viewer: DecodingViewer, planned: PlannedFormat): void {
    const cause = planned.refusals.get(viewer.id)
    // A client without a report may well decode the format, and does not know these codes.
    if (cause === undefined || viewer.decoders === undefined || cause === this.#told.get(viewer)) return
    this.#told.set(viewer, cause)
    const { code, message, hint } = refusalOf(cause, planned)
    this.#log.info({ viewer: viewer.id, code, format: planned.format }, 'viewer cannot decode the video')
    viewer.send({ type: 'error', code, message, hint, final: false })
  }
}

function hasVideo({ traits }: DecodingViewer): boolean {
  return traits?.inputOnly !== true
}

function formatViewerOf({ id, role, decoders }: DecodingViewer): FormatViewer {
  return { id, isPlayer: role === 'player', decoders }
}

function refusalOf(cause: FormatCause | 'CHANGE', { decoder }: PlannedFormat): NestriError {
  return new NestriError(`ERR_FORMAT_${cause}`, { format: DECODER_TITLES[decoder] })
}
