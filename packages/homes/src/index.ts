// SPDX-License-Identifier: Apache-2.0
// A player's home: its lock, its copies and its archives. The launcher, the runner and the operator's job pods share it.

export { Folder } from './files/folder.ts'
export { BESIDE_FOLDER, ORIGINALS_FOLDER, UPLOADS_FOLDER } from './files/rules.ts'
export { type HomePlaces, volumePlaces } from './files/tree.ts'
export * from './identity/adopt.ts'
export * from './jobs.ts'
export { HostCopies } from './layers/host-copies.ts'
export * from './lock/home-claims.ts'
export * from './lock/home-lock.ts'
export { clearMirrors } from './mirror/clear.ts'
export * from './mirror/fill.ts'
export * from './mirror/settings.ts'
export { OF_ONE_ROM, ROM_FILE_SUFFIX, ROM_INDEX_FILE, splitRomPath } from './saves/rom-files.ts'
export * from './session.ts'
export * from './space.ts'
