// SPDX-License-Identifier: Apache-2.0
// Compares what a command prints with the output that a guide shows for it.

/** Words of a guide that differ on each cluster, and what may stand in their place. */
const VARYING: readonly (readonly [RegExp, string])[] = [
  [/(?<= )\d+s(?= )/g, String.raw`\d[\dms]+`],
  [/192\\\.0\\\.2\\\.10:\d+/g, String.raw`[\d.]+:\d+`],
]

/**
 * Whether `printed` is what the guide shows. A line `…` stands for any number of lines, and `…` within a line for any
 * text of that line. Runs of spaces count as one.
 */
export function isAsShown(printed: string, shown: string): boolean {
  const pattern = linesOf(shown).map((line) => (line === '…' ? String.raw`(?:.*\n)*` : `${patternOf(line)}\n`))
  return new RegExp(`^${pattern.join('')}$`).test(`${linesOf(printed).join('\n')}\n`)
}

function linesOf(text: string): string[] {
  return text
    .trim()
    .split('\n')
    .map((line) => line.trim().replaceAll(/\s+/g, ' '))
}

function patternOf(line: string): string {
  const escaped = line.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`).replaceAll('…', '.*')
  return VARYING.reduce((pattern, [word, any]) => pattern.replaceAll(word, () => any), escaped)
}
