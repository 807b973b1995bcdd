// SPDX-License-Identifier: Apache-2.0
// An opaque folder of a layer hides the game's own folder of that name. Overlayfs marks it with an extended attribute.
// Node has no calls for those, and of the programs that have, only GNU tar is on every machine.

import { HERE } from './folder.ts'
import type { Folder } from './folder.ts'

const ATTRIBUTE = 'user.overlay.opaque'
const OPTIONS = ['--file=-', `--directory=${HERE}`, '--xattrs', `--xattrs-include=${ATTRIBUTE}`]
export const TAR_BLOCK_BYTES = 512

/** A pax record begins with its own length. */
function recordOf(isOpaque: boolean): string {
  return `38 SCHILY.xattr.${ATTRIBUTE}=${isOpaque ? 'y' : 'n'}\n`
}

/** Says for each of the folders below `root` whether it is opaque. */
export async function readOpaque(root: Folder, paths: readonly string[]): Promise<boolean[]> {
  const { Parser } = await import('tar')
  const names = Buffer.from(paths.map((path) => `./${path}\0`).join(''), 'latin1')
  const archive = await root.run('tar', ['--create', ...OPTIONS, '--no-recursion', '--null', '--files-from=-'], names)
  const flags: boolean[] = []
  const parser = new Parser()
  parser.push(archive)
  // The parser drops pax records that it does not know, so we search the bytes before each member's own header.
  for (let start = 0, event = parser.next(); event !== undefined; event = parser.next()) {
    if (event.type === 'entry')
      flags.push(archive.subarray(start, parser.offset - TAR_BLOCK_BYTES).includes(recordOf(true)))
    start = parser.offset
  }
  return flags
}

/** Marks a folder as opaque, or as not opaque. Its mode and owner stay. */
export async function setOpaque(folder: Folder, isOpaque: boolean): Promise<void> {
  const { Header } = await import('tar')
  const record = recordOf(isOpaque)
  folder.allowWriting()
  const { mode, uid, gid, mtime } = folder.stat('.') ?? {}
  // Two headers, the record between them, and two empty blocks at the end.
  const archive = Buffer.alloc(5 * TAR_BLOCK_BYTES)
  new Header({ path: 'pax', type: 'ExtendedHeader', size: record.length }).encode(archive, 0)
  archive.write(record, TAR_BLOCK_BYTES)
  Object.assign(new Header({ path: './', type: 'Directory', size: 0 }), { mode, uid, gid, mtime }).encode(
    archive,
    2 * TAR_BLOCK_BYTES,
  )
  await folder.run('tar', ['--extract', ...OPTIONS], archive)
}
