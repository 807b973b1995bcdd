// SPDX-License-Identifier: Apache-2.0
// Stores user preferences in localStorage. If storage is unavailable, they last until the page is closed.

const kept = new Map<string, string>()

export function remembered(key: string): string | undefined {
  try {
    return localStorage.getItem(key) ?? kept.get(key)
  } catch {
    return kept.get(key)
  }
}

export function remember(key: string, value: string): void {
  kept.set(key, value)
  try {
    localStorage.setItem(key, value)
  } catch {
    // It is in `kept`.
  }
}
