// SPDX-License-Identifier: Apache-2.0
// What a session's NestriRoom waits for, in words for its player. Pure.

import type { RoomStatus } from '@nestri/portal'
import type { EndReason, GraphicsView } from '@nestri/protocol/library'
import { conditionOf } from '../api/conditions.ts'
import type { ReasonOf } from '../api/reasons.ts'
import type { Room } from '../api/room.ts'

const ENDS: Partial<Record<string, EndReason>> = {
  UserSuspended: 'host',
  IdleTimeout: 'idle',
  SpectatorTimeout: 'idle',
  MaxDuration: 'time',
  GameQuit: 'quit',
  Preempted: 'host',
  RunnerEnded: 'quit',
} satisfies Record<Exclude<ReasonOf<'Suspended'>, 'NotSuspended'>, EndReason>

const WAITS: Partial<Record<string, RoomStatus>> = {
  WaitingForGPU: { step: 'node', detail: 'All graphics cards are in use.' },
  NoGPUNode: { step: 'node', detail: 'No machine has the graphics card that this game needs.' },
  Unschedulable: { step: 'node', detail: 'No machine has room for this game yet.' },
  QuotaExceeded: { step: 'node', detail: 'The library has used up its share of the cluster.' },
  HomeInUse: { step: 'volume', detail: 'Your last game is still saving.' },
  SaveVolumePending: { step: 'volume' },
  SaveVolumeTerminating: { step: 'volume' },
  SaveVolumeInUse: { step: 'volume' },
  LibraryPending: { step: 'volume' },
  WaitingForRestore: { step: 'volume', detail: 'Your saved games are being restored from a backup.' },
  VolumeOnOtherNode: {
    step: 'volume',
    detail: 'Your saved games are on a machine that cannot run this game right now. Ask the host.',
  },
  OldRunnerOnLostNode: { step: 'volume', detail: 'Your saved games are held by a machine that does not answer.' },
  HomeLocked: { step: 'volume', detail: 'Your saved games are still held by an earlier game.' },
  ImagePullFailed: { step: 'image', detail: "The game's image cannot be downloaded at the moment." },
} satisfies Partial<Record<ReasonOf<'PodScheduled' | 'RunnerReady'>, RoomStatus>>

/** It names no volume, because DiskFull is also the reason for a full /tmp or node. */
const DISK_FULL = 'The disk is full. You can play again when the host has made space.'

export function statusOf({ status: { conditions, queue, gameStarted, gameOutput, encoder } = {} }: Room): RoomStatus {
  const reasonOf = (type: string): string => conditionOf(conditions, type)?.reason ?? ''
  const reason = ENDS[reasonOf('Suspended')]
  if (reason !== undefined) return { step: 'ended', reason }
  if (reasonOf('Ready') === 'Failed' || ['InvalidSpec', 'AdmissionRefused'].includes(reasonOf('PodScheduled')))
    return {
      step: 'ended',
      reason: 'failed',
      ...(reasonOf('RunnerReady') === 'DiskFull' && { detail: DISK_FULL }),
      hint: conditionOf(conditions, 'Ready')?.message ?? '',
      ...(gameOutput && { output: gameOutput }),
    }
  if (reasonOf('Ready') === 'Ready') return { step: gameStarted === false ? 'game' : 'ready', ...graphicsOf(encoder) }
  return waitOf(reasonOf, queue?.position)
}

function graphicsOf({ name, type, renderer, cpuReason }: NonNullable<Room['status']>['encoder'] = {}): {
  graphics?: GraphicsView
} {
  if (name === undefined || type === undefined) return {}
  return {
    graphics: { encoder: name, encoderType: type, ...(renderer && { renderer }), ...(cpuReason && { cpuReason }) },
  }
}

function waitOf(reasonOf: (type: string) => string, position: number | undefined): RoomStatus {
  const wait = WAITS[reasonOf('PodScheduled')] ?? WAITS[reasonOf('RunnerReady')]
  if (wait !== undefined) return { ...wait, ...(position !== undefined && { position }) }
  if (reasonOf('PodScheduled') !== 'Scheduled') return { step: 'node' }
  return { step: reasonOf('RunnerReady') === 'Running' ? 'game' : 'image' }
}
