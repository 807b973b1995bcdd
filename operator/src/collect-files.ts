// SPDX-License-Identifier: Apache-2.0
// The sidecar of a tester's pod: it waits until it is stopped, which is after the game, and then sends the game's files to
// the portal (ADR 73).

import { clearMirrors } from '@nestri/homes'
import { collectFiles, isInOwnFolder } from '@nestri/homes/results'
import type { Collected } from '@nestri/homes/results'
import { GATEWAY_SECRET_HEADER, RESULT_FILE_LIMITS, RESULT_PART_BYTES } from '@nestri/protocol/library'
import { PortalClient } from '@nestri/room'
import { messageOf, pause, untilAborted } from '@nestri/runtime'
import type { App } from '@nestri/runtime'
import { COLLECT_SECONDS, COLLECTOR_TOKEN } from './room/children/collector.ts'
import type { CollectorJob } from './room/children/collector.ts'

/** The kubelet would kill it a little later. */
const DEADLINE_MS = (COLLECT_SECONDS - 5) * 1_000
const CLEAR_MS = 10_000
const RETRY_MS = 1_000
/** By this header a relay with a certificate, also one of 0.4.0, knows a program that may reach the portal without TLS. */
const NO_BROWSER = { [GATEWAY_SECRET_HEADER]: '' }

/** Never rejects, so that the pod ends as it would without this container. */
export async function runCollector(jobText: string, { signal, log }: App): Promise<void> {
  const job = JSON.parse(jobText) as CollectorJob
  // oxlint-disable-next-line node/no-process-env -- an argument would show it to whoever may read pods
  const token = process.env[COLLECTOR_TOKEN.variable] ?? ''
  await untilAborted(signal)
  const deadline = AbortSignal.timeout(DEADLINE_MS)
  try {
    if (token === '') throw new Error('the pod has started without its token')
    const collected = await collect(job)
    for (let attempt = 0; ; attempt++) {
      const address = `${job.relayUrls[attempt % job.relayUrls.length]}/`
      try {
        await upload(address, { session: job.session, token }, collected, deadline)
        return log.info({ files: collected.files, note: collected.note }, 'files collected')
      } catch (error) {
        // The portal or a relay pod may be restarting.
        if (deadline.aborted) throw error
        log.warn(`the files are sent again: ${messageOf(error)}`)
        await pause(RETRY_MS, deadline)
      }
    }
  } catch (error) {
    log.warn(`no files are collected: ${messageOf(error)}`)
  }
}

async function collect({ paths, home, mirror, isWindows }: CollectorJob): Promise<Collected> {
  const options = { paths, home, own: mirror === undefined ? undefined : { root: home, path: mirror }, isWindows }
  if (mirror === undefined || !paths.some(isInOwnFolder)) return await collectFiles(options)
  // A runner that was killed has left the build's own files in the mirror.
  const [cleared] = await Promise.allSettled([clearMirrors(home, AbortSignal.timeout(CLEAR_MS))])
  if (cleared.status === 'fulfilled') return await collectFiles(options)
  const rest = await collectFiles({ ...options, paths: paths.filter((path) => !isInOwnFolder(path)) })
  const note = `The game's own folder was too large to search in time. ${rest.note}`.trim()
  return { ...rest, note: note.slice(0, RESULT_FILE_LIMITS.noteChars) }
}

async function upload(
  address: string,
  { session, token }: { session: string; token: string },
  { files, note, content }: Collected,
  signal: AbortSignal,
): Promise<void> {
  const headers = { ...NO_BROWSER, authorization: `Bearer ${session}.${token}` }
  const portal = new PortalClient({ address, headers: () => headers, unreachable: (cause) => cause })
  for (let offset = 0; offset === 0 || offset < content.length; offset += RESULT_PART_BYTES) {
    const data = content.toString('base64', offset, offset + RESULT_PART_BYTES)
    await portal.send('add-result-files', { files, note, offset, data }, signal)
  }
}
