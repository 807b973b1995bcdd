// SPDX-License-Identifier: Apache-2.0
// @ts-check
// The one table of commands. Parsing, help, completion, docs/commands.md and the entry scripts read it.

import {
  CHECK_OPTIONS,
  CLUSTER_OPTIONS,
  COVER_SERVER,
  flag,
  forNamespace,
  help,
  INVITE_OPTIONS,
  LIBRARY_RELAY,
  NAMESPACE_OPTIONS,
  ONLY_CLUSTER,
  PUSH_OPTIONS,
  RELAY_OPTIONS,
  RESULTS_OPTIONS,
  START_OPTIONS,
  text,
  VIEW_OPTIONS,
} from './options.mjs'

/**
 * @typedef {object} Command
 * @property {string} summary follows the command's name
 * @property {readonly string[]} usage what may follow the name; the main help shows the first
 * @property {Readonly<Record<string, import('./options.mjs').Option>>} options
 * @property {Readonly<Record<string, string>>} [operands] help for the words that are not options; without it, none is taken
 * @property {readonly string[]} [verbs] what the first operand can be
 * @property {readonly string[]} [wraps] commands whose name and arguments may end this one's
 * @property {readonly string[]} [notes] paragraphs
 * @property {string} [see] the command that this one undoes, whose options it takes
 * @property {string} [inClone] the same command as an npm script
 * @property {boolean} [allowNegative] whether `--no-NAME` switches an option off
 * @property {number} [usageStatus] exit status after a usage error, where a release has used another than 64
 * @property {readonly string[]} [script] the file in scripts/ that sets it up and runs it, and its first arguments; by default
 *   serve.mjs and the command's name
 * @property {boolean} [needsSetup] it needs a compiler, npm or the window's addon, so the Debian package and the image lack it
 * @property {readonly string[]} [nodeArgs] Node's options for its program
 * @property {string} [program] its main file, without the extension
 * @property {string} [clusterProgram] its main file with --namespace; `kubectl nestri` has only such commands
 */

export const EXIT_USAGE = 64
const EXIT_CONFIG = 78

/** It frees the short-lived buffers of a stream without full collections. A backup saves 35 MiB and a quarter of its CPU time. */
const SMALL_YOUNG_GENERATION = ['--max-semi-space-size=1']

const FOR_SERVICE = 'For a system service, run it with sudo.'
const ON_CLUSTER = 'For a cluster, see docs/cluster-backups.md.'
const RESERVE = text('NAME=N', 'change how much of a disk stays free, such as free-disk=500Mi or free-disk=none')
const JOB_IMAGE = forNamespace('IMAGE', "the image of the pods that open volumes; by default the operator's")
const MAINTENANCE_RIGHTS = `${FOR_SERVICE} On a cluster, it needs the right to run commands in the portal's pod.`
const NEEDS_ROOT = 'It needs root, unless KUBECONFIG names a cluster that you have. It then uses that cluster.'

/** @satisfies {Record<string, Command>} */
export const COMMANDS = {
  start: {
    summary: 'runs a game, or a library of games, and prints its links',
    usage: ['[FILE | FOLDER]'],
    inClone: 'npm start',
    operands: {
      FILE: 'the room (a NestriRoom, see docs/local.md); default examples/local-room.yaml',
      FOLDER: 'a library, where friends sign in and press Play (docs/library.md); try examples/games',
    },
    options: START_OPTIONS,
    notes: [
      'Without a sandbox, a player can do whatever your user can do on this machine. Give such a Play link only to people you trust.',
      "Ctrl-C ends the room and lets the game save; a second Ctrl-C kills it. You can also set the relay's variables (docs/configuration.md).",
    ],
    usageStatus: EXIT_CONFIG,
    script: ['start.mjs'],
    program: 'local/src/main',
  },
  service: {
    summary: 'runs start or relay at boot, with systemd',
    usage: ['install start ...', 'install relay ...', 'uninstall [start | relay]'],
    operands: {
      install: 'writes a unit that runs the command after it, and starts the unit (docs/service.md)',
      uninstall: 'stops the unit and removes it; accounts and saved games stay',
    },
    verbs: ['install', 'uninstall'],
    wraps: ['start', 'relay'],
    options: { user: flag('a unit of your own user, which finds your games and needs no root'), help },
    program: 'cli/src/machine/service-main',
  },
  status: {
    summary: 'shows addresses, health and who plays',
    usage: [''],
    options: { json: flag('print it as JSON'), ...NAMESPACE_OPTIONS, help },
    notes: [
      `It exits with 0 if all is well, 1 if something needs attention, and 3 if no library or service runs. ${FOR_SERVICE}`,
    ],
    program: 'cli/src/machine/status-main',
    clusterProgram: 'cli/src/cluster/status-main',
  },
  'host-link': {
    summary: "prints a new link that signs the library's host in",
    usage: [''],
    options: { help },
    notes: [
      `The link works once, and replaces an unused one. For a room with --service, it prints the room's links. ${FOR_SERVICE}`,
    ],
    program: 'cli/src/machine/host-link-main',
  },
  invite: {
    summary: 'prints a link for a new member of the library, or for testers',
    usage: ['NAME | --game NAME', '--revoke LINK', '--list'],
    operands: { NAME: 'the person, who gets an account and saved games of their own' },
    options: INVITE_OPTIONS,
    notes: [
      'Testers need no account, play one confined game, and keep no saved games (docs/playtests.md).',
      MAINTENANCE_RIGHTS,
    ],
    program: 'cli/src/machine/invite-main',
    clusterProgram: 'cli/src/cluster/invite-main',
  },
  close: {
    summary: 'closes the library for maintenance',
    usage: ['[MESSAGE]'],
    operands: { MESSAGE: 'what everybody reads, up to 200 characters (docs/maintenance.md)' },
    options: {
      minutes: text('N', 'the time that players get to save, from 0 to 60 (default 5)'),
      wait: flag('return only when all sessions have ended and saved'),
      ...NAMESPACE_OPTIONS,
      relay: LIBRARY_RELAY,
      help,
    },
    notes: [`The library stays closed until nestri open, also over a restart. ${MAINTENANCE_RIGHTS}`],
    program: 'cli/src/machine/close-main',
    clusterProgram: 'cli/src/cluster/close-main',
  },
  open: {
    summary: 'opens the library after maintenance',
    usage: [''],
    options: { ...NAMESPACE_OPTIONS, relay: LIBRARY_RELAY, help },
    notes: [`It also cancels a countdown. ${MAINTENANCE_RIGHTS}`],
    program: 'cli/src/machine/open-main',
    clusterProgram: 'cli/src/cluster/open-main',
  },
  backup: {
    summary: 'writes accounts, saved games and keys into one file',
    usage: ['FILE'],
    operands: { FILE: 'a .tar.gz to write, or - for standard output (docs/backups.md)' },
    options: {
      limit: RESERVE,
      ...NAMESPACE_OPTIONS,
      'allow-in-use': {
        type: 'boolean',
        help: 'a home in use is no warning, so the exit status 2 means that something is missing',
      },
      image: JOB_IMAGE,
      help,
    },
    notes: [`The library can keep running. ${FOR_SERVICE}`, ON_CLUSTER],
    nodeArgs: SMALL_YOUNG_GENERATION,
    program: 'cli/src/machine/backup-main',
    clusterProgram: 'cli/src/cluster/backup-main',
  },
  restore: {
    summary: 'checks a backup, and puts it in place',
    usage: ['FILE'],
    operands: { FILE: 'the backup, or - for standard input (docs/backups.md)' },
    options: {
      check: flag('only say whether the backup is whole; it needs no cluster, and the library can keep running'),
      replace: flag('move existing accounts and saved games aside, instead of refusing'),
      limit: RESERVE,
      ...NAMESPACE_OPTIONS,
      home: text('NAME', 'with --namespace: restore only this home, while others play; its present files are kept'),
      'storage-class': forNamespace('NAME', 'the class of the volumes that it creates'),
      image: JOB_IMAGE,
      help,
    },
    notes: [`On one machine, stop the library first. ${FOR_SERVICE}`, ON_CLUSTER],
    nodeArgs: SMALL_YOUNG_GENERATION,
    program: 'cli/src/machine/restore-main',
    clusterProgram: 'cli/src/cluster/restore-main',
  },
  push: {
    summary: "uploads a game's folder as an image, and prints a NestriGame for it",
    usage: ['FOLDER IMAGE'],
    operands: {
      FOLDER: 'a build for Linux or Windows (docs/builds.md)',
      IMAGE: 'such as registry.example.org/studio/racer:42',
    },
    options: PUSH_OPTIONS,
    notes: ['It uses the login of Docker or Podman, and needs neither. Pass its output to kubectl apply -f -.'],
    nodeArgs: ['--use-system-ca'],
    program: 'cli/src/cluster/push-main',
  },
  check: {
    summary: 'plays a game once on a cluster, as a tester gets it',
    usage: ['--game NAME'],
    options: CHECK_OPTIONS,
    notes: ["It exits with 1 and the game's output if the game does not start, shows no picture or crashes."],
    program: 'cli/src/cluster/check-main',
    clusterProgram: 'cli/src/cluster/check-main',
  },
  results: {
    summary: "writes the records of testers' sessions as CSV and files",
    usage: ['[--game NAME]'],
    options: RESULTS_OPTIONS,
    notes: [
      'Testers and their games wrote these files, so treat them as untrusted (docs/playtests.md).',
      MAINTENANCE_RIGHTS,
    ],
    program: 'cli/src/machine/results-main',
    clusterProgram: 'cli/src/cluster/results-main',
  },
  games: {
    summary: "writes a volume's games as a kustomization, for GitOps",
    usage: ['FOLDER --claim NAME', 'FOLDER --collection FILE'],
    operands: { FOLDER: "where this machine has the volume's root (docs/cluster-collections.md)" },
    options: {
      claim: text('NAME', "the volume's PersistentVolumeClaim"),
      collection: text('FILE', 'a NestriCollection with the claim, groups, room and overrides'),
      output: text('FOLDER', 'where to write (default nestri-games)'),
      help,
    },
    program: 'cli/src/cluster/games-main',
  },
  covers: {
    summary: 'fetches covers for the ROMs that have none',
    usage: ['FOLDER'],
    operands: { FOLDER: "a collection, or where this machine has a cluster's volume (docs/covers.md)" },
    options: { server: text('URL', `a mirror, instead of ${COVER_SERVER}`), help },
    notes: [
      'It writes into FOLDER/thumbnails, replaces nothing, and goes on where it stopped. The server learns which games you have.',
      'It lists the games that got no cover. It exits with 1 if it has stopped early or a download has failed.',
    ],
    program: 'cli/src/machine/covers-main',
  },
  link: {
    summary: "lists, adds and revokes friends' links to a room",
    usage: ['[add NAME | revoke NAME]'],
    inClone: 'npm run link',
    operands: {
      'add NAME': 'makes a link for one friend',
      'revoke NAME': 'disconnects who uses it, and those whom they invited',
    },
    verbs: ['list', 'add', 'revoke'],
    options: {
      watch: flag('the link only watches'),
      room: text('ROOM', 'needed if there are several, and on a cluster'),
      ...NAMESPACE_OPTIONS,
      help,
    },
    notes: [
      'Single rooms with --internet, --relay or --public-url have such links (docs/friends.md). A library invites on its page.',
      "With --namespace, it prints the room's link, and needs the right to read the Secret ROOM-invites.",
    ],
    usageStatus: EXIT_CONFIG,
    program: 'cli/src/machine/link-main',
    clusterProgram: 'cli/src/cluster/link-main',
  },
  restart: {
    summary: 'gives a room on a cluster a new runner, and waits until its game runs',
    usage: ['--room ROOM'],
    options: { room: text('ROOM', 'the NestriRoom'), ...ONLY_CLUSTER, help },
    notes: ['The game gets time to save, and links stay valid. It needs the rights to get and patch the room.'],
    program: 'cli/src/cluster/restart-main',
    clusterProgram: 'cli/src/cluster/restart-main',
  },
  report: {
    summary: "writes a namespace's status, objects, events and logs into one file",
    usage: ['[FILE]'],
    operands: { FILE: 'by default nestri-report.yaml, or - for standard output' },
    options: { ...ONLY_CLUSTER, help },
    notes: ["It leaves out Secrets, links and people's names (docs/cluster-status.md). The role view is enough."],
    program: 'cli/src/cluster/report-main',
    clusterProgram: 'cli/src/cluster/report-main',
  },
  view: {
    summary: 'plays in a window, without a browser',
    usage: ["['LINK' | ADDRESS]"],
    inClone: 'npm run view',
    operands: { LINK: 'of a room; without one, it waits for a link on the clipboard', ADDRESS: 'of a library' },
    options: VIEW_OPTIONS,
    allowNegative: true,
    notes: ['In the window, Ctrl+Alt+Q gives mouse and keyboard back, and Ctrl+Alt+H lists the other shortcuts.'],
    needsSetup: true,
    script: ['view.mjs'],
    program: 'view/src/main',
  },
  doctor: {
    summary: 'shows what draws and encodes on this machine',
    usage: [''],
    inClone: 'npm run doctor',
    options: {
      report: flag(
        "examine the driver, run the trial and the encoder steps, draw a game's frames and play a room for some seconds; it ends with one verdict, and exits with 1 if a step fails or a room would be on the CPU",
      ),
      'test-encoders': flag("test the GPU's encoders step by step, in up to a minute each"),
      json: flag('print everything that it found, for a bug report'),
      ...NAMESPACE_OPTIONS,
      help,
    },
    notes: [
      "It also says how to fix what does not work. In a runner's image, run it as docker run IMAGE --doctor.",
      "With --namespace, it runs the report in a room's pod, for each vendor of GPUs that the cluster offers. It displaces no player, and needs the rights of the cluster's administrator (docs/gpu.md).",
    ],
    script: ['doctor.mjs'],
    program: 'streamer/src/runner/main',
    clusterProgram: 'cli/src/cluster/doctor-main',
  },
  relay: {
    summary: 'runs a relay, through which friends can join',
    usage: ['[--public]', '--add-home NAME', '--remove-home NAME'],
    inClone: 'npm run relay',
    options: RELAY_OPTIONS,
    notes: [
      'A site is a machine that streams games through this relay, and its relay key is the secret that admits it (docs/friends.md). The options --add-home and --remove-home manage sites.',
      'Without options, nestri relay takes its settings from environment variables (docs/configuration.md).',
    ],
    usageStatus: EXIT_CONFIG,
    program: 'local/src/relay-main',
  },
  runner: {
    summary: 'runs a game for a relay elsewhere',
    usage: [''],
    options: { help },
    notes: [
      'It takes its settings from environment variables, and ignores other arguments. docs/configuration.md lists them, docs/docker.md has an example.',
    ],
    nodeArgs: SMALL_YOUNG_GENERATION,
    program: 'streamer/src/runner/main',
  },
  up: {
    summary: 'starts a Kubernetes on this machine, with a room',
    usage: ['[--room FILE]'],
    inClone: 'npm run up',
    options: CLUSTER_OPTIONS,
    notes: [
      'It builds the images, installs the chart, a relay, a room and the library of examples/games, and prints their links. It is safe to run again: what is there is kept, and what has changed is updated.',
      NEEDS_ROOT,
    ],
    needsSetup: true,
    script: ['up.mjs', 'up'],
  },
  down: {
    summary: 'removes what up has made',
    usage: [''],
    inClone: 'npm run down',
    options: CLUSTER_OPTIONS,
    notes: [NEEDS_ROOT],
    see: 'up',
    needsSetup: true,
    script: ['up.mjs', 'down'],
  },
  uninstall: {
    summary: 'removes the files that nestri can make again',
    usage: [''],
    options: { 'keep-cache': flag('keep what was downloaded and compiled'), help },
    notes: [
      "It removes the copy of the programs, everything built for them, the certificate for --lan and the sign-ins of nestri view. Saved games, accounts, links, keys and other people's files stay, and are listed.",
    ],
    needsSetup: true,
  },
  completion: {
    summary: 'prints completions for your shell',
    usage: ['SHELL'],
    operands: { SHELL: 'bash, zsh or fish' },
    verbs: ['bash', 'zsh', 'fish'],
    options: { help },
  },
}

/** @typedef {keyof typeof COMMANDS} CommandName */

export const COMMAND_NAMES = /** @type {CommandName[]} */ (Object.keys(COMMANDS))
/** The commands that work from programs that were built ahead. */
export const BUILT_COMMANDS = COMMAND_NAMES.filter((name) => !commandOf(name).needsSetup)

/**
 * @param {string} word
 * @returns {word is CommandName}
 */
export function isCommand(word) {
  return Object.hasOwn(COMMANDS, word)
}

/**
 * A command with the type that all commands share.
 * @param {CommandName} name
 * @returns {Command}
 */
export function commandOf(name) {
  return COMMANDS[name]
}
