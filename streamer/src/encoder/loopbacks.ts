// SPDX-License-Identifier: Apache-2.0
// Runs the steps of the encoder test (../scenario) and of a card's trial (../trial) in the encoder process, with one
// loopback for each rendition.

import { CommandError } from '@nestri/native'
import type { VideoCodec } from '@nestri/protocol'
import type { NativeAddon, ProbeResult } from '../addon/addon.ts'
import type { LoopbackResult, LoopbackStep, NativeLoopback, PatternResult, PatternStep } from '../addon/loopback.ts'
import type { NativeSource } from '../addon/options.ts'
import { type Candidate, firstWorking, listCandidates } from '../pipeline/choose.ts'
import { describeEncoder, describeSecondEncoder } from '../pipeline/describe.ts'
import type { EncoderPreference, VideoSettings } from '../pipeline/settings.ts'
import { AV1_CAPS } from '../pipeline/software-encoders.ts'
import type { CommandBody, ListedEncoder, SessionRequest } from './contract.ts'

/** Only software decoders: a card's own could hide the mistakes of its encoder. */
const DECODERS: Readonly<Record<VideoCodec, { parser: string; elements: readonly string[]; debianPackage: string }>> = {
  h264: {
    parser: 'video/x-h264,stream-format=byte-stream,alignment=au ! h264parse',
    elements: ['avdec_h264', 'openh264dec'],
    debianPackage: 'gstreamer1.0-libav',
  },
  h265: {
    parser: 'video/x-h265,stream-format=byte-stream,alignment=au ! h265parse',
    elements: ['avdec_h265', 'libde265dec'],
    debianPackage: 'gstreamer1.0-libav',
  },
  av1: {
    parser: `${AV1_CAPS} ! av1parse`,
    elements: ['dav1ddec', 'av1dec'],
    debianPackage: 'gstreamer1.0-plugins-bad',
  },
  vp8: { parser: 'video/x-vp8 ! identity', elements: ['vp8dec'], debianPackage: 'gstreamer1.0-plugins-good' },
}

type Probe = (candidate: Candidate, video: VideoSettings) => Promise<ProbeResult>

export class Loopbacks {
  readonly #addon: NativeAddon
  readonly #probe: Probe
  readonly #open = new Map<string, NativeLoopback>()
  #chosen: { candidate: Candidate; video: VideoSettings; source: NativeSource } | undefined

  constructor(addon: NativeAddon, probe: Probe) {
    this.#addon = addon
    this.#probe = probe
  }

  /** @throws {CommandError} with the first failure, if there are encoders but none works */
  async choose({ video, preference }: Pick<SessionRequest, 'video' | 'preference'>): Promise<string> {
    const candidates = this.#candidates(preference)
    const { working, failed } = await firstWorking(candidates, async (one) => await this.#probe(one, video))
    const [failure] = failed
    if (working === undefined && failure !== undefined)
      throw new CommandError('ERR_ENCODER_UNAVAILABLE', `${failure.name}: ${failure.reason}`)
    this.#chosen = working && { candidate: working.candidate, video, source: { kind: 'test' } }
    return working?.candidate.name ?? ''
  }

  list(preference: EncoderPreference): ListedEncoder[] {
    return this.#candidates(preference).map(({ name, record, path }) => ({
      name,
      element: record.element,
      isZeroCopy: path.from === 'DMABuf',
    }))
  }

  /** Closes the previous encoder. @throws {CommandError} if this one is of no use */
  take({ video, preference, name, compositor }: Extract<CommandBody, { type: 'take-loopback' }>): void {
    this.run('first', null)
    const candidate = this.#candidates(preference).find((one) => one.name === name)
    const unfit = candidate === undefined ? 'is not registered' : describeEncoder(candidate, video).unfit
    if (candidate === undefined || unfit !== '') throw new CommandError('ERR_ENCODER_UNAVAILABLE', `${name} ${unfit}`)
    const gpu = candidate.path.from === 'DMABuf' ? { gpu: preference.gpu.cardPath } : {}
    const source: NativeSource = compositor === '' ? { kind: 'test' } : { kind: 'wayland', display: compositor, ...gpu }
    this.#chosen = { candidate, video, source }
  }

  /** The first step opens the encoder. `run` closes it. */
  runPattern(step: PatternStep): PatternResult {
    return this.#loopback('first').runPattern(step)
  }

  /** A rendition's first step opens its encoder, and a null step closes it. */
  run(rendition: 'first' | 'second', step: LoopbackStep | null): LoopbackResult | null {
    if (step === null) {
      this.#open.get(rendition)?.close()
      this.#open.delete(rendition)
      return null
    }
    return this.#loopback(rendition, step.bitrateKbps).run(step)
  }

  #candidates(preference: EncoderPreference): readonly Candidate[] {
    const version = this.#addon.gstreamerVersion()
    return listCandidates((element) => this.#addon.inspectElement(element), preference, version).candidates
  }

  #loopback(rendition: 'first' | 'second', bitrateKbps?: number): NativeLoopback {
    const loopback = this.#open.get(rendition) ?? this.#create(rendition, bitrateKbps)
    this.#open.set(rendition, loopback)
    return loopback
  }

  #create(rendition: 'first' | 'second', bitrateKbps: number | undefined): NativeLoopback {
    if (this.#chosen === undefined) throw new CommandError('not-started', 'no encoder was chosen')
    const { candidate, video, source } = this.#chosen
    const { parser, elements, debianPackage } = DECODERS[candidate.record.codec]
    const decoder = elements.find((element) => this.#addon.hasElement(element))
    if (decoder === undefined)
      throw new CommandError(
        'ERR_PLUGIN',
        `the test needs GStreamer's decoder ${elements.join(' or ')}; install the package ${debianPackage}`,
      )
    const settings = { ...video, bitrateKbps: bitrateKbps ?? video.bitrateKbps }
    const encoder =
      rendition === 'first' ? describeEncoder(candidate, settings).native : describeSecondEncoder(candidate, settings)
    return this.#addon.openLoopback(
      { ...video, source, encoder: { ...encoder, payloader: '' } },
      `${parser} name=parser ! ${decoder}`,
    )
  }
}
