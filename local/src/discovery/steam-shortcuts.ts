// SPDX-License-Identifier: Apache-2.0
// The games that were added to Steam by hand, from the binary `shortcuts.vdf` of an account.

import { crc32 } from 'node:zlib'
import { readSmall } from '@nestri/collections'
import { readVdf } from 'steam-binary-vdf'
import * as v from 'valibot'

const MAX_BYTES = 16 * 2 ** 20
/** The lower half of a game's 64-bit id, if it is a shortcut. */
const SHORTCUT_TYPE = 0x0200_0000n
const TOP_BIT = 0x8000_0000

/** Versions of Steam differ in the case of their keys. */
const inLowerCase = v.pipe(
  v.record(v.string(), v.unknown()),
  v.transform((map) => Object.fromEntries(Object.entries(map).map(([key, value]) => [key.toLowerCase(), value]))),
)
const list = v.object({ shortcuts: v.record(v.string(), inLowerCase) })
const text = v.fallback(v.string(), '')
const entry = v.object({
  appid: v.fallback(v.number(), 0),
  appname: text,
  exe: text,
  launchoptions: text,
  ishidden: v.fallback(v.number(), 0),
})

export interface Shortcut {
  /** Its art is named after this. */
  appId: number
  /** For `steam://rungameid/`. */
  gameId: string
  title: string
  /** What Steam gives to a shell. */
  shellText: string
  isHidden: boolean
}

/** @throws if the file is damaged */
export async function readShortcuts(file: string): Promise<Shortcut[]> {
  const entries = decode(await readSmall(file, MAX_BYTES)).map((one) => v.parse(entry, one))
  return entries
    .filter(({ appname }) => appname !== '')
    .map(({ appid, appname, exe, launchoptions, ishidden }) => {
      const appId = appid || (crc32(exe + appname) | TOP_BIT) >>> 0
      return {
        appId,
        gameId: String((BigInt(appId) << 32n) | SHORTCUT_TYPE),
        title: appname,
        shellText: `${exe} ${launchoptions.replace(/^.*%command%/, '')}`,
        isHidden: ishidden !== 0,
      }
    })
}

function decode(bytes: Buffer): unknown[] {
  try {
    return bytes.length === 0 ? [] : Object.values(v.parse(list, v.parse(inLowerCase, readVdf(bytes))).shortcuts)
  } catch (cause) {
    throw new Error('it is incomplete, or no list of shortcuts', { cause })
  }
}
