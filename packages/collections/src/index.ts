// SPDX-License-Identifier: Apache-2.0
// Finds ROMs with their titles, covers, discs and BIOS files, on one machine and in a cluster's volume.

export { takeBreak } from './read/breaks.ts'
export { existing, filesIn, firstExisting, imagesAmong, readList, readSmall } from './read/files.ts'
export { flatpakProblem, Scan } from './read/scan.ts'
export type { Found, Places } from './read/scan.ts'
export { descriptionText, titleText } from './read/text.ts'
export { readXml } from './read/xml.ts'
export { coreName } from './roms/cores.ts'
export type { Emulator } from './roms/emulators.ts'
export { findRoms } from './roms/find-roms.ts'
export type { RomFindings } from './roms/find-roms.ts'
export { fileOf, memberOf, Rom } from './roms/rom.ts'
