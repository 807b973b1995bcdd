// SPDX-License-Identifier: Apache-2.0
// Icons and the logo as inline SVG paths, which need no font and no request.

import { svg } from './dom.ts'

export const STROKES = {
  link: [
    'M10 14a4 4 0 0 0 6 .5l3-3a4 4 0 0 0-5.7-5.700l-1.5 1.5',
    'M14 10a4 4 0 0 0-6-.5l-3 3a4 4 0 0 0 5.7 5.700l1.5-1.5',
  ],
  pad: [
    'M8 8h8a5 5 0 0 1 5 5.500c0 4-3 5.5-5 2.500h-8c-2 3-5 1.5-5-2.500A5 5 0 0 1 8 8Z',
    'M8 10.800v3.4',
    'M6.3 12.500h3.4',
    'M16 11.500v.01',
    'M17.5 13.500v.01',
  ],
  rotate: [
    'M7 3h6a1.5 1.5 0 0 1 1.5 1.500v4',
    'M9 21H5.500A1.5 1.5 0 0 1 4 19.500v-15',
    'M20 11.500v6a1.5 1.5 0 0 1-1.5 1.500H11',
    'm13.5 16.5-2.5 2.5 2.5 2.5',
  ],
  menu: ['M4 7h16', 'M4 12h16', 'M4 17h16'],
  resume: ['M8 5.5v13L18.5 12 8 5.5Z'],
  save: ['M5 4h11l3 3v13H5Z', 'M8 4v5h7V4', 'M8 20v-6h8v6'],
  people: [
    'M9 5a3 3 0 1 0 .01 0',
    'M3 19a6 5 0 0 1 12 0',
    'M15.5 5.400a3 3 0 0 1 0 5.2',
    'M17.5 14.500A5 5 0 0 1 21 19',
  ],
  sliders: ['M4 8h9', 'M17 8h3', 'M15 6a2 2 0 1 0 .01 0', 'M4 16h3', 'M11 16h9', 'M9 14a2 2 0 1 0 .01 0'],
  power: ['M12 3v8', 'M7.2 6.500a7.5 7.5 0 1 0 9.6 0'],
  close: ['m6 6 12 12', 'M18 6 6 18'],
  back: ['m14.5 5-7 7 7 7'],
} as const

export type IconName = keyof typeof STROKES

/** A 24x24 line icon in the text's colour. Decoration only: the control that holds it carries the words. */
export function icon(name: IconName): SVGSVGElement {
  const paths = STROKES[name].map((d) => svg('path', { d }))
  return svg('svg', { viewBox: '0 0 24 24', class: 'icon', 'aria-hidden': 'true' }, ...paths)
}

/** The triangle of the big play button. */
export function playIcon(): SVGSVGElement {
  const triangle = svg('path', {
    d: 'M9 6.800c0-1.2 1.3-1.9 2.3-1.300l8 5.200c.9.6.9 2 0 2.600l-8 5.200c-1 .6-2.3-.1-2.3-1.300Z',
  })
  return svg('svg', { viewBox: '0 0 24 24', class: 'play-icon', 'aria-hidden': 'true' }, triangle)
}

/** A nest with a play mark in it. */
export function logo(): SVGSVGElement {
  return svg(
    'svg',
    { viewBox: '0 0 32 32', class: 'logo', 'aria-hidden': 'true' },
    svg('rect', { width: '32', height: '32', rx: '9', class: 'logo-ground' }),
    svg('path', { d: 'M7 17.500c0 5.2 4 8.5 9 8.500s9-3.3 9-8.5', class: 'logo-line', 'stroke-width': '3' }),
    svg('path', { d: 'M11.6 17c0 2.7 1.9 4.4 4.4 4.400s4.4-1.7 4.4-4.4', class: 'logo-line', 'stroke-width': '2.4' }),
    svg('path', {
      d: 'M13.2 6.700c0-.9 1-1.5 1.8-1l5.4 3.300c.8.5.8 1.6 0 2.100L15 14.400c-.8.5-1.8-.1-1.8-1z',
      class: 'logo-mark',
    }),
  )
}
