// SPDX-License-Identifier: Apache-2.0
// Asks whether a component of the node serves.

import { access, readdir } from 'node:fs/promises'
import { get } from 'node:http'
import { get as getSecurely } from 'node:https'
import { connect } from 'node:net'
import { once } from 'node:events'

/** A question that is answered with true, false or an error. */
export type Probe = (signal: AbortSignal) => Promise<boolean>

/** An HTTP endpoint answers 200. Certificates are not checked: it is asked over loopback, and nothing is told to it. */
export function answers(url: string): Probe {
  return async (signal) => {
    const request = url.startsWith('https:')
      ? getSecurely(url, { rejectUnauthorized: false, signal, agent: false })
      : get(url, { signal, agent: false })
    const [response] = (await once(request, 'response')) as [{ statusCode: number; resume: () => void }]
    response.resume()
    return response.statusCode === 200
  }
}

/** Something accepts connections at a socket's path. */
export function listens(path: string): Probe {
  return async (signal) => {
    const socket = connect({ path })
    try {
      await once(socket, 'connect', { signal })
      return true
    } finally {
      socket.destroy()
    }
  }
}

/** A file is there. */
export function exists(path: string): Probe {
  return async () => {
    await access(path)
    return true
  }
}

/** A folder has something whose name begins so. */
export function hasEntry(folder: string, prefix: string): Probe {
  return async () => (await readdir(folder)).some((name) => name.startsWith(prefix))
}
