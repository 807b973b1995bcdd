// SPDX-License-Identifier: Apache-2.0
// Loads the page's sound worker and attaches it to receivers. If it is missing, the browser gets the sound directly.

// oxlint-disable-next-line import/default -- Vite provides the URL as the default export.
import workerUrl from './sound-worker.ts?worker&url'

/** The longest that a connection waits for the worker. Its script normally arrives before the relay's offer. */
const LOAD_TIMEOUT_MS = 1_000

let loading: Promise<void> | undefined
let running: Worker | undefined

/** Starts the worker once. Resolves when it runs, has failed or takes too long, and never rejects. */
export async function loadSoundWorker(): Promise<void> {
  if (!('RTCRtpScriptTransform' in globalThis)) return
  loading ??= new Promise<void>((resolve, reject) => {
    const worker = new Worker(workerUrl, { type: 'module' })
    worker.onmessage = () => {
      running = worker
      resolve()
    }
    worker.onerror = reject
    setTimeout(resolve, LOAD_TIMEOUT_MS)
  }).catch((error: unknown) => console.info('the sound worker did not load, so sound may lag after a stall', error))
  await loading
}

/**
 * Handles a `track` event; Chromium ignores a transform that is set later. A worker is used only after it has
 * answered, because a transform that nobody reads is silent.
 */
export function attachSoundWorker({ track, receiver }: RTCTrackEvent): void {
  if (track.kind === 'audio' && running !== undefined) receiver.transform ??= new RTCRtpScriptTransform(running)
}
