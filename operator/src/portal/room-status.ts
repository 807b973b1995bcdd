// SPDX-License-Identifier: Apache-2.0
// What a session's NestriRoom waits for, in words for its player and for the host. Pure.

import type { RoomStatus, Shortage } from '@nestri/portal'
import { causeText, VIDEO_FORMATS } from '@nestri/protocol'
import type { EndReason, GraphicsView, Step } from '@nestri/protocol/library'
import { offGpuOf } from '@nestri/room'
import { conditionOf } from '../api/conditions.ts'
import type { Condition } from '../api/conditions.ts'
import { adviceForGame, firstUnmet, waitCauseOf } from '../api/obstacles.ts'
import { needsAction } from '../api/reasons.ts'
import type { ReasonOf } from '../api/reasons.ts'
import type { Room } from '../api/room.ts'
import { shortagesOf } from '../api/shortages.ts'

type Conditions = readonly Condition[] | undefined

const ENDS: Partial<Record<string, EndReason>> = {
  UserSuspended: 'host',
  IdleTimeout: 'idle',
  SpectatorTimeout: 'idle',
  MaxDuration: 'time',
  GameQuit: 'quit',
  Preempted: 'host',
  RunnerEnded: 'quit',
} satisfies Record<Exclude<ReasonOf<'Suspended'>, 'NotSuspended' | 'EvictedWhilePaused'>, EndReason>

const REFUSALS: readonly string[] = ['InvalidSpec', 'AdmissionRefused', 'NoImageVolumes']

/** The steps between `node` and `game`. */
const STEPS: Partial<Record<string, Exclude<Step, 'queue'>>> = {
  HomeInUse: 'volume',
  SaveVolumePending: 'volume',
  StorageClassNotFound: 'volume',
  SaveVolumeTerminating: 'volume',
  SaveVolumeInUse: 'volume',
  LibraryPending: 'volume',
  WaitingForRestore: 'volume',
  VolumeOnOtherNode: 'volume',
  OldRunnerOnLostNode: 'volume',
  WaitingForVolumes: 'volume',
  LibraryUnavailable: 'volume',
  SaveVolumeUnavailable: 'volume',
  PodSetupFailed: 'volume',
  HomeLocked: 'volume',
  WaitingForHome: 'volume',
  WaitingForPod: 'image',
  Starting: 'image',
  ImagePullFailed: 'image',
  NotRunnerImage: 'image',
} satisfies Partial<Record<ReasonOf<'PodScheduled' | 'RunnerReady' | 'RelayConnected'>, Step>>

export function statusOf(room: Room): RoomStatus {
  const { gameImage, gameCrashes } = room.status ?? {}
  const build = buildName(gameImage ?? { reference: room.spec.storage.library.image ?? '' })
  const crashes = gameCrashes?.count && { crashes: gameCrashes.count, crashOutput: gameCrashes.lastOutput ?? [] }
  return { ...progressOf(room), ...(build && { build }), ...crashes }
}

/** The tag and the beginning of the digest, as far as the image has them. */
function buildName({ reference = '', digest = reference }: { reference?: string; digest?: string }): string {
  const tag = /:([^:/@]{1,64})[^:/]*$/.exec(reference.replace(/@.*/, ''))?.[1]
  return [tag, /sha256:[\da-f]{12}/.exec(digest)?.[0]].filter(Boolean).join(' ')
}

function progressOf(room: Room): RoomStatus {
  const { conditions, queue, gameStarted, gameOutput, encoder, gpu } = room.status ?? {}
  const reasonOf = (type: string): string => conditionOf(conditions, type)?.reason ?? ''
  const reason = ENDS[reasonOf('Suspended')]
  if (reason !== undefined) return { step: 'ended', reason }
  if (reasonOf('Suspended') === 'EvictedWhilePaused') return { step: 'ready', isEvicted: true }
  if (reasonOf('Ready') === 'Failed' || REFUSALS.includes(reasonOf('PodScheduled')))
    return {
      step: 'ended',
      reason: 'failed',
      ...failureOf(conditions),
      ...(gameOutput && { output: gameOutput }),
    }
  if (reasonOf('Ready') === 'Ready')
    return {
      step: gameStarted === false ? 'game' : 'ready',
      ...graphicsOf(encoder),
      ...(gpu?.resource && { gpuResource: gpu.resource }),
    }
  return waitOf(conditions, queue?.position, shortagesOf(room))
}

function graphicsOf(encoder: NonNullable<Room['status']>['encoder'] = {}): { graphics?: GraphicsView } {
  const { name, type, codec, h264Profile, zeroCopy = false, copyReason, renderer, direct3d, cpuReason } = encoder
  if (name === undefined || type === undefined) return {}
  const format = VIDEO_FORMATS.find((one) => one === (h264Profile === 'high' ? 'h264-high' : codec))
  return {
    graphics: {
      encoder: name,
      encoderType: type,
      ...(format && { format }),
      ...(type === 'hardware' && { zeroCopy }),
      ...(copyReason && { copyReason }),
      ...(encoder.directFrames === true && { directFrames: true }),
      ...(renderer && { renderer }),
      ...offGpuOf(
        renderer,
        encoder.drawing?.filter(({ onGPU }) => !onGPU),
      ),
      ...(direct3d && { direct3d }),
      ...(cpuReason && { cpuReason }),
    },
  }
}

function failureOf(conditions: Conditions): { detail?: string; hint: string } {
  const cause = causeText(waitCauseOf(conditions))
  // The host's page shows the detail of a failure too.
  return { ...(cause && { detail: cause.text.replace(/ Tell the host\.$/, '') }), hint: adviceOf(conditions) }
}

function waitOf(conditions: Conditions, position: number | undefined, shortages: readonly Shortage[]): RoomStatus {
  const { type = '', reason = '' } = firstUnmet(conditions) ?? {}
  const hasNode = conditionOf(conditions, 'PodScheduled')?.status === 'True'
  const { heading, text } = causeText(waitCauseOf(conditions)) ?? {}
  return {
    step: STEPS[reason] ?? (hasNode ? 'game' : 'node'),
    ...(heading && { heading }),
    ...(text && { detail: text }),
    ...((text !== undefined || needsAction(type, reason)) && { hint: adviceOf(conditions) }),
    ...(position !== undefined && { position }),
    ...(shortages.length > 0 && { shortages }),
  }
}

function adviceOf(conditions: Conditions): string {
  return adviceForGame(conditionOf(conditions, 'Ready')?.message ?? '').replace(/^./, (first) => first.toUpperCase())
}
