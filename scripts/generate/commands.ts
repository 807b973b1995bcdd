// SPDX-License-Identifier: Apache-2.0
// Writes docs/commands.md from the table of commands.

import { COMMAND_NAMES, commandOf, EXIT_USAGE, helpRows, usageLines } from '../../cli/command-line/src/index.mjs'
import type { CommandName } from '../../cli/command-line/src/index.mjs'

function markdown(text: string): string {
  return text
    .replaceAll('\n', ' ')
    .replaceAll(/--[a-z][a-z-]*/g, '`$&`')
    .replaceAll(/docs\/([\w-]+\.md)/g, '[$1]($1)')
}

/** The options that choose a cluster. The page explains them once, and each command only names them. */
const CLUSTER_OPTIONS: readonly string[] = ['--namespace NAME', '--context NAME', '--kubeconfig FILE']

const ON_A_CLUSTER = `## On a cluster

Commands that take the *cluster options* act on a cluster instead of this machine if you pass \`--namespace\`. Those
that exist only for a cluster use the context's namespace by default.

| option | meaning |
| --- | --- |
| \`--namespace NAME\`, \`-n NAME\` | the namespace |
| \`--context NAME\` | the kubeconfig's context to use |
| \`--kubeconfig FILE\` | use FILE instead of KUBECONFIG or ~/.kube/config |`

function section(name: CommandName): string[] {
  const { summary, notes = [], see } = commandOf(name)
  // A command with `see` has the options of the other one, as its usage says.
  const all = see === undefined ? helpRows(name).filter(([argument]) => argument !== '--help') : []
  const hasClusterOptions = CLUSTER_OPTIONS.every((option) => all.some(([argument]) => argument === option))
  const rows = all
    .filter(([argument]) => !hasClusterOptions || !CLUSTER_OPTIONS.includes(argument))
    .map(([argument, help]) => `| \`${argument}\` | ${markdown(help)} |`)
  const cluster = hasClusterOptions ? ['It takes [the cluster options](#on-a-cluster).'] : []
  return [
    `## nestri ${name}`,
    ['```', ...usageLines(name), '```'].join('\n'),
    markdown([`It ${summary}.`, ...notes, ...cluster].join(' ')),
    ...(rows.length === 0 ? [] : [['| argument | meaning |', '| --- | --- |', ...rows].join('\n')]),
  ]
}

/** The command reference. */
export function generateCommands(): string {
  const exceptions = COMMAND_NAMES.flatMap((name) => {
    const { usageStatus } = commandOf(name)
    return usageStatus === undefined ? [] : [`${usageStatus} for \`${name}\``]
  })
  const blocks = [
    '<!-- Generated from cli/command-line by npm run generate; do not edit. -->',
    '# Commands',
    '`nestri help COMMAND` prints the same. In a clone, `node scripts/nestri.mjs` stands for `nestri`.',
    `A wrong command line exits with ${EXIT_USAGE} (${exceptions.join(', ')}); \`runner\` and \`doctor\` ignore unknown options. A wrong file or variable exits with 78, a second Ctrl-C with 130, and most other failures with 1.`,
    ON_A_CLUSTER,
    ...COMMAND_NAMES.flatMap(section),
  ]
  return `${blocks.join('\n\n')}\n`
}
