// SPDX-License-Identifier: Apache-2.0
// Makes chocolate-doom fill its window: without a border, and without stretching what the viewer stretches.

import { join } from 'node:path'
import { streamerEnv } from '@nestri/protocol'
import { TemporarySettings } from '../home/temporary-settings.ts'
import type { GameDefaults, SettingsFile } from '../home/temporary-settings.ts'
import { UntrustedFolder } from '../home/untrusted-folder.ts'

type Variables = Readonly<Record<string, string>>

const DEFAULTS: Readonly<Record<string, GameDefaults>> = {
  default: { screenblocks: ['9'] },
  'chocolate-doom': { aspect_ratio_correct: ['1'] },
}
/** The largest view that still has the status bar. */
const FULL_WIDTH = '10'

/**
 * Changes the settings for one run.
 * @throws {Error} if the settings cannot be read or written
 */
export function fitDoom(env: Variables): void {
  apply(env, { screenblocks: FULL_WIDTH, ...(streamerEnv.aspectRatio.name in env && { aspect_ratio_correct: '0' }) })
}

/** Undoes `fitDoom`, and throws as it does. */
export function restoreDoom(env: Variables): void {
  apply(env, {})
}

function apply(
  { HOME: home = '', XDG_DATA_HOME: data = join(home, '.local/share') }: Variables,
  wanted: Variables,
): void {
  const files = UntrustedFolder.around(data, home)
  const folder = join(data, 'chocolate-doom')
  for (const [name, defaults] of Object.entries(DEFAULTS)) {
    const settings = settingsFile(files, join(folder, `${name}.cfg`))
    new TemporarySettings(settings, defaults, files, join(folder, `nestri-${name}.json`)).apply(wanted)
  }
}

function settingsFile(files: UntrustedFolder, file: string): SettingsFile {
  let text = files.read(file)?.toString('latin1') ?? ''
  const lineOf = (key: string): RegExp => new RegExp(String.raw`^(${key}[ \t]+)(\S+)`, 'm')
  return {
    get: (key) => lineOf(key).exec(text)?.[2],
    set: (values) => {
      for (const [key, value] of Object.entries(values))
        text = lineOf(key).test(text)
          ? text.replace(lineOf(key), (_, start: string) => start + value)
          : `${text}\n${key} ${value}\n`
      files.write(file, Buffer.from(text, 'latin1'))
    },
  }
}
