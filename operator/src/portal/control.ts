// SPDX-License-Identifier: Apache-2.0
// Serves whoever can run a command in the portal's pod: they get the host's link, can invite, and can close and open the
// library. A socket file is all that is open for it.

import { once } from 'node:events'
import { rm } from 'node:fs/promises'
import { createServer, request } from 'node:http'
import type { IncomingMessage } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { json, text } from 'node:stream/consumers'
import { ExitError, messageOf, waitFor } from '@nestri/runtime'

type Question = 'host-link' | 'maintenance' | 'invite'
type Reply = { answer: unknown } | { problem: string }

const SOCKET = join(tmpdir(), 'nestri-portal.sock')
/** The kubelet takes up to two minutes to give a running relay the portal's key. */
export const RELAY_KEY_WITHIN_MS = 150_000

/** Answers commands until the result is disposed of. A handler gets the request's text. */
export async function serveControl(
  handlers: Record<Question, (body: string) => Promise<unknown>>,
): Promise<AsyncDisposable> {
  await rm(SOCKET, { force: true })
  const server = createServer((asked, response) => {
    void text(asked)
      .then(async (body): Promise<Reply> => ({ answer: await handlers[asked.url?.slice(1) as Question](body) }))
      .catch((error: unknown): Reply => ({ problem: messageOf(error) }))
      .then((reply) => response.end(JSON.stringify(reply)))
  })
  await once(server.listen(SOCKET), 'listening')
  return server
}

async function ask(question: Question, body = ''): Promise<Reply> {
  const sent = request({ socketPath: SOCKET, method: 'POST', path: `/${question}`, agent: false })
  try {
    const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage]
    return (await json(response)) as Reply
  } catch {
    return { problem: 'the portal does not run in this container yet' }
  }
}

/** Waits until the library can be reached, and says meanwhile why not. */
export async function printHostLink(): Promise<void> {
  let reason = ''
  const askForLink = async (): Promise<string | undefined> => {
    const reply = await ask('host-link')
    if ('answer' in reply) return String(reply.answer)
    if (reply.problem !== reason) process.stderr.write(`Waiting: ${reply.problem}\n`)
    reason = reply.problem
    return undefined
  }
  const link = await waitFor(askForLink, { what: 'a link', deadlineMs: RELAY_KEY_WITHIN_MS, everyMs: 250 }).catch(
    () => {
      throw new ExitError(1, `There is no link: ${reason}.`)
    },
  )
  process.stdout.write(`${link}\n`)
}

/**
 * Passes on a request of `nestri close`, `open` or `invite`, and prints the portal's answer. Both are JSON.
 * @throws {ExitError} 1 with the portal's reason for a refusal
 */
export async function printAnswer(question: Question, body: string): Promise<void> {
  const reply = await ask(question, body)
  if ('problem' in reply) throw new ExitError(1, `${reply.problem}.`)
  // An answer with a tester's files may take longer than a program waits for its output when it ends.
  await new Promise((resolve) => void process.stdout.write(`${JSON.stringify(reply.answer)}\n`, resolve))
}
