// SPDX-License-Identifier: Apache-2.0
// Keeps the screen on. A playing video does that by itself, but a page that is only a gamepad has none.

/** Until `signal` aborts. Does nothing without HTTPS, or if the device refuses in order to save power. */
export function keepAwake(signal: AbortSignal): void {
  if (!('wakeLock' in navigator)) return
  let lock: Promise<WakeLockSentinel | undefined> = Promise.resolve(undefined)
  const renew = async (held: WakeLockSentinel | undefined): Promise<WakeLockSentinel | undefined> =>
    held?.released === false || document.hidden ? held : await navigator.wakeLock.request('screen')
  const request = (): void => {
    lock = lock.then(renew).catch(() => undefined)
  }
  // A hidden page loses its lock, and Safari may grant one only after a touch.
  for (const type of ['visibilitychange', 'pointerup']) document.addEventListener(type, request, { signal })
  signal.addEventListener('abort', () => void lock.then(async (held) => await held?.release()))
  request()
}
