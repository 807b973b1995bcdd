// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Finds what a source file imports, exports and names. Patterns are enough for formatted code, and unlike a parser they
// work before the set-up. Pure.

/**
 * @typedef {object} Import
 * @property {string} from the specifier
 * @property {string[] | undefined} names undefined for the whole module
 */

/**
 * @typedef {object} References
 * @property {Import[]} imports without those of types, which change no behaviour
 * @property {Import[]} reexports `names` are the exported ones
 * @property {string[]} declared the values that the file itself exports
 * @property {string[]} paths whatever looks like a path in a string, as in `import()` or a command line
 */

const STATEMENT = /^(import|export) (type )?(?:([\w*, ]*?)(?:\{([^}]*)\})? from )?'([^']+)'/gm
const DECLARATION = /^export (?:abstract |async )?(?:const|let|class|function\*?) (\w+)/gm
const COMMENT = /^\s*(\/\/|\/\*|\* ).*$/gm
const PATH = /(?<=['"`} =]\/?)[\w.@-]+(?:\/[\w.-]+)+|(?<=['"`}]\/?)[\w-]+\.\w+/g

/**
 * @param {string} source TypeScript or JavaScript
 * @returns {References}
 */
export function referencesOf(source) {
  /** @type {Pick<References, 'imports' | 'reexports'>} */
  const { imports, reexports } = { imports: [], reexports: [] }
  for (const [, keyword, isType, whole, list, from = ''] of source.matchAll(STATEMENT)) {
    if (isType) continue
    const values = list
      ?.split(',')
      .map((name) => name.trim())
      .filter((name) => name !== '' && !name.startsWith('type '))
    const names = whole ? undefined : values?.map((name) => name.replace(/ as .*/, ''))
    // A re-export under another name counts as an import, so that no name has to be translated.
    const isPassedOn = keyword === 'export' && !`${whole}${list}`.includes(' as ')
    if (isPassedOn) reexports.push({ from, names })
    else imports.push({ from, names })
  }
  return {
    imports,
    reexports,
    declared: [...source.matchAll(DECLARATION)].map(([, name = '']) => name),
    paths: [...new Set(source.replaceAll(STATEMENT, '').replaceAll(COMMENT, '').match(PATH))],
  }
}
