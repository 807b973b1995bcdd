// SPDX-License-Identifier: Apache-2.0
// Splits an XKB name such as `us(intl)` into layout and variant, and gives it to an X server.

import type { Logger } from '@nestri/runtime'
import { outputOf } from '../../system/output-of.ts'

/** A game that is starting may keep the CPU busy. */
const TIMEOUT_MS = 10_000

export interface LayoutParts {
  layout: string
  /** Empty = the usual one. */
  variant: string
}

/** `us(intl)` is the variant `intl` of `us`. */
export function layoutParts(name: string): LayoutParts {
  const [, layout = 'us', variant = ''] = /^([^(]*)(?:\((.*)\))?$/.exec(name) ?? []
  return { layout, variant }
}

/** Sets the layout of the display in `env`. False if the layout is unknown or the display does not answer. */
export async function setX11Layout(name: string, env: Readonly<Record<string, string>>): Promise<boolean> {
  const { layout, variant } = layoutParts(name)
  // Without -rules, it reads the file that a property of the display names, which a game can set.
  return (
    (await outputOf('setxkbmap', ['-rules', 'evdev', '-layout', layout, '-variant', variant], env, TIMEOUT_MS)) !==
    undefined
  )
}

/**
 * Returns a function that sets layouts in the order of its calls. It logs a failure, and never rejects.
 * @param present the display's layout, if that is known. Setting it again would take CPU time from a starting game.
 */
export function layoutSwitcher(
  env: Readonly<Record<string, string>>,
  log: Logger,
  present?: string,
): (name: string) => Promise<void> {
  let last = Promise.resolve()
  let untouched = present
  return async (name) => {
    if (name === untouched) return
    untouched = undefined
    last = last.then(async () => {
      if (!(await setX11Layout(name, env).catch(() => false))) log.warn(`setxkbmap could not set the layout ${name}`)
    })
    await last
  }
}
