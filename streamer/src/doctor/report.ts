// SPDX-License-Identifier: Apache-2.0
// What the doctor prints for a person. Pure.

import { type DirectTrial, type GameFrame, gameKindOf } from '@nestri/protocol'
import { formatGpu } from '../gpu/choose-gpu.ts'
import { builtWithoutEncoder, findingsOf, lacksNvidiaDrm, missedFrames } from './findings.ts'
import { limitFindings } from './launcher-limits.ts'
import type { DesktopTrial, MachineInfo } from './machine-info.ts'
import { windowsFindings } from './windows-packages.ts'

/** The whole report. */
export function reportOf(info: MachineInfo): string {
  const findings = findingsOf(info)
  const tasks = builtWithoutEncoder(info) === undefined ? 'and encodes games' : 'games, and has no encoder'
  const sections = [
    ...factSections(info),
    section('What to do', findings.length === 0 ? [`nothing: the GPU draws ${tasks}`] : findings.flatMap(findingLines)),
    ...(info.windows === undefined ? [] : [section('For Windows games', linesOf(windowsFindings(info)))]),
    section('For Steam, Heroic and Lutris', launcherLines(info)),
  ]
  return `${sections.join('\n\n')}\n`
}

/** What was found, without advice. */
export function factSections(info: MachineInfo): string[] {
  const { nvidia, room } = info
  const { frames = [], direct = [] } = room?.taken ?? {}
  return [
    section('Machine', [
      `${info.system}, Linux ${info.kernel}${info.isContainer ? ', in a container' : ''}`,
      info.gstreamer,
    ]),
    section('GPUs', gpuLines(info)),
    ...(nvidia?.files === undefined
      ? []
      : [
          section(`NVIDIA's driver ${nvidia.version}`.trim(), [
            `modeset: ${nvidia.modeset || 'unknown'}`,
            ...nvidia.files,
          ]),
        ]),
    ...(info.room === undefined ? [] : [section('Rooms', roomLines(info.room, info))]),
    ...(frames.length === 0
      ? []
      : [
          section(
            'Frames, drawn as games do',
            frames.map((frame) => frameLine(frame, info)),
          ),
        ]),
    ...(direct.length === 0 ? [] : [section('Frames, handed directly to the encoder', direct.map(directLine))]),
    ...(info.vulkan.length === 0 ? [] : [section('Vulkan', info.vulkan)]),
    section('Encoders', encoderLines(info)),
  ]
}

function frameLine(frame: GameFrame, info: MachineInfo): string {
  const outcome = frame.onGpu ? 'pass' : missedFrames(info).includes(frame) ? 'FAIL' : 'note'
  return `${outcome}  ${gameKindOf(frame).padEnd('32-bit OpenGL'.length)}  ${frame.detail}`
}

function directLine({ api, problem }: DirectTrial): string {
  return problem === ''
    ? `pass  ${api}`
    : `note  ${api} games show their frames through Xvfb, which is slower: ${problem}`
}

export function section(title: string, lines: readonly string[]): string {
  return [title, ...lines.map((line) => `  ${line}`)].join('\n')
}

function launcherLines({ sandbox, limits = {}, isContainer }: MachineInfo): string[] {
  const findings = [
    ...(sandbox === undefined
      ? []
      : [{ problem: `their sandbox is refused: ${sandbox.detail}`, remedy: `${sandbox.remedy}.` }]),
    ...limitFindings(limits, isContainer),
  ]
  return linesOf(findings)
}

function linesOf(findings: ReturnType<typeof findingsOf>): string[] {
  return findings.length === 0 ? ['nothing to do'] : findings.flatMap(findingLines)
}

function gpuLines(info: MachineInfo): string[] {
  const names = info.nvidia?.names?.join(', ') || 'NVIDIA GPU'
  const lines = [...info.gpus.map(gpuLine), ...(lacksNvidiaDrm(info) ? [`${names}: has no render node`] : [])]
  return lines.length === 0 ? ['none'] : lines
}

function roomLines({ renderNode, desktop, failure, renderer, taken }: DesktopTrial, info: MachineInfo): string[] {
  const { gpus, nvidia, encoders } = info
  const withoutEncoder = builtWithoutEncoder(info)
  const gpu = gpus.find((one) => one.renderNode === renderNode)
  const other = nvidia?.hasDevice === true ? 'the NVIDIA card, without a render node' : 'no GPU for drawing'
  return [
    `take ${gpu === undefined ? other : formatGpu(gpu)}${gpus.length > 1 ? ', unless you choose another' : ''}`,
    ...(failure === '' ? [] : [`cannot start ${desktop}: ${failure}`]),
    `are drawn by ${renderer === 'software' ? 'the CPU' : renderer}, on ${taken?.desktop ?? desktop}`,
    ...(withoutEncoder === undefined ? [] : [`are encoded by the CPU, because ${withoutEncoder}`]),
    ...(encoders.some(({ type, works }) => type === 'hardware' && works)
      ? ['use zero copy and better formats if the card passes its trial']
      : []),
  ]
}

function gpuLine(gpu: MachineInfo['gpus'][number]): string {
  return `${formatGpu(gpu)}: ${gpu.renderer === '' ? gpu.reason : `draws as ${gpu.renderer}`}`
}

function encoderLines({ encoders, encoderFailure }: MachineInfo): string[] {
  if (encoderFailure !== undefined) return [`unknown: ${encoderFailure}`]
  if (encoders.length === 0) return ['none: the streamer was not built here']
  const isAbsent = ({ reason }: { reason: string }): boolean => reason.endsWith(' is not registered')
  const absent = encoders.filter(isAbsent).length
  const width = Math.max(...encoders.map(({ name }) => name.length))
  return encoders
    .filter((encoder) => !isAbsent(encoder))
    .toSorted((a, b) => Number(b.works) - Number(a.works))
    .map(({ name, works, encodeMs, reason }) => `${name.padEnd(width)}  ${works ? speedText(encodeMs) : reason}`)
    .concat(absent === 0 ? [] : [`${absent} others are not installed, or no driver offers them; --json lists them`])
}

/** The probe times only frames that come out while it waits for them, and reports 0 if none did. */
function speedText(encodeMs: number): string {
  return encodeMs > 0 ? `works, ${encodeMs.toFixed(1)} ms a frame` : 'works, but delivers its frames too late to time'
}

export function findingLines({ problem, remedy }: ReturnType<typeof findingsOf>[number], index: number): string[] {
  // The name of a file or an element keeps its spelling.
  const sentence = problem.replace(/^[a-z](?=[a-z']* )/, (first) => first.toUpperCase())
  return [`${index + 1}. ${sentence}.`, `   ${remedy}`]
}
