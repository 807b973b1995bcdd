// SPDX-License-Identifier: Apache-2.0
// The XML of the gateway's answers. It has no white space between elements, which would break Android's list. Pure.

/** A list repeats its element. */
export interface Elements {
  readonly [name: string]: string | number | readonly Elements[]
}

const ENTITIES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' }

export function formatXml(elements: Elements, { status, message } = { status: 200, message: 'OK' }): string {
  const root = `<root status_code="${status}" status_message="${escapeText(message)}">${formatElements(elements)}</root>`
  return `<?xml version="1.0" encoding="utf-8"?>${root}`
}

function formatElements(elements: Elements): string {
  return Object.entries(elements)
    .flatMap(([name, value]) => {
      const contents = typeof value === 'object' ? value.map(formatElements) : [escapeText(String(value))]
      return contents.map((content) => `<${name}>${content}</${name}>`)
    })
    .join('')
}

/** XML 1.0 cannot carry most control characters, and one of them in a title would hide the whole list. */
function escapeText(text: string): string {
  return text.replaceAll(/[&<>"\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, (character) => ENTITIES[character] ?? ' ')
}
