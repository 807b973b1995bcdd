// SPDX-License-Identifier: Apache-2.0
// Finds ROMs and PC games with their titles and covers, on one machine and in a cluster's volume.

export { findPcGames } from './pc/find-pc-games.ts'
export type { PcFindings } from './pc/find-pc-games.ts'
export { readIcon } from './pc/icon.ts'
export { asSameGame, identifyPcGames, identityOf, pcFolder, retiredRecord } from './pc/identities.ts'
export { matchFolders, pcRecord } from './pc/match-folders.ts'
export type { PcFolder, PcRecord } from './pc/match-folders.ts'
export { collectPaths, GAME_FILE } from './pc/manifests.ts'
export type { PcEmulator } from './pc/manifests.ts'
export { findStartBatch, listPcPrograms, readPcGame } from './pc/pc-game.ts'
export type { PcGame, PcLaunch } from './pc/pc-game.ts'
export { languageVariables, pcRoom } from './pc/pc-room.ts'
export type { PcChoice, PcRoom } from './pc/pc-room.ts'
export { installerKind, mayBeInstaller, PROGRAM_KINDS, readProgram } from './pc/program.ts'
export type { InstallerKind, ProgramFacts, ProgramKind } from './pc/program.ts'
export { takeBreak } from './read/breaks.ts'
export { existing, filesIn, firstExisting, imagesAmong, readList, readSmall } from './read/files.ts'
export { flatpakProblem, Scan } from './read/scan.ts'
export type { Found, Places } from './read/scan.ts'
export { descriptionText, titleText } from './read/text.ts'
export { readXml } from './read/xml.ts'
export { coreName } from './roms/cores.ts'
export { hasChanged } from './roms/disk.ts'
export type { Stamps } from './roms/disk.ts'
export type { Emulator } from './roms/emulators.ts'
export { findRoms } from './roms/find-roms.ts'
export type { RomFindings } from './roms/find-roms.ts'
export { hasUnknownPlayers, memberOf, Rom, romMultitap, romSeats, romShares, USUAL_SEATS } from './roms/rom.ts'
export { Sampler, shortHash } from './roms/samples.ts'
export type { Content } from './roms/samples.ts'
export { SharedRoms } from './roms/shared-roms.ts'
export type { Approval, Restriction } from './roms/shared-roms.ts'
export { fetchCovers } from './thumbnails/fetch-covers.ts'
export type { CoverResult } from './thumbnails/fetch-covers.ts'
export { readCollection, userThumbnails } from './thumbnails/places.ts'
export { refuseLink } from './thumbnails/store.ts'
export { IMAGE_CORES } from './volume/image-cores.ts'
export { MAX_INVENTORY, MAX_PROBLEMS, PC_SYSTEM, scanRequest, volumeListing, volumeRom } from './volume/listing.ts'
export type {
  ClosedFolders,
  GameFiles,
  InventoryGame,
  ScanRequest,
  VolumeListing,
  VolumeRom,
} from './volume/listing.ts'
export { isRestriction, keysUpFrom, mountedFolders, Overrides, ownPaths, pathKey } from './volume/overrides.ts'
export { scanVolume, unusedLine } from './volume/scan-volume.ts'
export type { VolumeScan } from './volume/scan-volume.ts'
export { MOUNT_PATH, runtimeOf, volumePath, volumeRoom } from './volume/volume-room.ts'
export { fingerprint } from './pc/fingerprint.ts'
