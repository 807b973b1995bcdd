// SPDX-License-Identifier: Apache-2.0
// Desktop integration of `nestri view`: the menu entry, the browser and the folder for screenshots.

import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline/promises'
import { fileURLToPath } from 'node:url'
import { findProgram, replaceFile } from '@nestri/runtime'
import type { ViewConfig } from './config.ts'

const ENTRY = 'nestri-view.desktop'
const SCHEME = 'x-scheme-handler/nestri'

/** As the Desktop Entry Specification has it: arguments are quoted, and then escaped as any string. */
export function desktopEntry(command: readonly string[]): string {
  const quoted = command.map((word) => `"${word.replaceAll(/["`$\\]/g, '\\$&')}"`).join(' ')
  return `[Desktop Entry]
Type=Application
Name=Nestri
Comment=Play a room without a browser
Exec=${quoted.replaceAll('\\', '\\\\').replaceAll('%', '%%')} %u
Icon=input-gaming
Categories=Game;
MimeType=${SCHEME};
StartupWMClass=nestri-view
`
}

/** Returns the file. */
export async function installDesktopEntry({ dataFolder, env }: ViewConfig): Promise<string> {
  const folder = join(dataFolder, 'applications')
  const path = env['PATH'] ?? ''
  // The installed command outlives upgrades. A menu may not have the PATH of a shell, so Node is named too.
  const installed = env['npm_lifecycle_event'] === 'nestri' ? findProgram('nestri', path) : undefined
  const command =
    installed === undefined
      ? [process.execPath, fileURLToPath(new URL('../../scripts/view.mjs', import.meta.url))]
      : [findProgram('node', path) ?? process.execPath, installed, 'view']
  await replaceFile(join(folder, ENTRY), desktopEntry(command))
  spawnSync('xdg-mime', ['default', ENTRY, SCHEME], { env, timeout: 10_000 })
  return join(folder, ENTRY)
}

/** Asks on the terminal, if there is one. True = the browser has the link. */
export async function offerBrowser(href: string, reason: string): Promise<boolean> {
  if (!process.stdin.isTTY) return false
  using terminal = createInterface({ input: process.stdin, output: process.stdout })
  const answer = await terminal.question(`${reason}\nOpen the link in your browser instead? [Y/n] `).catch(() => 'no')
  if (!/^(y|$)/i.test(answer.trim())) return false
  return await once(spawn('xdg-open', [href], { detached: true, stdio: 'ignore' }), 'spawn').then(
    () => true,
    () => false,
  )
}

export function picturesFolder(): string {
  const { status, stdout } = spawnSync('xdg-user-dir', ['PICTURES'], { encoding: 'utf8', timeout: 2_000 })
  return join(status === 0 ? stdout.trim() : join(homedir(), 'Pictures'), 'Nestri')
}
