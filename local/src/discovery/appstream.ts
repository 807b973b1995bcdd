// SPDX-License-Identifier: Apache-2.0
// What a package's AppStream file adds to its menu entry.

import { join } from 'node:path'
import { firstExisting, readXml } from '@nestri/collections'

export interface AppStream {
  name: string
  /** Such as `gamepad`, `keyboard` and `pointing`. */
  controls: string[]
}

/** Empty if the entry has no such file. A broken one gives what precedes the fault. */
export async function readAppStream(entry: string, dataFolders: readonly string[]): Promise<AppStream> {
  const id = entry.replace(/\.desktop$/, '')
  const names = [`metainfo/${id}.metainfo.xml`, `metainfo/${id}.appdata.xml`, `appdata/${id}.appdata.xml`]
  const file = firstExisting(dataFolders.flatMap((folder) => names.map((name) => join(folder, name))))
  const about: AppStream = { name: '', controls: [] }
  if (file === undefined) return about
  await readXml(file, ({ name, parent, attributes, text }) => {
    if (name === 'name' && parent === 'component' && !('xml:lang' in attributes)) about.name = text.trim()
    if (name === 'control') about.controls.push(text.trim())
  }).catch(() => undefined)
  return about
}
