// SPDX-License-Identifier: Apache-2.0
// The screen of a player's machine: an X server whose pixels are read from outside, whatever program has drawn them.

import { execFile } from 'node:child_process'
import { readSync } from 'node:fs'
import { mkdtemp, open, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { CELL_PX, CELLS, CLOCK_ROW, clockAgeMs, decodeRow } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { type Program, startProgram } from '@nestri/testing'
import { baseEnv } from './config.ts'

export const SCREEN = { width: 1280, height: 720 } as const

export interface Screen extends AsyncDisposable {
  server: Program
  /** For whatever a test wants to keep; it goes with the screen. */
  folder: string
  /** Of programs that appear on it. */
  env: Readonly<Record<string, string>>
  /** A line of pixels, each blue, green, red and a spare byte. */
  line: (y: number) => Buffer
  /** The frame clock of a picture that fills it, `scale` times as large as it was drawn. */
  clock: (scale?: number) => number | undefined
  /** Waits for a picture that was drawn after this call. */
  showsNewFrame: (options?: { scale?: number; deadlineMs?: number }) => Promise<void>
  /** Keys and mouse, in the words of xdotool. */
  act: (words: string) => Promise<void>
}

/** With `wayland`, a compositor covers it, and programs know of nothing else. */
export async function openScreen(
  system: 'x11' | 'wayland' = 'x11',
  { showsCursor = false }: { showsCursor?: boolean } = {},
): Promise<Screen> {
  await using stack = new AsyncDisposableStack()
  const folder = await mkdtemp(join(tmpdir(), 'nestri-screen-'))
  stack.defer(async () => await rm(folder, { recursive: true, force: true }))
  const args = [
    '-displayfd',
    '1',
    '-screen',
    '0',
    `${SCREEN.width}x${SCREEN.height}x24`,
    '-fbdir',
    folder,
    '-nolisten',
    'tcp',
    '-noreset',
    ...(showsCursor ? [] : ['-nocursor']),
  ]
  const server = stack.use(startProgram({ name: 'screen', command: 'Xvfb', args }))
  const number = await waitFor(() => server.lines.find((text) => /^\d+$/.test(text)), {
    what: 'a screen',
    deadlineMs: 20_000,
  })
  const x11 = { DISPLAY: `:${number}`, XDG_RUNTIME_DIR: folder }
  const [command = '', ...more] = DESKTOPS[system].command
  const desktop = stack.use(startProgram({ name: command, command, args: more, env: x11 }))
  await waitFor(() => desktop.lines.some((text) => DESKTOPS[system].ready.test(text)), {
    what: command,
    deadlineMs: 20_000,
  })
  const file = stack.use(await open(join(folder, 'Xvfb_screen0')))
  const { size } = await file.stat()
  const line = (y: number, pixels = Buffer.allocUnsafe(4 * SCREEN.width)): Buffer => {
    // They are the end of the file.
    readSync(file.fd, pixels, { position: size - (SCREEN.height - Math.round(y)) * pixels.length })
    return pixels
  }
  // A bench reads it every millisecond.
  const clockLine = Buffer.alloc(4 * SCREEN.width)
  const clock = (scale = 1): number | undefined => {
    const middle = (cell: number): number => Math.round((cell + 0.5) * CELL_PX * scale)
    const pixels = line(middle(CLOCK_ROW), clockLine)
    return decodeRow(Array.from({ length: CELLS }, (_, cell) => pixels.readUInt8(4 * middle(cell) + 1)))
  }
  const opened = stack.move()
  return {
    server,
    folder,
    line,
    clock,
    env: system === 'x11' ? x11 : { WAYLAND_DISPLAY: 'wayland-0', XDG_RUNTIME_DIR: folder },
    showsNewFrame: async ({ scale = 1, deadlineMs = 30_000 } = {}) => {
      const sinceMs = Date.now()
      await waitFor(() => clockAgeMs(clock(scale) ?? Number.NaN, sinceMs) < 0, { what: 'a new picture', deadlineMs })
    },
    act: async (words) =>
      void (await promisify(execFile)('xdotool', words.split(' '), { env: { ...baseEnv(), ...x11 } })),
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}

const DESKTOPS = {
  x11: { command: ['openbox', '--startup', 'echo ready'], ready: /^ready$/ },
  wayland: {
    command: [
      'weston',
      '--no-config',
      '--backend=x11-backend.so',
      '--use-pixman',
      '--shell=kiosk-shell.so',
      '--socket=wayland-0',
      `--width=${SCREEN.width}`,
      `--height=${SCREEN.height}`,
    ],
    ready: /Loading module .*kiosk-shell/,
  },
}
