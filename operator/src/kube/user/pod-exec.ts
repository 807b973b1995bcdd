// SPDX-License-Identifier: Apache-2.0
// Runs a program in a pod through the API server, as `kubectl exec` does (KEP-4006). client-node's Exec has no
// backpressure, so it would hold a large transfer in memory.

import { once } from 'node:events'
import { Agent } from 'node:https'
import { Readable, Writable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { WebSocket } from 'ws'
import type { ClusterAccess } from '../kube-config.ts'
import { resources } from '../objects.ts'
import type { ObjectKey } from '../objects.ts'
import { objectPath } from '../paths.ts'

/** The first byte of each message. */
const CHANNEL = { stdin: 0, stdout: 1, stderr: 2, status: 3, close: 255 }
const HANDSHAKE_MS = 30_000
/** Keeps load balancers from ending a quiet connection. */
const PING_MS = 15_000
/** Long enough for a slow disk to flush a large home. */
const STALLED_MS = 10 * 60_000
const MAX_STDERR_CHARS = 16_384

export interface RemoteProgram extends Disposable {
  stdin: Writable
  /** It has to be read. It also ends if the connection is lost. */
  stdout: Readable
  /** Never rejects. `failure` is undefined after the exit status 0. */
  ended: Promise<{ failure: string | undefined; stderr: string }>
}

/**
 * Starts `command` in a container. Disposing of the result closes the connection.
 * @throws with the server's reason for a refusal
 */
export async function execInPod(
  access: ClusterAccess,
  pod: ObjectKey & { container: string },
  command: readonly string[],
  signal: AbortSignal,
): Promise<RemoteProgram> {
  const query = new URLSearchParams({ container: pod.container, stdin: 'true', stdout: 'true', stderr: 'true' })
  for (const word of command) query.append('command', word)
  const { headers, tls } = await access.credentials()
  signal.throwIfAborted()
  const url = `${access.server}${objectPath(resources.pods, pod)}/exec?${query.toString()}`
  const socket = new WebSocket(url, 'v5.channel.k8s.io', {
    ...tls,
    ...(access.proxyUrl && { agent: new Agent({ proxyEnv: { HTTPS_PROXY: access.proxyUrl } }) }),
    headers,
    handshakeTimeout: HANDSHAKE_MS,
    perMessageDeflate: false,
  })
  const program = attach(socket, signal)
  let refusal = ''
  socket.on('unexpected-response', (_request, response) => {
    void text(response)
      .catch(() => '')
      .then((body) => {
        refusal = statusIn(body).message ?? `status ${response.statusCode}`
        socket.terminate()
      })
  })
  await once(socket, 'open').catch((cause: Error) => {
    throw new Error(`no command can be run in pod ${pod.name}: ${refusal || cause.message}`, { cause })
  })
  return program
}

function attach(socket: WebSocket, signal: AbortSignal): RemoteProgram {
  const close = (): void => socket.terminate()
  const stalled = setTimeout(close, STALLED_MS)
  const pings = setInterval(() => socket.readyState === WebSocket.OPEN && socket.ping(), PING_MS)
  const stdout = new Readable({ read: () => socket.resume() })
  const stdin = new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      stalled.refresh()
      socket.send(Buffer.concat([Buffer.of(CHANNEL.stdin), chunk]), done)
    },
    final: (done) => socket.send(Buffer.of(CHANNEL.close, CHANNEL.stdin), () => done()),
  })
  let [stderr, status] = ['', '']
  socket.on('message', (message: Buffer) => {
    stalled.refresh()
    const [channel, data] = [message[0], message.subarray(1)]
    if (channel === CHANNEL.stdout && data.length > 0 && !stdout.push(data)) socket.pause()
    if (channel === CHANNEL.stderr && stderr.length < MAX_STDERR_CHARS) stderr += data.toString()
    if (channel === CHANNEL.status) status += data.toString()
  })
  // A close follows each error.
  socket.on('error', () => undefined)
  signal.addEventListener('abort', close)
  const ended: RemoteProgram['ended'] = new Promise((resolve) => {
    socket.on('close', () => {
      clearTimeout(stalled)
      clearInterval(pings)
      signal.removeEventListener('abort', close)
      stdout.push(null)
      const { status: outcome, message = 'the connection to the pod was lost' } = statusIn(status)
      resolve({ failure: outcome === 'Success' ? undefined : message, stderr })
    })
  })
  return { stdin, stdout, ended, [Symbol.dispose]: close }
}

/** Reads a metav1.Status. A proxy's page or a lost connection has none. */
function statusIn(json: string): { status?: string; message?: string } {
  try {
    return { ...(JSON.parse(json) as object) }
  } catch {
    return {}
  }
}
