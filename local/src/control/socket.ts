// SPDX-License-Identifier: Apache-2.0
// How commands reach running launchers: HTTP on one Unix socket each, in a folder that only their user can enter.

import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { constants } from 'node:fs'
import { open, readdir, rm } from 'node:fs/promises'
import type { FileHandle } from 'node:fs/promises'
import { createServer, request } from 'node:http'
import type { IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { json, text } from 'node:stream/consumers'
import type { InviteAnswer } from '@nestri/portal/invites'
import type { MaintenanceState } from '@nestri/portal/maintenance'
import { logFailure, makeFolder, messageOf } from '@nestri/runtime'
import type { Status } from './status.ts'

export interface Answers {
  status: Status
  /** Links by their title. */
  links: Record<string, string[]>
  maintenance: MaintenanceState
  invite: InviteAnswer
}

export type Handlers = { [Q in keyof Answers]: (body: unknown) => Promise<Answers[Q]> }
export type Reply<T> = { kind: Status['kind'] } & ({ answer: T } | { problem: string })

/** Also the answer of a launcher whose release is older than the question. */
export const UNKNOWN_REQUEST = 'unknown request'
const ANSWER_WITHIN_MS = 5_000
const SOCKET_NAME = /^(library|room|relay)-[\da-f]+\.sock$/

/** A socket's path can have 107 bytes, and the data folder's may be longer. */
const pathIn = (folder: FileHandle, name: string): string => `/proc/self/fd/${folder.fd}/${name}`

/** Answers commands until the result is disposed of. Removes the sockets of launchers that have died. */
export async function serveControl(
  dataFolder: string,
  kind: Status['kind'],
  handlers: Handlers,
): Promise<AsyncDisposable> {
  const path = join(dataFolder, 'control')
  await makeFolder(path, { mode: 0o700 })
  await using stack = new AsyncDisposableStack()
  const folder = stack.use(await open(path, constants.O_DIRECTORY))
  // A copy of the data folder may have lost the mode.
  await folder.chmod(0o700)
  await askAll(dataFolder, 'status')
  const server = createServer((asked, response) => {
    const question = asked.url?.slice(1) as keyof Answers
    const answered = Object.hasOwn(handlers, question)
      ? text(asked).then(async (body) => await handlers[question](body === '' ? undefined : JSON.parse(body)))
      : Promise.reject(new Error(UNKNOWN_REQUEST))
    answered.then(
      (answer) => response.end(JSON.stringify({ answer })),
      (error: unknown) => response.end(JSON.stringify({ problem: messageOf(error) })),
    )
  })
  await once(server.listen(pathIn(folder, `${kind}-${randomBytes(4).toString('hex')}.sock`)), 'listening')
  stack.use(server)
  stack.defer(() => server.closeAllConnections())
  return stack.move()
}

/** Asks every launcher that runs on this data folder. One that hangs is reported after 5 s. */
export async function askAll<Q extends keyof Answers>(
  dataFolder: string,
  question: Q,
  body?: object,
): Promise<Reply<Answers[Q]>[]> {
  const path = join(dataFolder, 'control')
  await using folder = await open(path, constants.O_DIRECTORY).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined
    throw error
  })
  if (folder === undefined) return []
  const replies = (await readdir(path)).toSorted().map(async (name): Promise<Reply<Answers[Q]>[]> => {
    const kind = SOCKET_NAME.exec(name)?.[1] as Status['kind'] | undefined
    if (kind === undefined) return []
    const signal = AbortSignal.timeout(ANSWER_WITHIN_MS)
    try {
      const sent = request({
        socketPath: pathIn(folder, name),
        method: 'POST',
        path: `/${question}`,
        agent: false,
        signal,
      })
      const [response] = (await once(sent.end(body && JSON.stringify(body)), 'response')) as [IncomingMessage]
      return [{ ...((await json(response)) as Reply<Answers[Q]>), kind }]
    } catch (error) {
      if (!['ECONNREFUSED', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? ''))
        return [{ kind, problem: signal.aborted ? `no answer within ${ANSWER_WITHIN_MS / 1000} s` : messageOf(error) }]
      await logFailure(rm(join(path, name), { force: true }), 'the socket of an ended launcher was not removed')
      return []
    }
  })
  return (await Promise.all(replies)).flat()
}
