// SPDX-License-Identifier: Apache-2.0
// Game launchers run once for each user. A second start hands its game to the first, which opens it on the host's screen.

import { readdir, readFile, stat } from 'node:fs/promises'

const LAUNCHERS = {
  Steam: /^steam:|(^|\/)steam$|^com\.valvesoftware\.Steam$/,
  Lutris: /^lutris:|(^|\/)lutris$|^net\.lutris\.Lutris$/,
  Heroic: /^heroic:|(^|\/)heroic$|^com\.heroicgameslauncher\.hgl$/,
}

export function launcherOf(command: readonly string[]): string | undefined {
  return Object.entries(LAUNCHERS).find(([, pattern]) => command.some((word) => pattern.test(word)))?.[0]
}

/** The launcher that the command needs, if this user already runs it outside our rooms. */
export async function runningLauncher(command: readonly string[]): Promise<string | undefined> {
  const launcher = launcherOf(command)
  if (launcher === undefined) return undefined
  const isIt = async (folder: string): Promise<boolean> =>
    (await readFile(`${folder}/comm`, 'utf8')).trim() === launcher.toLowerCase() &&
    (await stat(folder)).uid === process.getuid?.() &&
    !(await readFile(`${folder}/environ`, 'latin1')).includes('NESTRI_RUN_ID=')
  for (const pid of await readdir('/proc'))
    if (/^\d+$/.test(pid) && (await isIt(`/proc/${pid}`).catch(() => false))) return launcher
  return undefined
}
