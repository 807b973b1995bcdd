// SPDX-License-Identifier: Apache-2.0
// `--report`: everything that was tried on a card, and one verdict. Pure.

import { DRAWS_ONLY, formatOfCodec, gameKindOf } from '@nestri/protocol'
import { type EncoderTestReport, formatEncoderTest } from '../scenario/report.ts'
import { findingsOf, missedFrames, unmetChoice } from './findings.ts'
import type { MachineInfo } from './machine-info.ts'
import { ROOM_VIDEO, type RoomTrial } from './play-room.ts'
import { factSections, findingLines, section } from './report.ts'

export interface CardReport {
  /** Nestri's. */
  version: string
  machine: MachineInfo
  room: RoomTrial
  encoders: EncoderTestReport
}

/** Each step that has failed, and each of the card's tasks that the CPU would do, the gravest first. Empty = it passes. */
export function cardFailures(report: CardReport): string[] {
  const { machine, room, encoders } = report
  const choice = unmetChoice(machine)
  if (choice !== undefined) return [choice]
  const { verdict, problem } = room
  const steps = encoders.encoders.flatMap(({ codec, steps: own }) =>
    own
      .filter(({ outcome }) => outcome === 'fail')
      .map(({ title, problems }) => `${codec} fails the step "${title}": ${problems.join('; ')}`),
  )
  const paths = (verdict?.trials ?? []).flatMap(({ format, zeroCopy, excluded, problem: own }) => {
    const cause = excluded === undefined ? own : `${excluded.names[0]}: ${excluded.problem}`
    return cause === '' ? [] : [`${format}${zeroCopy ? ' with zero copy' : ''} fails its trial: ${cause}`]
  })
  const { drawing } = verdict ?? {}
  const hasFallback = drawing !== undefined && drawing.renderer !== 'software' && drawing.problem !== ''
  return [
    ...onCpu(report),
    ...(problem === '' ? [] : [`the room does not play: ${problem}`]),
    ...paths,
    ...steps,
    ...(drawing?.direct ?? [])
      .filter((trial) => trial.problem !== '')
      .map((trial) => `direct frames of ${trial.api} games fail their trial: ${trial.problem}`),
    ...(hasFallback ? [`rooms fall back to ${drawing.desktop}, because ${drawing.problem}`] : []),
    ...missedFrames(machine).map((frame) => `${gameKindOf(frame)} games do not reach the GPU: ${frame.detail}`),
    ...(verdict?.isInconclusive ? ['the trial is incomplete: the CPU was busy, or no encoder session was free'] : []),
  ].map((failure) => failure.replace(/; run nestri doctor.*/, ''))
}

function onCpu({ room: { encoder }, encoders }: CardReport): string[] {
  if (encoder === undefined) return []
  return [
    ...(encoder.type === 'software' && encoders.withoutEncoder === undefined
      ? [`the CPU encodes: ${encoder.fallbackReason || 'a software encoder is named'}`]
      : []),
    ...(encoder.renderer === 'software' ? [`the CPU draws: ${encoder.rendererReason ?? 'no GPU was found'}`] : []),
  ]
}

/** Its last line begins with `Verdict: `. */
export function formatCardReport(report: CardReport): string {
  const { version, machine, room, encoders } = report
  const failures = cardFailures(report)
  const findings = findingsOf(machine).flatMap(findingLines)
  const advice =
    findings.length > 0 ? findings : ['Update the driver. If that does not help, open an issue with this report.']
  const sections = [
    `Nestri ${version}: report on a graphics card`,
    ...factSections(machine),
    formatEncoderTest(encoders).trimEnd(),
    section(`A room at ${ROOM_VIDEO.resolution.widthPx}x${ROOM_VIDEO.resolution.heightPx}`, roomLines(room)),
    ...(failures.length === 0 ? [] : [section('What failed', failures), section('What to do', advice)]),
    `Verdict: ${verdictOf(report, failures)}`,
  ]
  return `${sections.join('\n\n')}\n`
}

function roomLines({ encoder, frames, problem }: RoomTrial): string[] {
  const played = problem === '' ? `pass  ${frames} decoded frames in a row show the game in motion` : `FAIL  ${problem}`
  if (encoder === undefined) return [played]
  const { name, type, codec, h264Profile, copies, directFrames, renderer } = encoder
  const path = copies?.length === 0 ? 'with zero copy' : 'from copied frames'
  return [
    played,
    `drawn by ${renderer === 'software' ? 'the CPU' : renderer}`,
    `encoded by ${name} (${type}) as ${formatOfCodec(codec, h264Profile)}, ${directFrames ? 'with frames directly from the game' : path}`,
  ]
}

function verdictOf({ room: { encoder }, encoders }: CardReport, [first, ...others]: readonly string[]): string {
  if (first === undefined && encoders.withoutEncoder !== undefined)
    return `${DRAWS_ONLY} ${encoders.withoutEncoder}, so ${encoder?.name} encodes on the CPU.`
  if (first === undefined) return `pass. ${encoder?.renderer} draws, and ${encoder?.name} encodes.`
  const works = encoder?.type === 'hardware' && others.length === 0 && encoder.renderer === 'software'
  if (works) return `FAIL, because ${first}. The card's encoder ${encoder.name} has passed.`
  return `FAIL, because ${first}${others.length > 0 ? ` (and ${others.length} more above)` : ''}.`
}
