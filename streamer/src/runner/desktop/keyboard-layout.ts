// SPDX-License-Identifier: Apache-2.0
// The name of a keyboard's layout in the two parts that desktops take. Pure.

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
