// SPDX-License-Identifier: Apache-2.0
// Folders that exist only inside a sandbox.

/** The sockets of desktop and sound server. */
export const SOCKET_FOLDER = '/run/nestri'
/** The runner's own files. The game sees this folder empty. */
export const RUNNER_FOLDER = '/run/nestri-runner'
/** Nestri itself. At its real path, a game could replace it through a layer, or by renaming a folder of /tmp. */
export const PROGRAM_FOLDER = '/run/nestri-program'
/** The template of Wine prefixes. */
export const WINE_FOLDER = '/run/nestri-wine'
/** Each is a tmpfs that the game can write. */
export const TEMPORARY_FOLDERS: readonly string[] = ['/tmp', '/var/tmp', '/dev/shm', '/run/user', SOCKET_FOLDER]
