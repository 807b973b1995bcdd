// SPDX-License-Identifier: Apache-2.0
// Lets `nestri backup` and `nestri restore` open volumes without a node. A proxy in front of the API server plays the
// kubelet: it reports their pods as running, and runs their commands in folders that stand for the volumes.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { ApiServer } from '@nestri/cluster'
import { WebSocketServer } from 'ws'
import type { WebSocket } from 'ws'
import { NESTRI, startCommand } from '../support/cluster/command.ts'
import type { Ended } from '../support/cluster/command.ts'

/** The first byte of each message of `pods/exec`. */
const CHANNEL = { stdin: 0, stdout: 1, stderr: 2, status: 3, close: 255 }

interface VolumePod {
  metadata: { name: string }
  spec: { volumes: [{ persistentVolumeClaim: { claimName: string } }] }
}

/** Runs `nestri ARGS` on the namespace `default`. Each claim's files are in its own folder of `volumes`. */
export async function runOnVolumes(api: ApiServer, volumes: string, ...args: string[]): Promise<Ended> {
  const claims = new Map<string, string>()
  await using server = createServer((request, response) => void forward(api, claims, request, response))
  new WebSocketServer({ server }).on('connection', (socket, { url = '' }) => {
    const { pathname, searchParams } = new URL(url, 'http://proxy')
    const volume = join(volumes, claims.get(pathname.split('/').at(-2) ?? '') ?? '')
    mkdirSync(volume, { recursive: true })
    execute(
      socket,
      searchParams.getAll('command').map((word) => word.replace('cd /volume', `cd ${volume}`)),
    )
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const cluster = { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }
  const kubeconfig = {
    clusters: [{ name: 'proxy', cluster: { ...cluster, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'proxy', user: {} }],
    contexts: [{ name: 'proxy', context: { cluster: 'proxy', user: 'proxy' } }],
    'current-context': 'proxy',
  }
  const KUBECONFIG = join(api.folder, 'proxy.json')
  writeFileSync(KUBECONFIG, JSON.stringify(kubeconfig))
  const options = ['--namespace', 'default', '--image', 'localhost/none:1']
  return await startCommand([...NESTRI, ...args, ...options], { HOME: api.folder, KUBECONFIG })
}

async function forward(
  api: ApiServer,
  claims: Map<string, string>,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { method = 'GET', url = '', headers } = request
  const [body, contentType = ''] = [await text(request), headers['content-type']]
  const answer = await api.request<VolumePod>(method, url, body === '' ? {} : { body, contentType })
  const [path = '', query = ''] = url.split('?')
  if (method === 'POST' && path.endsWith('/pods') && !query.includes('dryRun') && answer.status === 201) {
    const { metadata, spec } = answer.json
    claims.set(metadata.name, spec.volumes[0].persistentVolumeClaim.claimName)
    await api.request('PATCH', `${path}/${metadata.name}/status`, { body: { status: { phase: 'Running' } } })
  }
  response.writeHead(answer.status, { 'content-type': 'application/json' }).end(answer.text)
}

function execute(socket: WebSocket, [program = '', ...args]: readonly string[]): void {
  const child = spawn(program, args)
  const send = (channel: number, data: Buffer): void => socket.send(Buffer.concat([Buffer.of(channel), data]))
  child.stdout.on('data', (data: Buffer) => send(CHANNEL.stdout, data))
  child.stderr.on('data', (data: Buffer) => send(CHANNEL.stderr, data))
  // The command's status tells why it has stopped reading.
  child.stdin.on('error', () => undefined)
  socket.on('message', (message: Buffer) => {
    if (message[0] === CHANNEL.close) child.stdin.end()
    else child.stdin.write(message.subarray(1))
  })
  socket.on('close', () => child.kill())
  child.on('close', (code) => {
    send(CHANNEL.status, Buffer.from(JSON.stringify({ status: code === 0 ? 'Success' : 'Failure' })))
    socket.close()
  })
}
