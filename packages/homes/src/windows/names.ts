// SPDX-License-Identifier: Apache-2.0
// The stored names of a Windows game's files (ADR 48). Homes and games' folders have them, so they must not change.

/** In a home: one Wine prefix for each game. */
export const WINDOWS_GAMES_FOLDER = '.windows-games'
/** In a prefix: the ids of the library's games that have used it. */
export const PREFIX_USERS_FILE = 'nestri-prefix.json'
/** In a game's folder: what its installers have written, as `drive_c` and `REGISTRY_CHANGES`. */
export const SETUP_FOLDER = 'nestri-windows'
/** In a prefix and in `SETUP_FOLDER`: how the machine's and the user's registry differ from what lies below them. */
export const REGISTRY_CHANGES: readonly string[] = ['system.changes.reg', 'user.changes.reg']

/** A game's variable. If it is `1`, the program may overwrite Windows' own files, as installers of runtimes do. */
export const INSTALLING_VARIABLE = 'WINE_INSTALLING'
/** A game's variable: the folder with the template of the `wine` on its PATH. */
export const TEMPLATE_VARIABLE = 'WINE_TEMPLATE'
