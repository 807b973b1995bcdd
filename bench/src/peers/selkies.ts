// SPDX-License-Identifier: Apache-2.0
// Selkies, which streams a desktop to one player: its release from PyPI, on the X server that it brings, with a setting
// for each thing that ours has too. Whatever is not named is as Selkies has it. `selkies session` would also start two
// message buses and a sound server, which the game does not need and which would count against it.

import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pythonWith, startProgram } from '@nestri/e2e'
import type { Program } from '@nestri/e2e'
import { freePorts, waitFor } from '@nestri/runtime'
import { listProcesses, processTree } from '../processes.ts'
import { driverEnv, type OpenRoom, type Work } from './open-room.ts'

const VERSION = '2.3.3'
const READY_MS = 30_000
const RENDER_NODE = '/dev/dri/renderD128'
/** Those of `selkies session`. */
const X_SERVER_ARGS = '-displayfd 1 -nolisten tcp -s 0 -dpms +extension GLX'.split(' ')

/** Installs Selkies once, and returns the folder of its command. */
export async function prepareSelkies(): Promise<string> {
  return await pythonWith(`selkies==${VERSION}`)
}

/** Starts its X server, Selkies and the game. */
export const openSelkies: OpenRoom = async (work) => {
  const { size, game, address = '127.0.0.1', isWebRtc = false } = work
  const bin = await prepareSelkies()
  const card = cardOf(work)
  await using stack = new AsyncDisposableStack()
  const folder = await mkdtemp(join(tmpdir(), 'nestri-selkies-'))
  stack.defer(async () => await rm(folder, { recursive: true, force: true }))
  await mkdir(join(folder, 'Desktop'))
  const programs: Program[] = []
  const start = async (command: string, args: readonly string[], env: Record<string, string>, ready: RegExp) => {
    const own = { HOME: folder, XDG_RUNTIME_DIR: folder, TMPDIR: folder, ...driverEnv(work), ...env }
    const program = startProgram({ name: command, command, args, env: own })
    stack.use(program)
    programs.push(program)
    const line = (): string | undefined => program.lines.find((one) => ready.test(one))
    return await waitFor(line, { what: `${command} to be ready`, deadlineMs: READY_MS }).catch((error: unknown) => {
      throw new Error(`${String(error)}\n${program.lines.slice(-20).join('\n')}`)
    })
  }
  // As our rooms have it; the bench reads the screen there.
  const memory = await mkdtemp('/dev/shm/nestri-selkies-')
  stack.defer(async () => await rm(memory, { recursive: true, force: true }))
  const screen = ['-fbdir', memory, '-screen', '0', `${size.widthPx}x${size.heightPx}x24`, ...card.serverArgs]
  const number = await start(join(bin, '../libexec/selkies/Xvfb'), [...X_SERVER_ARGS, ...screen], {}, /^\d+$/)
  const display = { DISPLAY: `:${number}` }
  const port = await freePorts(1)
  const settings = settingsOf(port, work)
  // Its default STUN and TURN servers are on the Internet, and ICE would wait for them.
  const iceServers = join(folder, 'rtc.json')
  await writeFile(iceServers, JSON.stringify({ iceServers: [] }))
  // In this mode it connects to itself at localhost. Only a bench with a network of its own uses it.
  const mode = isWebRtc ? { SELKIES_RTC_CONFIG_JSON: iceServers, SELKIES_ADDR: '0.0.0.0' } : { SELKIES_ADDR: address }
  const args = [`--mode=${isWebRtc ? 'webrtc' : 'websockets'}`]
  await start(join(bin, 'selkies'), args, { ...display, ...settings, ...mode }, /server running on/)
  await start(game[0] ?? '', game.slice(1), { ...display, ...card.gameEnv }, /./)
  const opened = stack.move()
  return {
    link: `http://${address}:${port}/`,
    spectatorLink: `http://${address}:${port}/#shared`,
    processes: () => {
      const all = listProcesses()
      return programs.flatMap(({ child }) => processTree(all, child.pid ?? 0))
    },
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}

/** What lets the machine's card draw the game: NVIDIA's driver copies frames to any X server, and Mesa's need DRI3. */
function cardOf({ usesCard }: Work): { serverArgs: string[]; gameEnv: Record<string, string> } {
  if (usesCard && existsSync('/dev/nvidiactl'))
    return { serverArgs: [], gameEnv: { __NV_PRIME_RENDER_OFFLOAD: '1', __GLX_VENDOR_LIBRARY_NAME: 'nvidia' } }
  return { serverArgs: usesCard && existsSync(RENDER_NODE) ? ['-glamor', '-dri', RENDER_NODE] : [], gameEnv: {} }
}

/** The same work as our room has: size, rate, bitrate, no sound, no login. */
function settingsOf(port: number, { size, framerateFps, bitrateKbps, usesCard }: Work): Record<string, string> {
  return {
    SELKIES_PORT: String(port),
    SELKIES_ENABLE_BASIC_AUTH: 'false',
    ...(!usesCard && { SELKIES_USE_CPU: 'true' }),
    SELKIES_RATE_CONTROL_MODE: 'cbr',
    SELKIES_FRAMERATE: `${framerateFps}-${framerateFps}`,
    SELKIES_VIDEO_BITRATE: `${bitrateKbps}-${bitrateKbps}`,
    SELKIES_MANUAL_RESOLUTION: 'true',
    SELKIES_MANUAL_WIDTH: String(size.widthPx),
    SELKIES_MANUAL_HEIGHT: String(size.heightPx),
    SELKIES_ENABLE_RESIZE: 'false',
    SELKIES_AUDIO_ENABLED: 'false',
    SELKIES_GAMEPAD_ENABLED: 'false',
    SELKIES_PRINTING_ENABLED: 'false',
    SELKIES_UI_SHOW_SIDEBAR: 'false',
  }
}
