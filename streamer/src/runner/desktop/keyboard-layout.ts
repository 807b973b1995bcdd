// SPDX-License-Identifier: Apache-2.0
// Splits an XKB name such as `us(intl)` into layout and variant. Pure.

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
