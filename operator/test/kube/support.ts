// SPDX-License-Identifier: Apache-2.0
// What the tests against a real API server share.

import { once } from 'node:events'
import { connect as connectTcp, createServer } from 'node:net'
import type { AddressInfo, Socket } from 'node:net'
import { createLogger } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import type { ApiServer } from '@nestri/cluster'
import { fromKubeConfigFiles } from '../../src/kube/kube-config.ts'
import { createKube } from '../../src/kube/kube.ts'
import type { Kube, KubeOptions } from '../../src/kube/kube.ts'

/** Connects as the administrator of `server`, at another address where one is given. */
export async function connect(
  server: ApiServer,
  { at, ...options }: Partial<KubeOptions> & { at?: string } = {},
): Promise<Kube> {
  const access = await fromKubeConfigFiles([await server.kubeconfigFile()])
  return createKube({
    access: at === undefined ? access : { ...access, server: at },
    userAgent: 'nestri-operator/test',
    log: createLogger('test', 'silent'),
    ...options,
  })
}

/** Runs `task` until the returned object is disposed of, and waits for its end. */
export function running(task: (signal: AbortSignal) => Promise<void>): AsyncDisposable {
  const aborter = new AbortController()
  const done = task(aborter.signal)
  return {
    [Symbol.asyncDispose]: async () => {
      aborter.abort(new Error('the test ends'))
      await done
    },
  }
}

/** A log that only passes its messages on. */
export function forwardingLog(notify: (message: string) => void): Logger {
  const pass = (_: object, message: string): void => notify(message)
  const log = { debug: pass, info: pass, warn: pass, error: pass, child: () => log }
  return log as unknown as Logger
}

/** A network path to a server that can be cut and mended. */
export class NetworkPath implements AsyncDisposable {
  readonly #server = createServer((socket) => this.#join(socket))
  readonly #sockets = new Set<Socket>()
  readonly #port: number
  #cut = false

  constructor(server: string) {
    this.#port = Number(new URL(server).port)
  }

  /** Opens it and returns its URL. */
  async open(): Promise<string> {
    this.#server.listen(0, '127.0.0.1')
    await once(this.#server, 'listening')
    return `https://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  cut(): void {
    this.#cut = true
    for (const socket of this.#sockets) socket.destroy()
  }

  mend(): void {
    this.#cut = false
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.cut()
    this.#server.close()
    await once(this.#server, 'close')
  }

  #join(near: Socket): void {
    if (this.#cut) {
      near.destroy()
      return
    }
    const far = connectTcp(this.#port, '127.0.0.1')
    for (const [socket, other] of [
      [near, far],
      [far, near],
    ] as const) {
      this.#sockets.add(socket)
      socket.on('error', () => other.destroy())
      socket.on('close', () => {
        this.#sockets.delete(socket)
        other.destroy()
      })
      socket.pipe(other)
    }
  }
}
