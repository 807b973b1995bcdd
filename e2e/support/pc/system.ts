// SPDX-License-Identifier: Apache-2.0
// Debian 13 as the machine of an ordinary user, made from the packages of our images.

import { join } from 'node:path'
import { ensureMachineDisk } from '../../../scripts/images/machine.mjs'
import { mountPackagesOf } from '../../../scripts/images/system.mjs'
import { ROOT } from '../config.ts'

export interface Debian13 extends AsyncDisposable {
  /** For `openMachineSite`. The program sees only that system, the clone and its home. */
  prefix: string[]
  /** Its folder, or without 32 bits its disk. */
  tree: string
}

/** What the manual installs on one machine, and runner-windows does without. */
const UNPACKERS = ['7zip', 'innoextract', 'libarchive-tools']

export const NEEDS_ROOT: string | false = process.getuid?.() !== 0 && 'only root can mount the system of an image'

/** @param bits 32 adds all packages of docs/pc-games.md, from an image that CI does not build */
export async function openDebian13(bits: 32 | 64): Promise<Debian13> {
  const { tree, remove } =
    bits === 32
      ? await mountPackagesOf('runner-windows', UNPACKERS)
      : { tree: await ensureMachineDisk(), remove: undefined }
  const script = join(import.meta.dirname, 'enter-system.sh')
  return {
    tree,
    prefix: ['unshare', '--mount', 'sh', script, tree, ROOT.replace(/\/$/, '')],
    [Symbol.asyncDispose]: async () => await remove?.(),
  }
}
