// SPDX-License-Identifier: Apache-2.0
// The environment of the helper for Wine prefixes.

/** These are the game's variables, not the runner's. */
export function helperEnv(): Record<string, string> {
  return Object.fromEntries(Object.entries(process.env).map(([name, value = '']) => [name, value]))
}
