// SPDX-License-Identifier: Apache-2.0
// Which desktop a room streams: one that is there already, or one of its own on the GPU that was chosen for it.

import { existsSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { NestriError } from '@nestri/protocol'
import type { DirectApi, Environment, GameFrame, StreamSettings } from '@nestri/protocol'
import { findProgram } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { chooseGpu, formatGpu } from '../gpu/choose-gpu.ts'
import type { DrawingGpu } from '../gpu/choose-gpu.ts'
import { canOpenDevice, findNvidiaDriver, listDriverless, listGpus } from '../gpu/inventory.ts'
import { hasNvidiaLibrary, NVIDIA_GLX } from '../gpu/nvidia-parts.ts'
import { tryRenderNode } from '../gpu/render-trial.ts'
import { explainUnusedGpu } from '../gpu/unused-gpu.ts'
import type { Cards } from '../gpu/unused-gpu.ts'
import { desktopKinds, gameDriverEnv, OFFLOAD, zeroCopyObstacle } from './desktop/desktop-kinds.ts'
import type { DesktopKind } from './desktop/desktop-kinds.ts'
import { layoutSwitcher } from './desktop/keyboard-layout.ts'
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
  /** Why the CPU draws if it does on the first of `kinds`. Empty if the room asks for that, or there is no GPU. */
  reason: string
}

/** Chooses the GPU and the desktop of a room, and says what of the wishes cannot be had. */
export async function chooseDesktop(settings: StreamSettings, env: Environment, log: Logger): Promise<ChosenDesktop> {
  const service = serviceEnv(env, { runId: '', folder: '' }, '')
  const nvidia = findNvidiaDriver()
  const lacksNvidiaGraphics = nvidia !== undefined && !hasNvidiaLibrary(NVIDIA_GLX, 64, service)
  const cards: Cards = { gpus: listGpus(), nvidia, lacksNvidiaGraphics, driverless: listDriverless(), accessOf }
  const { gpu, notes } = await chooseGpu(
    cards.gpus,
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
  // Without a GPU, the reason is the one warning.
  logNotes(notes, cards, gpu !== undefined || settings.softwareRender ? 'warn' : 'info', log)
  const { reason, mayOffload } = explainUnusedGpu(cards, settings, notes)
  if (gpu !== undefined) {
    if (mayOffload && !cards.gpus.some(({ vendor }) => vendor === 'nvidia'))
      log.warn(`${formatGpu(gpu)} is used: ${reason}`)
    return { kinds, gpu, reason: note }
  }
  if (settings.softwareRender) return { kinds, reason: '' }
  if (!mayOffload || capture === 'wayland') return { kinds, reason }
  return { kinds: [OFFLOAD, ...kinds], reason }
}

/** A container is not warned of the host's other cards, which it sees in sysfs. */
function logNotes(notes: readonly string[], { gpus }: Cards, level: 'info' | 'warn', log: Logger): void {
  const foreign = gpus.filter(({ renderNode }) => accessOf(renderNode) === 'missing').map(formatGpu)
  for (const note of notes) log[foreign.some((name) => note.startsWith(name)) ? 'info' : level](note)
}

/** The limit of `EncoderInfo.rendererReason`. */
const MAX_REASON_CHARS = 500

/** What draws a room's own desktop, as in `EncoderInfo`. */
export interface Drawing {
  renderer: string
  rendererReason?: string
  drawing?: GameFrame[]
  zeroCopyObstacle?: string
  /** For the game alone; see `gameDriverEnv`. */
  driverEnv: Offers
  /** The APIs whose games may hand their frames directly to the encoder, because they have passed that trial. */
  directApis: readonly DirectApi[]
}

/** Combines what a started desktop reports with what was known before. */
export function drawingOf(chosen: ChosenDesktop, renderer: string, ofDesktop?: string, kind?: DesktopKind): Drawing {
  const reason = [chosen.reason, ofDesktop].filter(Boolean).join('; ')
  const drawing = kind?.trial?.frames ?? []
  const obstacle = kind && zeroCopyObstacle(kind)
  return {
    renderer,
    driverEnv: gameDriverEnv(kind),
    directApis: (kind?.trial?.direct ?? []).filter(({ problem }) => problem === '').map(({ api }) => api),
    ...(renderer === 'software' && reason !== '' && { rendererReason: reason.slice(0, MAX_REASON_CHARS) }),
    ...(drawing.length > 0 && { drawing }),
    ...(obstacle && { zeroCopyObstacle: obstacle }),
  }
}

function accessOf(renderNode: string): ReturnType<Cards['accessOf']> {
  if (canOpenDevice(renderNode)) return 'open'
  return existsSync(renderNode) ? 'denied' : 'missing'
}

/** Undefined on somebody's own desktop, and on Wayland, where the encoder's virtual keyboard brings the layout. */
export function ownLayoutSwitcher(
  settings: StreamSettings,
  env: Readonly<Record<string, string>>,
  log: Logger,
  isNewDesktop: boolean,
): ((name: string) => Promise<void>) | undefined {
  const isOwnX11 = existingDesktop(settings) === undefined && 'DISPLAY' in env && !('WAYLAND_DISPLAY' in env)
  return isOwnX11 ? layoutSwitcher(env, log, isNewDesktop ? settings.keyboardLayout : undefined) : undefined
}
