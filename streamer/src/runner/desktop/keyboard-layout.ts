// SPDX-License-Identifier: Apache-2.0
// Splits an XKB name such as `us(intl)` into layout and variant, and gives it to an X server.

import { outputOf } from './output-of.ts'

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
  return (await outputOf('setxkbmap', ['-rules', 'evdev', '-layout', layout, '-variant', variant], env)) !== undefined
}
