// SPDX-License-Identifier: Apache-2.0
// Carries a ROM's battery save over to another core. Only a running core tells the name of its folder, so the save goes
// above the cores' folders, and that ROM is no longer sorted by core.

import { dirname, join } from 'node:path'
import { isRomSave } from '@nestri/protocol/library'
import type { RomRecord } from './rom-records.ts'
import type { RomSaves, SaveFile, Slot } from './rom-saves.ts'

const DS_CORE = /desmume|melonds|noods/
/** DeSmuME appends this and a few numbers to the cartridge's memory. It also reads a save without them. */
const DSV_FOOTER = '|<--Snip above here'

/** The names under which a core may look for a battery save. Those of the Nintendo DS choose their own. */
export function saveSuffixes(core: string, romPath: string): string[] {
  return DS_CORE.test(core) || /\.nds$/i.test(romPath) ? ['.srm', '.sav', '.dsv'] : ['.srm']
}

/** Gives `core` the newest battery save if another core has written it. Every earlier file stays, or is kept as `.old`. */
export function followCore(record: RomRecord, slot: Slot, core: string, saves: RomSaves): void {
  if (core === '' || record.core === core) return
  const all = saves.list(slot)
  const batteries = all.filter(({ path }) => isRomSave(path))
  const [newest] = batteries
  const hasChanged = record.core !== undefined || !batteries.some((save) => mayBeOf(core, save))
  record.core = core
  if (newest === undefined || !hasChanged) return
  const base = join(newest.root, slot.folder, slot.stem)
  // The new core may not understand the format, and start again.
  for (const file of all.filter(({ path }) => dirname(path) === dirname(base)))
    saves.copyFile(file, `${file.path}.${Math.round(file.modifiedMs)}.old`)
  for (const file of all.filter(({ path }) => dirname(path) === dirname(newest.path)))
    saves.copyFile(file, base + file.suffix)
  for (const suffix of saveSuffixes(core, record.path).filter((one) => one !== newest.suffix))
    saves.copyFile(newest, base + suffix, withoutFooter)
  record.isUnsorted = true
}

/** Earlier releases have not recorded the core. Its folder is named much like its file. */
function mayBeOf(core: string, { subfolder, suffix }: SaveFile): boolean {
  const plain = (name: string): string => name.toLowerCase().replaceAll(/[^a-z\d]/g, '')
  return (
    core.includes('desmume') === (suffix === '.dsv') &&
    plain(core).startsWith(plain(subfolder.replace(/\/.*/, '').replace('Beetle', 'mednafen')))
  )
}

function withoutFooter(save: Buffer): Buffer {
  return save.includes(DSV_FOOTER) ? save.subarray(0, save.lastIndexOf(DSV_FOOTER)) : save
}
