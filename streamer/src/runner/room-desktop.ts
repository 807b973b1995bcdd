// SPDX-License-Identifier: Apache-2.0
// Which desktop a room streams: one that is there already, or one of its own on the GPU that was chosen for it.

import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { NestriError } from '@nestri/protocol'
import type { Environment, StreamSettings } from '@nestri/protocol'
import { findProgram } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { chooseGpu } from '../gpu/choose-gpu.ts'
import type { DrawingGpu } from '../gpu/choose-gpu.ts'
import { canOpenDevice, listGpus } from '../gpu/inventory.ts'
import { tryRenderNode } from '../gpu/render-trial.ts'
import { desktopKinds } from './desktop/desktop.ts'
import type { DesktopKind } from './desktop/desktop.ts'
import { serviceEnv } from './environments.ts'
import type { Offers } from './steps/step.ts'
import { openWayland } from './desktop/wayland-client.ts'
import { probeDisplay } from './desktop/x11-probe.ts'

/** The variables of the desktop that is there already and streamed; undefined = the room has one of its own. */
export function existingDesktop({ capture, display, waylandDisplay }: StreamSettings): Offers | undefined {
  if (capture === 'x11' && display !== undefined) return { DISPLAY: display }
  if (capture !== 'wayland' || waylandDisplay === undefined) return undefined
  return { WAYLAND_DISPLAY: waylandDisplay, ...(display === undefined ? {} : { DISPLAY: display }) }
}

/** The existing desktop, where one is streamed. It is looked at once, so that a wrong name is told at the start. */
export async function givenOffers(settings: StreamSettings, env: Environment): Promise<Offers> {
  const { XAUTHORITY: authority, XDG_RUNTIME_DIR: runtimeDir = '' } = env
  const { WAYLAND_DISPLAY: socket, ...x11 } = existingDesktop(settings) ?? {}
  if (socket !== undefined) {
    // Its programs and ours get runtime folders of their own.
    const path = resolve(runtimeDir, socket)
    using _desktop = await openWayland(path)
    return { ...x11, WAYLAND_DISPLAY: path }
  }
  if (x11['DISPLAY'] === undefined) return {}
  using probe = await probeDisplay(x11['DISPLAY'], authority === undefined ? undefined : readFileSync(authority))
  if (!(await probe.canBeSeen())) {
    const detail =
      'it belongs to a Wayland desktop, which cannot be captured through its X server. With labwc, sway or another compositor of wlroots, stream that one: NESTRI_CAPTURE=wayland and WAYLAND_DISPLAY'
    throw new NestriError('ERR_CAPTURE', { source: `X display ${x11['DISPLAY']}`, detail })
  }
  return { ...x11, ...(authority === undefined ? {} : { XAUTHORITY: authority }) }
}

export interface ChosenDesktop {
  /** Desktops to try, the best first. */
  kinds: readonly DesktopKind[]
  /** The GPU that was chosen: it encodes also where it is not to draw. */
  gpu?: DrawingGpu
}

/** Chooses the GPU and the desktop of a room, and says what of the wishes cannot be had. */
export async function chooseDesktop(settings: StreamSettings, env: Environment, log: Logger): Promise<ChosenDesktop> {
  const service = serviceEnv(env, { runId: '', folder: '' }, '')
  const { gpu, notes } = await chooseGpu(
    listGpus(),
    settings,
    async (node) => await tryRenderNode(node, service),
    canOpenDevice,
  )
  if (settings.capture === 'pipewire') {
    log.warn('NESTRI_CAPTURE=pipewire is the same as wayland here: the desktop is captured without PipeWire between')
  }
  const capture = settings.capture === 'pipewire' ? 'wayland' : settings.capture
  const isThere = (program: string): boolean => findProgram(program, service['PATH'] ?? '') !== undefined
  const { kinds, note } = desktopKinds(capture, settings.softwareRender ? undefined : gpu, isThere)
  for (const line of [...notes, ...(note === '' ? [] : [note])]) log.warn(line)
  return gpu === undefined ? { kinds } : { kinds, gpu }
}
