// SPDX-License-Identifier: Apache-2.0
// What every kind of desktop is started with.

import type { Resolution, StreamSettings } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import type { SharedScreen } from '../../stream/shared-screen.ts'
import type { DesktopKind } from './desktop-kinds.ts'

export interface DesktopOptions {
  /** The desktop takes its size from it, and reports its viewport there. */
  screen: SharedScreen
  /** Decides which display modes games are offered. */
  flavor?: StreamSettings['flavor']
  resolution: Resolution
  framerateFps: number
  /** 0 = chosen from the frame rate. */
  refreshRateHz: number
  /** Whether the screen may take other shapes than `resolution`. */
  followPlayer: boolean
  /** Layout of its keyboard, as XKB names it. */
  keyboardLayout: string
  /** Whether no program in the room can use OpenGL. */
  needsNoOpenGl?: boolean
  /** The run's private folder. */
  folder: string
  env: Readonly<Record<string, string>>
  /** Called for each X display, so that its socket is removed even if we cannot do it ourselves. */
  onDisplay: (number: string) => void
  /** Called with the renderer: the GPU as its driver names it, or `software`, then with a reason if a GPU is unused. */
  onRenderer: (name: string, reason?: string, kind?: DesktopKind) => void
  log: Logger
}
