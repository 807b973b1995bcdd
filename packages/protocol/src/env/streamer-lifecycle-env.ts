// SPDX-License-Identifier: Apache-2.0
// The runner's variables about its own start and end. They are part of `streamerEnv`.

import { booleanVariable, enumVariable, integerVariable, textVariable } from './env.ts'

export const lifecycleVariables = {
  runId: textVariable({
    name: 'NESTRI_RUN_ID',
    description: 'Marks the run that started the program, so that left-over processes can be found.',
    default: '',
    pattern: /^[A-Za-z0-9_-]{1,64}$/,
    expected: 'at most 64 letters and digits',
  }),
  runDir: textVariable<string | undefined>({
    name: 'NESTRI_RUN_DIR',
    description: 'Private folder for sockets and files of the run. Not set: one under the folder for temporary files.',
    default: undefined,
    expected: 'a path',
  }),
  graceSeconds: integerVariable<number | undefined>({
    name: 'NESTRI_GRACE',
    aliases: ['NESTRI_GRACE_SECONDS'],
    description:
      'How long the game has to save and quit before it is killed. Give its container or pod 5 s more to stop. Not set: 30 s.',
    unit: 's',
    default: undefined,
    min: 0,
    max: 3_600,
  }),
  homeLock: enumVariable({
    name: 'NESTRI_HOME_LOCK',
    since: '0.2.0',
    description: "Whether other runners are kept out of the game's HOME. `auto`: if that is a volume (a mount point).",
    values: ['auto', 'on', 'off'],
    default: 'auto',
  }),
  homeWaitSeconds: integerVariable({
    name: 'NESTRI_HOME_WAIT',
    since: '0.2.0',
    description: 'How long to wait for a home that another runner has locked.',
    unit: 's',
    default: 150,
    min: 0,
    max: 86_400,
  }),
  confine: textVariable({
    name: 'NESTRI_CONFINE',
    since: '0.2.0',
    description: "Set by the launcher's sandbox: the command that confines desktop, sound server and bus.",
    default: '',
    expected: 'words with spaces between them',
  }),
  confineGame: textVariable({
    name: 'NESTRI_CONFINE_GAME',
    since: '0.2.0',
    description: "Set by the launcher's sandbox: the command that confines the game.",
    default: '',
    expected: 'words with spaces between them',
  }),
  terminationLog: textVariable({
    name: 'NESTRI_TERMINATION_LOG',
    description: 'File that gets one sentence about how the runner ended, if it exists and can be written.',
    default: '/dev/termination-log',
    expected: 'a path',
  }),
  parentStdin: booleanVariable({
    name: 'NESTRI_PARENT_STDIN',
    description: 'Ends the program when standard input closes, which its starter keeps open while it lives.',
    default: false,
  }),
}
