// SPDX-License-Identifier: Apache-2.0
// @ts-check
// The help texts, made from the table.

import { COMMAND_NAMES, commandOf, EXIT_USAGE, isCommand } from './commands.mjs'
import { completionFor } from './completion.mjs'

/** @import {CommandName} from './commands.mjs' */

/** A narrower terminal would break lines inside words. */
const COLUMNS = Math.max(80, Math.min(100, process.stdout.columns || 100))

/**
 * Breaks a text at its spaces.
 * @param {string} text
 * @param {number} indent of every line but the first
 */
export function wrap(text, indent, columns = COLUMNS) {
  const lines = text.match(new RegExp(`\\S.{0,${columns - indent - 1}}(?=\\s|$)|\\S+`, 'g')) ?? []
  return lines.join(`\n${' '.repeat(indent)}`)
}

/** @param {readonly [string, string][]} rows */
function table(rows) {
  const width = Math.max(...rows.map(([left]) => left.length))
  return rows.map(([left, right]) => `  ${left.padEnd(width)}  ${wrap(right, width + 4)}`).join('\n')
}

/**
 * The operands and options of a command, each with its help.
 * @param {CommandName} name
 * @returns {[string, string][]}
 */
export function helpRows(name) {
  const { operands = {}, options } = commandOf(name)
  const rows = Object.entries(operands)
  for (const [option, { value = '', help }] of Object.entries(options)) rows.push([`--${option} ${value}`.trim(), help])
  return rows
}

/**
 * The ways to call a command, one per line.
 * @param {CommandName} name
 * @returns {string[]}
 */
export function usageLines(name) {
  const { usage, see, inClone, options, wraps } = commandOf(name)
  const more = Object.keys(options).length > 1 && wraps === undefined ? '[OPTION ...]' : ''
  const lines = usage.map((words, at) => ['nestri', name, words, at === 0 && more])
  if (inClone !== undefined) lines.push([inClone, '--', usage[0] ?? '', more, ' # in a clone'])
  if (see !== undefined) lines.push(['nestri', see, more, ' # takes the same options'])
  return lines.map((words) => words.filter(Boolean).join(' '))
}

/**
 * What `nestri NAME --help` prints.
 * @param {CommandName} name
 * @returns {string}
 */
export function helpOf(name) {
  const { summary, notes = [] } = commandOf(name)
  const usage = ['Usage:', ...usageLines(name)].join('\n  ')
  return [usage, `It ${summary}.`, table(helpRows(name)), ...notes.map((note) => wrap(note, 0))].join('\n\n')
}

/** @param {readonly CommandName[]} names */
function mainHelp(names) {
  return [
    wrap('Self-hosted cloud gaming: friends play the games of this machine in their browsers.', 0),
    table(names.map((name) => [`nestri ${name} ${commandOf(name).usage[0]}`, commandOf(name).summary])),
    wrap('nestri COMMAND --help explains more. With --lan or --internet, start lets friends in.', 0),
  ].join('\n\n')
}

/** @param {readonly CommandName[]} names */
function pluginHelp(names) {
  return [
    "Self-hosted cloud gaming on Kubernetes. Without --namespace, commands use the context's namespace.",
    table(names.map((name) => [`kubectl nestri ${name} ${commandOf(name).usage[0]}`, commandOf(name).summary])),
    'kubectl nestri COMMAND --help explains more.',
  ].join('\n\n')
}

/**
 * Answers what needs no program: help, version, completion, and an unknown command.
 * @param {readonly string[]} words after `nestri`
 * @param {{version: string, names?: readonly CommandName[], isPlugin?: boolean}} installed `names` are the commands that it has
 * @returns {{text: string, status: number} | {name: CommandName, args: string[]}} the answer, or what to run
 */
export function dispatch([name = 'help', ...args], { version, names = COMMAND_NAMES, isPlugin = false }) {
  const overview = isPlugin ? pluginHelp : mainHelp
  if (['--version', '-v', 'version'].includes(name)) return { text: version, status: 0 }
  if (['--help', '-h', 'help'].includes(name)) {
    const topic = names.find((one) => one === args[0])
    return { text: topic === undefined ? overview(names) : helpOf(topic), status: 0 }
  }
  if (!isCommand(name) || !names.includes(name))
    return { text: `${name} is no command of nestri\n\n${overview(names)}`, status: EXIT_USAGE }
  if (args.includes('--help') || args.includes('-h')) return { text: helpOf(name), status: 0 }
  if (name !== 'completion') return { name, args }
  const text = completionFor(args[0], names)
  return text === undefined
    ? { text: 'nestri completion needs bash, zsh or fish', status: EXIT_USAGE }
    : { text, status: 0 }
}
