// SPDX-License-Identifier: Apache-2.0
// Adds the functions that the pages use and the oldest supported browsers lack. Import it before anything else.

function provide(owner: object, name: string, value: unknown): void {
  if (!(name in owner)) Object.defineProperty(owner, name, { value, writable: true, configurable: true })
}

provide(Array.prototype, 'toSorted', function <T>(this: T[], compare?: (a: T, b: T) => number): T[] {
  return [...this].sort(compare)
})

provide(Array.prototype, 'findLast', function <T>(this: T[], matches: (item: T, at: number, all: T[]) => unknown):
  | T
  | undefined {
  for (let at = this.length - 1; at >= 0; at--) if (matches(this[at] as T, at, this)) return this[at]
  return undefined
})

provide(URL, 'canParse', (url: string, base?: string): boolean => {
  try {
    return new URL(url, base).href !== ''
  } catch {
    return false
  }
})

provide(AbortSignal, 'timeout', (ms: number): AbortSignal => {
  const controller = new AbortController()
  setTimeout(() => controller.abort(new DOMException('The time is up.', 'TimeoutError')), ms)
  return controller.signal
})

provide(AbortSignal.prototype, 'throwIfAborted', function (this: AbortSignal): void {
  if (this.aborted) throw new DOMException('It was cancelled.', 'AbortError')
})
