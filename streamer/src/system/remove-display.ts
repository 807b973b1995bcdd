// SPDX-License-Identifier: Apache-2.0
// Removes what a killed X server or compositor leaves in /tmp.

import { readFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'

/** Where X servers keep their sockets. They make it where it is missing. */
export const SOCKETS = '/tmp/.X11-unix'

/** Removes socket and lock of a display whose server is gone, unless another server has taken its number since. */
export async function removeDisplay(number: string): Promise<void> {
  const path = `${SOCKETS}/X${number}`
  const listening = readFileSync('/proc/net/unix', 'latin1').split('\n')
  if (listening.some((line) => line.endsWith(` ${path}`))) return
  await rm(path, { force: true })
  await rm(`/tmp/.X${number}-lock`, { force: true })
}
