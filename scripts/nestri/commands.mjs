// SPDX-License-Identifier: Apache-2.0
// What `nestri` can do, for its help, for shells that complete it, and for itself.

/** @type {Record<string, {takes: string, what: string, script: string, before?: string[]}>} */
export const commands = {
  start: {
    takes: '[FILE] [--lan|--internet]',
    what: 'runs a game on this machine and prints links to play it',
    script: 'start.mjs',
  },
  view: { takes: 'LINK', what: 'plays a room in a window, without a browser', script: 'view.mjs' },
  link: {
    takes: '[add|revoke NAME]',
    what: "lists, adds and revokes friends' links",
    script: 'serve.mjs',
    before: ['link'],
  },
  doctor: { takes: '', what: 'shows what draws and encodes on this machine', script: 'doctor.mjs' },
  relay: {
    takes: '[--public]',
    what: 'runs a relay, through which friends can join',
    script: 'serve.mjs',
    before: ['relay'],
  },
  runner: {
    takes: '',
    what: 'runs a game for a relay, configured by environment variables',
    script: 'serve.mjs',
    before: ['runner'],
  },
  up: {
    takes: '[--room FILE]',
    what: 'starts a Kubernetes on this machine, with a room',
    script: 'up.mjs',
    before: ['up'],
  },
  down: { takes: '', what: 'removes it again', script: 'up.mjs', before: ['down'] },
}

const OTHERS = [
  ['uninstall', '', 'removes the files that nestri has made'],
  ['completion', 'bash|zsh|fish', 'prints completions for your shell'],
]

/** The help. */
export function usage() {
  const rows = [...Object.entries(commands).map(([name, { takes, what }]) => [name, takes, what]), ...OTHERS]
  const lines = rows.map(([name, takes, what]) => `  ${`nestri ${name} ${takes}`.trimEnd().padEnd(40)}${what}`)
  return `Self-hosted cloud gaming: play a game on this machine in your browser.

${lines.join('\n')}

nestri COMMAND --help explains more. The first start installs and builds what is missing.`
}

/** Options of \`start\`, which is what most people type. */
const OPTIONS = [
  '--lan',
  '--internet',
  '--relay',
  '--address',
  '--sandbox',
  '--network',
  '--limit',
  '--confirm',
  '--port',
  '--display',
  '--check',
  '--verbose',
  '--help',
]

/**
 * A script that makes a shell complete the commands and room files.
 * @param {string | undefined} shell
 * @returns {string | undefined} undefined = it is not one of those that are known
 */
export function completionFor(shell) {
  const names = [...Object.keys(commands), ...OTHERS.map(([name]) => name)].join(' ')
  const bash = `_nestri() {
  local word=\${COMP_WORDS[COMP_CWORD]}
  if [ "$COMP_CWORD" -eq 1 ]; then COMPREPLY=($(compgen -W '${names}' -- "$word"))
  elif [[ $word == -* ]]; then COMPREPLY=($(compgen -W '${OPTIONS.join(' ')}' -- "$word"))
  else compopt -o filenames; COMPREPLY=($(compgen -f -- "$word")); fi
}
complete -F _nestri nestri`
  const scripts = {
    bash,
    zsh: `autoload -U +X bashcompinit && bashcompinit\n${bash}`,
    fish: [
      `complete -c nestri -n __fish_use_subcommand -f -a '${names}'`,
      ...OPTIONS.map((option) => `complete -c nestri -n '__fish_seen_subcommand_from start' -l ${option.slice(2)}`),
    ].join('\n'),
  }
  return Object.hasOwn(scripts, shell ?? '') ? scripts[shell] : undefined
}
