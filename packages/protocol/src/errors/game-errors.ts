// SPDX-License-Identifier: Apache-2.0
// The part of the error catalogue (errors.ts) about a room's programs and their folders.

export const gameErrors = {
  ERR_PROGRAM_MISSING: {
    message: 'a program is missing: {problems}',
    hint: 'What helps: {remedy}.',
    retry: false,
  },
  ERR_PROGRAM_EXIT: {
    message: '{program} ended with {status}',
    hint: 'Its last output is above. A game that misses its files may need spec.runner.workingDirectory.',
    retry: true,
  },
  ERR_GAME_FAILED: {
    message: '{cause}',
    hint: '{remedy}.',
    retry: false,
  },
  ERR_WORKING_DIRECTORY: {
    message: 'the working directory {folder} {problem}',
    hint: 'Set spec.runner.workingDirectory (NESTRI_WORKING_DIRECTORY) to the folder of the game, as the room sees it.',
    retry: false,
  },
  ERR_HOME_IN_USE: {
    message: 'the home folder {folder} {problem}',
    hint: 'Only one room at a time can write to a home. End the other room, or give this one a home of its own (docs/saves.md).',
    retry: true,
  },
  ERR_HOME_FULL: {
    message: 'the home volume has only {free} free, so saving could destroy the saved games',
    hint: 'Raise spec.home.size of the NestriGame, or free space on the volume (docs/library-accounts.md).',
    retry: false,
  },
  ERR_WINE_IN_USE: {
    message: 'the Wine prefix {prefix} is in use outside this room, by {programs}',
    hint: 'End that program or its room first, or set spec.storage.home to give this room a Wine prefix of its own (docs/saves.md).',
    retry: false,
  },
  ERR_SANDBOX: {
    message: 'the game cannot create its sandbox: {detail}',
    hint: '{remedy} (docs/steam.md).',
    retry: false,
  },
  ERR_STEAM_RUNNING: {
    message: 'Steam already runs outside this room with the home directory {home}, as {programs}',
    hint: 'Quit Steam first, or set spec.storage.home to give this room a Steam of its own (docs/steam.md).',
    retry: false,
  },
} as const
