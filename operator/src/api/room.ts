// SPDX-License-Identifier: Apache-2.0
// NestriRoom as the operator handles it.

import type { NestriRoom } from '@nestri/protocol'
import { resourceType } from '../kube/objects.ts'
import type { KubeObject, ResourceType } from '../kube/objects.ts'

/** A stored room. */
export type Room = NestriRoom & KubeObject
export type RoomStatus = NonNullable<NestriRoom['status']>

/** The resource in the API. */
export const ROOMS: ResourceType<Room> = resourceType('nestri.io/v1alpha1', 'NestriRoom', 'nestrirooms')

/** Phases of a room, for print columns only. */
export type RoomPhase = NonNullable<RoomStatus['phase']>

/** Names of a room's children. The pod's is fixed: the API server itself sees to it that there is at most one runner. */
export const childNames = {
  pod: (room: string): string => `${room}-runner`,
  runnerToken: (room: string): string => `${room}-runner-token`,
  /** It ends like a runner's token, so no room can name it. */
  filesToken: (room: string): string => `${room}-files-runner-token`,
  invites: (room: string): string => `${room}-invites`,
  /** A relay's policy has the relay's name, in which there is no dot. */
  networkPolicy: (room: string): string => `${room}.runner`,
  saves: (room: string): string => `${room}-saves`,
  /** Templates never change: another request is another template. */
  gpuTemplate: (room: string, digest: string): string => `${room}-gpu-${digest}`,
} as const
