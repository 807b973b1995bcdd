// SPDX-License-Identifier: Apache-2.0
// Runs the steps of the encoder test (../scenario) in the encoder process, with one loopback for each rendition.

import { CommandError } from '@nestri/native'
import type { VideoCodec } from '@nestri/protocol'
import type { NativeAddon, ProbeResult } from '../addon/addon.ts'
import type { LoopbackResult, LoopbackStep, NativeLoopback } from '../addon/loopback.ts'
import { type Candidate, firstWorking, listCandidates } from '../pipeline/choose.ts'
import { describeEncoder, describeSecondEncoder } from '../pipeline/describe.ts'
import type { VideoSettings } from '../pipeline/settings.ts'
import { AV1_CAPS } from '../pipeline/software-encoders.ts'
import type { SessionRequest } from './contract.ts'

/** Only software decoders: a card's own could hide the mistakes of its encoder. */
const DECODERS: Readonly<Record<VideoCodec, { parser: string; elements: readonly string[] }>> = {
  h264: {
    parser: 'video/x-h264,stream-format=byte-stream,alignment=au ! h264parse',
    elements: ['avdec_h264', 'openh264dec'],
  },
  h265: {
    parser: 'video/x-h265,stream-format=byte-stream,alignment=au ! h265parse',
    elements: ['avdec_h265', 'libde265dec'],
  },
  av1: { parser: `${AV1_CAPS} ! av1parse`, elements: ['dav1ddec', 'av1dec'] },
  vp8: { parser: 'video/x-vp8 ! identity', elements: ['vp8dec'] },
}

type Probe = (candidate: Candidate, video: VideoSettings) => Promise<ProbeResult>

export class Loopbacks {
  readonly #addon: NativeAddon
  readonly #probe: Probe
  readonly #open = new Map<string, NativeLoopback>()
  #chosen: { candidate: Candidate; video: VideoSettings } | undefined

  constructor(addon: NativeAddon, probe: Probe) {
    this.#addon = addon
    this.#probe = probe
  }

  /** @throws {CommandError} with the first failure, if there are encoders but none works */
  async choose({ video, preference }: Pick<SessionRequest, 'video' | 'preference'>): Promise<string> {
    const { candidates } = listCandidates(
      (element) => this.#addon.inspectElement(element),
      preference,
      this.#addon.gstreamerVersion(),
    )
    const { working, failed } = await firstWorking(candidates, async (one) => await this.#probe(one, video))
    const [failure] = failed
    if (working === undefined && failure !== undefined)
      throw new CommandError('ERR_ENCODER_UNAVAILABLE', `${failure.name}: ${failure.reason}`)
    this.#chosen = working && { candidate: working.candidate, video }
    return working?.candidate.name ?? ''
  }

  /** A rendition's first step opens its encoder, and a null step closes it. */
  run(rendition: 'first' | 'second', step: LoopbackStep | null): LoopbackResult | null {
    if (step === null) {
      this.#open.get(rendition)?.close()
      this.#open.delete(rendition)
      return null
    }
    const loopback = this.#open.get(rendition) ?? this.#create(rendition, step.bitrateKbps)
    this.#open.set(rendition, loopback)
    return loopback.run(step)
  }

  #create(rendition: 'first' | 'second', bitrateKbps: number): NativeLoopback {
    if (this.#chosen === undefined) throw new CommandError('not-started', 'no encoder was chosen')
    const { candidate, video } = this.#chosen
    const { parser, elements } = DECODERS[candidate.record.codec]
    const decoder = elements.find((element) => this.#addon.hasElement(element))
    if (decoder === undefined)
      throw new CommandError('ERR_PLUGIN', `the test needs GStreamer's decoder ${elements.join(' or ')}`)
    const settings = { ...video, bitrateKbps }
    const encoder =
      rendition === 'first' ? describeEncoder(candidate, settings).native : describeSecondEncoder(candidate, settings)
    return this.#addon.openLoopback(
      { ...video, encoder: { ...encoder, payloader: '' } },
      `${parser} name=parser ! ${decoder}`,
    )
  }
}
